import {
  asText,
  formatArn,
  getMember,
  HEX,
  type JsonObject,
  nextString,
  seedRandom,
} from '../../base/common/index.ts';
import { getNamespaceStatus, lookUpNamespace } from '../servicediscovery/index.ts';
import type { EcsContext } from './context.ts';
import { EcsException, toRequestFailure } from './exception.ts';

/** A name need not exist, because ECS creates the namespace (ECS rule 6.151). */
export function assertDefaultNamespace({ account }: EcsContext, request: JsonObject): void {
  const namespace = getNamespace(request);
  if (!namespace?.startsWith('arn:')) return;
  if (getNamespaceStatus(account.discovery, account.other, namespace) !== 'deleted') return;
  const failure = toRequestFailure({
    message: 'Service returned error code NamespaceNotFound (Service: ServiceDiscovery)',
    path: ['serviceConnectDefaults', 'namespace'],
    hint: `Namespace ${namespace} was deleted. Specify an existing one, or a name for ECS to create.`,
  });
  throw new EcsException('NamespaceNotFoundException', failure);
}

/** Reports the namespace by ARN. The ID of one that ECS creates is derived from its name. */
export function describeConnectDefaults(
  { account, env }: Pick<EcsContext, 'account' | 'env'>,
  options: JsonObject,
): JsonObject | undefined {
  const namespace = getNamespace(options);
  if (!namespace) return undefined;
  const { arn } = lookUpNamespace(account.other, namespace);
  if (arn.startsWith('arn:')) return { namespace: arn };
  const id = nextString(seedRandom(namespace), 16, HEX);
  return { namespace: formatArn('servicediscovery', env, `namespace/ns-${id}`) };
}

function getNamespace({ serviceConnectDefaults }: JsonObject): string | undefined {
  return asText(getMember(serviceConnectDefaults, 'namespace'));
}
