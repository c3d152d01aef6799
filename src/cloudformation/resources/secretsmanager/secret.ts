import { containsUnresolved, toKnownString } from '../../../aws/resources/index.ts';
import {
  ALPHANUMERIC,
  defineFailure,
  formatArn,
  getMember,
  type JsonObject,
  nextString,
  parseObject,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { withSdkDetails } from '../generic/handler-messages.ts';
import {
  formatProperty,
  isTrueValue,
  readNumber,
  readString,
  rejectIf,
  uniqueBy,
} from '../generic/rules.ts';
import { type KeyRule, withKeyCheck } from '../kms/encryption.ts';

const MAX_PASSWORD_LENGTH = 4096;

const DUPLICATE_NAME = defineFailure(
  'duplicate-resource',
  'The operation failed because the secret {name} already exists.',
);
const KMS_KEY_UNUSABLE = defineFailure(
  'kms-key-unusable',
  "Secrets Manager can't encrypt the protected secret text using the provided KMS key. Check that the KMS key is available, enabled, and not in an invalid state.",
  {
    variants: /Secrets Manager can't encrypt the protected secret text/,
    hint: 'Enable the key in KmsKeyId, or remove KmsKeyId.',
  },
);

/** Source: template reference, AWS::SecretsManager::Secret; message observed on AWS. */
function validateSecret(secret: JsonObject): readonly RuleViolation[] {
  const { SecretString, GenerateSecretString: generated } = secret;
  const template = getMember(generated, 'SecretStringTemplate');
  const key = getMember(generated, 'GenerateStringKey');
  const text = toKnownString(template);
  const length = readNumber(generated, 'PasswordLength') ?? 0;
  return [
    ...rejectIf(
      length > MAX_PASSWORD_LENGTH,
      `1 validation error detected: Value '${length}' at 'passwordLength' failed to satisfy constraint: Member must have value less than or equal to ${MAX_PASSWORD_LENGTH}`,
      ['GenerateSecretString', 'PasswordLength'],
      `Use a length of at most ${MAX_PASSWORD_LENGTH}.`,
    ),
    ...rejectIf(
      SecretString !== undefined && generated !== undefined,
      'Can only specify either SecretString or GenerateSecretString.',
      ['GenerateSecretString'],
      'Use either SecretString for your own value or GenerateSecretString for a generated one.',
    ),
    ...rejectIf(
      /[^\w/+=.@!-]/.test(toKnownString(secret['Name']) ?? ''),
      'Invalid name. Must be a valid name containing alphanumeric characters, or any of the following: -/_+=.@!',
      ['Name'],
      'Remove spaces and other unsupported characters.',
    ),
    ...rejectIf(
      (template === undefined) !== (key === undefined),
      'SecretStringTemplate and GenerateStringKey must both be set or removed.',
      ['GenerateSecretString'],
      `Add ${key === undefined ? 'GenerateStringKey with the key for the generated value' : 'SecretStringTemplate with a JSON object'}.`,
    ),
    ...rejectIf(
      text !== undefined && parseObject(text) === undefined,
      'Failed to parse SecretStringTemplate as JSON.',
      ['GenerateSecretString', 'SecretStringTemplate'],
      `Use a JSON object with double quotes, such as '{"username":"admin"}'.`,
    ),
  ];
}

/** The characters that each option excludes. */
const CHARACTER_TYPES = {
  ExcludeUppercase: 'ABCDEFGHIJKLMNOPQRSTUVWXYZ',
  ExcludeLowercase: 'abcdefghijklmnopqrstuvwxyz',
  ExcludeNumbers: '0123456789',
  ExcludePunctuation: '!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~',
};

/** The handler calls GetRandomPassword, whose errors are verified on AWS. */
function validateAlphabet({ GenerateSecretString: options }: JsonObject): readonly RuleViolation[] {
  if (containsUnresolved(options)) return [];
  const isSet = (name: string) => isTrueValue(getMember(options, name));
  const excluded = readString(options, 'ExcludeCharacters') ?? '';
  const included = Object.entries(CHARACTER_TYPES).filter(([option]) => !isSet(option));
  const [emptied] = included.find(([, all]) => [...all].every((c) => excluded.includes(c))) ?? [];
  const requiresEach = String(getMember(options, 'RequireEachIncludedType')) !== 'false';
  return [
    ...rejectIf(
      included.length === 0 && !isSet('IncludeSpace'),
      'All characters have been excluded from selection.',
      ['GenerateSecretString'],
      'Allow at least one type of character.',
    ),
    ...rejectIf(
      requiresEach && emptied !== undefined,
      'All characters of the desired type have been excluded.',
      ['GenerateSecretString', 'ExcludeCharacters'],
      `To exclude a whole type of character, set ${emptied} to true.`,
    ),
  ];
}

const checkSecretKey: KeyRule = ({ isEnabled }, model) => {
  const hasValue =
    model['SecretString'] !== undefined || model['GenerateSecretString'] !== undefined;
  return isEnabled || !hasValue ? undefined : KMS_KEY_UNUSABLE.create();
};

export const secretsmanagerSecret: ResourceDefinition = {
  type: 'AWS::SecretsManager::Secret',
  namePrefix: '',
  attributes: ({ env, name, random }) => ({
    Id: formatArn('secretsmanager', env, `secret:${name}-${nextString(random, 6, ALPHANUMERIC)}`),
  }),
  requestRules: [validateSecret, validateAlphabet],
  unique: {
    ...uniqueBy('region', 'Name'),
    failure: (secret) => DUPLICATE_NAME.create({ name: formatProperty(secret, 'Name') }),
  },
  existingNames: { property: 'Name', list: ({ secrets }) => secrets.secrets },
  provider: withKeyCheck(checkSecretKey),
  outerProvider: withSdkDetails('SecretsManager', { only: /^The operation failed because/ }),
  failures: [DUPLICATE_NAME, KMS_KEY_UNUSABLE],
};
