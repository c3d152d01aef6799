import { computeDigest } from '../../../base/common/index.ts';
import { BackingError } from '../../containers/index.ts';
import type { EmulatedResourceId, EmulatorState } from '../../world/index.ts';
import { type EmulatorClient, EmulatorResponseError } from './client.ts';
import { OPERATIONS } from './operations.ts';
import { type EmulatedResource, isStore } from './resources.ts';

export interface ReconcileContext {
  readonly state: EmulatorState;
  /** The ARNs that are known to exist in the running emulator. */
  readonly present: Set<string>;
  /** Whether this command has a value for the resource that it has not yet stored. Asking consumes it. */
  takeNewValue?(resource: EmulatedResource): boolean;
  createClient(region: string): EmulatorClient;
  /** Returns the value of a secret or parameter, or undefined if it is unknown. */
  reveal(resource: EmulatedResource): string | undefined;
  /** Set if buckets and tables have volumes. It then deletes them, and fills the new ones. */
  readonly stores?: Readonly<Record<'release' | 'fill', () => Promise<readonly ResourceFailure[]>>>;
  save(): void;
}

/** A resource that the emulator lacks, or has with other properties. */
export interface ResourceFailure {
  readonly resource: EmulatedResourceId;
  readonly reason: string;
}

/**
 * Creates, updates and deletes resources until the emulator has the desired ones. A resource that
 * was there before is used as it is, and never changed or deleted.
 *
 * @throws BackingError if the emulator does not respond
 */
export async function reconcileResources(
  context: ReconcileContext,
  desired: readonly EmulatedResource[],
): Promise<readonly ResourceFailure[]> {
  const failures = [...(await deleteObsoleteResources(context, desired))];
  const created = await applyToEach(desired, (resource) => createIfMissing(context, resource));
  const filled = (await context.stores?.fill()) ?? [];
  const existing = desired.filter(({ arn }) => context.present.has(arn));
  const configured = await applyToEach(existing, (resource) => configure(context, resource));
  return [...failures, ...created, ...filled, ...configured];
}

export async function deleteObsoleteResources(
  { state, present, createClient, stores }: ReconcileContext,
  desired: readonly EmulatedResource[],
): Promise<readonly ResourceFailure[]> {
  const kept = new Set(desired.map(({ arn }) => arn));
  const before = Object.keys(state.created);
  const unreleased = (await stores?.release()) ?? [];
  for (const arn of before) if (!(arn in state.created)) present.delete(arn);
  for (const arn of present) if (!kept.has(arn)) present.delete(arn);
  const obsolete = Object.values(state.created).filter(
    (one) => !kept.has(one.arn) && !(stores && isStore(one)),
  );
  const failures = await applyToEach(obsolete.reverse(), async (resource) => {
    await isFound(OPERATIONS[resource.kind].delete(createClient(resource.region), resource));
    delete state.created[resource.arn];
  });
  return [...unreleased, ...failures];
}

async function createIfMissing(
  { state, present, createClient, save }: ReconcileContext,
  resource: EmulatedResource,
): Promise<void> {
  const { kind, name, arn, region } = resource;
  if (present.has(arn)) return;
  const client = createClient(region);
  if (!(await isFound(OPERATIONS[kind].describe(client, resource)))) {
    state.created[arn] = { kind, name, arn, region };
    save(); // If the command is killed, the next one must know whose resource it is.
    await OPERATIONS[kind].create(client, resource);
  }
  present.add(arn);
}

class UnknownValueError extends BackingError {}

async function configure(
  { state, createClient, reveal, takeNewValue }: ReconcileContext,
  resource: EmulatedResource,
): Promise<void> {
  const record = state.created[resource.arn];
  // The properties contain only what the saved state already determines.
  const digest = computeDigest('sha256', JSON.stringify(resource.properties));
  if (record === undefined || (!takeNewValue?.(resource) && record.digest === digest)) return;
  let { properties } = resource;
  if (resource.kind === 'secret' || resource.kind === 'parameter') {
    const Value = reveal(resource);
    if (Value !== undefined) properties = { ...properties, Value };
    else if ('Value' in properties) throw new UnknownValueError('its value is unknown');
  }
  const client = createClient(resource.region);
  await OPERATIONS[resource.kind].configure?.(client, { ...resource, properties });
  record.digest = digest;
}

export async function isFound(call: Promise<unknown>): Promise<boolean> {
  try {
    return (await call) !== false;
  } catch (error) {
    if (error instanceof EmulatorResponseError && error.isNotFound) return false;
    throw error;
  }
}

/** A failure of one resource does not affect the others. */
async function applyToEach<Resource extends EmulatedResourceId>(
  resources: readonly Resource[],
  action: (resource: Resource) => Promise<void>,
): Promise<readonly ResourceFailure[]> {
  const failures: ResourceFailure[] = [];
  for (const resource of resources) {
    try {
      await action(resource);
    } catch (error) {
      if (!(error instanceof EmulatorResponseError || error instanceof UnknownValueError))
        throw error;
      failures.push({ resource, reason: error.message });
    }
  }
  return failures;
}
