import type { FailureDetail, JsonObject } from '../../../base/common/index.ts';
import { isFailureKind } from '../../../base/events/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';
import { createPropertyFix, type ResourceSnapshot } from '../ecs/service-snapshot.ts';
import { createDefaultKeyStatement, subPseudoParameters } from './policy-values.ts';

export function suggestKeyFixes(
  failed: ResourceSnapshot,
  resources: readonly ResourceSnapshot[],
  detail: FailureDetail | undefined,
): readonly FixCandidate[] {
  const keyId = String(failed.properties['KmsKeyId'] ?? '');
  const key = findKey(resources, keyId);
  if (key === undefined) return [];
  const isDisabled = String(key.properties['Enabled'] ?? true) === 'false';
  if (isDisabled) return [enableKey(key)];
  return isFailureKind(detail, 'kms-key-not-allowed') ? [allowLogsService(key)] : [];
}

/** Accepts a key ID, key ARN, alias name or alias ARN. */
function findKey(
  resources: readonly ResourceSnapshot[],
  keyId: string,
): ResourceSnapshot | undefined {
  const matches = ({ physicalId }: ResourceSnapshot) =>
    physicalId !== null && keyId.endsWith(physicalId);
  const alias = resources.find(
    (resource) => resource.type === 'AWS::KMS::Alias' && matches(resource),
  );
  if (alias !== undefined) return findKey(resources, String(alias.properties['TargetKeyId']));
  return resources.find((resource) => resource.type === 'AWS::KMS::Key' && matches(resource));
}

export function enableKey(key: ResourceSnapshot): FixCandidate {
  return createPropertyFix(key, ['Enabled'], true, `Enable ${key.logicalId}`);
}

/** @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/encrypt-log-data-kms.html */
function allowLogsService(key: ResourceSnapshot): FixCandidate {
  const statement: JsonObject = {
    Effect: 'Allow',
    Principal: { Service: subPseudoParameters('logs.<Region>.amazonaws.com') },
    Action: [
      'kms:Encrypt*',
      'kms:Decrypt*',
      'kms:ReEncrypt*',
      'kms:GenerateDataKey*',
      'kms:Describe*',
    ],
    Resource: '*',
    Condition: {
      ArnLike: {
        'kms:EncryptionContext:aws:logs:arn': subPseudoParameters(
          'arn:<Partition>:logs:<Region>:<AccountId>:log-group:*',
        ),
      },
    },
  };
  const summary = `Allow CloudWatch Logs to use ${key.logicalId}`;
  if (key.properties['KeyPolicy'] !== undefined) {
    return createPropertyFix(key, ['KeyPolicy', 'Statement', '-'], statement, summary);
  }
  const policy = { Version: '2012-10-17', Statement: [createDefaultKeyStatement(), statement] };
  return createPropertyFix(key, ['KeyPolicy'], policy, summary);
}
