// Follows references into other stacks. An export, a parameter and a nested output all deliver a
// physical ID, so the link is found by that ID.

import {
  type Environment,
  EXPRESS_SERVICE,
  extractName,
  getAtPath,
  getMember,
  type JsonObject,
  type JsonValue,
  memoize,
  type Path,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { ResourceModel } from '../../input/language/index.ts';
import { isUndeleted, listAllStacks } from './stacks.ts';
import type { World } from './world.ts';

/** A resource, and the stack that declares it. */
export interface AccountResource {
  readonly stack: Stack;
  readonly resource: ResourceModel;
}

interface ResourceLink {
  /** The property that holds the reference. */
  readonly path: Path;
  readonly target: AccountResource;
}

/** The references between the resources of one environment. Valid until a stack changes. */
export interface ResourceLinks {
  /** Finds the resource that a stack means by a physical ID, an ARN or a family. */
  find(viewer: Stack, type: string, name: string): AccountResource | undefined;
  listLinks(from: AccountResource, targetTypes?: readonly string[]): readonly ResourceLink[];
  /** Lists the resources that change how a resource behaves, such as the routes of a table. */
  listAttachments(to: AccountResource): readonly AccountResource[];
}

const TASK_DEFINITION = 'AWS::ECS::TaskDefinition';
const TARGET_GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';
const LOAD_BALANCER = 'AWS::ElasticLoadBalancingV2::LoadBalancer';
const NAMESPACE = 'AWS::ServiceDiscovery::PrivateDnsNamespace';

type Reference = readonly [path: string, targetType: string, kind?: 'attachment'];

/** The references that rules follow. `*` stands for each item of a list. */
const REFERENCES: { readonly [type: string]: readonly Reference[] } = {
  'AWS::ECS::Service': [
    ['TaskDefinition', TASK_DEFINITION],
    ['Cluster', 'AWS::ECS::Cluster'],
    ['LoadBalancers.*.TargetGroupArn', TARGET_GROUP, 'attachment'],
  ],
  'AWS::ECS::Gateway': [
    ['Configuration.HostSharedAlb.NetworkConfiguration.Subnets.*', 'AWS::EC2::Subnet'],
  ],
  'AWS::ECS::GatewayClusterAssociations': [['Cluster', 'AWS::ECS::Cluster', 'attachment']],
  'AWS::ECS::ClusterCapacityProviderAssociations': [['Cluster', 'AWS::ECS::Cluster', 'attachment']],
  'AWS::CertificateManager::Certificate': [
    ['DomainValidationOptions.*.HostedZoneId', 'AWS::Route53::HostedZone'],
  ],
  [EXPRESS_SERVICE]: [['TaskDefinitionArn', TASK_DEFINITION]],
  'AWS::AutoScaling::AutoScalingGroup': [['TargetGroupARNs.*', TARGET_GROUP]],
  [LOAD_BALANCER]: [['Subnets.*', 'AWS::EC2::Subnet']],
  'AWS::ApiGateway::VpcLink': [['TargetArns.*', LOAD_BALANCER, 'attachment']],
  'AWS::EC2::VPCEndpointService': [['NetworkLoadBalancerArns.*', LOAD_BALANCER, 'attachment']],
  'AWS::EC2::SubnetRouteTableAssociation': [
    ['SubnetId', 'AWS::EC2::Subnet', 'attachment'],
    ['RouteTableId', 'AWS::EC2::RouteTable'],
  ],
  'AWS::EC2::Route': [['RouteTableId', 'AWS::EC2::RouteTable', 'attachment']],
  [TASK_DEFINITION]: [['Volumes.*.EFSVolumeConfiguration.FilesystemId', 'AWS::EFS::FileSystem']],
  'AWS::EFS::MountTarget': [
    ['FileSystemId', 'AWS::EFS::FileSystem', 'attachment'],
    ['SubnetId', 'AWS::EC2::Subnet'],
  ],
  'AWS::EC2::Subnet': [['VpcId', 'AWS::EC2::VPC']],
  [NAMESPACE]: [['Vpc', 'AWS::EC2::VPC']],
  'AWS::ServiceDiscovery::Service': [
    ['NamespaceId', NAMESPACE, 'attachment'],
    ['DnsConfig.NamespaceId', NAMESPACE, 'attachment'],
  ],
};

/** Reads the stacks only when a reference leaves its template. */
export function createResourceLinks(worlds: readonly World[], env: Environment): ResourceLinks {
  const listByType = memoize((type: string): readonly AccountResource[] =>
    listAllStacks(worlds)
      .filter(({ place }) => toEnvironmentKey(place) === toEnvironmentKey(env))
      .flatMap((stack) =>
        Object.values(stack.model.resources)
          .filter((resource) => resource.type === type)
          .map((resource) => ({ stack, resource })),
      ),
  );
  const indexNames = memoize((type: string) => indexBy(listByType(type), listNames));
  const find: ResourceLinks['find'] = (viewer, type, name) => {
    const named = (indexNames(type).get(name) ?? []).filter((one) => isVisible(one, viewer));
    // Several task definitions can have one family.
    return named.length === 1 ? named[0] : undefined;
  };
  const findTarget = ({ stack, resource }: AccountResource, path: Path, type: string) => {
    const written = getAtPath(resource.properties, path);
    const id = getMember(written, 'Ref') ?? getAtPath(written, ['Fn::GetAtt', 0]);
    const own = stack.model.resources[String(id)];
    if (own?.type === type) return { stack, resource: own };
    const name =
      typeof written === 'string'
        ? written
        : getAtPath(stack.resources[resource.logicalId]?.properties, path);
    return typeof name === 'string' ? find(stack, type, name) : undefined;
  };
  const listLinks: ResourceLinks['listLinks'] = (from, targetTypes) =>
    (REFERENCES[from.resource.type] ?? [])
      .filter(([, type]) => targetTypes?.includes(type) ?? true)
      .flatMap(([pattern, type]) =>
        expandPath(from.resource.properties, pattern.split('.')).flatMap((path) => {
          const target = findTarget(from, path, type);
          return target ? { path, target } : [];
        }),
      );
  const indexAttachments = memoize((targetType: string) =>
    indexBy(
      Object.entries(REFERENCES)
        .filter(([, all]) => all.some(([, type, kind]) => kind && type === targetType))
        .flatMap(([type]) => listByType(type)),
      (from) => listLinks(from, [targetType]).map(({ target }) => toKey(target)),
    ),
  );
  return {
    find,
    listLinks,
    listAttachments: (to) =>
      (indexAttachments(to.resource.type).get(toKey(to)) ?? []).filter((one) =>
        isVisible(one, to.stack),
      ),
  };
}

/** Lists the task definition and the target groups that a service has in other stacks. */
export function listRemoteParts(
  world: World,
  stack: Stack,
  { logicalId, properties }: { readonly logicalId: string; readonly properties?: JsonObject },
  types: readonly string[] = [TASK_DEFINITION, TARGET_GROUP],
): readonly AccountResource[] {
  const resource = stack.model.resources[logicalId];
  if (resource === undefined) return [];
  const requested = properties ?? resource.properties;
  // A resolved ID of the stack's own resource needs no search of the account.
  const isOwn = (path: Path): boolean => {
    const id = getAtPath(requested, path);
    return (
      typeof id === 'string' &&
      Object.values(stack.resources).some(
        ({ physicalId, type }) => physicalId === id && types.includes(type),
      )
    );
  };
  const searched = (REFERENCES[resource.type] ?? []).flatMap(([pattern, type]) =>
    types.includes(type) && !expandPath(requested, pattern.split('.')).every(isOwn) ? type : [],
  );
  return createResourceLinks([world], stack.place)
    .listLinks({ stack, resource: { ...resource, properties: requested } }, searched)
    .map(({ target }) => target)
    .filter((target) => target.stack.stackId !== stack.stackId);
}

/** Names a resource for the rules and messages of another stack, as in `network/Vpc`. */
export function toQualifiedId({ stack, resource }: AccountResource): string {
  return `${stack.stackName}/${resource.logicalId}`;
}

function toKey({ stack, resource }: AccountResource): string {
  return `${stack.stackId} ${resource.logicalId}`;
}

/** A failed creation deletes all nested stacks of its root, whose resources explain the failure. */
function isVisible({ stack, resource }: AccountResource, viewer: Stack): boolean {
  if ((stack.rootId ?? stack.stackId) === (viewer.rootId ?? viewer.stackId)) return true;
  const deployed = stack.resources[resource.logicalId];
  return stack.deletedAtMs === null && deployed !== undefined && isUndeleted(deployed);
}

function listNames({ stack, resource }: AccountResource): readonly string[] {
  const { physicalId, model } = stack.resources[resource.logicalId] ?? {};
  const aliases =
    resource.type === TASK_DEFINITION
      ? [physicalId && extractName(physicalId), resource.properties['Family']]
      : [model?.['Arn']];
  return [physicalId, ...aliases].filter((name) => typeof name === 'string');
}

function indexBy(
  resources: readonly AccountResource[],
  listKeys: (resource: AccountResource) => readonly string[],
): ReadonlyMap<string, readonly AccountResource[]> {
  const index = new Map<string, readonly AccountResource[]>();
  for (const resource of resources) {
    for (const key of new Set(listKeys(resource)))
      index.set(key, [...(index.get(key) ?? []), resource]);
  }
  return index;
}

function expandPath(value: JsonValue | undefined, [step, ...rest]: readonly string[]): Path[] {
  if (step === undefined) return value === undefined ? [] : [[]];
  const keys: Path = step === '*' && Array.isArray(value) ? [...value.keys()] : [step];
  return keys.flatMap((key) =>
    expandPath(getAtPath(value, [key]), rest).map((path) => [key, ...path]),
  );
}
