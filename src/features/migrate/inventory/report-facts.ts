/** The statements of the report about the service. None contains an environment value. */

import { coversAction } from '../../../aws/iam/index.ts';
import {
  collectAtPath,
  filterObjects,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { findLateReferences } from '../../../input/language/index.ts';
import { describeErrorRate } from '../rebuild/error-rate.ts';
import { describeLoad } from '../rebuild/load.ts';
import { listSharedGroups } from '../translate/source.ts';
import type { AppRunnerService, Inventory, RebuildFacts } from './model.ts';
import { toSource } from './source.ts';

const pick = (value: JsonObject | undefined, path: string) =>
  collectAtPath(value ?? {}, path).map(String);
const join = (items: readonly string[]) => [...new Set(items)].join(', ') || 'none';

export function* describeService(service: AppRunnerService): Generator<string> {
  const { Service, VpcConnector, VpcIngressConnections, WebACL, domains } = service;
  const at = (path: string) => join(pick(Service, path));
  yield `ARN: ${at('ServiceArn')}, status ${at('Status')}`;
  yield `Image: ${at('SourceConfiguration.ImageRepository.ImageIdentifier')}`;
  yield at('SourceConfiguration.AutoDeploymentsEnabled') === 'true'
    ? 'Deployments: App Runner deploys each new image automatically, and remains the deploy owner.'
    : 'Deployments: your pipeline owns them, with update-service, or start-deployment for a tag.';
  if (VpcConnector) {
    yield `VPC connector: subnets ${join(pick(VpcConnector, 'Subnets'))}; security groups ${join(pick(VpcConnector, 'SecurityGroups'))}`;
  }
  for (const connection of VpcIngressConnections) {
    yield `Private ingress: ${join(pick(connection, 'DomainName'))} through ${join(pick(connection, 'IngressVpcConfiguration.VpcEndpointId'))}`;
  }
  for (const { name, zone, validationRecords, hasWwwSubdomain } of domains) {
    yield `Custom domain: ${name}, hosted zone ${zone?.id ?? 'unknown'}; validation records: ${join(validationRecords.map((record) => record.name))}`;
    if (hasWwwSubdomain)
      yield `The association also covers www.${name}, for which Copilot creates no DNS record. A rebuild does not carry it over. If it resolves to ${name}, the cutover blocks until the load balancer serves it too.`;
  }
  const external = [
    ...pick(Service, 'AutoScalingConfigurationSummary.AutoScalingConfigurationArn'),
    ...pick(Service, 'ObservabilityConfiguration.ObservabilityConfigurationArn'),
    ...pick(WebACL, 'ARN'),
  ];
  for (const arn of external)
    yield `external-reference: ${arn}. Other services can share it, and the migration never deletes it.`;
  yield `The log groups under /aws/apprunner/${at('ServiceName')}/${at('ServiceId')} belong to no stack, and remain.`;
}

/** Searches the environment variables of the services and of the task definitions. */
export function* describeUrlUsers({ services, stacks, rebuild }: Inventory): Generator<string> {
  const [{ Service }] = services;
  const { ServiceUrl: url } = Service;
  if (url === undefined) return;
  const variables = [
    ...services.flatMap(({ Service: { ServiceName: owner, SourceConfiguration } }) => {
      const image = SourceConfiguration?.ImageRepository?.ImageConfiguration;
      const entries = Object.entries(image?.RuntimeEnvironmentVariables ?? {});
      return entries.map(([Name, Value]) => ({ Name, Value, owner }));
    }),
    ...stacks.flatMap(({ name: owner, resources }) =>
      resources
        .flatMap(({ properties }) => collectAtPath(properties, 'ContainerDefinitions.Environment'))
        .flatMap((variable) => filterObjects([variable]))
        .map(({ Name, Value }) => ({ Name, Value, owner })),
    ),
  ];
  for (const { Name, Value, owner } of variables) {
    if (String(Value).toLowerCase().includes(url))
      yield `Variable ${Name} of ${owner} contains ${url}.`;
  }
  yield stacks.length === 0
    ? `Search your clients for ${url}.${rebuild ? ' The report of the adoption lists the workloads that use it.' : ''}`
    : `Only the plain environment variables of this environment's workloads were searched for ${url}. Secrets, code and other clients were not.`;
}

export function* describeRolePolicies({ services, stacks }: Inventory): Generator<string> {
  const arn = services[0].Service.InstanceConfiguration?.InstanceRoleArn;
  if (arn === undefined) return;
  for (const { name, resources } of stacks) {
    const role = resources.find(({ physicalId }) => arn.endsWith(`/${physicalId}`));
    const namesRole = (policy: JsonValue) =>
      JSON.stringify(policy).includes(`"${arn}"`) ||
      findLateReferences(policy).some(({ logicalId }) => logicalId === role?.logicalId);
    for (const { logicalId, type, properties } of resources) {
      const hasPolicy = /::(KMS::Key|S3::BucketPolicy|SecretsManager::ResourcePolicy)$/.test(type);
      if (hasPolicy && namesRole(properties)) yield `${logicalId} (${type}) of ${name}`;
    }
  }
  yield stacks.length === 0
    ? 'No key, bucket or secret policies were searched. The report of an adoption lists those in its stacks.'
    : 'Only the key, bucket and secret policies in these stacks were searched. Others can also name the role.';
}

export function* describeGroups(inventory: Inventory, facts: RebuildFacts): Generator<string> {
  const rules = facts.SecurityGroups.flatMap(({ GroupId: group, IpPermissions = [] }) =>
    IpPermissions.map(({ IpProtocol, FromPort, ToPort, ...rule }) => ({
      group,
      ports:
        IpProtocol === '-1'
          ? 'all traffic'
          : `${IpProtocol} ${[...new Set([FromPort, ToPort])].join('-')}`,
      sources: [
        'UserIdGroupPairs.GroupId',
        'IpRanges.CidrIp',
        'Ipv6Ranges.CidrIpv6',
        'PrefixListIds.PrefixListId',
      ].flatMap((path) => pick(rule, path)),
    })),
  );
  for (const id of listSharedGroups(toSource(inventory))) {
    const lost = rules.filter(({ sources }) => sources.includes(id));
    const exposed = rules.filter(({ group }) => group === id);
    yield `With omit, the tasks lose the access that these rules give to ${id}: ${join(lost.map(({ group, ports }) => `${ports} to ${group}`))}. Only the groups of this VPC were searched.`;
    yield `With join, ${id} admits to the tasks: ${join(exposed.map(({ ports, sources }) => `${ports} from ${sources.join(' and ')}`))}.`;
  }
}

export function* describeRebuild(facts: RebuildFacts): Generator<string> {
  const { image, instanceRole, sharedLoadBalancer: shared, keptStacks = [] } = facts;
  if (image) yield `ECS runs ${image}.`;
  yield `min_size: ECS gets traffic only if its minimum size covers its share of the load. ${describeLoad(facts.peakInstances)}`;
  yield `alarm_5xx_threshold: ${describeErrorRate(facts.errorRate)}`;
  if (instanceRole?.boundary)
    yield `The new execution role gets the permissions boundary of the instance role, ${instanceRole.boundary}.`;
  if (keptStacks.length > 0) yield `These stacks of the application remain: ${join(keptStacks)}.`;
  const topics = (instanceRole?.policies ?? [])
    .flatMap((policy) => filterObjects([...collectAtPath(policy, 'Statement')]))
    .filter(
      (statement) => statement['Effect'] === 'Allow' && coversAction(statement, 'sns:Publish'),
    )
    .flatMap((statement) => ('NotResource' in statement ? '*' : pick(statement, 'Resource')))
    .filter((resource) => resource === '*' || /^arn:[^:]+:(sns|\*)/.test(resource));
  if (topics.length > 0)
    yield `The instance role can publish to these SNS topics: ${join(topics)}. Both sides publish while they run, so the consumers must be idempotent.`;
  if (shared)
    yield `With alb: shared, the service uses ${shared.arn} (${shared.address} in ${facts.handoff.root}). Its idle timeout is ${shared.idleTimeoutSeconds} seconds, and a different idle_timeout applies to every service behind it. Of several rebuilds, the longest one applies.`;
  yield 'A rollback leaves the task definition revisions of the new family registered, so deregister them manually. It also leaves the log group, and a validation record that the rebuild created, without an owner.';
  yield 'That the provider stores the name of an alias record in lowercase without a trailing dot is unconfirmed on AWS.';
}
