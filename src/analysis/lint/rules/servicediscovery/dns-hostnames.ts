import { isObject } from '../../../../base/common/index.ts';
import type { LintResource } from '../../check-resources.ts';
import { toPropertyPath } from '../../problems.ts';
import { getReferencedId, refersTo } from '../../references.ts';
import type { LintRule } from '../../rule.ts';

/**
 * A private hosted zone resolves only in a VPC with `EnableDnsHostnames`, which is off by default.
 *
 * @see https://github.com/docker-archive/compose-cli/issues/2024
 * @see https://github.com/mreferre/yelb/issues/76
 */
export const dnsHostnamesRule: LintRule = {
  id: 'servicediscovery/dns-hostnames',
  code: 'NAMES-UNRESOLVED',
  severity: 'warning',
  resourceTypes: ['AWS::ServiceDiscovery::PrivateDnsNamespace'],
  spansStacks: true,
  appliesOn: ['template', 'plan'],
  source: 'Amazon VPC User Guide, "DNS attributes for your VPC"',
  check: ({ targets, resources, model }) =>
    targets.flatMap(({ logicalId, properties }) => {
      const vpc = model.resources[getReferencedId(properties['Vpc']) ?? ''];
      const isUsed = resources.some(
        (resource) => usesDns(resource) && refersTo(resource, logicalId),
      );
      if (vpc?.type !== 'AWS::EC2::VPC' || !isUsed || mayHaveHostnames(vpc)) return [];
      const name = typeof properties['Name'] === 'string' ? properties['Name'] : logicalId;
      return {
        path: toPropertyPath(vpc.logicalId, 'EnableDnsHostnames'),
        title: `Names in ${name} do not resolve in ${vpc.logicalId}`,
        hint: `A private DNS namespace requires DNS hostnames. Set EnableDnsHostnames to true on ${vpc.logicalId}.`,
      };
    }),
};

/** Service Connect does not use DNS. */
function usesDns({ type, properties }: LintResource): boolean {
  return type === 'AWS::ServiceDiscovery::Service' && properties['DnsConfig'] !== undefined;
}

function mayHaveHostnames({ properties }: LintResource): boolean {
  const { EnableDnsHostnames: enabled = false } = properties;
  return isObject(enabled) || String(enabled) === 'true';
}
