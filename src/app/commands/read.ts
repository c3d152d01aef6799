import { describeAllServices, describeServiceTasks, getTaskLogs } from '../../aws/ecs/index.ts';
import {
  isEcsServiceType,
  type JsonObject,
  parseEnvironmentKey,
  suggestName,
  toRfc3339,
  UserError,
} from '../../base/index.ts';
import type { Stack } from '../../engine/index.ts';
import type { EventRecord } from '../../events/index.ts';
import { maskNoEcho, maskNoEchoDeep } from '../../language/index.ts';
import {
  describeEvent,
  describeOutputs,
  describeResource,
  describeStack,
  listStackEvents,
} from '../documents/stack-descriptions.ts';
import type { CommonOptions, Listing, ReadOptions } from '../requests.ts';
import {
  findPendingRecord,
  listLiveStacks,
  openReader,
  requireStack,
  type StateReader,
} from '../workspace/reader.ts';
import { describeReviewStacks } from '../workspace/review-stacks.ts';
import type { Workspace } from '../workspace/workspace.ts';
import {
  describeAppRunnerServices,
  describeInstance,
  listInstanceLogs,
  selectInstances,
} from './apprunner-listings.ts';

/** Reads the last commit and refreshes the status of its containers. */
export async function openLive(
  workspace: Workspace,
  options: ReadOptions,
  withLogs = false,
): Promise<StateReader> {
  const reader = openReader(workspace, options);
  const { stateDir, backends, clock } = workspace;
  for (const world of reader.worlds) {
    const server = backends.find(({ kind }) => kind === world.kind)?.server;
    await server?.refresh(world, { ...options, stateDir, withLogs, nowMs: clock.now() });
  }
  return reader;
}

/** Masks NoEcho values (CloudFormation rule P17). */
function toListing(items: readonly JsonObject[]): Listing {
  return { items: maskNoEchoDeep(items) };
}

export function queryStacks(workspace: Workspace, options: CommonOptions): Listing {
  const reader = openReader(workspace, options);
  const { worlds, environments } = reader;
  return toListing([
    ...listLiveStacks(reader).map((stack) => describeWithCluster(reader, stack)),
    ...describeReviewStacks(worlds, environments),
  ]);
}

export function queryStack(workspace: Workspace, options: CommonOptions, name: string): Listing {
  const reader = openReader(workspace, options);
  const reviewed = describeReviewStacks(reader.worlds, reader.environments).find(
    ({ StackName, StackId }) => StackName === name || StackId === name,
  );
  return toListing([reviewed ?? describeWithCluster(reader, requireStack(reader, name))]);
}

function describeWithCluster({ worlds }: StateReader, stack: Stack): JsonObject {
  const { cluster } = worlds.find(({ engine }) => engine.stacks[stack.stackId] === stack) ?? {};
  const description = describeStack(stack, toRfc3339);
  // The world may have moved since a stack was deleted.
  if (cluster === undefined || stack.deletedAtMs !== null) return description;
  const { context, namespace, server } = cluster;
  return { ...description, KubeContext: context, KubeNamespace: namespace, KubeServer: server };
}

export function queryEvents(workspace: Workspace, options: CommonOptions, name?: string): Listing {
  const reader = openReader(workspace, options);
  const items = selectStacks(reader, name).flatMap((stack) =>
    [...stack.operations, ...(stack.operation ? [stack.operation] : [])].flatMap(({ id }) => {
      const saved = id === stack.operation?.id ? undefined : reader.store.readRecord(id);
      const record = (saved as EventRecord | undefined) ?? findPendingRecord(reader, stack, id);
      return record === undefined ? [] : toStackEvents(record, stack);
    }),
  );
  return toListing(items);
}

function toStackEvents(record: EventRecord, stack: Stack): JsonObject[] {
  return listStackEvents(record, stack).map((event) => describeEvent(event, toRfc3339));
}

