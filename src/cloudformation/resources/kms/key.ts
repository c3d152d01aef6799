import { coversAction } from '../../../aws/iam/index.ts';
import { containsUnresolved, isDeferredValue } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  toArray,
} from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';

const INVALID_PRINCIPAL = defineFailure(
  'dependency-not-ready',
  'Policy contains a statement with one or more invalid principals.',
  { variants: /invalid principal/i },
);

/**
 * The policy must allow its own update. The caller is unknown, so any user, role or account is
 * accepted.
 * Source: KMS developer guide, "Default key policy"; KMS API reference, CreateKey: Policy.
 */
function validateKeyPolicy({ KeyPolicy, BypassPolicyLockoutSafetyCheck: bypass }: JsonObject) {
  const value = getMember(KeyPolicy, 'Statement');
  const statements = isObject(value) ? [value] : toArray(value);
  return rejectIf(
    (bypass ?? false) === false && statements.length > 0 && !statements.some(allowsPolicyUpdate),
    'The new key policy will not allow you to update the key policy in the future.',
    ['KeyPolicy'],
    'Add a statement that allows kms:* for Principal: { AWS: arn:aws:iam::<account>:root }.',
  );
}

function allowsPolicyUpdate(statement: JsonValue): boolean {
  if (!isObject(statement) || isDeferredValue(statement)) return true;
  const { Effect: effect, Action: action, Principal: principal } = statement;
  if (effect === 'Deny') return false;
  const isAwsPrincipal =
    !isObject(principal) || isDeferredValue(principal) || principal['AWS'] !== undefined;
  return (
    isAwsPrincipal &&
    (containsUnresolved(action ?? statement['NotAction']) ||
      coversAction(statement, 'kms:PutKeyPolicy'))
  );
}

export const kmsKey: ResourceDefinition = {
  type: 'AWS::KMS::Key',
  requestRules: [validateKeyPolicy],
  missingPrincipal: () => INVALID_PRINCIPAL.create(),
  failures: [INVALID_PRINCIPAL],
};
