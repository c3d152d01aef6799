// A copy of a project is another project. It never reaches the containers and data of its original.

import { randomUUID } from 'node:crypto';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { haltTask, type StateIdentity } from '../../containers/index.ts';
import { type DockerDaemon, findOwnership, recordMove } from '../../docker/index.ts';
import { listRootStacks, setStackStopped, type World } from '../../world/index.ts';
import type { ConnectOptions } from '../backend.ts';
import { createStepContext, toStateIdentity } from '../containers/connection.ts';

/** Returns the identity for a command that only reads. In a copy, no object has it. */
export async function readHome(
  daemon: DockerDaemon,
  world: World,
  stateDir: string,
): Promise<StateIdentity & { readonly isCopy?: true }> {
  const home = toStateIdentity(world, stateDir);
  const { type } = await findOwnership({ daemon, home });
  return type === 'copy' ? { ...home, id: randomUUID(), isCopy: true } : home;
}

/** Gives a copy an ID of its own, and a directory that has moved its objects. Call it before any change. */
export async function claimHome(daemon: DockerDaemon, options: ConnectOptions): Promise<void> {
  const { world, stateDir, isEphemeral, journal, progress, save } = options;
  if (isEphemeral) return;
  const scope = { daemon, home: toStateIdentity(world, stateDir) };
  const ownership = await findOwnership(scope);
  if (ownership.type === 'moved') await recordMove(scope);
  if (ownership.type !== 'copy') return;
  journal.clear();
  detachWorld(world);
  save();
  progress.note?.(
    `This state directory is a copy of ${ownership.original}, which keeps its containers and data. The stacks here get their own, which start empty`,
  );
}

/** Leaves the stacks as `stop` does, but without data and ports. */
function detachWorld(world: World): void {
  Object.assign(world, { home: randomUUID() });
  delete world.emulators;
  for (const stack of listRootStacks(world))
    if (stack.operation === null) setStackStopped(world, stack, true);
  for (const key of Object.keys(world.docker) as EnvironmentKey[]) {
    const context = createStepContext(world, key, () => undefined);
    const { state } = context;
    for (const task of Object.values(state.tasks))
      haltTask(context, task, 'The task belongs to the project of which this is a copy');
    delete state.dataVolumes;
    delete state.loadBalancers;
    delete state.sites;
    delete state.testServers;
    delete state.watchResults;
    delete state.crashes;
  }
}
