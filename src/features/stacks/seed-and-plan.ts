// Gives each world the resources outside the templates, and plans the stacks in it.

import { toEnvironmentKey } from '../../base/common/index.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { getSession, planAll } from '../../deploy/planning/plan-stacks.ts';
import { getStartedImages, runsStage } from '../../deploy/requests/purpose.ts';
import { seedWorld } from '../../deploy/seeding/seed-world.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { World } from '../../runtime/world/index.ts';
import { createDeployedBase } from '../../runtime/world/index.ts';

export function seedAndPlan(context: DeployContext, targets: readonly StackTarget[]) {
  for (const target of targets) {
    const { world } = getSession(context, target);
    seedWorld(world, toEnvironmentKey(target.place), context.scenario, target.lookedUp);
    if (context.request.purpose?.kind === 'deployed-base') {
      world.base ??= createDeployedBase();
      const stackNames = targets.flatMap((one) => (one.continuesPastErrors ? one.stackName : []));
      if (stackNames.length > 0) world.continuation = { stackNames, rejections: new Map() };
    }
    const services = getStartedImages(context.request);
    if (runsStage(context.request, 'separate-starts'))
      world.started ??= { ...(services && { services }), earlier: listTaskDefinitions(world) };
  }
  return planAll(context, targets);
}

function listTaskDefinitions({ accounts }: World): readonly string[] {
  return Object.values(accounts).flatMap(({ ecs }) => Object.keys(ecs.taskDefinitions));
}
