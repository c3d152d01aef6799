// Finds the simulated stacks that an application needs in Docker.

import {
  asText,
  type Environment,
  isContainerServiceType,
  runsAs,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import {
  listPhysicalResources,
  listStackTree,
  type Stack,
} from '../../../cloudformation/engine/index.ts';
import { toSavedTarget } from '../../../deploy/execution/other-stacks.ts';
import { isGeneratedValue } from '../../../deploy/planning/parameter-sources.ts';
import type { StackPlan } from '../../../deploy/planning/plan-deploy.ts';
import {
  type DeployContext,
  getSession,
  listPlannedTree,
  planAll,
} from '../../../deploy/planning/plan-stacks.ts';
import { omitProgress } from '../../../deploy/requests/omit-progress.ts';
import { seedWorld } from '../../../deploy/seeding/seed-world.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { needsRecreation } from '../../../deploy/workspace/stored-parameters.ts';
import { forkTransaction } from '../../../deploy/workspace/transaction.ts';
import type { CompiledTemplate, StackModel } from '../../../input/language/index.ts';
import { isRealTime } from '../../../runtime/backends/backends.ts';
import { getStackSettings, listRootStacks, type World } from '../../../runtime/world/index.ts';

const TASK_TYPE = /^AWS::ECS::(\w*Service|TaskDefinition)$/;
/** Templates refer to these by a name that the user chose. */
const NAMED_TYPES = ['AWS::SSM::Parameter', 'AWS::SecretsManager::Secret'];

/** Compiles stacks with placeholders, including nested ones. The deployment reports a rejection. */
export function surveyStacks(
  context: DeployContext,
  targets: readonly StackTarget[],
): readonly CompiledTemplate[] {
  return surveyPlans(context, targets).flatMap(({ tree }) => tree);
}

/** Like `surveyStacks`, with the plan of each root stack. */
export function surveyPlans(
  context: DeployContext,
  targets: readonly StackTarget[],
): readonly { readonly plan: StackPlan; readonly tree: readonly CompiledTemplate[] }[] {
  const request = { ...omitProgress(context.request), invent: true };
  const forked = {
    ...context,
    request,
    known: { ...context.known },
    tx: forkTransaction(context.tx),
  };
  return targets.flatMap((target) => {
    seedWorld(
      getSession(forked, target).world,
      toEnvironmentKey(target.place),
      context.scenario,
      target.lookedUp,
    );
    const plan = planAll(forked, [target]);
    return 'rejection' in plan
      ? []
      : plan.all.map((one) => ({
          plan: one,
          tree: listPlannedTree(forked, one, plan.pending).map(({ compiled }) => compiled),
        }));
  });
}

/** Whether templates import from a stack or its nested stacks, or name one of their resources. */
export function usesStacks(models: readonly StackModel[], tree: readonly Stack[]): boolean {
  const text = JSON.stringify(
    models.map(({ resources, parameters }) => [
      Object.values(resources).map(({ properties }) => properties),
      parameters,
    ]),
  );
  return tree.some(({ exports, outputs, resources, model }) => {
    const own = Object.values(resources);
    // An output can repeat an input of its stack, which another stack has too.
    const inputs = JSON.stringify([model.parameters, model.outputs]);
    const attributes = Object.values(outputs)
      .flatMap((one) => one.split(','))
      .filter((one) => !inputs.includes(one));
    const values = [...own.map(({ physicalId }) => physicalId ?? ''), ...attributes];
    const names = own.flatMap(
      ({ type, properties }) => (NAMED_TYPES.includes(type) && asText(properties['Name'])) || [],
    );
    return (
      models.some(({ imports }) => imports.some((name) => Object.hasOwn(exports, name))) ||
      values.some((value) => isGeneratedValue(value) && text.includes(value)) ||
      names.some((name) =>
        new RegExp(
          `(ssm:|secretsmanager:|:parameter/?|:secret:|"(ValueFrom|shown)":")${RegExp.escape(name)}[":}]`,
        ).test(text),
      )
    );
  });
}

export function listTreeModels({ engine }: World, stack: Stack): readonly StackModel[] {
  return listStackTree(engine, stack)
    .filter(({ deletedAtMs }) => deletedAtMs === null)
    .map(({ model }) => model);
}

/** Lists the root stacks of an environment that have resources. */
export function listNeighbors(world: World, place: Environment): readonly Stack[] {
  return listRootStacks(world).filter(
    (one) => !needsRecreation(one) && toEnvironmentKey(one.place) === toEnvironmentKey(place),
  );
}

/** Lists the simulated stacks that the targets use and that can move, each after its dependencies. */
export function listStacksToMove(
  context: DeployContext,
  world: World,
  targets: readonly StackTarget[],
  isWanted: (stack: Stack) => boolean,
): readonly Stack[] {
  const others = new Set(
    targets
      .flatMap(({ place }) => listNeighbors(world, place))
      .filter((stack) => !targets.some(({ stackName }) => stackName === stack.stackName)),
  );
  if (others.size === 0) return [];
  const needed: Stack[] = [];
  // These resources do something only in the runtime of the tasks that use them.
  const runs = (stack: Stack): boolean =>
    listTypes(world, stack).some(
      (type) => TASK_TYPE.test(type) || runsAs(type, 'server', 'volume', 'emulated', 'network'),
    );
  const visit = (models: readonly StackModel[]): void => {
    for (const stack of others) {
      if (!usesStacks(models, listStackTree(world.engine, stack)) && !isWanted(stack)) continue;
      others.delete(stack);
      const obstacle = findObstacle(context, world, stack);
      if (obstacle === undefined) {
        visit(listTreeModels(world, stack));
        needed.push(stack);
      } else if (runs(stack))
        context.request.note?.(
          `note: stack ${stack.stackName} stays simulated and runs nothing, because ${obstacle}`,
        );
    }
  };
  visit(surveyStacks(context, targets).map(({ model }) => model));
  return needed.some(runs) ? needed : [];
}

/** Lists the stacks in Docker that have task definitions of the targets, and no service that would build them. */
export function listDefinitionStacks(
  context: DeployContext,
  targets: readonly StackTarget[],
): readonly StackTarget[] {
  const world = context.tx.worlds.find(({ kind }) => kind === 'docker');
  if (world === undefined) return [];
  const others = [...new Set(targets.flatMap(({ place }) => listNeighbors(world, place)))].filter(
    (stack) => {
      const types = listTypes(world, stack);
      return (
        stack.model.body !== undefined &&
        types.includes('AWS::ECS::TaskDefinition') &&
        !types.some(isContainerServiceType) &&
        !targets.some(({ stackName }) => stackName === stack.stackName)
      );
    },
  );
  if (others.length === 0) return [];
  const models = surveyStacks({ ...context, defaultRuntime: 'docker' }, targets).map(
    ({ model }) => model,
  );
  const used = models.flatMap(({ resources }) =>
    Object.values(resources).map(({ properties }) => properties['TaskDefinition']),
  );
  return others
    .filter((stack) =>
      listStackTree(world.engine, stack)
        .flatMap(listPhysicalResources)
        .some(({ physicalId }) => physicalId && used.includes(physicalId)),
    )
    .map((stack) => toSavedTarget(world, stack));
}

function listTypes(world: World, stack: Stack): readonly string[] {
  return listTreeModels(world, stack).flatMap(({ resources }) =>
    Object.values(resources).map(({ type }) => type),
  );
}

function findObstacle(context: DeployContext, world: World, stack: Stack): string | undefined {
  const { runtime, remove, execute } = context.request;
  if (remove || !execute) return `${remove ? '--rm' : '--no-execute'} changes no other stack`;
  if (runtime === 'auto' && listTypes(world, stack).some(isContainerServiceType))
    return 'it has services. To run them, deploy it with --runtime docker first';
  const { scenario, readsS3 } = getStackSettings(world, stack) ?? {};
  if (stack.model.body === undefined || readsS3 || scenario)
    return 'its saved inputs do not suit Docker. Deploy it with --runtime docker first';
  return findMoveObstacle(context.tx.worlds, world, stack);
}

/** A move gives the resources new IDs, which could replace a database of a stack that already uses them. */
export function findMoveObstacle(
  worlds: readonly World[],
  world: World,
  stack: Stack,
): string | undefined {
  if (stack.operation !== null) return `it is in ${stack.status}`;
  const tree = listStackTree(world.engine, stack);
  const [user] = worlds
    .filter(isRealTime)
    .flatMap((other) =>
      listNeighbors(other, stack.place).filter((one) =>
        usesStacks(listTreeModels(other, one), tree),
      ),
    );
  return (
    user &&
    `stack ${user.stackName} already uses its IDs in containers. It can move after that stack is deleted`
  );
}
