import {
  type JsonObject,
  type JsonValue,
  type LogicalId,
  listContainerDefinitions,
  type Path,
  type Symptom,
  type TaskId,
} from '../../../base/common/index.ts';
import type {
  ContainerView,
  HostNames,
  InstanceCapacity,
  InstancesStartedEvent,
  PreconditionFailure,
  ServiceEvent,
  ServiceView,
  TaskOccupancy,
  TaskView,
} from '../../../base/events/index.ts';
import type {
  Finding,
  FindingCode,
  FindingData,
  FixCandidate,
} from '../../../base/findings/index.ts';
import type { ContainerInference } from '../../../input/images/index.ts';
import type { ImageBehavior } from '../../../input/scenario/index.ts';

/** A resource as the operation requested it, with its template properties resolved. */
export interface ResourceSnapshot {
  readonly logicalId: LogicalId;
  readonly type: string;
  readonly physicalId: string | null;
  readonly properties: JsonObject;
  /** For a resource of another stack, named `<stack>/<logical ID>`: the service that uses it. */
  readonly usedBy?: LogicalId;
}

/** Everything known about a service that did not stabilize. */
export interface FailedServiceSnapshot {
  readonly service: ResourceSnapshot;
  /** Undefined if the task definition is not part of a stack. */
  readonly definition: ResourceSnapshot | undefined;
  readonly resources: readonly ResourceSnapshot[];
  /** The service's state when its handler stopped waiting. */
  readonly view: ServiceView;
  readonly events: readonly ServiceEvent[];
  readonly instances: readonly InstanceCapacity[];
  /** The tasks on those instances, if known. */
  readonly occupants?: readonly TaskOccupancy[];
  readonly hostNames?: HostNames | undefined;
  /** Lists the containers whose failure a connection can explain, if real ones were observed. */
  findFailingClients?(): readonly string[] | undefined;
  /** Instance launches that may have been intended for the service's cluster. */
  readonly started: readonly InstancesStartedEvent[];
  /** Returns the essential container whose exit stopped a task, if recorded. */
  findEssentialExit(task: TaskId): string | undefined;
  /** Returns where a real container redirected the health checks of a target group. */
  findRedirect?(targetGroup: string): string | undefined;
  /** Whether the facts about the account say that an existing repository lacks the image. */
  isListedAsMissing?(image: string): boolean;
  /** Returns the behavior that a scenario declares. With Docker, it is not known in advance. */
  getBehavior(image: string, container: string): ImageBehavior | undefined;
  /** Returns what a container's definition and image imply, unless its behavior is known. */
  findInference(container: string): ContainerInference | undefined;
}

export type ServiceResources = Pick<FailedServiceSnapshot, 'service' | 'definition' | 'resources'>;

/** The reason a service is down, and the property to change. */
export interface ServiceFailureCause extends Pick<Finding, 'key' | 'relation'> {
  readonly code: FindingCode;
  readonly title: string;
  readonly resource: ResourceSnapshot;
  readonly path: Path;
  readonly hint?: string;
  readonly meant?: string | undefined;
  readonly symptom?: Symptom | undefined;
  /** The host name that `hint` already explains. */
  readonly unknownHost?: string;
  /** One sentence of supporting evidence. */
  readonly because?: string;
  readonly remedies?: readonly FixCandidate[];
  readonly data?: FindingData;
}

/** A container definition and its path in the task definition. */
export interface ContainerSnapshot {
  readonly resource: ResourceSnapshot;
  readonly path: Path;
  readonly properties: JsonObject;
}

/** Returns undefined if the task definition is not in the template. */
export function findContainerDefinition(
  { definition }: FailedServiceSnapshot,
  name: string,
): ContainerSnapshot | undefined {
  const containers = listContainerDefinitions(definition);
  const index = containers.findIndex(({ Name }) => Name === name);
  const properties = containers[index];
  if (definition === undefined || properties === undefined) return undefined;
  return { resource: definition, path: ['ContainerDefinitions', index], properties };
}

/** Points to a property of a container, or to the service if its task definition is external. */
export function locateContainer(
  service: FailedServiceSnapshot,
  name: string,
  ...property: Path
): Pick<ServiceFailureCause, 'resource' | 'path'> {
  const { resource = service.service, path = [] } = findContainerDefinition(service, name) ?? {};
  return { resource, path: [...path, ...property] };
}

export function getKnownBehavior(
  { getBehavior }: FailedServiceSnapshot,
  { Image, Name }: JsonObject = {},
): Partial<ImageBehavior> {
  return getBehavior(String(Image ?? ''), String(Name ?? '')) ?? {};
}

/** Returns the newest task with a stop code, and the number of tasks that stopped the same way. */
export function findStoppedTasks(
  { view }: FailedServiceSnapshot,
  stopCode: TaskView['stopCode'],
): { readonly task: TaskView; readonly count: number } | undefined {
  const stopped = view.tasks.filter(
    (task) => task.stopCode === stopCode && task.containers.every(isStopped),
  );
  const [task] = stopped;
  if (task === undefined) return undefined;
  // Tasks of an earlier deployment may have stopped for a different reason.
  const siblings = stopped.filter(({ deployment }) => deployment === task.deployment);
  return { task, count: Math.max(siblings.length, ...siblings.map(({ alike }) => alike)) };
}

/** The target groups of an Express service share its logical ID. */
export function isExpressService({ service, resources }: FailedServiceSnapshot): boolean {
  return resources.some(
    ({ logicalId, type }) => logicalId === service.logicalId && type !== service.type,
  );
}

/** Whether tasks of an older deployment are still running. */
export function isRollout({ view }: FailedServiceSnapshot): boolean {
  return view.deployments.some(
    ({ status, runningCount }) => status !== 'PRIMARY' && runningCount > 0,
  );
}

function isStopped({ lastStatus }: ContainerView): boolean {
  return lastStatus === 'STOPPED';
}

export function createPropertyFix(
  resource: Pick<ResourceSnapshot, 'logicalId'>,
  path: Path,
  value: JsonValue,
  summary: string,
): FixCandidate {
  return { summary, edits: [{ path: toPropertyPath(resource, path), value }] };
}

export function ownsProperty(
  { type, physicalId }: ResourceSnapshot,
  at?: PreconditionFailure['at'],
): boolean {
  return at?.type === type && hasPhysicalId({ type, physicalId }, at.id);
}

/** The task definition of an Express service is identified by the ARN of its family. */
export function hasPhysicalId(
  { type, physicalId }: Pick<ResourceSnapshot, 'type' | 'physicalId'>,
  id: string | undefined,
): boolean {
  if (id === physicalId) return true;
  return type === 'AWS::ECS::TaskDefinition' && id?.replace(/:\d+$/, '') === physicalId;
}

export function toPropertyPath(
  { logicalId }: Pick<ResourceSnapshot, 'logicalId'>,
  path: Path,
): Path {
  return ['Resources', logicalId, 'Properties', ...path];
}

export function formatTaskCount(count: number): string {
  return `${count} task${count === 1 ? '' : 's'}`;
}

/** Returns a phrase such as `2 tasks of Web` or `1 standalone task of migrate:3`. */
export function formatOccupant(
  { resources }: FailedServiceSnapshot,
  { service, taskDefinition, count }: TaskOccupancy,
): string {
  const arn = service ?? taskDefinition;
  const name = resources.find(({ physicalId }) => physicalId === arn)?.logicalId;
  const tasks = formatTaskCount(count);
  return `${service === null ? tasks.replace(' ', ' standalone ') : tasks} of ${name ?? arn.split('/').at(-1)}`;
}
