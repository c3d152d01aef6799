import { existsSync } from 'node:fs';
import { UserError } from '../../base/common/index.ts';
import {
  DEFAULTS,
  type DoctorItem,
  type DoctorRequest,
  type ResolvedDoctor,
} from '../../deploy/requests/index.ts';
import { getRegistry, loadWorlds, lockStore } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { Backend } from '../../runtime/backends/backend.ts';
import { listAllStacks, type World } from '../../runtime/world/index.ts';

export async function runDoctor(
  workspace: Workspace,
  input: DoctorRequest,
): Promise<readonly DoctorItem[]> {
  const request = { ...DEFAULTS.doctor, ...input };
  if (request.volumes && !request.clean)
    throw new UserError('InvalidOption', '--volumes requires --clean', {
      hint: 'To list the data that it would remove, run "overcast-cfn doctor".',
    });
  const state = checkState(workspace);
  const runtimes: DoctorItem[] = [];
  const leftovers: DoctorItem[] = [];
  for (const { kind, server } of workspace.backends) {
    if (server === undefined) continue;
    if (server.probe === undefined) {
      if (state.ok && loadWorlds(workspace.store).some((one) => one.kind === kind && isInUse(one)))
        leftovers.push(
          ...(await checkLeftovers(workspace, { kind, server }, request).catch(reportUnavailable)),
        );
      continue;
    }
    const result = await server.probe([]);
    const report = result.usable
      ? {
          detail: `${kind} if all images are local or can be pulled; the ${server.name} is reachable`,
        }
      : { detail: `simulation: ${result.why}`, hint: result.hint };
    runtimes.push({ check: 'runtime', ok: true, ...report });
    if (result.usable && state.ok)
      leftovers.push(...(await checkLeftovers(workspace, { kind, server }, request)));
  }
  const kept = state.ok ? await checkKeptData(workspace) : [];
  return [...runtimes, checkNode(), checkSchemaPack(), state, ...leftovers, ...kept];
}

async function checkKeptData(workspace: Workspace): Promise<readonly DoctorItem[]> {
  const worlds = loadWorlds(workspace.store);
  const states = worlds.flatMap(({ docker }) => Object.values(docker));
  if (!states.some(({ dataVolumes }) => dataVolumes)) return [];
  return (await import('./doctor-volumes.ts')).checkKeptVolumes(workspace, worlds);
}

/** Whether the world may have objects on its server. */
function isInUse(world: World): boolean {
  const hasStack = listAllStacks([world]).some(({ deletedAtMs }) => deletedAtMs === null);
  return hasStack || world.isCleanupPending === true;
}

function reportUnavailable(error: unknown): readonly DoctorItem[] {
  if (!(error instanceof UserError) || error.code !== 'EngineUnavailable') throw error;
  return [{ check: 'leftovers', ok: false, detail: error.message, hint: error.hint }];
}

/** The launcher and the library refuse an older version before this runs. */
function checkNode(): DoctorItem {
  return { check: 'node', ok: true, detail: `Node.js ${process.versions.node}` };
}

function checkSchemaPack(): DoctorItem {
  const count = getRegistry().typeNames().length;
  return { check: 'schema pack', ok: count > 0, detail: `${count} resource types` };
}

function checkState({ store, stateDir }: Workspace): DoctorItem {
  try {
    const stacks = listAllStacks(loadWorlds(store));
    const live = stacks.filter(({ deletedAtMs }) => deletedAtMs === null);
    return {
      check: 'state',
      ok: true,
      detail: `${stateDir}: ${live.length} ${live.length === 1 ? 'stack' : 'stacks'}`,
    };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { check: 'state', ok: false, detail: error.message, hint: error.hint };
  }
}

async function checkLeftovers(
  { store, stateDir }: Workspace,
  { kind, server }: Required<Pick<Backend, 'kind' | 'server'>>,
  request: ResolvedDoctor,
): Promise<readonly DoctorItem[]> {
  const check = 'leftovers';
  // Locking would create a missing state directory.
  const needsLock = request.clean && (stateDir === '' || existsSync(stateDir));
  const unlock = needsLock ? await lockStore(store, 'doctor --clean', request) : undefined;
  const readWorld = () => loadWorlds(store).find((world) => world.kind === kind);
  const { clean, volumes: removesData = false } = request;
  const found = await server
    .cleanUp({ stateDir, remove: clean, removesData, readWorld })
    .finally(unlock);
  const kept = found.filter(({ removeCommand }) => removeCommand && !removesData);
  const data = kept
    .filter(({ type }) => type !== 'network')
    .map(({ name, why, removeCommand }) => ({
      check: 'other data',
      ok: true,
      detail: `${name} (${why})`,
      hint: `A project that has moved still uses it. Otherwise, to delete it, run "${removeCommand}".`,
    }));
  const detail = found
    .filter((one) => !kept.includes(one))
    .map(({ name, why }) => `${name} (${why})`)
    .join(', ');
  if (detail === '')
    return [{ check, ok: true, detail: `none found in the ${server.name}` }, ...data];
  if (clean) return [{ check, ok: true, detail: `removed ${detail}` }, ...data];
  return [
    { check, ok: false, detail, hint: 'Run "overcast-cfn doctor --clean" to remove them.' },
    ...data,
  ];
}
