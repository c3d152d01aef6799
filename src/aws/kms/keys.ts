import { type Environment, formatArn, type JsonObject } from '../../base/common/index.ts';
import { findResource, listResourcesOfType, type ResourceStore } from '../resources/index.ts';

export interface KmsKey {
  readonly type: string; // AWS::KMS::Key, AWS::KMS::ReplicaKey
  readonly id: string;
  readonly arn: string;
  readonly isEnabled: boolean;
}

const TYPES = ['AWS::KMS::Key', 'AWS::KMS::ReplicaKey'];

/** Anyone who can call a service can use its managed key, such as `alias/aws/secretsmanager`. */
export function isAwsManagedKey(keyId: string): boolean {
  return parseAlias(keyId)?.startsWith('alias/aws/') ?? false;
}

/** Finds a key that a stack in this region created, by key ID, alias name or either ARN. */
export function findKey(store: ResourceStore, keyId: string): KmsKey | undefined {
  const alias = parseAlias(keyId);
  if (alias !== undefined) {
    const target = findResource(store, 'AWS::KMS::Alias', alias)?.['TargetKeyId'];
    return typeof target === 'string' ? findKey(store, target) : undefined;
  }
  return TYPES.flatMap((type) =>
    listResourcesOfType(store, type)
      .filter(([id, model]) => id === keyId || model['Arn'] === keyId)
      .map(([id, model]) => toKey(type, id, model)),
  )[0];
}

function toKey(type: string, id: string, { Arn: arn, Enabled: enabled }: JsonObject): KmsKey {
  return { type, id, arn: String(arn), isEnabled: String(enabled ?? true) === 'true' };
}

/** Returns the ARN that IAM checks, with `*` for an unknown key ID. */
export function resolveKeyArn(store: ResourceStore, env: Environment, keyId: string): string {
  const known = findKey(store, keyId)?.arn;
  if (known !== undefined) return known;
  if (parseAlias(keyId) !== undefined) return formatArn('kms', env, 'key/*');
  return keyId.startsWith('arn:') ? keyId : formatArn('kms', env, `key/${keyId}`);
}

/** Extracts `alias/shop` from an alias name or ARN. */
function parseAlias(keyId: string): string | undefined {
  return /(?:^|:)(alias\/.+)$/.exec(keyId)?.[1];
}
