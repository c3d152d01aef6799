import { describeAllServices } from '../../aws/ecs/index.ts';
import {
  getMember,
  type JsonObject,
  parseEnvironmentKey,
  toRfc3339,
} from '../../base/common/index.ts';
import type { EventRecord } from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import {
  describeEvent,
  describeOutputs,
  describeResource,
  describeStack,
  listStackEvents,
} from '../../deploy/documents/stack-descriptions.ts';
import { toMaskedListing } from '../../deploy/masking/mask-passwords.ts';
import { getLocalListeners } from '../../deploy/outcomes/local-listeners.ts';
import type { CommonOptions, Listing, ReadOptions } from '../../deploy/requests/index.ts';
import { openLive } from '../../deploy/workspace/live-reader.ts';
import {
  findPendingRecord,
  listLiveStacks,
  openReader,
  requireStack,
  type StateReader,
} from '../../deploy/workspace/reader.ts';
import { describeReviewStacks } from '../../deploy/workspace/review-stacks.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { maskNoEchoDeep } from '../../input/language/index.ts';
import { listAllStacks } from '../../runtime/world/index.ts';
import { describeAppRunnerServices } from './apprunner-listings.ts';

export function queryStacks(workspace: Workspace, options: CommonOptions): Listing {
  const reader = openReader(workspace, options);
  const { worlds, environments } = reader;
  const items = [
    ...listLiveStacks(reader).map((stack) => describeWithCluster(reader, stack)),
    ...describeReviewStacks(worlds, environments),
  ];
  return toMaskedListing(
    items.map((item) => ({ ...item, ...describePlace(reader, String(item['StackId'])) })),
  );
}

/** Gives the Region of an ARN if the state has several, and the same for its account. */
function describePlace({ worlds }: StateReader, arn: string): JsonObject {
  const places = [
    ...listAllStacks(worlds).filter(({ deletedAtMs }) => deletedAtMs === null),
    ...worlds.flatMap(({ changeSets }) => changeSets),
  ].map(({ place }) => place);
  const [, , , region = '', accountId = ''] = arn.split(':');
  return {
    ...(places.some((one) => one.region !== region) && { Region: region }),
    ...(places.some((one) => one.accountId !== accountId) && { Account: accountId }),
  };
}

export function queryStack(workspace: Workspace, options: CommonOptions, name: string): Listing {
  const reader = openReader(workspace, options);
  const reviewed = describeReviewStacks(reader.worlds, reader.environments).find(
    ({ StackName, StackId }) => StackName === name || StackId === name,
  );
  return toMaskedListing([reviewed ?? describeWithCluster(reader, requireStack(reader, name))]);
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
  return toMaskedListing(items);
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
  return toMaskedListing(items);
}

export function queryOutputs(workspace: Workspace, options: CommonOptions, name?: string): Listing {
  const reader = openReader(workspace, options);
  const items = selectStacks(reader, name).flatMap((stack) => {
    // A database of a simulated stack can run in containers.
    const all = reader.worlds.map((world) => getLocalListeners(world, stack));
    const servers = all.flatMap(({ listeners = [], databases = [] }) => [
      ...listeners.map(({ url, forwardCommand }) => ({ host: new URL(url).host, forwardCommand })),
      ...databases.map(({ localAddress, forwardCommand }) => ({
        host: localAddress,
        forwardCommand,
      })),
    ]);
    return describeOutputs(stack).map((output) => {
      const key = String(output['OutputKey']);
      const url = all
        .map(({ localOutputs = {} }) => Object.hasOwn(localOutputs, key) && localOutputs[key])
        .find(Boolean);
      const command = url && servers.find(({ host }) => url.includes(`//${host}`))?.forwardCommand;
      const [browserUrl] = all.flatMap(
        ({ browserOutputs }) => getMember(browserOutputs, key) ?? [],
      );
      return {
        StackName: stack.stackName,
        ...describePlace(reader, stack.stackId),
        ...output,
        ...(browserUrl && { BrowserUrl: browserUrl }),
        ...(url && { LocalUrl: url }),
        ...(command && { ForwardCommand: command }),
      };
    });
  });
  // Scripts read outputs to connect, so a password in one is kept.
  return { items: maskNoEchoDeep(items) };
}

export async function queryServices(
  workspace: Workspace,
  options: ReadOptions,
  stack?: string,
): Promise<Listing> {
  const reader = await openLive(workspace, options);
  const all = describeServices(reader).map(
    (item): JsonObject => ({ ...item, ...describePlace(reader, String(item['serviceArn'])) }),
  );
  if (stack === undefined) return toMaskedListing(all);
  const { resources } = requireStack(reader, stack);
  const physicalIds = new Set(Object.values(resources).map(({ physicalId }) => physicalId));
  return toMaskedListing(all.filter(({ serviceArn }) => physicalIds.has(String(serviceArn))));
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
