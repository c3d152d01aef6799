import { putResource, removeResource } from '../../aws/resources/index.ts';
import {
  assertDefined,
  type Environment,
  type EpochMs,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import type { ParameterChange, StackUpdateEffect } from '../../base/events/index.ts';
import {
  type EngineContext,
  findStack,
  getEngineDueMs,
  listStackTree,
  type Stack,
  stepEngine,
  updateStack,
} from '../../cloudformation/engine/index.ts';
import { listInventedValues, type NoEchoValues } from '../../input/language/index.ts';
import { parseTemplate } from '../../input/template/index.ts';
import {
  beginOperation,
  getAccount,
  getStackSettings,
  joinOperation,
  type World,
} from '../../runtime/world/index.ts';
import type { OtherStacks } from '../handlers/modeled-handler.ts';
import { splitNestedRecords } from '../outcomes/stack-results.ts';
import {
  createStatusError,
  planDeploy,
  type StackPlan,
  toUpdateRequest,
} from '../planning/plan-deploy.ts';
import { getTemplateFiles } from '../targets/nested-template.ts';
import type { StackTarget } from '../targets/targets.ts';
import { applyPreviousValues, needsRecreation } from '../workspace/stored-parameters.ts';
import type { Session } from '../workspace/transaction.ts';

interface OtherStackOptions {
  /** The sessions of the other runtimes. A stack without services is usually simulated. */
  readonly siblings: readonly Session[];
  createEngine(world: World): EngineContext;
  learn(hidden: NoEchoValues): void;
}

/** Lets the handlers of a stack in `world` update the other stacks of its environment. */
export function createOtherStacks(
  world: World,
  place: Environment,
  { siblings, createEngine, learn }: OtherStackOptions,
): OtherStacks {
  const worlds = [world, ...siblings.map((session) => session.world)];
  const findSibling = ({ stackId }: Stack) =>
    siblings.find((session) => stackId in session.world.engine.stacks);
  return {
    find: (name) =>
      worlds
        .filter((one) => one === world || one.engine.active.length === 0)
        .flatMap(({ engine }) => findStack(engine, place, name) ?? [])[0],
    update(stack, parameters) {
      if (needsRecreation(stack)) throw createStatusError(stack);
      const sibling = findSibling(stack);
      const home = sibling?.world ?? world;
      const engine = createEngine(home);
      const options = {
        invent: listInventedValues(stack.model).length > 0,
        capabilities: [],
        worlds,
      };
      const plan = planDeploy(
        home,
        engine.registry,
        toSavedTarget(home, stack, parameters),
        options,
      );
      if (plan.step === 'nothing') {
        throw new UserError('ValidationError', 'No updates are to be performed.', {
          hint: 'Add an output that refers to the changed parameters.',
        });
      }
      learn(plan.compiled.hidden);
      const { stackName } = stack;
      if (sibling === undefined) joinOperation(home, place, stackName);
      else beginOperation(home, place, stackName, getStackSettings(home, stack)?.seed ?? 0);
      updateStack(engine, stack, toUpdateRequest(plan, {}));
      const effect = toEffect(stack, plan, parameters);
      if (sibling !== undefined) {
        finishInSibling(sibling, engine, stack);
        refreshCopiedResources(world, home, place);
      } else if (world.served !== undefined) {
        const { operationId } = effect;
        const served = { operationId, model: stack.model, changes: plan.changes };
        world.served = { ...world.served, [stack.stackId]: served };
      }
      return effect;
    },
    describeFailure(stack) {
      const { entries } = (findSibling(stack)?.world ?? world).record;
      const id = stack.operations.at(-1)?.id;
      const [first] = entries.flatMap((event) => {
        if (!('operationId' in event) || event.operationId !== id || !event.cause) return [];
        return `${'logicalId' in event ? `${event.logicalId}: ` : ''}${event.statusReason}`;
      });
      return first ?? `run "overcast-cfn explain ${stack.stackName}" for the cause`;
    },
  };
}

/** Opens the saved template of a stack, with its previous values. */
export function toSavedTarget(
  world: World,
  stack: Stack,
  changes: readonly ParameterChange[] = [],
): StackTarget {
  const { stackName, place, tags, model } = stack;
  const { original } = assertDefined(model.body, 'the template of the stack is saved');
  const file = Object.values(model.resources)[0]?.source.file ?? stackName;
  const target: StackTarget = {
    stackName,
    place,
    tags,
    template: parseTemplate(original, file),
    files: getTemplateFiles(world, stack),
    parameters: Object.fromEntries(changes.map(({ name, after }) => [name, after])),
    fromAssembly: false,
    isDependency: true,
  };
  return applyPreviousValues(target, stack, getStackSettings(world, stack)?.scenario);
}

function toEffect(
  { stackId, stackName, operation }: Stack,
  { changeSet }: StackPlan,
  parameters: readonly ParameterChange[],
): StackUpdateEffect {
  const list = (action: string) =>
    changeSet
      .filter(({ Action }) => Action === action)
      .map((change) => ({ logicalId: change.LogicalResourceId, type: change.ResourceType }));
  const operationId = assertDefined(operation, 'the update has started').id;
  const resources = { added: list('Add'), removed: list('Remove') };
  return { kind: 'stack-updated', stackId, stackName, operationId, parameters, ...resources };
}

/** No event loop runs the other runtime, so the update finishes at once, on that world's clock. */
function finishInSibling(session: Session, engine: EngineContext, stack: Stack): void {
  const { world } = session;
  while (stack.operation !== null) {
    const dueMs = assertDefined(getEngineDueMs(world.engine, world.nowMs), 'the update has work');
    world.nowMs = Math.max(world.nowMs, dueMs) as EpochMs;
    stepEngine(engine);
  }
  const family = listStackTree(world.engine, stack);
  Object.assign(session.records, splitNestedRecords(world.record, family));
  session.save();
}

/** The prediction for a container run holds copies of the other world's resources. */
function refreshCopiedResources(world: World, source: World, place: Environment): void {
  const copied = new Set(world.seen?.elsewhere);
  if (world.seen === undefined || copied.size === 0) return;
  const own = getAccount(world, toEnvironmentKey(place)).other;
  const { resources } = getAccount(source, toEnvironmentKey(place)).other;
  for (const [type, current] of Object.entries(resources)) {
    for (const id of Object.keys(own.resources[type] ?? {})) {
      if (copied.has(id) && !Object.hasOwn(current, id)) removeResource(own, type, id);
    }
    for (const [id, model] of Object.entries(current)) {
      if (copied.has(id) || own.resources[type]?.[id] === undefined)
        putResource(own, type, id, model);
    }
  }
}
