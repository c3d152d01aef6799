import { getIamSnapshot, isAllowedByResourcePolicy } from '../../../aws/iam/index.ts';
import { findKey } from '../../../aws/kms/index.ts';
import { recordGroupCreation } from '../../../aws/logs/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { ProviderDecorator, ResourceDefinition } from '../definition.ts';
import { buildResourceArn } from '../generic/attributes.ts';
import { withHandlerMessage, withSdkDetails } from '../generic/handler-messages.ts';
import { toFailedEvent, withCheck, wrapHandlers } from '../generic/handlers.ts';
import { PROTECTION_HINT, protectedBy, readNumber, rejectIf } from '../generic/rules.ts';
import { type KeyRule, withKeyCheck } from '../kms/encryption.ts';

/** The key actions of CloudWatch Logs. AWS does not document which of them CreateLogGroup tests. */
const KEY_ACTIONS = ['kms:Encrypt', 'kms:Decrypt', 'kms:GenerateDataKey'];

const TYPE = 'AWS::Logs::LogGroup';

const PROTECTED = defineFailure(
  'deletion-protected',
  'LogGroup has delete protection enabled. Disable delete protection before attempting to delete the resource.',
  { variants: /delete protection enabled/, hint: PROTECTION_HINT },
);
const KMS_KEY_NOT_ALLOWED = defineFailure(
  'kms-key-not-allowed',
  "The specified KMS key does not exist or is not allowed to be used with Arn '{group}'",
  {
    variants: /KMS key does not exist or is not allowed to be used with/,
    hint: 'Enable the key, and allow kms:Encrypt*, kms:Decrypt*, kms:ReEncrypt*, kms:GenerateDataKey* and kms:Describe* for logs.<region>.amazonaws.com in its KeyPolicy. Role policies cannot grant this access.',
  },
);
const KMS_KEY_DISABLED = defineFailure(
  'kms-key-not-allowed',
  'The specified KMS key is marked as disabled.',
  { hint: 'Enable the key before you set it as KmsKeyId.' },
);

/** @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/encrypt-log-data-kms.html */
const checkLogGroupKey: KeyRule = (key, model, account, env) => {
  const group = String(model['Arn']).replace(/:\*$/, '');
  // Conditions use the ARN both with and without a trailing `:*`.
  const context = { 'kms:EncryptionContext:aws:logs:arn': `${group}*` };
  const service = `logs.${env.region}.amazonaws.com`;
  const iam = getIamSnapshot(account, env);
  const isAllowed = KEY_ACTIONS.some((action) =>
    isAllowedByResourcePolicy(iam, service, { action, resource: key.arn, context }),
  );
  return key.isEnabled && isAllowed ? undefined : KMS_KEY_NOT_ALLOWED.create({ group });
};

/** An update calls AssociateKmsKey, which has its own message for a disabled key. */
const withKeyAndCreationTime: ProviderDecorator = (base, context) => {
  const { logs, other } = context.account;
  const keyed = withKeyCheck(checkLogGroupKey)(base, context);
  const checked = withCheck(keyed, ['update'], ({ previous, desired: { KmsKeyId: id } }) =>
    id !== previous?.['KmsKeyId'] && findKey(other, String(id))?.isEnabled === false
      ? toFailedEvent(KMS_KEY_DISABLED.create())
      : undefined,
  );
  return wrapHandlers(checked, ['create'], ({ nowMs }, next) => {
    const event = next();
    if (event.status === 'SUCCESS')
      recordGroupCreation(logs, String(event.model?.['LogGroupName']), nowMs);
    return event;
  });
};

const RETENTION_DAYS = [
  1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288,
  3653,
];

/** CloudFormation leaves this to CloudWatch Logs (CloudFormation rule R41). */
function validateRetention(properties: JsonObject) {
  const days = readNumber(properties, 'RetentionInDays');
  if (days === undefined) return [];
  const longer = RETENTION_DAYS.find((valid) => valid > days);
  return rejectIf(
    !RETENTION_DAYS.includes(days),
    `Invalid retention value. Valid values are: [${RETENTION_DAYS.join(', ')}]`,
    ['RetentionInDays'],
    `Use a valid value${days > 0 && longer ? `, such as ${longer}` : ''}, or omit RetentionInDays to keep logs indefinitely.`,
  );
}

const withLogGroupMessages = withHandlerMessage(({ message, errorCode }) => {
  if (PROTECTED.parse(message)) return `Invalid request provided: ${TYPE}`;
  if (errorCode !== 'AlreadyExists') return undefined;
  return message.replace(/identifier '(.*)'/, `identifier '{"/properties/LogGroupName":"$1"}'`);
});

const withRetentionDetails = withSdkDetails('CloudWatchLogs', { only: /^Invalid retention value/ });

export const logsLogGroup: ResourceDefinition = {
  type: TYPE,
  attributes: (context) => ({ Arn: `${buildResourceArn(context)}:*` }),
  existingNames: { property: 'LogGroupName', list: ({ logs }) => logs.groups },
  deletionProtection: protectedBy('DeletionProtectionEnabled', () => PROTECTED.create()),
  // The schema does not list the class as create-only, but the handler cannot change it.
  immutable: ({ LogGroupClass: before = 'STANDARD' }, { LogGroupClass: desired = before }) =>
    desired === before ? [] : ['/LogGroupClass'],
  requestRules: [validateRetention],
  provider: withKeyAndCreationTime,
  outerProvider: (base) => withRetentionDetails(withLogGroupMessages(base)),
  failures: [PROTECTED, KMS_KEY_NOT_ALLOWED, KMS_KEY_DISABLED],
};
