import {
  type DiagnosisContext,
  type ResourceSnapshot,
  replacePhysicalIds,
} from '../../analysis/diagnosis/index.ts';
import { addFailureDetails, readServiceEvents } from '../../analysis/evidence/index.ts';
import { findServiceTaskDefinition } from '../../analysis/lint/index.ts';
import {
  type EpochMs,
  extractName,
  isEcsServiceType,
  type LogicalId,
  type SourceSpan,
  type TaskId,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import {
  type EventRecord,
  expandValidationErrors,
  findEssentialExit,
  findFailedPhysicalId,
  type InstancesStartedEvent,
  listEventsOfType,
  listOwnPositions,
  listRecordedEvents,
  listServiceEntries,
  omitEarlierTasks,
  type RecordedEvent,
  type ServiceEndedEvent,
  type ServiceView,
  selectEvents,
  wasCreatedInOperation,
} from '../../base/events/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { expandExpressServices } from '../../cloudformation/resources/index.ts';
import { getTaskSetServiceArn } from '../../cloudformation/resources/providers.ts';
import {
  createVariableReader,
  inferAppRunnerService,
  inferTaskDefinition,
} from '../../input/images/index.ts';
import { findImageBehavior } from '../../input/scenario/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { listDeployedSources } from '../../runtime/loop/deployed-variables.ts';
import { getKnownImages } from '../../runtime/loop/known-images.ts';
import { findImagePlatforms } from '../../runtime/simulated/index.ts';
import {
  type AccountResource,
  createResourceLinks,
  findServiceView,
  getImageFacts,
  getStackSettings,
  listRemoteParts,
  toQualifiedId,
  type World,
} from '../../runtime/world/index.ts';
import { listMissingImages } from '../targets/scenario-images.ts';
import { findFailingClients } from './connection-failures.ts';
import { referToGroup } from './group-references.ts';
import { listDependents, listUnfinishedResources } from './unfinished-resources.ts';

/** @param services - The views of services whose wait is not recorded. Defaults to their current state */
export function createDiagnosisContext(
  stack: Stack,
  world: World,
  services?: readonly ServiceView[],
): DiagnosisContext {
  const { record } = world;
  let names: ReadonlyMap<string, string> | undefined;
  let own: EventRecord | undefined;
  let resources: readonly ResourceSnapshot[] | undefined;
  const diagnosis: DiagnosisContext = {
    get record() {
      own ??= readStackRecord(world, stack);
      return own;
    },
    isNested: stack.parentId !== undefined,
    get names() {
      names ??= mapLogicalIds(world, stack);
      return names;
    },
    get resources() {
      resources ??= snapshotResources(stack, record);
      return resources;
    },
    findSource: (logicalId: LogicalId) => findResourceSource(world, stack, logicalId),
    findRemoteId(type, physicalId) {
      const found = createResourceLinks([world], stack.place).find(stack, type, physicalId);
      return found && found.stack.stackId !== stack.stackId ? toQualifiedId(found) : undefined;
    },
    listOtherResources: () =>
      Object.values(world.engine.stacks).flatMap((one) =>
        one.stackId === stack.stackId ? [] : Object.values(one.resources),
      ),
    findServiceView(logicalId: LogicalId, atMs: EpochMs) {
      const arn = findServiceArn(stack, logicalId, record);
      const view =
        findWaitEnd(record, arn, atMs)?.view ??
        (services ?? getCurrentServices(world, stack, arn)).find(
          ({ serviceArn }) => serviceArn === arn,
        );
      return view && omitEarlierTasks(view, record);
    },
    listPreconditionFailures: (logicalId: LogicalId, atMs: EpochMs) =>
      findWaitEnd(record, findServiceArn(stack, logicalId, record), atMs)?.obstacles ?? [],
    listBlockedConnections: (logicalId: LogicalId, atMs: EpochMs) =>
      findWaitEnd(record, findServiceArn(stack, logicalId, record), atMs)?.connections ?? [],
    dependsOn: (dependent, other) => listDependents(stack.model, other).has(dependent),
    listUnfinished: (logicalId: LogicalId, atMs: EpochMs) =>
      listUnfinishedResources(stack, record, logicalId, atMs),
    referToGroup: (physicalId: string) => referToGroup(world, stack, physicalId),
    get isCdk() {
      return Object.values(stack.model.resources).some(({ constructPath }) => constructPath);
    },
    describeAppRunnerImage({ logicalId, properties }, container) {
      const known = getKnownImages(world, stack, logicalId);
      const { image = '', command, name } = container ?? {};
      const { behavior, named } = findImageBehavior(known, image, command, name);
      const platforms = findImagePlatforms(known, image);
      const isKnown = named || isRealTime(world) || world.seen !== undefined;
      return {
        behavior: { ...(platforms && { platforms }), ...behavior },
        inference: isKnown ? undefined : inferAppRunnerService(logicalId, properties, known),
      };
    },
    findServiceSnapshot(logicalId: LogicalId, atMs: EpochMs) {
      const view = diagnosis.findServiceView(logicalId, atMs);
      const ended = findWaitEnd(record, view?.serviceArn, atMs) ?? { instances: [] };
      return (
        view &&
        createServiceSnapshot(world, stack, logicalId, { ...ended, view }, diagnosis.resources)
      );
    },
  };
  return diagnosis;
}

function readStackRecord({ record, continuation }: World, stack: Stack): EventRecord {
  const waived = continuation?.stackNames ? [] : (stack.waivedFailures ?? []);
  const entries: RecordedEvent[] = [];
  const own = selectEvents(record, listOwnPositions(record, new Set([stack.stackId])));
  for (const event of own.concat(waived)) {
    if (!('stackId' in event)) entries.push(event);
    else if (event.stackId === stack.stackId)
      entries.push(...expandValidationErrors(event).map(addFailureDetails));
  }
  return { ...record, entries };
}

/** @param id - A logical ID, or `<stack>/<logical ID>` */
export function findResourceSource(
  { engine }: World,
  stack: Stack,
  id: string,
): SourceSpan | undefined {
  const [logicalId = '', name] = id.split('/').reverse();
  const owner =
    name === undefined
      ? stack
      : Object.values(engine.stacks).findLast(({ stackName }) => stackName === name);
  return owner?.model.resources[logicalId]?.source;
}

export function snapshotRemoteParts(
  world: World,
  stack: Stack,
  service: ResourceSnapshot,
): readonly ResourceSnapshot[] {
  const parts = [...listRemoteParts(world, stack, service), ...listNewRepositories(world, stack)];
  return parts.flatMap((part) =>
    snapshotResources(part.stack, world.record)
      .filter(({ logicalId }) => logicalId === part.resource.logicalId)
      .map((snapshot) => ({
        ...snapshot,
        logicalId: toQualifiedId(part),
        usedBy: service.logicalId,
      })),
  );
}

/** Lists the repositories that the operation created in the other stacks of the same root. */
function listNewRepositories({ engine, record }: World, own: Stack): readonly AccountResource[] {
  const type = 'AWS::ECR::Repository';
  return listStackTree(engine, engine.stacks[own.rootId ?? own.stackId] ?? own)
    .filter(({ stackId }) => stackId !== own.stackId)
    .flatMap((stack) =>
      Object.values(stack.model.resources)
        .filter((resource) => resource.type === type)
        .filter(({ logicalId }) =>
          wasCreatedInOperation(record, type, stack.resources[logicalId]?.physicalId ?? ''),
        )
        .map((resource) => ({ stack, resource })),
    );
}

/**
 * Finds the last snapshot of a service up to `atMs`. Among simultaneous snapshots the first wins,
 * because the rollback starts at the same instant and removes the tasks' dependencies.
 */
function findWaitEnd(
  record: EventRecord,
  service: string | null | undefined,
  atMs: EpochMs,
): ServiceEndedEvent | undefined {
  const entries = service ? listServiceEntries(record, service) : [];
  const isEnd = (event: RecordedEvent): event is ServiceEndedEvent =>
    event.type === 'ecs-service-ended' && event.atMs <= atMs;
  const newest = entries.findLast(isEnd);
  return entries.filter(isEnd).find((event) => event.atMs === newest?.atMs);
}

export function createServiceSnapshot(
  world: World,
  stack: Stack,
  logicalId: LogicalId,
  {
    view,
    instances,
    occupants = [],
    hostNames,
  }: Pick<ServiceEndedEvent, 'view' | 'instances' | 'occupants' | 'hostNames'>,
  own: readonly ResourceSnapshot[] = snapshotResources(stack, world.record),
) {
  const { record } = world;
  const service = own.find((snapshot) => snapshot.logicalId === logicalId);
  if (service === undefined) return undefined;
  const snapshots = [...own, ...snapshotRemoteParts(world, stack, service)];
  const known = getKnownImages(world, stack, logicalId);
  const definition = findServiceTaskDefinition(service, snapshots);
  return {
    service,
    resources: snapshots,
    view,
    instances,
    occupants,
    hostNames,
    findFailingClients: () => findFailingClients(world, stack, service, view, snapshots),
    events: readServiceEvents(record, view.serviceArn),
    definition,
    started: findInstanceLaunches(world, stack, String(service.properties['Cluster'] ?? 'default')),
    findEssentialExit: (task: TaskId) => findEssentialExit(record, task),
    findRedirect: (targetGroup: string) =>
      Object.values(view.definitions)
        .toSorted((one, other) => other.sinceMs - one.sinceMs)
        .flatMap(({ containers }) => containers)
        .map(({ image }) => getImageFacts(world, toEnvironmentKey(stack.place))[image])
        .map((facts) => facts?.redirects?.[targetGroup])
        .find((location) => location !== undefined),
    isListedAsMissing(image: string) {
      const scenario = getStackSettings(world, stack)?.scenario;
      return scenario ? listMissingImages(scenario).includes(image) : false;
    },
    getBehavior: (image: string, container: string) => {
      const platforms = findImagePlatforms(known, image);
      return {
        ...(platforms && { platforms }),
        ...findImageBehavior(known, image, [], container).behavior,
      };
    },
    findInference(container: string) {
      if (isRealTime(world) || world.seen !== undefined) return undefined;
      const sources = [...snapshots, ...listDeployedSources(world, stack.place)];
      const readVariable = definition && createVariableReader(definition, sources);
      return inferTaskDefinition(definition?.properties ?? {}, { ...known, readVariable }).find(
        ({ spec }) => spec.name === container && !findImageBehavior(known, spec.image).named,
      );
    },
  };
}

/** Excludes instances that joined another cluster defined in a stack. */
function findInstanceLaunches(
  world: World,
  stack: Stack,
  cluster: string,
): readonly InstancesStartedEvent[] {
  const started = listEventsOfType(world.record, 'instances-started');
  if (started.length === 0) return [];
  const names = mapLogicalIds(world, stack);
  return started
    .filter((entry) => entry.cluster === extractName(cluster) || !names.has(entry.cluster ?? ''))
    .map((entry) => ({ ...entry, text: replacePhysicalIds(names, entry.text) }));
}

/** A shorter physical ID could be an ordinary word in a message. */
const MIN_PHYSICAL_ID_LENGTH = 4;

/**
 * Maps physical IDs to logical IDs. Those of other stacks are qualified, as in
 * `network/PrivateTable`.
 */
export function mapLogicalIds(
  { engine, record }: World,
  subject: Stack,
): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const stack of Object.values(engine.stacks)) {
    if (stack.stackId === subject.stackId) continue;
    const revision = listRecordedEvents(record, stack.stackId).length;
    let known = qualifiedNames.get(stack);
    if (known?.record !== record || known.revision !== revision) {
      known = { record, revision, names: nameResources(stack, record, `${stack.stackName}/`) };
      qualifiedNames.set(stack, known);
    }
    for (const [id, name] of known.names) names.set(id, name);
  }
  for (const [id, name] of nameResources(subject, record, '')) names.set(id, name);
  return names;
}

