// `stop`: removes the containers of Docker stacks, and keeps their state, data and ports.

import { type EnvironmentKey, toEnvironmentKey, UserError } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { createSlowStepNotes } from '../../deploy/containers/slow-steps.ts';
import { keepLastTasks } from '../../deploy/containers/sound-versions.ts';
import { isAtRest } from '../../deploy/containers/stack-waiter.ts';
import { createRunner } from '../../deploy/execution/run-operation.ts';
import { DEFAULTS, type Listing, type StopRequest } from '../../deploy/requests/index.ts';
import { listLiveStacks, openReader, requireStack } from '../../deploy/workspace/reader.ts';
import { runTransaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import {
  createStepContext,
  toStateIdentity,
} from '../../runtime/backends/containers/connection.ts';
import { haltTask, toBackingName } from '../../runtime/containers/index.ts';
import { setStackStopped, type World } from '../../runtime/world/index.ts';

export function runStop(workspace: Workspace, request: StopRequest): Promise<Listing> {
  const note = (text: string): void => request.note?.(text);
  return runTransaction(workspace, { ...DEFAULTS.doctor, ...request }, 'stop', async (tx) => {
    const session = tx.session('docker');
    const { world } = session;
    const stacks = selectStacks(workspace, world, request);
    const [first] = stacks;
    if (first === undefined) return { items: [] };
    // The connection ends the tasks, and is the first to save the state.
    for (const stack of stacks) haltStack(world, stack);
    const runner = createRunner(tx, { runtime: 'docker' }, { hidden: {}, secrets: {} }, { note });
    try {
      const waiter = await runner.createWaiter(session, first);
      const steps = stacks.map((stack) => createSlowStepNotes({ world, stack, note }));
      await waiter.until(() => {
        for (const step of steps) step.update();
        return stacks.every((stack) => isAtRest(world, stack));
      });
      await waiter.flush();
      session.commit();
    } finally {
      await runner.close();
    }
    if (runner.lost !== undefined)
      throw new UserError('EngineUnavailable', `Lost the Docker daemon: ${runner.lost}`, {
        hint: 'Start Docker, and run the command again.',
      });
    const emulators = Object.entries(world.emulators ?? {});
    for (const [key, { saveFailure }] of emulators)
      if (saveFailure !== undefined)
        throw createSaveError(saveFailure, toBackingName(toStateIdentity(world, ''), key));
    if (emulators.some(([, { endpoint, savesData }]) => !endpoint && savesData === false))
      note('The AWS mock keeps running, because this one cannot save its data');
    return { items: stacks.map(({ stackName }) => ({ StackName: stackName })) };
  });
}

function createSaveError(reason: string, container: string): UserError {
  return new UserError('NotAvailable', `The AWS mock did not save its data: ${reason}`, {
    hint: `Remove the cause, such as a full disk, and run this command again. While the mock runs, it still has the data. To give up what it has not saved, run "docker rm -f ${container}".`,
  });
}

function selectStacks(workspace: Workspace, world: World, request: StopRequest): readonly Stack[] {
  const reader = openReader(workspace, request);
  const named = (request.stacks ?? []).map((name) => requireStack(reader, name));
  const all = listLiveStacks(reader).filter(
    ({ stackId, rootId }) => !rootId && stackId in world.engine.stacks,
  );
  const other = named.find((stack) => !all.includes(stack));
  if (other !== undefined)
    throw new UserError('NotAvailable', `Cannot stop ${other.stackName}`, {
      hint: 'Specify a root stack that runs in Docker. A simulated stack has no containers.',
    });
  const busy = all.find(({ operation }) => operation !== null);
  if (busy !== undefined)
    throw new UserError('NotAvailable', `Stack ${busy.stackName} is in ${busy.status}`, {
      hint: 'Deploy it again to finish that operation, and then stop it.',
    });
  return (named.length > 0 ? named : all).flatMap(
    ({ stackId }) => world.engine.stacks[stackId] ?? [],
  );
}

function haltStack(world: World, root: Stack): void {
  const key: EnvironmentKey = toEnvironmentKey(root.place);
  const names = listStackTree(world.engine, root).map(({ stackName }) => stackName);
  keepLastTasks(world, root);
  setStackStopped(world, root, true);
  const context = createStepContext(world, key, () => undefined);
  for (const task of Object.values(context.state.tasks))
    if (names.includes(task.owner.stackName)) haltTask(context, task, 'The stack was stopped');
}
