import type { JsonObject, Path } from '../../base/common/index.ts';
import type { IamPolicy, IamRole, PolicyOwner } from './snapshot.ts';

export type AccessDecision = Allowed | { readonly allowed: false; readonly denial: AccessDenial };

interface Allowed {
  readonly allowed: true;
  /** The assumption to report, if access depends on something unknown. */
  readonly assumed?: string;
}

export interface AccessDenial {
  /** AWS's error message. */
  readonly message: string;
  /** Our explanation, as a lowercase clause. */
  readonly text: string;
  /** A fix that is more specific than granting the action. */
  readonly hint?: string;
  readonly action: string;
  readonly resource: string;
  readonly by: DenialCause['by'];
  readonly role: PolicyOwner;
  /** The policy statement that denies the action or almost allows it, if any. */
  readonly policy: (PolicyOwner & { readonly path: Path }) | null;
}

export function allowAccess(assumed?: string): AccessDecision {
  return assumed === undefined ? { allowed: true } : { allowed: true, assumed };
}

interface AccessAttempt {
  readonly user: string;
  readonly action: string;
  readonly resource: string;
  /** A service-specific message that replaces IAM's. */
  readonly refusal?: string;
}

export interface DenialCause {
  /**
   * An explicit deny, or a missing allow in the role's policies (`lack`), its permissions boundary,
   * a key policy, or the resource policy in another account.
   */
  readonly by: 'deny' | 'lack' | 'boundary' | 'key-policy' | 'other-account';
  /** The end of AWS's message: `because no … allows …` or `with an explicit deny in …`. */
  readonly awsSuffix: string;
  readonly text: string;
  readonly hint?: string;
  readonly policy?: IamPolicy | undefined;
  readonly statement?: JsonObject | undefined;
}

/** @see https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html */
export function denyAccess(
  attempt: AccessAttempt,
  { id }: Pick<IamRole, 'id'>,
  cause: DenialCause,
): AccessDecision {
  const { user, action, resource } = attempt;
  const { by, awsSuffix, text, hint } = cause;
  const target = action.startsWith('s3:') ? `"${resource}"` : resource;
  const sentence = `User: ${user} is not authorized to perform: ${action} on resource: ${target} ${awsSuffix}`;
  const message = attempt.refusal ?? sentence;
  const role = { type: 'AWS::IAM::Role', id };
  const policy = locatePolicy(cause);
  return {
    allowed: false,
    denial: { message, text, action, resource, by, role, policy, ...(hint && { hint }) },
  };
}

function locatePolicy({ policy, statement }: DenialCause): AccessDenial['policy'] {
  if (!policy?.holder) return null;
  const { holder, path, statements = [] } = policy;
  const statementPath = statement === undefined ? [] : ['Statement', statements.indexOf(statement)];
  return { ...holder, path: [...path, ...statementPath] };
}

/** A role outside the stacks is assumed to exist and allow the call (decisions.md#assumptions). */
export function allowExternalRole(role: string): AccessDecision {
  // A service-linked role always has the permissions that its service needs.
  if (role.includes(':role/aws-service-role/')) return allowAccess();
  return allowAccess(`Role ${role} exists and has the permissions that ECS needs`);
}
