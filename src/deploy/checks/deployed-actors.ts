import { type LintInput, OWN_STACK } from '../../analysis/lint/index.ts';
import { type Environment, toEnvironmentKey } from '../../base/common/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import { findDeployedActor, type World } from '../../runtime/world/index.ts';

/** Lets lint rules see the actors of parent, nested and other stacks that the world contains. */
export function createActorLookup(
  world: World,
  env: Environment,
  model: StackModel,
): NonNullable<LintInput['hasDeployedActor']> {
  return (service, subject) => {
    // The plan of a nested stack does not know the stack's generated name.
    const logicalIds = Object.keys(model.resources).join();
    const { resources = {} } =
      Object.values(world.engine.stacks).findLast(
        (stack) =>
          stack.deletedAtMs === null &&
          toEnvironmentKey(stack.place) === toEnvironmentKey(env) &&
          Object.keys(stack.model.resources).join() === logicalIds,
      ) ?? {};
    const { resource } = subject;
    const physicalId =
      resource?.stack === OWN_STACK ? resources[resource.logicalId]?.physicalId : null;
    const names = physicalId ? [...subject.names, physicalId] : subject.names;
    const finishedByMs = resources[service.logicalId]?.statusSinceMs;
    return (
      findDeployedActor(
        world,
        env,
        { ...subject, names },
        { finishedByMs, beforeServices: true },
      ) !== undefined
    );
  };
}
