// Selects the essential containers of the new version that exit during a smoke test.

import { setTimeout as sleep } from 'node:timers/promises';
import { findLatestDeployment } from '../../../deploy/containers/latest-deployment.ts';
import type { StackWaiter } from '../../../deploy/containers/stack-waiter.ts';
import { isAtRest, SETTLE_TIMEOUT_MS } from '../../../deploy/containers/stack-waiter.ts';
import type { DeployedStack } from '../../../deploy/execution/deploy-stacks.ts';
import { listStackServices } from '../../../deploy/outcomes/stack-services.ts';
import { findLocalCause, isDeliberateExit } from '../../../runtime/containers/index.ts';
import { setTestWindow, type TestedExit } from '../../../runtime/world/index.ts';

const POLL_MS = 100;

/** @returns a function that ends the watch, and waits until the calls of the ended tasks are known */
export function watchExits(
  { world, tasks, isCutOff }: StackWaiter,
  stacks: readonly DeployedStack[],
  startedAtMs: number,
): () => Promise<void> {
  const own = stacks.filter((one) => one.world === world).map(({ stack }) => stack);
  const deployments = own
    .flatMap((stack) => listStackServices(world, stack))
    .map((service) => `${service.arn} ${findLatestDeployment(world, service).deployment}`);
  const earlier = new Set(tasks?.failures);
  setTestWindow(world, { startedAtMs, exits: [] });
  return async () => {
    const exits = (tasks?.failures ?? []).flatMap((one): TestedExit | [] => {
      const { owner, labels } = one.task.spec;
      const isNew = !earlier.has(one) && deployments.includes(`${owner} ${labels['deployment']}`);
      if (!isNew || one.kind !== 'exit') return [];
      const excuse = findExcuse(one);
      return { ...one, ...(excuse && { excuse }) };
    });
    setTestWindow(world, { startedAtMs, exits });
    const limitMs = Date.now() + SETTLE_TIMEOUT_MS;
    const isSettled = (): boolean => own.every((stack) => isAtRest(world, stack));
    // The deployment keeps the world running until the test has ended.
    while (exits.length > 0 && !isCutOff() && !isSettled() && Date.now() < limitMs)
      await sleep(POLL_MS);
  };
}

function findExcuse({ task, container, exit }: TestedExit): TestedExit['excuse'] {
  if (isDeliberateExit(exit))
    return {
      text: 'It ended cleanly, or was stopped from outside',
      hint: 'ECS replaces such a task.',
    };
  if (!exit.onlyHere?.isDoubt || exit.isEmulatorCrash || exit.outOfMemory) return exit.onlyHere;
  // The container has served without what it lacks here, so that explains only an error that points to it.
  const tolerated = task.dependencies?.unavailable.map(({ name }) => name) ?? [];
  const isFromLack = findLocalCause(container, exit, task, true)?.text === exit.onlyHere.text;
  return isFromLack
    ? findLocalCause(container, exit, { ...task, owner: { ...task.owner, tolerated } }, true)
    : exit.onlyHere;
}
