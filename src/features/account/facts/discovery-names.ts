// Finds the Cloud Map service that holds a name. Service Connect creates one for each endpoint.

import {
  extractName,
  filterObjects,
  getMember,
  type JsonObject,
} from '../../../base/common/index.ts';
import { readAll } from '../../../base/sdk/index.ts';
import type { NamedItem } from '../../../cloudformation/resources/index.ts';
import { createPendingToken } from '../../../input/language/index.ts';
import { type Facts, isOwned } from './facts.ts';
import type { Claim, Holder } from './name-claim.ts';
import { listResources } from './references.ts';

export const DISCOVERY_SERVICE = 'AWS::ServiceDiscovery::Service';

/** Lists the Cloud Map services that Service Connect creates for an ECS service. */
export function listConnectNames(type: string, properties: JsonObject): readonly NamedItem[] {
  const configuration = properties['ServiceConnectConfiguration'];
  if (type !== 'AWS::ECS::Service' || String(getMember(configuration, 'Enabled')) !== 'true')
    return [];
  const NamespaceId = getMember(configuration, 'Namespace') || createPendingToken('namespace');
  return filterObjects(getMember(configuration, 'Services')).map((endpoint, index) => ({
    type: DISCOVERY_SERVICE,
    properties: { NamespaceId, Name: endpoint['DiscoveryName'] ?? endpoint['PortName'] ?? '' },
    parts: ['NamespaceId', 'Name'],
    path: ['ServiceConnectConfiguration', 'Services', index],
  }));
}

/** The claim names its namespace by name, ID or ARN. */
export async function findDiscoveryHolder(
  facts: Facts,
  { name, key }: Claim,
): Promise<readonly Holder[]> {
  const wanted = extractName(key['NamespaceId'] ?? '');
  const { Namespaces = [] } = await readAll(facts.reader, 'servicediscovery', 'ListNamespaces', {});
  const [namespace, ...others] = Namespaces.filter(
    ({ Id = '', Name }) => Id === wanted || (Name === wanted && !isCreated(facts, wanted, Id)),
  );
  // Private namespaces of different VPCs can have one name.
  if (namespace?.Id === undefined || others.length > 0) return [];
  const { Services = [] } = await readAll(facts.reader, 'servicediscovery', 'ListServices', {
    Filters: [{ Name: 'NAMESPACE_ID', Values: [namespace.Id], Condition: 'EQ' }],
  });
  return Services.filter(({ Name }) => Name === name).flatMap(({ Id = '', Description = '' }) => {
    const ManagedBy = /^Managed by (arn:\S+:service\/\S+)/.exec(Description)?.[1];
    // The simulation knows whether the update frees the name of a service of the stacks.
    if (ManagedBy !== undefined && isOwned(facts, 'AWS::ECS::Service', ManagedBy)) return [];
    if (ManagedBy === undefined) return { physicalId: Id };
    const mark = mayBeDeclared(facts, extractName(ManagedBy)) ? {} : { Unrelated: 'true' };
    return { physicalId: Id, differences: { ManagedBy, ...mark } };
  });
}

/** Whether a service can be one of the templates, in a stack of another name. */
function mayBeDeclared({ templates }: Facts, serviceName: string): boolean {
  return templates.head
    .flatMap(({ compiled }) => Object.values(compiled.model.resources))
    .filter(({ type }) => type === 'AWS::ECS::Service')
    .some(
      // A custom name can depend on the name of the stack.
      ({ properties, logicalId }) =>
        'ServiceName' in properties || serviceName.includes(`-${logicalId}-`),
    );
}

/** Whether the templates create another namespace of this name. */
function isCreated(facts: Facts, name: string, id: string): boolean {
  return listResources(facts.templates.head).some(
    ({ type, properties }) =>
      /^AWS::ServiceDiscovery::\w+Namespace$/.test(type) &&
      properties['Name'] === name &&
      !isOwned(facts, type, id),
  );
}