const qualifiedNames = new WeakMap<
  Stack,
  { record: EventRecord; revision: number; names: ReadonlyMap<string, string> }
>();

function nameResources(
  stack: Stack,
  record: EventRecord,
  prefix: string,
): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  // A resource that was replaced and rolled back has had two physical IDs.
  const resources = [...Object.values(stack.resources), ...snapshotResources(stack, record)];
  for (const { logicalId, physicalId } of sortOwnersLast(resources)) {
    if (physicalId === null || physicalId.length < MIN_PHYSICAL_ID_LENGTH) continue;
    names.set(physicalId, prefix + logicalId);
    // Messages name a secret by the last part of its ARN.
    const secret = /^arn:[^:]*:secretsmanager:.*:secret:(.+)$/.exec(physicalId)?.[1];
    if (secret !== undefined) names.set(secret, prefix + logicalId);
  }
  return names;
}

/** A `BucketPolicy` shares its physical ID with its bucket. The owner has the shorter type name. */
function sortOwnersLast(snapshots: readonly ResourceSnapshot[]): readonly ResourceSnapshot[] {
  return snapshots.toSorted((entry, other) => other.type.length - entry.type.length);
}

/**
 * Returns the resources as the operation requested them, before any rollback deleted or restored
 * them.
 */
export function snapshotResources(
  { stackId, resources, status }: Stack,
  record: EventRecord,
): readonly ResourceSnapshot[] {
  const ids = new Map<string, string>();
  const changed = new Map<string, ResourceSnapshot>();
  for (const event of listRecordedEvents(record, stackId)) {
    if (event.type !== 'stack-resource') continue;
    if (event.physicalId !== '' && !ids.has(event.logicalId)) {
      ids.set(event.logicalId, event.physicalId);
    }
    for (const entry of event.changed ?? []) {
      if (!changed.has(entry.logicalId)) changed.set(entry.logicalId, entry);
    }
  }
  const snapshots = Object.values(resources).map(
    ({ logicalId, type, physicalId, properties }) =>
      changed.get(logicalId) ?? {
        logicalId,
        type,
        properties,
        // The first event of a replacement names the old resource.
        physicalId: status === 'UPDATE_COMPLETE' ? physicalId : (ids.get(logicalId) ?? physicalId),
      },
  );
  return expandExpressServices(snapshots);
}

/** For a task set, returns the ARN of its service. */
function findServiceArn(
  { stackId, resources, place }: Stack,
  logicalId: LogicalId,
  record: EventRecord,
): string | null | undefined {
  const resource = resources[logicalId];
  if (resource?.type !== 'AWS::ECS::TaskSet') {
    return findFailedPhysicalId(record, stackId, logicalId) ?? resource?.physicalId;
  }
  return getTaskSetServiceArn(resource.model, place);
}

/** @param arn - Selects one service */
export function getCurrentServices(
  world: World,
  stack: Stack,
  arn?: string | null,
): readonly ServiceView[] {
  return Object.values(stack.resources).flatMap(({ type, physicalId }) => {
    if (!isEcsServiceType(type) || (arn && physicalId !== arn)) return [];
    const view = findServiceView(world, toEnvironmentKey(stack.place), physicalId);
    return view === undefined ? [] : [view];
  });
}
