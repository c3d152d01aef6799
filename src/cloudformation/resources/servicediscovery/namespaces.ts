import { hasServices, markNamespaceDeleted } from '../../../aws/servicediscovery/index.ts';
import { defineFailure } from '../../../base/common/index.ts';
import type { ResourceProvider } from '../../schemas/index.ts';
import type { ProviderContext } from '../context.ts';
import type { ResourceDefinition } from '../definition.ts';
import { randomLowercase, randomUppercase } from '../generic/random-values.ts';
import { uniqueBy } from '../generic/rules.ts';
import { checkPrivateZoneConflict } from '../route53/hosted-zone.ts';
import { withDeleteRetries } from './deletion.ts';

const NAMESPACE_HAS_SERVICES = defineFailure(
  'namespace-has-services',
  'Namespace has associated services; delete the services before deleting the namespace',
  {
    variants: /^Namespace has associated services/,
    hint: "Delete the namespace's Cloud Map services first. Their names then no longer resolve.",
  },
);

const NAMESPACE: Omit<ResourceDefinition, 'type'> = {
  generateId: (random) => `ns-${randomLowercase(random, 16)}`,
  provider: withDeleteRetries((id, { account }) =>
    hasServices(account.other, id) ? NAMESPACE_HAS_SERVICES.create() : undefined,
  ),
  outerProvider: hideUntilCreated,
  failures: [NAMESPACE_HAS_SERVICES],
};

/** ECS cannot find a namespace until its creation completes, or after its deletion (ECS rule 1.97). */
function hideUntilCreated(base: ResourceProvider, { account }: ProviderContext): ResourceProvider {
  const creating = account.discovery.making;
  return {
    ...base,
    create(request) {
      const event = base.create(request);
      const id = String((event.model ?? request.previous)?.['Id']);
      if (event.status === 'IN_PROGRESS') creating[id] = true;
      else delete creating[id];
      return event;
    },
    delete(request) {
      const model = request.previous ?? request.desired;
      delete creating[String(model['Id'])];
      const event = base.delete(request);
      if (event.status === 'SUCCESS') markNamespaceDeleted(account.other, model);
      return event;
    },
  };
}

export const cloudMapNamespaces: readonly ResourceDefinition[] = [
  {
    type: 'AWS::ServiceDiscovery::HttpNamespace',
    ...NAMESPACE,
    unique: uniqueBy('region', 'Name'),
  },
  {
    type: 'AWS::ServiceDiscovery::PrivateDnsNamespace',
    ...NAMESPACE,
    attributes: ({ random }) => ({ HostedZoneId: `Z${randomUppercase(random, 20)}` }),
    preconditions: [checkPrivateZoneConflict],
  },
  { type: 'AWS::ServiceDiscovery::PublicDnsNamespace', ...NAMESPACE },
];
