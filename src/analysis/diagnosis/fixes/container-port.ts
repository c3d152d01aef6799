import {
  filterObjects,
  getAtPath,
  type JsonObject,
  type Path,
} from '../../../base/common/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';
import {
  type ContainerSnapshot,
  type FailedServiceSnapshot,
  isExpressService,
  isRollout,
  type ResourceSnapshot,
  toPropertyPath,
} from '../ecs/service-snapshot.ts';
import { listNamedPortTargets, readCheckPort } from '../ecs/service-targets.ts';
import { addCaveat } from './margins.ts';

type Edits = FixCandidate['edits'];

interface PortChange {
  readonly from: number;
  readonly to: number;
}

const GROUPS_PATH = ['NetworkConfiguration', 'AwsvpcConfiguration', 'SecurityGroups'];
const RULE_TYPE = /^AWS::EC2::SecurityGroup(Ingress|Egress)?$/;

/**
 * Moves a container's port, and every property that repeats it. In bridge mode the host port stays,
 * so nothing outside the task and the service changes.
 */
export function changeContainerPort(
  snapshot: FailedServiceSnapshot,
  container: ContainerSnapshot,
  change: PortChange,
): readonly FixCandidate[] {
  const { service, resources } = snapshot;
  const { resource: definition, path, properties } = container;
  const isExpress = isExpressService(snapshot);
  const isBridge = !isExpress && (definition.properties['NetworkMode'] ?? 'bridge') === 'bridge';
  const mappings = filterObjects(properties['PortMappings']);
  const isMapped = mappings.some(({ ContainerPort }) => Number(ContainerPort) === change.to);
  const keys = isBridge ? ['ContainerPort'] : ['ContainerPort', 'HostPort'];
  const edits = [
    ...(isMapped ? [] : mappings).flatMap((_, index) =>
      movePorts(definition, [...path, 'PortMappings', index], keys, change),
    ),
    ...['LoadBalancers', 'ServiceRegistries'].flatMap((list) =>
      filterObjects(service.properties[list]).flatMap(({ ContainerName }, index) =>
        ContainerName === properties['Name']
          ? movePorts(service, [list, index], ['ContainerPort'], change)
          : [],
      ),
    ),
    ...moveHealthCheck(container, change),
  ];
  const summary = `Set ContainerPort to ${change.to}`;
  if (isBridge || isExpress) return [{ summary, edits }];
  // ECS overrides a target group's Port, and changing it would replace a group that serves traffic.
  const groupKeys = isRollout(snapshot) ? ['HealthCheckPort'] : ['HealthCheckPort', 'Port'];
  const targets = listTargetGroups(snapshot, properties['Name']);
  const groups = [getAtPath(service.properties, GROUPS_PATH) ?? []].flat().map(String);
  const find = (id: string) => resources.find(({ physicalId }) => physicalId === id);
  const checks = [
    ...targets.flatMap((arn) => {
      const group = find(arn);
      return group === undefined ? [] : movePorts(group, [], groupKeys, change);
    }),
    ...moveNamedPortChecks(snapshot, properties['Name'], change),
  ];
  const rules = groups.flatMap((id) => moveRules(snapshot, id, change));
  const caveat = groups.some((id) => find(id) === undefined)
    ? `a security group outside this template must allow port ${change.to}`
    : targets.some((arn) => find(arn) === undefined)
      ? `a load balancer outside this template must reach and check port ${change.to}`
      : undefined;
  const also = [
    checks.length > 0 && (targets.length > 0 ? 'target group' : 'health check'),
    rules.length > 0 && 'security group rules',
  ];
  const others = also.filter(Boolean).join(' and the ');
  const complete = {
    summary: others === '' ? summary : `${summary}, and update the ${others}`,
    edits: [...edits, ...checks, ...rules],
  };
  return [addCaveat(complete, caveat)];
}

function movePorts(
  resource: ResourceSnapshot,
  path: Path,
  keys: readonly string[],
  { from, to }: PortChange,
): Edits {
  return keys
    .filter((key) => Number(getAtPath(resource.properties, [...path, key])) === from)
    .map((key) => ({
      path: toPropertyPath(resource, [...path, key]),
      value: key === 'HealthCheckPort' ? 'traffic-port' : to,
    }));
}

/** VPC Lattice and gateways follow the port's name, unless their health check sets a port. */
function moveNamedPortChecks(
  snapshot: FailedServiceSnapshot,
  name: unknown,
  { from, to }: PortChange,
): Edits {
  return listNamedPortTargets(snapshot).flatMap(({ ContainerName, settings }) =>
    ContainerName === name && settings !== undefined && readCheckPort(settings) === from
      ? [{ path: toPropertyPath(settings.resource, settings.portProperty), value: to }]
      : [],
  );
}

function moveHealthCheck(
  { resource, path, properties }: ContainerSnapshot,
  { from, to }: PortChange,
): Edits {
  const port = from === 80 ? '(?::80)?' : `:${from}`;
  const address = new RegExp(
    `(localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0)${port}(?=[/'"]|$| [|&>-])`,
    'g',
  );
  const command = [getAtPath(properties, ['HealthCheck', 'Command']) ?? []].flat().map(String);
  return command.flatMap((word, index) => {
    const value = word.replace(address, `$1:${to}`);
    const at = toPropertyPath(resource, [...path, 'HealthCheck', 'Command', index]);
    return value === word ? [] : [{ path: at, value }];
  });
}

function listTargetGroups({ service }: FailedServiceSnapshot, name: unknown): readonly string[] {
  return filterObjects(service.properties['LoadBalancers'])
    .filter(({ ContainerName }) => ContainerName === name)
    .flatMap((entry) => [
      entry['TargetGroupArn'],
      getAtPath(entry, ['AdvancedConfiguration', 'AlternateTargetGroupArn']),
    ])
    .filter((arn) => typeof arn === 'string');
}

/**
 * Moves the rules for traffic into a group, unless other resources are in that group too. Then a
 * trial deployment finds the blocked port, and a second fix adds a rule.
 */
function moveRules(
  { service, resources }: FailedServiceSnapshot,
  id: string,
  change: PortChange,
): Edits {
  const owners = resources.filter(({ type }) => RULE_TYPE.test(type));
  const isShared = resources.some(
    (other) =>
      other.logicalId !== service.logicalId &&
      !owners.includes(other) &&
      JSON.stringify(other.properties).includes(`"${id}"`),
  );
  if (isShared) return [];
  return owners.flatMap((owner) => {
    const { type, physicalId, properties } = owner;
    const move = (rule: JsonObject, path: Path, group: unknown) =>
      group === id && Number(rule['FromPort']) === Number(rule['ToPort'])
        ? movePorts(owner, path, ['FromPort', 'ToPort'], change)
        : [];
    if (type.endsWith('Ingress')) return move(properties, [], properties['GroupId']);
    if (type.endsWith('Egress'))
      return move(properties, [], properties['DestinationSecurityGroupId']);
    return ['SecurityGroupIngress', 'SecurityGroupEgress'].flatMap((list) =>
      filterObjects(properties[list]).flatMap((rule, index) =>
        move(
          rule,
          [list, index],
          list.endsWith('Ingress') ? physicalId : rule['DestinationSecurityGroupId'],
        ),
      ),
    );
  });
}
