import {
  ECS_DAEMON,
  ECS_DAEMON_DEFINITION,
  type JsonObject,
  type Path,
} from '../../../base/common/index.ts';

/**
 * Restates a daemon as a service, and its task definition as an ordinary one, so that code for
 * those types applies. Returns any other resource unchanged.
 */
export function restateDaemon<T extends { readonly type: string; readonly properties: JsonObject }>(
  resource: T,
): T {
  if (resource.type === ECS_DAEMON_DEFINITION)
    return { ...resource, type: 'AWS::ECS::TaskDefinition' };
  if (resource.type !== ECS_DAEMON) return resource;
  const { ClusterArn: Cluster = 'default', DaemonTaskDefinitionArn: TaskDefinition = '' } =
    resource.properties;
  const properties = { Cluster, TaskDefinition, LaunchType: 'EC2', SchedulingStrategy: 'DAEMON' };
  return { ...resource, type: 'AWS::ECS::Service', properties };
}

const DAEMON_NAMES = new Map([
  ['Cluster', 'ClusterArn'],
  ['TaskDefinition', 'DaemonTaskDefinitionArn'],
]);
const MISSING_IN_DEFINITION = /^(RuntimePlatform|NetworkMode|EphemeralStorage|PortMappings)$/;

/** Maps a restated property back. Returns undefined if the daemon's type has no such setting. */
export function toDaemonPropertyPath(type: string, path: Path): Path | undefined {
  if (type === ECS_DAEMON_DEFINITION)
    return path.some((step) => MISSING_IN_DEFINITION.test(`${step}`)) ? undefined : path;
  const [first] = path;
  if (first === undefined || /Arns?$|^(DaemonName|Tags)$/.test(`${first}`)) return path;
  const name = DAEMON_NAMES.get(`${first}`);
  return name === undefined ? undefined : [name];
}
