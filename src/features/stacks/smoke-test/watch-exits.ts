// Records the essential containers of the new version that exit during a smoke test.

import { setTimeout as sleep } from 'node:timers/promises';
import { findLatestDeployment } from '../../../deploy/containers/latest-deployment.ts';
import type { StackWaiter } from '../../../deploy/containers/watcher.ts';
import { isAtRest, SETTLE_TIMEOUT_MS } from '../../../deploy/containers/watcher.ts';
import type { DeployedStack } from '../../../deploy/execution/deploy-stacks.ts';
import { listStackServices } from '../../../deploy/outcomes/stack-services.ts';
import { type EssentialExit, findLocalCause } from '../../../runtime/containers/index.ts';
import { setTestWindow, type TestedExit } from '../../../runtime/world/index.ts';

/** A clean exit, and those after SIGINT, SIGKILL and SIGTERM, as with `docker stop`. */
const DELIBERATE_CODES = [0, 130, 137, 143];
const POLL_MS = 100;

/** @returns a function that ends the watch, and waits until the calls of the ended tasks are known */
export function watchExits(
  { world, isCutOff }: StackWaiter,
  stacks: readonly DeployedStack[],
  startedAtMs: number,
): () => Promise<void> {
  const own = stacks.filter((one) => one.world === world).map(({ stack }) => stack);
  const deployments = own
    .flatMap((stack) => listStackServices(world, stack))
    .map((service) => `${service.arn} ${findLatestDeployment(world, service).deployment}`);
  const exits: TestedExit[] = [];
  let isOpen = true;
  const onExit = (ended: EssentialExit): void => {
    const { owner, labels } = ended.task.spec;
    if (!isOpen || !deployments.includes(`${owner} ${labels['deployment']}`)) return;
    const excuse = findExcuse(ended);
    exits.push({ ...ended, ...(excuse && { excuse }) });
  };
  setTestWindow(world, { startedAtMs, exits, onExit });
  return async () => {
    isOpen = false;
    const limitMs = Date.now() + SETTLE_TIMEOUT_MS;
    const isSettled = (): boolean => own.every((stack) => isAtRest(world, stack));
    // The deployment keeps the world running until the test has ended.
    while (exits.length > 0 && !isCutOff() && !isSettled() && Date.now() < limitMs)
      await sleep(POLL_MS);
  };
}

function findExcuse({ task, container, exit }: EssentialExit): TestedExit['excuse'] {
  if (DELIBERATE_CODES.includes(exit.exitCode) && !exit.outOfMemory)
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