export function queryResources(
  workspace: Workspace,
  options: CommonOptions,
  name?: string,
): Listing {
  const items = selectStacks(openReader(workspace, options), name).flatMap((stack) =>
    Object.values(stack.resources).map((resource) => describeResource(stack, resource, toRfc3339)),
  );
  return toListing(items);
}

export function queryOutputs(workspace: Workspace, options: CommonOptions, name?: string): Listing {
  const items = selectStacks(openReader(workspace, options), name).flatMap((stack) =>
    describeOutputs(stack).map((output) => ({ StackName: stack.stackName, ...output })),
  );
  return toListing(items);
}

export async function queryServices(
  workspace: Workspace,
  options: ReadOptions,
  stack?: string,
): Promise<Listing> {
  const reader = await openLive(workspace, options);
  const all = describeServices(reader);
  if (stack === undefined) return toListing(all);
  const { resources } = requireStack(reader, stack);
  const physicalIds = new Set(Object.values(resources).map(({ physicalId }) => physicalId));
  return toListing(all.filter(({ serviceArn }) => physicalIds.has(String(serviceArn))));
}

export async function queryTasks(
  workspace: Workspace,
  options: ReadOptions,
  service: string,
): Promise<Listing> {
  const reader = await openLive(workspace, options);
  const name = resolveServiceName(reader, service);
  const items =
    listEcsStates(reader)
      .map((ecs) => describeServiceTasks(ecs, name))
      .find(Boolean) ?? selectInstances(reader, name)?.tasks.map(describeInstance);
  if (items === undefined) throw createUnknownServiceError(reader, service, 'service');
  return toListing(items);
}

export async function queryLogs(
  workspace: Workspace,
  options: ReadOptions,
  target: string,
  container?: string,
): Promise<Listing> {
  const reader = await openLive(workspace, options, true);
  const name = resolveServiceName(reader, target);
  const instances = selectInstances(reader, name)?.tasks;
  const items =
    listEcsStates(reader)
      .map((ecs) => getTaskLogs(ecs, name, container))
      .find(Boolean) ??
    (instances && listInstanceLogs(instances, container));
  if (items === undefined) throw createUnknownServiceError(reader, target, 'service or task');
  return toListing(items);
}

/** Accepts the logical ID of a service. */
export function resolveServiceName(reader: StateReader, name: string): string {
  for (const stack of listLiveStacks(reader)) {
    const resource = stack.resources[name];
    if (resource?.type === 'AWS::AppRunner::Service') return resource.physicalId ?? name;
    if (resource && isEcsServiceType(resource.type) && resource.physicalId !== null) {
      return resource.physicalId;
    }
  }
  return name;
}

export function createUnknownServiceError(
  reader: StateReader,
  name: string,
  noun: string,
): UserError {
  const names = describeServices(reader).map(({ serviceName }) => maskNoEcho(String(serviceName)));
  const suggestion = suggestName(name, names);
  return new UserError('UnknownService', `No ${noun} named "${name}" was found`, {
    hint:
      suggestion === undefined
        ? 'Run "overcast-cfn services" to list the services.'
        : `Did you mean "${suggestion}"?`,
  });
}

type Ecs = Parameters<typeof describeAllServices>[0];

function listEcsStates({ worlds, environments }: StateReader): Ecs[] {
  return environments.flatMap((key) =>
    worlds.flatMap(({ accounts: { [key]: account } }) =>
      account === undefined ? [] : [{ state: account.ecs, place: parseEnvironmentKey(key) }],
    ),
  );
}

function describeServices(reader: StateReader): JsonObject[] {
  return [
    ...listEcsStates(reader).flatMap(describeAllServices),
    ...describeAppRunnerServices(reader),
  ];
}

function selectStacks(reader: StateReader, name: string | undefined): Stack[] {
  return name === undefined ? listLiveStacks(reader) : [requireStack(reader, name)];
}
