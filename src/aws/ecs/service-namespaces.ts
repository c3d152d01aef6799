import { asText, type JsonObject } from '../../base/common/index.ts';
import { lookUpNamespace } from '../servicediscovery/index.ts';
import type { EcsContext } from './context.ts';
import { EcsException, invalidParameter } from './exception.ts';
import { ecsFailures } from './failures.ts';
import { findConnectNamespace } from './requests/service-rules-connect.ts';
import { paginate } from './views/responses.ts';

/** A namespace outside the stacks is known only while a service uses it. */
export function listServicesByNamespace(context: EcsContext, request: JsonObject): JsonObject {
  const namespace = asText(request['namespace']) ?? '';
  if (
    !/^[!-~]{1,1024}$/.test(namespace) ||
    (!namespace.startsWith('arn:') && /[<>/"]/.test(namespace))
  ) {
    throw invalidParameter(`Namespace (${namespace}) must match ^[!-~&&[^<>/"]]{1,1024}$.`);
  }
  const { id, isInStack } = lookUpNamespace(context.account.other, namespace);
  const members = Object.values(context.state.services).filter((service) => {
    const used = service.status === 'ACTIVE' ? findConnectNamespace(context, service) : undefined;
    return used !== undefined && lookUpNamespace(context.account.other, used).id === id;
  });
  if (!isInStack && members.length === 0) {
    const failure = ecsFailures.namespaceNotFound.create({ namespace });
    throw new EcsException('NamespaceNotFoundException', failure);
  }
  const arns = members.map(({ arn }) => arn);
  return paginate(arns, request, { field: 'serviceArns', size: 10 });
}
