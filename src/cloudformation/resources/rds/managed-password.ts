import { putResource, type ResourceStore, removeResource } from '../../../aws/resources/index.ts';
import {
  ALPHANUMERIC,
  formatArn,
  type JsonObject,
  nextString,
  nextUuid,
} from '../../../base/common/index.ts';
import { getAtDottedPath, type ResourceProvider } from '../../schemas/index.ts';
import type { AttributeContext } from '../context.ts';

const SECRET = 'AWS::SecretsManager::Secret';

/** Source: RDS user guide, "Password management with Amazon RDS and AWS Secrets Manager". */
export function generateMasterSecret({ env, random }: AttributeContext, kind: string): JsonObject {
  const name = `rds!${kind}-${nextUuid(random)}-${nextString(random, 6, ALPHANUMERIC)}`;
  return { MasterUserSecret: { SecretArn: formatArn('secretsmanager', env, `secret:${name}`) } };
}

/**
 * Creates and deletes the `ManageMasterUserPassword` secret with its database, so that tasks can
 * refer to it.
 * Source: RDS user guide, "Password management with Amazon RDS and AWS Secrets Manager".
 */
export function withManagedPassword(
  provider: ResourceProvider,
  store: ResourceStore,
): ResourceProvider {
  return {
    ...provider,
    create(request) {
      const event = provider.create(request);
      if (event.status === 'SUCCESS' && event.model !== undefined) storeSecret(store, event.model);
      return event;
    },
    delete(request) {
      const arn = getAtDottedPath(request.previous ?? {}, 'MasterUserSecret.SecretArn');
      const event = provider.delete(request);
      if (event.status === 'SUCCESS' && typeof arn === 'string') removeResource(store, SECRET, arn);
      return event;
    },
  };
}

function storeSecret(store: ResourceStore, database: JsonObject): void {
  const arn = getAtDottedPath(database, 'MasterUserSecret.SecretArn');
  const key = getAtDottedPath(database, 'MasterUserSecret.KmsKeyId');
  if (database['ManageMasterUserPassword'] !== true || typeof arn !== 'string') return;
  putResource(store, SECRET, arn, {
    Id: arn,
    ...(typeof key === 'string' && { KmsKeyId: key }),
    Name: arn.split(':').slice(6).join(':').slice(0, -7), // Drops the random suffix.
    GenerateSecretString: {
      SecretStringTemplate: JSON.stringify({ username: database['MasterUsername'] ?? 'admin' }),
      GenerateStringKey: 'password',
    },
  });
}
