import { isDeferredValue } from '../../../aws/resources/index.ts';
import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { withSdkDetails } from '../generic/handler-messages.ts';
import { isTrueValue, readString, rejectIf } from '../generic/rules.ts';
import { listResolvedStatements } from '../iam/identity.ts';

/** Source: Secrets Manager API, RotationRulesType; message verified on AWS. */
function validateRotationRules({ RotationRules: rules }: JsonObject): readonly RuleViolation[] {
  return rejectIf(
    ['AutomaticallyAfterDays', 'ScheduleExpression'].every((name) => readString(rules, name)),
    'You cannot specify both rotation frequency and schedule expression together.',
    ['RotationRules', 'AutomaticallyAfterDays'],
    'Remove either AutomaticallyAfterDays or ScheduleExpression.',
  );
}

/** `aws:Referer` does not restrict the access (verified on AWS). Other keys are assumed to. */
function isRestricted(condition: JsonValue | undefined): boolean {
  if (!isObject(condition) || isDeferredValue(condition)) return condition !== undefined;
  const keys = Object.values(condition).flatMap((values) => Object.keys(values ?? {}));
  return keys.some((key) => key.toLowerCase() !== 'aws:referer');
}

/** The message is verified on AWS. */
function validatePublicAccess(policy: JsonObject): readonly RuleViolation[] {
  if (!isTrueValue(policy['BlockPublicPolicy'])) return [];
  return listResolvedStatements(policy['ResourcePolicy'], ['ResourcePolicy']).flatMap(
    ({ value: { Effect, Principal, Condition }, path }) =>
      rejectIf(
        Effect === 'Allow' &&
          !isRestricted(Condition) &&
          [Principal, getMember(Principal, 'AWS')].flat().includes('*'),
        'You can not attach a resource policy that grants Public access to your secret.',
        [...path, 'Principal'],
        'Name the roles that need the secret, or add a condition on aws:PrincipalAccount.',
      ),
  );
}

export const secretsmanagerDefinitions: readonly ResourceDefinition[] = [
  {
    type: 'AWS::SecretsManager::ResourcePolicy',
    requestRules: [validatePublicAccess],
    outerProvider: withSdkDetails('SecretsManager'),
  },
  {
    type: 'AWS::SecretsManager::RotationSchedule',
    requestRules: [validateRotationRules],
    outerProvider: withSdkDetails('SecretsManager'),
  },
];
