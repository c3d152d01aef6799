// `restore-data`: gives a kept volume to a database, cache, file system, bucket or table of a stack.

import { toEnvironmentKey, UserError } from '../../base/common/index.ts';
import type { ResourceReference } from '../../base/events/index.ts';
import { formatStateCommand } from '../../base/host/index.ts';
import { DEFAULTS, type RestoreDataRequest } from '../../deploy/requests/index.ts';
import {
  type ExistingVolume,
  findExistingVolumes,
  findVolumeUser,
  listRecordedVolumes,
  toLocalVolume,
} from '../../deploy/workspace/data-volumes.ts';
import { runTransaction, type Transaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { getResourceName } from '../../output/render/index.ts';
import type { LocalVolume } from '../../output/result/index.ts';
import {
  assignVolume,
  canReceive,
  findVolumeKey,
  isStranded,
  mergeAccounts,
  STORE_KINDS,
} from '../../runtime/backing/index.ts';
import { isUndeleted, listAllStacks, type World } from '../../runtime/world/index.ts';

interface Receiver {
  readonly resource: ResourceReference;
  readonly logicalId: string;
  /** What a user can call it. */
  readonly names: readonly string[];
  readonly rootName: string;
  /** `<stack>/<logical ID>`. */
  readonly label: string;
}

export function runRestoreData(
  workspace: Workspace,
  request: RestoreDataRequest,
): Promise<LocalVolume> {
  return runTransaction(
    workspace,
    { ...DEFAULTS.doctor, ...request },
    'restore-data',
    async (tx) => {
      const existing = await listDockerVolumes(tx);
      const volume = selectVolume(tx.worlds, existing, request.volume);
      const { resource, logicalId, rootName } = selectReceiver(tx.worlds, volume, request.resource);
      const { world, env, key } = volume;
      const displacedKey = assignVolume({ world, worlds: tx.worlds }, env, key, resource);
      tx.session(world.kind).commit();
      const { stored } = existing.find((one) => one.key === displacedKey) ?? {};
      if (stored !== undefined)
        request.note?.(
          `Kept the data that ${logicalId} had until now. To get it back, run "${formatStateCommand(workspace.stateDir, 'restore-data', stored.name)}". To delete it after the next deployment, run "${stored.removeCommand}".`,
        );
      return { ...toLocalVolume(volume), stackName: rootName, logicalId, type: resource.type };
    },
  );
}

function listDockerVolumes({ workspace, worlds }: Transaction): Promise<readonly ExistingVolume[]> {
  const recorded = listRecordedVolumes(worlds).filter(({ world }) => world.kind === 'docker');
  return findExistingVolumes(workspace, recorded);
}

function selectVolume(
  worlds: readonly World[],
  all: readonly ExistingVolume[],
  name: string,
): ExistingVolume {
  const volume = all.find(({ stored }) => stored.name === name);
  const hint = 'To list the kept volumes, run "overcast-cfn doctor".';
  if (volume === undefined)
    throw new UserError('InvalidOption', `This state directory has no Docker volume ${name}`, {
      hint,
    });
  // The name of a bucket or table can be any word of its former stack.
  const ignored = STORE_KINDS.has(volume.record.resource.type) ? [volume.stackName ?? ''] : [];
  const user = volume.isKept ? findVolumeUser(worlds, volume, ignored) : volume.logicalId;
  if (user === undefined) return volume;
  throw new UserError('NotAvailable', `Cannot restore volume ${name}, because ${user} uses it`, {
    hint: `If its tasks still run with that data, run "overcast-cfn stop" and deploy again first. ${hint}`,
  });
}

/** By default, the receiver is the resource with the same logical ID, or else the only one of its stack that fits and came after it. */
function selectReceiver(
  worlds: readonly World[],
  volume: ExistingVolume,
  name: string | undefined,
): Receiver {
  const all = listReceivers(worlds, volume);
  const own = all.filter(({ rootName }) => rootName === volume.stackName);
  const choices =
    name === undefined
      ? [
          own.filter(({ logicalId }) => logicalId === volume.logicalId),
          own.filter((one) => !wasNeighbor(worlds, volume, one)),
        ]
      : [all.filter(({ names }) => names.includes(name))];
  const [receiver] = choices.find(({ length }) => length === 1) ?? [];
  if (receiver !== undefined) return receiver;
  const isRefused = name !== undefined && choices.flat().length === 0;
  throw new UserError(
    'InvalidOption',
    isRefused
      ? `${name} is not a deployed resource that can hold this data`
      : `Cannot tell which resource gets the data of ${volume.logicalId}`,
    { hint: describeReceivers(volume, all) },
  );
}

function describeReceivers(
  { stored, logicalId, record }: ExistingVolume,
  receivers: readonly Receiver[],
): string {
  const { image, resource } = record;
  if (receivers.length === 0)
    return `First deploy a stack with ${image ? `a database or cache that can read the data of ${image}` : `an ${resource.type}`}.`;
  const commands = receivers
    .map(({ label }) => `"overcast-cfn restore-data ${stored.name} ${label}"`)
    .join(' or ');
  return isStranded(record)
    ? `To replace the data of a resource, run ${commands}.`
    : `Add ${logicalId} to the template again and deploy first. Or, to replace the data of another resource, run ${commands}.`;
}

/** Whether a resource had its own data beside that of the volume, so that it is no successor. */
function wasNeighbor(
  worlds: readonly World[],
  { world, env, record }: ExistingVolume,
  { resource }: Receiver,
): boolean {
  const other = world.docker[env]?.dataVolumes?.[findVolumeKey({ world, worlds }, env, resource)];
  return other !== undefined && (other.claimedAtMs ?? 0) < (record.droppedAtMs ?? 0);
}

/** Lists the resources that hold data of the volume's kind. */
function listReceivers(
  worlds: readonly World[],
  { world, env, record }: ExistingVolume,
): readonly Receiver[] {
  const store = mergeAccounts({ world, worlds }, env).account.other;
  return listAllStacks(worlds)
    .filter((stack) => isUndeleted(stack) && toEnvironmentKey(stack.place) === env)
    .flatMap(({ stackName, rootId, resources, model }) =>
      Object.values(resources)
        .filter(isUndeleted)
        .map(({ type, physicalId, logicalId }) => ({
          resource: { type, id: physicalId ?? '' },
          logicalId,
          rootName: rootId?.split('/')[1] ?? stackName,
          label: `${stackName}/${logicalId}`,
          names: [logicalId, getResourceName(model.resources[logicalId] ?? { logicalId })].flatMap(
            (name) => [name, `${stackName}/${name}`],
          ),
        })),
    )
    .filter(({ resource }) => resource.id !== '' && canReceive(store, resource, record));
}
