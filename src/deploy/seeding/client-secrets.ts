// Answers the custom resources with which the CDK reads the secret of a user pool client.

import type { CustomResourceRequest } from '../../aws/lambda/index.ts';
import { findResource } from '../../aws/resources/index.ts';
import { type JsonObject, parseObject, toObject } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { listResourceStores, type World } from '../../runtime/world/index.ts';

/** Returns undefined for any other call, and for a client outside the stacks. */
export function readClientSecret(
  world: World,
  { place }: Stack,
  { RequestType: type, ResourceProperties: properties }: CustomResourceRequest,
): JsonObject | undefined {
  const call = properties[type] ?? properties['Create'];
  const { action, parameters } = toObject(typeof call === 'string' ? parseObject(call) : call);
  if (!/^describe-?user-?pool-?client(command)?$/i.test(String(action))) return undefined;
  const { UserPoolId, ClientId } = toObject(parameters);
  const [secret] = listResourceStores(world, place, 'everywhere').flatMap(
    (store) =>
      findResource(store, 'AWS::Cognito::UserPoolClient', `${UserPoolId}|${ClientId}`)?.[
        'ClientSecret'
      ] ?? [],
  );
  return secret === undefined ? undefined : { 'UserPoolClient.ClientSecret': secret };
}
