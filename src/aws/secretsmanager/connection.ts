import { isObject, type JsonObject } from '../../base/common/index.ts';
import { listResourcesOfType, type ResourceStore } from '../resources/index.ts';

/**
 * Returns the database connection keys that a SecretTargetAttachment adds to a secret.
 * Source: Secrets Manager user guide, "JSON structure of AWS Secrets Manager database credential
 * secrets".
 */
export function findAttachedConnection(
  store: ResourceStore,
  matchesSecret: (secretId: string) => boolean,
): JsonObject | undefined {
  const attached = findAttachedDatabase(store, matchesSecret);
  if (attached === undefined) return undefined;
  const { type, id } = attached;
  const [, target = {}] =
    listResourcesOfType(store, type).find(([identifier]) => identifier === id) ?? [];
  const { Endpoint: endpoint, Port: port = null, Engine: engine } = target;
  const name = target['DBName'] ?? target['DatabaseName'];
  return {
    engine: engine ?? (type.includes('DocDB') ? 'mongo' : 'redshift'),
    ...(isObject(endpoint)
      ? { host: endpoint['Address'] ?? null, port: Number(endpoint['Port']) }
      : { host: endpoint ?? null, port }),
    ...(name !== undefined && { dbname: name }),
    [type.endsWith('Instance') ? 'dbInstanceIdentifier' : 'dbClusterIdentifier']: id,
  };
}

export function findAttachedDatabase(
  store: ResourceStore,
  matchesSecret: (secretId: string) => boolean,
): { readonly type: string; readonly id: string } | undefined {
  const attachments = listResourcesOfType(store, 'AWS::SecretsManager::SecretTargetAttachment');
  const [, attached] = attachments.find(([, { SecretId: id }]) => matchesSecret(String(id))) ?? [];
  return attached && { type: String(attached['TargetType']), id: String(attached['TargetId']) };
}
