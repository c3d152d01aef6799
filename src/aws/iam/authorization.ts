import {
  extractName,
  getPartition,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../base/common/index.ts';
import { ANY_SUFFIX, hasSecretSuffix } from '../secretsmanager/index.ts';
import { findUnmetClause, toConditionKeys, toPolicyValues } from './conditions.ts';
import {
  type AccessDecision,
  allowAccess,
  allowExternalRole,
  type DenialCause,
  denyAccess,
} from './decision.ts';
import { matchAll, matchAny, matchPolicyPattern, type PolicyMatch } from './patterns.ts';
import {
  findResourcePolicies,
  findRole,
  type IamPolicy,
  type IamRole,
  type IamSnapshot,
} from './snapshot.ts';
import {
  type AccessRequest,
  evaluatePolicies,
  findNearMiss,
  type PolicyEvaluation,
} from './statements.ts';
import { withTagKeys } from './tags.ts';

/** A call that ECS or an agent makes with a role. */
export interface ApiCall {
  readonly action: string; // ecr:BatchGetImage
  /** An ARN, in which `*` and `?` mark unknown characters, or `*` if there is no resource. */
  readonly resource: string;
  /** Condition keys in addition to the global ones. */
  readonly context?: { readonly [key: string]: string };
  /** Role session name: the task or instance ID. */
  readonly session?: string;
  /** The denial message of a service that makes this call on the role's behalf. */
  readonly refusal?: string;
}

interface PolicyResults {
  readonly denies: PolicyEvaluation; // identity-based policies
  readonly allows: PolicyEvaluation;
  readonly delegates: PolicyEvaluation; // whether the resource honors identity-based policies
  readonly resourceDenies: PolicyEvaluation; // resource-based policies
  readonly resourceAllows: PolicyEvaluation;
  readonly boundaryDenies: PolicyEvaluation;
  readonly boundaryAllows: PolicyEvaluation;
}

/**
 * A role (name or ARN) may make a call if no policy denies it, an identity-based or resource-based
 * policy allows it, and the permissions boundary allows it.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html
 */
export function authorizeCall(iam: IamSnapshot, role: string, call: ApiCall): AccessDecision {
  const actor = findRole(iam, role);
  if (actor === undefined) {
    // A deleted role is reported when it is assumed.
    return iam.deletedRoles.includes(extractName(role)) ? allowAccess() : allowExternalRole(role);
  }
  const request = toRequest(iam, actor, call);
  const results = evaluateAllPolicies(iam, actor, call, request);
  const cause = findDenial(results, actor, call, request);
  if (cause === undefined) return allowAccess(formatAssumption(results, actor, call));
  return denyAccess({ ...call, user: toSessionArn(iam, actor, call) }, actor, cause);
}

function toRequest({ env, tags }: IamSnapshot, { arn }: IamRole, call: ApiCall): AccessRequest {
  const { action, resource } = call;
  const keys = toConditionKeys({
    'aws:SecureTransport': 'true',
    'aws:RequestedRegion': env.region,
    'aws:PrincipalAccount': env.accountId,
    'aws:PrincipalArn': arn,
    ...call.context,
  });
  const context = withTagKeys(keys, tags, arn, call);
  const isSecret = action.startsWith('secretsmanager:');
  const resources = isSecret ? expandSecretArn(resource, context.placeholders) : [resource];
  return { action, resources, context };
}

/**
 * AWS appends six characters to a secret's name. Callers may omit them, but policies are matched
 * against the full ARN. An ARN that appears to have them is taken as complete, unless it is a
 * placeholder.
 * @see https://github.com/aws/aws-cdk/issues/7994
 * @see https://github.com/aws/aws-cdk/issues/27530
 */
function expandSecretArn(
  resource: string,
  placeholders: readonly string[] = [],
): readonly string[] {
  if (resource.endsWith(ANY_SUFFIX)) return [resource];
  const appended = `${resource}${ANY_SUFFIX}`;
  if (!hasSecretSuffix(resource)) return [appended];
  const isUnknown = placeholders.some((text) => resource.endsWith(text));
  return isUnknown ? [resource, appended] : [resource];
}

function evaluateAllPolicies(
  iam: IamSnapshot,
  actor: IamRole,
  call: ApiCall,
  request: AccessRequest,
): PolicyResults {
  const { policies, boundary } = actor;
  const onResource = findResourcePolicies(iam, call.resource);
  const boundaries = boundary === undefined ? [] : [boundary];
  return {
    denies: evaluatePolicies('Deny', policies, request),
    allows: evaluatePolicies('Allow', policies, request),
    delegates: evaluateDelegation(onResource, actor, request, iam.crossAccount.has(call.resource)),
    resourceDenies: evaluatePolicies('Deny', onResource, request, (entry) =>
      matchPrincipal(entry, actor),
    ),
    resourceAllows:
      onResource.length === 0
        ? getDefaultResourceAccess(call)
        : evaluatePolicies('Allow', onResource, request, (entry) => matchPrincipal(entry, actor)),
    boundaryDenies: evaluatePolicies('Deny', boundaries, request),
    boundaryAllows:
      boundary === undefined ? { answer: 'yes' } : evaluatePolicies('Allow', boundaries, request),
  };
}

function getDefaultResourceAccess({ action, resource }: ApiCall): PolicyEvaluation {
  // A file system without a policy allows every client that can reach it.
  if (action.startsWith('elasticfilesystem:Client')) return { answer: 'yes' };
  if (!action.startsWith('kms:')) return { answer: 'no' };
  // Every key has a policy. This key is external, so its policy might allow the role.
  const policy = { name: `of ${resource}`, holder: null, path: [], statements: undefined };
  return { answer: 'maybe', policy };
}

/**
 * For KMS keys and cross-account resources, identity-based policies apply only if the resource
 * policy grants access to the account.
 * @see https://docs.aws.amazon.com/kms/latest/developerguide/key-policy-default.html
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic-cross-account.html
 */
function evaluateDelegation(
  policies: readonly IamPolicy[],
  actor: IamRole,
  request: AccessRequest,
  isCrossAccount: boolean,
): PolicyEvaluation {
  const [policy] = policies;
  const hasKeyPolicy = request.action.startsWith('kms:') && policy !== undefined;
  if (!hasKeyPolicy && !isCrossAccount) return { answer: 'yes' };
  const { answer } = evaluatePolicies('Allow', policies, request, ({ Principal: principal }) =>
    matchAny(listPrincipals(principal).map((entry) => matchAccount(actor, entry))),
  );
  return { answer, policy };
}

/** An account principal matches the role in a Deny. In an Allow it only delegates to IAM. */
function matchPrincipal(
  { Effect: effect, Principal: principal }: JsonObject,
  actor: IamRole,
): PolicyMatch {
  if (principal === undefined) return 'maybe'; // NotPrincipal
  if (principal === '*') return 'yes';
  return matchAny(
    listPrincipals(principal).map((text) => {
      const isAccount = matchAccount(actor, text);
      if (isAccount === 'no') return matchPolicyPattern(text, actor.arn);
      return effect === 'Deny' ? isAccount : 'no';
    }),
  );
}

function listPrincipals(principal: JsonValue | undefined): readonly string[] {
  return toPolicyValues(isObject(principal) ? principal['AWS'] : undefined);
}

function matchAccount({ arn }: IamRole, principal: string): PolicyMatch {
  const account = /^(?:arn:[^:]*:iam::)?(\d+)(?::root)?$/.exec(principal)?.[1];
  return account === undefined ? 'no' : matchPolicyPattern(account, arn.split(':')[4] ?? '');
}

/** Follows AWS's evaluation order: explicit denies come first. */
function findDenial(
  results: PolicyResults,
  actor: IamRole,
  call: ApiCall,
  request: AccessRequest,
): DenialCause | undefined {
  const { allows, delegates, resourceAllows, boundaryAllows } = results;
  const denial = findExplicitDeny(results, actor, call);
  if (denial !== undefined) return denial;
  if (resourceAllows.answer === 'no') {
    if (delegates.answer === 'no') return describeMissingDelegation(actor, call, delegates.policy);
    if (allows.answer === 'no') return describeImplicitDeny(actor, call, request);
  }
  if (boundaryAllows.answer !== 'no') return undefined;
  const { action } = call;
  return {
    by: 'boundary',
    awsSuffix: `because no permissions boundary allows the ${action} action`,
    text: `the permissions boundary ${actor.boundary?.name} of role ${actor.id} does not allow ${action}`,
    policy: actor.boundary,
  };
}

function findExplicitDeny(
  { denies, resourceDenies, boundaryDenies }: PolicyResults,
  { id }: IamRole,
  { action, resource }: ApiCall,
): DenialCause | undefined {
  const kinds = [
    { policyType: 'an identity-based policy', label: `policy ${denies.policy?.name}`, ...denies },
    {
      policyType: 'a resource-based policy',
      label: `the policy of ${resource}`,
      ...resourceDenies,
    },
    {
      policyType: 'a permissions boundary',
      label: `the permissions boundary ${boundaryDenies.policy?.name}`,
      ...boundaryDenies,
    },
  ];
  const found = kinds.find(({ answer }) => answer === 'yes');
  if (found === undefined) return undefined;
  const text = `${found.label} denies ${action} to role ${id}`;
  const { policy, statement } = found;
  const awsSuffix = `with an explicit deny in ${found.policyType}${policy?.arn ? `: ${policy.arn}` : ''}`;
  return { by: 'deny', awsSuffix, text, policy, statement };
}

function describeMissingDelegation(
  { id }: IamRole,
  { action, resource }: ApiCall,
  policy: IamPolicy | undefined,
): DenialCause {
  const awsSuffix = `because no resource-based policy allows the ${action} action`;
  if (!action.startsWith('kms:')) {
    const text = `role ${id} cannot call ${action} because ${resource} is in another account and has no resource policy that allows the role or its account`;
    return { by: 'other-account', awsSuffix, text };
  }
  const text = `the KeyPolicy of ${resource} does not grant ${action} to role ${id} or its account, so the role's policies have no effect`;
  return { by: 'key-policy', awsSuffix, text, policy };
}

function describeImplicitDeny(
  { id, policies }: IamRole,
  call: ApiCall,
  request: AccessRequest,
): DenialCause {
  const { action, resources } = request;
  const [resource = call.resource] = resources;
  const awsSuffix = `because no identity-based policy allows the ${action} action`;
  const near = findNearMiss(policies, request);
  if (near === undefined) {
    // Name the key, because the reference to a secret or file does not show it.
    const target = action.startsWith('kms:') ? ` on ${resource}` : '';
    const removed = policies.find(({ removedWith }) => removedWith !== undefined);
    const removalNote = removed
      ? ` (deleting ${removed.removedWith} also removed policy ${removed.name}, which had the same name; give the remaining policy a new PolicyName)`
      : '';
    const text = `role ${id} has no policy that allows ${action}${target}${removalNote}`;
    return { by: 'lack', awsSuffix, text };
  }
  const { policy, statement, mismatch } = near;
  const unmet =
    mismatch === 'condition' ? findUnmetClause(statement['Condition'], request.context) : undefined;
  const limitation =
    unmet === undefined ? `on other resources, not on ${resource}` : `if ${unmet.text}`;
  const text = `policy ${policy.name} of role ${id} allows ${action} only ${limitation}`;
  const hint = unmet && formatTagHint(unmet.key, id, call);
  return { by: 'lack', awsSuffix, text, policy, statement, ...(hint && { hint }) };
}

function formatTagHint(
  key: string,
  role: string,
  { action, resource }: ApiCall,
): string | undefined {
  const [, service, kind, tag] = /^(\w+):(Principal|Resource)Tag\/(.+)$/i.exec(key) ?? [];
  if (kind === undefined) return undefined;
  const isPrincipal = kind.toLowerCase() === 'principal';
  const isOwnKey = service === 'aws' || action.startsWith(`${service}:`);
  if (!isPrincipal && (resource === '*' || !isOwnKey)) {
    return `${action} never has the key ${key}. Allow it in a statement without this condition.`;
  }
  return `Set the tag ${tag} on ${isPrincipal ? `role ${role}` : resource}, or change the condition. If the stack has this tag on AWS, pass it with --tags.`;
}

/** Describes the first policy whose effect is uncertain. */
function formatAssumption(
  results: PolicyResults,
  { id }: IamRole,
  { action }: ApiCall,
): string | undefined {
  const { allows, delegates, resourceAllows, boundaryAllows } = results;
  const roleAllows = matchAll([allows.answer, delegates.answer]) === 'yes';
  const uncertain = [
    ...(roleAllows || resourceAllows.answer === 'yes' ? [] : [allows, delegates, resourceAllows]),
    boundaryAllows,
    results.denies,
    results.resourceDenies,
    results.boundaryDenies,
  ].find(({ answer }) => answer === 'maybe');
  if (uncertain === undefined) return undefined;
  const { name, statements } = uncertain.policy ?? { name: '', statements: undefined };
  const caveat =
    statements === undefined ? 'its content is unknown' : 'it cannot be fully evaluated';
  return `Policy ${name} allows role ${id} to call ${action} (${caveat})`;
}

/** `arn:aws:sts::000000000000:assumed-role/demo-Execution/0a1b…` */
function toSessionArn({ env }: IamSnapshot, { id }: IamRole, { session }: ApiCall): string {
  const role = `arn:${getPartition(env.region)}:sts::${env.accountId}:assumed-role/${id}`;
  return session === undefined ? role : `${role}/${session}`;
}
