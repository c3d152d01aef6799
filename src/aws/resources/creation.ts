import type { EpochMs } from '../../base/common/index.ts';
import { getStoreRevision, incrementRevision, type ResourceStore } from './resource-store.ts';

/** Types that a task cannot use until their creation ends. Their physical IDs are known earlier. */
const USABLE_WHEN_CREATED =
  /^AWS::(EC2::(NatGateway|Route|VPCEndpoint)|EFS::MountTarget|IAM::(Managed|Role)?Policy|Logs::LogGroup|SecretsManager::Secret(TargetAttachment)?|SSM::Parameter|(DocDB|RDS)::DB(Cluster|Instance|Proxy)|ElastiCache::(CacheCluster|ReplicationGroup|ServerlessCache))$/;

export function isUsableOnlyWhenCreated(typeName: string): boolean {
  return USABLE_WHEN_CREATED.test(typeName);
}

/** The end time applies even if the stack cancels the operation, because AWS continues. */
export function beginCreation(
  store: ResourceStore,
  typeName: string,
  identifier: string,
  endsAtMs: EpochMs,
): void {
  store.creating = { ...store.creating };
  store.creating[typeName] = { ...store.creating[typeName], [identifier]: endsAtMs };
  incrementRevision(store);
}

export function endCreation(store: ResourceStore, typeName: string, identifier: string): void {
  const { creating = {} } = store;
  const entries = creating[typeName];
  if (entries === undefined || !Object.hasOwn(entries, identifier)) return;
  delete entries[identifier];
  if (Object.keys(entries).length === 0) delete creating[typeName];
  if (Object.keys(creating).length === 0) delete store.creating;
  incrementRevision(store);
}

export function isBeingCreated(
  { creating }: ResourceStore,
  { type, id }: { readonly type: string; readonly id: string },
  nowMs: EpochMs,
): boolean {
  return nowMs < (creating?.[type]?.[id] ?? nowMs);
}

/** The type and name of a resource that a running operation has yet to create. */
export type PlannedResource = readonly [typeName: string, name: string];

const views = new WeakMap<ResourceStore, { readonly key: string; readonly view: ResourceStore }>();

/**
 * Returns a read-only view without the resources that are still being created. Neither these nor
 * the planned resources are assumed to exist outside the stacks.
 */
export function getUsableResources(
  store: ResourceStore,
  nowMs: EpochMs,
  planned: readonly PlannedResource[],
): ResourceStore {
  const unfinished = Object.entries(store.creating ?? {}).flatMap(([type, entries]) =>
    Object.keys(entries).flatMap((id) =>
      isBeingCreated(store, { type, id }, nowMs) ? [[type, id] as const] : [],
    ),
  );
  if (unfinished.length === 0 && planned.length === 0) return store;
  const key = `${getStoreRevision(store)} ${unfinished.length} ${planned.length}`;
  const cached = views.get(store);
  if (cached?.key === key) return cached.view;
  const resources = { ...store.resources };
  const deleted = { ...store.deleted };
  for (const [type, id] of unfinished) {
    const { [id]: _hidden, ...others } = resources[type] ?? {};
    resources[type] = others;
  }
  for (const [type, id] of [...unfinished, ...planned]) {
    deleted[type] = [...(deleted[type] ?? []), id];
  }
  const view = { ...store, resources, deleted };
  views.set(store, { key, view });
  return view;
}
