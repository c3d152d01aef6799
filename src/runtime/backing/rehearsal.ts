// Reads the simulated deployment that shows what to start during a build.

import { snapshotTasks } from '../../aws/ecs/index.ts';
import type { WorkloadSpec } from '../../aws/task-runtime/index.ts';
import { type EnvironmentKey, toEnvironmentKey } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { BackingService } from '../containers/index.ts';
import type { World } from '../world/index.ts';
import { createEcsContext } from '../world/index.ts';

/** What is known about a deployment before its images are built. */
export interface WarmUp {
  /** Overrides from `--image`. */
  readonly images: { readonly [from: string]: string };
  readonly rehearsal?: Rehearsal;
}

export interface WarmingService extends BackingService {
  /** Starts what the tasks will need. It changes nothing that a running task uses. */
  warmUp?(request: WarmUp): Promise<void>;
}

interface Rehearsal {
  readonly world: World;
  /** The root stacks of the deployment. */
  readonly stacks: readonly Stack[];
}

/** Includes nested stacks. */
export function listRehearsedStackIds({ world, stacks }: Rehearsal): ReadonlySet<unknown> {
  const all = stacks.flatMap((root) => listStackTree(world.engine, root));
  return new Set(all.map(({ stackId }) => stackId));
}

/** Lists one task for each ECS service of the stacks. */
export function listRehearsedTasks({
  world,
  stacks,
}: Rehearsal): readonly { readonly env: EnvironmentKey; readonly spec: WorkloadSpec }[] {
  return stacks.flatMap((root) => {
    const env = toEnvironmentKey(root.place);
    const specs = snapshotTasks(createEcsContext(world, env)).map(({ spec }) => spec);
    return listStackTree(world.engine, root)
      .flatMap(({ resources }) => Object.values(resources))
      .flatMap(({ physicalId }) => specs.find(({ owner }) => owner && owner === physicalId) ?? [])
      .map((spec) => ({ env, spec }));
  });
}
