import {
  extractName,
  formatArn,
  isObject,
  type JsonObject,
  parseServiceHost,
} from '../../base/common/index.ts';
import { toConditionKeys, toPolicyValues } from './conditions.ts';
import {
  type AccessDecision,
  allowAccess,
  allowExternalRole,
  type DenialCause,
  denyAccess,
} from './decision.ts';
import { matchAny, type PolicyMatch } from './patterns.ts';
import { findRole, type IamRole, type IamSnapshot } from './snapshot.ts';
import { evaluatePolicies, type PolicyEvaluation } from './statements.ts';

const ACTION = 'sts:AssumeRole';
const UNTRUSTED = `because no role trust policy allows the ${ACTION} action`;

/**
 * Evaluates a role's trust policy for a service principal such as `ecs-tasks.amazonaws.com`.
 * @param role - name or ARN
 * @param context - condition keys in addition to the source account and ARN
 * @see https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-iam-roles.html
 */
export function authorizeAssumeRole(
  iam: IamSnapshot,
  role: string,
  service: string,
  context: { readonly [key: string]: string } = {},
): AccessDecision {
  const actor = findRole(iam, role);
  const attempt = { user: service, action: ACTION, resource: role };
  if (actor === undefined) {
    if (!iam.deletedRoles.includes(extractName(role))) return allowExternalRole(role);
    const text = `role ${role} does not exist`;
    return denyAccess(attempt, { id: '' }, { by: 'lack', awsSuffix: UNTRUSTED, text });
  }
  const wrongPath = checkRolePath(actor, role);
  if (wrongPath !== undefined) return denyAccess(attempt, actor, wrongPath);

  const request = {
    action: ACTION,
    resources: [actor.arn],
    context: toConditionKeys({ ...getSourceKeys(iam, service), ...context }),
  };
  const trusts = (statement: JsonObject) => matchServicePrincipal(statement, service);
  const denies = evaluatePolicies('Deny', [actor.trust], request, trusts);
  const allows = evaluatePolicies('Allow', [actor.trust], request, trusts);
  const cause = findDenial(denies, allows, actor, service);
  if (cause !== undefined) return denyAccess(attempt, actor, cause);
  const isUncertain = denies.answer === 'maybe' || allows.answer === 'maybe';
  const caveat = 'its trust policy cannot be fully evaluated';
  return allowAccess(
    isUncertain ? `Role ${actor.id} can be assumed by ${service} (${caveat})` : undefined,
  );
}

/** Role names are unique, so an ARN with the wrong path cannot refer to another role. */
function checkRolePath({ arn, id }: IamRole, role: string): DenialCause | undefined {
  const getPath = (text: string) => text.slice(text.indexOf(':role/'));
  if (!role.startsWith('arn:') || getPath(role) === getPath(arn)) return undefined;
  const text = `role ${role} does not exist; the ARN of ${id}, including its path, is ${arn}`;
  return { by: 'lack', awsSuffix: UNTRUSTED, text };
}

/** ECS sends a source account and a source ARN, of which the resource part is unknown. */
function getSourceKeys({ env }: IamSnapshot, service: string): { readonly [key: string]: string } {
  if (!service.startsWith('ecs')) return {};
  return { 'aws:SourceAccount': env.accountId, 'aws:SourceArn': formatArn('ecs', env, '*') };
}

export function matchServicePrincipal(
  { Principal: principal }: JsonObject,
  service: string,
): PolicyMatch {
  if (principal === '*') return 'yes';
  if (!isObject(principal)) return 'maybe'; // NotPrincipal
  const { Service: services, AWS: others } = principal;
  return matchAny([
    ...toPolicyValues(services).map((entry) =>
      toServiceName(entry) === toServiceName(service) ? 'yes' : 'no',
    ),
    ...(toPolicyValues(others).includes('*') ? (['maybe'] as const) : []),
  ]);
}

/** Strips the domain and any region: `ecs-tasks.amazonaws.com` becomes `ecs-tasks`. */
function toServiceName(service: string): string {
  return (parseServiceHost(service) ?? service).replace(/\.[a-z]{2,4}(-[a-z]+)+-\d$/, '');
}

function findDenial(
  denies: PolicyEvaluation,
  allows: PolicyEvaluation,
  { id, trust }: IamRole,
  service: string,
): DenialCause | undefined {
  if (denies.answer === 'yes') {
    const text = `the trust policy of role ${id} explicitly denies ${service}`;
    const awsSuffix = 'with an explicit deny in the role trust policy';
    return { by: 'deny', awsSuffix, text, policy: trust };
  }
  if (allows.answer !== 'no') return undefined;
  const trusted = (trust.statements ?? [])
    .filter(({ Effect: effect }) => effect === 'Allow')
    .flatMap(({ Principal: entry }) => (isObject(entry) ? toPolicyValues(entry['Service']) : []));
  const isListed = trusted.some((entry) => toServiceName(entry) === toServiceName(service));
  const principals = trusted.length === 0 ? 'no service' : trusted.join(', ');
  const text = isListed
    ? `the trust policy of role ${id} allows ${service} only under a condition that is not met`
    : `role ${id} does not trust ${service} (it trusts ${principals})`;
  return { by: 'lack', awsSuffix: UNTRUSTED, text, policy: trust };
}
