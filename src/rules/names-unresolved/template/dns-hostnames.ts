import type { LintResource } from '../../../analysis/lint/check-resources.ts';
import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import { getReferencedId, refersTo } from '../../../analysis/lint/references.ts';
import type { LintContext, LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import { getAtPath, isObject, type JsonValue, toArray } from '../../../base/common/index.ts';

/**
 * The names of a private hosted zone and of EFS resolve only in a VPC with `EnableDnsHostnames`,
 * which is off by default.
 *
 * @see https://github.com/docker-archive/compose-cli/issues/2024
 * @see https://github.com/ydamni/cloud-is-free/issues/3
 * @see https://github.com/mreferre/yelb/issues/76
 */
export const dnsHostnamesRule: LintRule = {
  id: 'servicediscovery/dns-hostnames',
  code: 'NAMES-UNRESOLVED',
  severity: 'warning',
  resourceTypes: ['AWS::ServiceDiscovery::PrivateDnsNamespace', 'AWS::ECS::Service'],
  spansStacks: true,
  appliesOn: ['template', 'plan'],
  source: 'Amazon VPC User Guide, "DNS attributes for your VPC"',
  check: (context) =>
    context.targets.flatMap((target) =>
      (target.type === 'AWS::ECS::Service' ? checkMounts : checkNamespace)(target, context),
    ),
};

function checkNamespace(
  { logicalId, properties }: LintResource,
  { resources, model }: LintContext,
): readonly LintProblem[] {
  const vpc = model.resources[getReferencedId(properties['Vpc']) ?? ''];
  const isUsed = resources.some((resource) => usesDns(resource) && refersTo(resource, logicalId));
  if (vpc?.type !== 'AWS::EC2::VPC' || !isUsed || mayHaveHostnames(vpc)) return [];
  const name = typeof properties['Name'] === 'string' ? properties['Name'] : logicalId;
  return [
    {
      path: toPropertyPath(vpc.logicalId, 'EnableDnsHostnames'),
      symptom: { names: [name] },
      title: `Names in ${name} do not resolve in ${vpc.logicalId}`,
      hint: `A private DNS namespace requires DNS hostnames. Set EnableDnsHostnames to true on ${vpc.logicalId}.`,
    },
  ];
}

/** Tasks on instances have no subnets of their own, but they are in the VPC of the mount targets. */
function checkMounts(
  { logicalId, properties }: LintResource,
  { resources, model }: LintContext,
): readonly LintProblem[] {
  const follow = (value: JsonValue | undefined): LintResource | undefined =>
    model.resources[getReferencedId(value) ?? ''];
  const [system] = toArray(follow(properties['TaskDefinition'])?.properties['Volumes']).flatMap(
    (volume) => getAtPath(volume, ['EFSVolumeConfiguration', 'FilesystemId']) ?? [],
  );
  if (system === undefined) return [];
  const mount = resources.find(
    (one) => one.type === 'AWS::EFS::MountTarget' && refersTo(one, getReferencedId(system) ?? ''),
  );
  const subnet =
    follow(getAtPath(properties, ['NetworkConfiguration', 'AwsvpcConfiguration', 'Subnets', 0])) ??
    follow(mount?.properties['SubnetId']);
  const vpc = follow(subnet?.properties['VpcId']);
  if (vpc?.type !== 'AWS::EC2::VPC' || mayHaveHostnames(vpc)) return [];
  const path = toPropertyPath(vpc.logicalId, 'EnableDnsHostnames');
  const summary = `Set EnableDnsHostnames to true on ${vpc.logicalId}`;
  return [
    {
      path,
      key: `EFS ${logicalId}`,
      title: `The tasks of ${logicalId} may be unable to mount EFS, because ${vpc.logicalId} has no DNS hostnames`,
      message: 'set up EFS volumes: stderr: Failed to resolve',
      hint: `A task finds the mount target by its DNS name. ${summary}.`,
      remedies: [{ summary, edits: [{ path, value: true }], succeedsIf: 'fewer-findings' }],
    },
  ];
}

/** Service Connect does not use DNS. */
function usesDns({ type, properties }: LintResource): boolean {
  return type === 'AWS::ServiceDiscovery::Service' && properties['DnsConfig'] !== undefined;
}

function mayHaveHostnames({ properties }: LintResource): boolean {
  const { EnableDnsHostnames: enabled = false } = properties;
  return isObject(enabled) || String(enabled) === 'true';
}
