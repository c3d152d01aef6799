import type { Stack } from '../../cloudformation/engine/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { getLatestOperation, getStackSettings, type World } from '../../runtime/world/index.ts';
import { inferImages, type ObservedServiceDeployment } from '../outcomes/observed-images.ts';
import { observeStackTree } from '../outcomes/observed-stack-tree.ts';

export function buildReplayScenario(world: World, stack: Stack): Scenario {
  const stored = getStackSettings(world, stack)?.scenario;
  const visible = Object.entries(stack.model.parameters).filter(([, { noEcho }]) => !noEcho);
  return {
    account: stack.place.accountId,
    region: stack.place.region,
    notFollowed: [],
    parameters: Object.fromEntries(visible.map(([name, { shown }]) => [name, shown])),
    images: { ...collectImageBehavior(world, stack), ...stored?.images },
    world: stored?.world ?? {},
  };
}

/**
 * Prefers the tasks that the operation deployed. Replaced tasks, and those started by a rollback,
 * may have run the same image differently.
 */
function collectImageBehavior(world: World, stack: Stack): Scenario['images'] {
  const runs = observeStackTree(world, stack);
  const startedAtMs = getLatestOperation(stack)?.startedAtMs ?? world.nowMs;
  const started = runs.filter(({ sinceMs }) => sinceMs >= startedAtMs);
  const firstStarted = started.filter(
    ({ service, sinceMs }) =>
      !started.some((run) => run.service === service && run.sinceMs < sinceMs),
  );
  const isTouched = ({ service }: ObservedServiceDeployment) =>
    firstStarted.some((run) => run.service === service);
  const untouched = runs.filter((run) => !isTouched(run));
  return { ...inferImages(runs), ...inferImages([...firstStarted, ...untouched]) };
}
