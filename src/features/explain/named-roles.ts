/** Tells the causes of an access error apart, from the role that the error names. */

import { type NamedResource, readObjects } from '../../analysis/evidence/index.ts';
import {
  coversAction,
  evaluateStatements,
  matchResource,
  matchServicePrincipal,
} from '../../aws/iam/index.ts';
import { getMember, type JsonObject, toStrings } from '../../base/common/index.ts';
import {
  type AccessError,
  adviseOnAccessError,
  type Denial,
  type Distrust,
} from '../../base/messages/index.ts';

interface RoleJudgment {
  /** What the role shows now. A rollback or a person may have changed it since the error. */
  readonly fact: string;
  /** Replaces the advice that follows from the message alone. */
  readonly hint?: string;
}

/** @param name - What to call the role, such as `role web` */
export function judgeRole(
  error: AccessError,
  { state, value }: NamedResource,
  name: string,
): RoleJudgment | undefined {
  if (state === 'unknown') return undefined;
  if (state === 'present')
    return error.kind === 'denial'
      ? judgeDenial(error, value, name)
      : judgeTrust(error, value, name);
  // A role that was denied a call existed at that time.
  if (error.kind === 'denial') return { fact: `IAM no longer has ${name}` };
  return {
    fact: `IAM has no ${name}`,
    hint: `The role does not exist. Correct its ARN, or create it with a trust policy that allows sts:AssumeRole for ${error.service}.`,
  };
}

function judgeTrust({ arn, service }: Distrust, role: JsonObject, name: string): RoleJudgment {
  if (role['arn'] !== arn)
    return {
      fact: `The ARN of ${name} is ${role['arn']}`,
      hint: `The ARN in the error has another path than the role. Use ${role['arn']}.`,
    };
  const all = readObjects(role, 'trust').filter((one) => coversAction(one, 'sts:AssumeRole'));
  const own = all.filter((one) => matchServicePrincipal(one, service) !== 'no');
  const subject = `The trust policy of ${name}`;
  if (select(own, 'Deny').some(isUnconditional))
    return {
      fact: `${subject} denies ${service}`,
      hint: `Exempt ${service} from the Deny statement in the trust policy of ${name}.`,
    };
  if (select(own, 'Allow').length === 0) {
    const trusted = select(all, 'Allow').flatMap((one) =>
      list(getMember(one['Principal'], 'Service')),
    );
    return {
      fact: `${subject} allows ${trusted.join(', ') || 'no service'}, and not ${service}`,
      hint: `Allow sts:AssumeRole for ${service} in the trust policy of ${name}.`,
    };
  }
  const keys = listKeys(own);
  return {
    fact: `${subject} now allows ${service}${keys && `, with a condition on ${keys}`}`,
    hint: keys
      ? `Check that the service meets the condition on ${keys} in the trust policy of ${name}.`
      : `The trust policy of ${name} is correct now. If it was created or changed shortly before or after the error, deploy again and keep that trust. Otherwise, check the permissions of the role, and that the identity that deploys may pass it.`,
  };
}

function judgeDenial(error: Denial, role: JsonObject, name: string): RoleJudgment | undefined {
  const { action, resource, deniedBy, missingIn } = error;
  const match = (one: JsonObject) => matchResource(one, resource ?? '*');
  const applies = (one: JsonObject) => coversAction(one, action) && match(one) !== 'no';
  const evaluate = (effect: 'Allow' | 'Deny', ...members: string[]) =>
    evaluateStatements(
      effect,
      members.flatMap((member) => readObjects(role, member)),
      action,
      resource ?? '*',
      // The evidence has only the keys of a condition.
      (one) => (isUnconditional(one) ? 'yes' : 'maybe'),
    );
  const advise = (cause: Partial<Denial>) =>
    deniedBy || missingIn ? {} : { hint: adviseOnAccessError({ ...error, ...cause }, name).hint };
  const { answer, statement: deny } = evaluate('Deny', 'statements', 'boundary');
  if (deny !== undefined && (answer === 'yes' || deniedBy))
    return {
      fact: `Policy ${deny['policy']} of ${name} has a Deny statement for ${action}`,
      ...advise({ deniedBy: `policy ${deny['policy']}` }),
    };

  const call = resource ? `${action} on ${resource}` : `${action} on all resources`;
  // Without the resource, a narrower statement may allow the call.
  const mayAllow = (member: string) =>
    select(readObjects(role, member), 'Allow').some(
      resource ? applies : (one) => coversAction(one, action),
    );
  const isBounded = 'boundary' in role && !mayAllow('boundary');
  // An explicit deny decides, whatever the role allows.
  if (deniedBy && (isBounded || !mayAllow('statements')))
    return { fact: `The policies of ${name} have no Deny statement for ${action} now` };
  if (!mayAllow('statements'))
    return isBounded
      ? {
          fact: `Neither the policies nor the permissions boundary of ${name} allow ${action}`,
          hint: `Grant ${resource ? call : action} to ${name}, and allow it in its permissions boundary.`,
        }
      : { fact: `No policy of ${name} allows ${resource ? call : action}` };
  if (isBounded)
    return {
      fact: `The permissions boundary of ${name} does not allow ${action}`,
      ...advise({ missingIn: 'permissions boundary' }),
    };
  const allow = evaluate('Allow', 'statements').statement;
  if (allow === undefined) return undefined;
  if (match(allow) === 'maybe')
    return {
      fact: `Whether policy ${allow['policy']} of ${name} allows ${call} depends on a policy variable`,
      ...(!deniedBy &&
        !missingIn && {
          hint: `Check the values of the variables in ${list(allow['Resource'] ?? allow['NotResource']).join(', ')}, such as the tags of ${name}.`,
        }),
    };
  const keys = listKeys([allow]);
  const fact = `Policy ${allow['policy']} of ${name} now allows ${call}${keys && `, with a condition on ${keys}`}`;
  if (deniedBy || missingIn) return { fact };
  return {
    fact,
    hint: keys
      ? `Check that the call meets the condition on ${keys} in policy ${allow['policy']} of ${name}.`
      : `The policies of ${name} allow ${action} now. If they changed since the error, for example in a rollback, keep that permission and deploy again. Otherwise, look for a service control policy or a policy of the resource that denies the call.`,
  };
}

function select(statements: readonly JsonObject[], effect: string): readonly JsonObject[] {
  return statements.filter(({ Effect }) => Effect === effect);
}

function isUnconditional(statement: JsonObject): boolean {
  return listKeys([statement]) === '';
}

function listKeys(statements: readonly JsonObject[]): string {
  return [...new Set(statements.flatMap((one) => list(one['conditionKeys'])))].join(', ');
}

function list(value: JsonObject[string] | undefined): readonly string[] {
  return toStrings([value ?? []].flat());
}
