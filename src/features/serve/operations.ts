import { assertDefined, type StackId } from '../../base/common/index.ts';
import { createRecord } from '../../base/events/index.ts';
import type { Store } from '../../base/store/index.ts';
import {
  interruptOperation,
  listActiveStacks,
  type Stack,
  wakeResource,
} from '../../cloudformation/engine/index.ts';
import type { CostWatch } from '../../deploy/checks/update-cost/watch.ts';
import { type ControllerConfig, createEngineContext } from '../../deploy/execution/controllers.ts';
import { reportOperation } from '../../deploy/execution/report-operation.ts';
import {
  type OperationRequest,
  type StartedOperation,
  startOperation,
} from '../../deploy/execution/start-plan.ts';
import { filterRecord } from '../../deploy/outcomes/stack-record.ts';
import { restorePlan } from '../../deploy/planning/restore-plan.ts';
import type { Outcome } from '../../deploy/requests/index.ts';
import { applyProtection } from '../../deploy/targets/protection.ts';
import type { Session } from '../../deploy/workspace/transaction.ts';
import { getTraits } from '../../runtime/backends/backends.ts';
import {
  beginOperation,
  getStackSettings,
  joinOperation,
  type ServedOperation,
  type World,
} from '../../runtime/world/index.ts';
import type { StackOperation } from './live-account.ts';
import { buildServedResult, type ServeContext } from './served-result.ts';

/** The cost of an update is observed in memory, so one that outlives a reload has none. */
const COSTS = new WeakMap<Stack, CostWatch>();

export function submitOperation(
  session: Session,
  config: ControllerConfig,
  request: StackOperation,
): Stack {
  const { world } = session;
  if (request.type === 'wake') {
    const { stack, logicalId, reason } = request;
    wakeResource(createEngineContext(world, config), stack, logicalId, reason);
    return stack;
  }
  if (
    request.type === 'cancel' ||
    (request.type !== 'deploy' && request.stack.operation !== null)
  ) {
    const { stack } = request;
    const running = assertDefined(stack.operation, 'a canceled stack has an operation');
    const onFailure = request.type === 'delete' ? 'DELETE' : 'ROLLBACK';
    stack.operation = { ...running, onFailure };
    interruptOperation(stack.operation);
    return stack;
  }
  const start = (operation: OperationRequest): StartedOperation =>
    startOperation(session, createEngineContext(world, config), operation);
  if (request.type !== 'deploy') {
    const { model } = request.stack;
    countOperation(world, request.stack, getStackSettings(world, request.stack)?.seed ?? 0);
    const { stack, changes } = start(request);
    return trackOperation(world, stack, { model, changes });
  }
  const { plan } = request;
  const { model, changes, inventions, known, told, changeSet, places, origin } = plan;
  countOperation(world, plan, plan.settings.seed);
  const source = plan.type === 'UPDATE' && restorePlan(world, plan, undefined).compiled;
  const { stack, cost } = start({ ...request, ...(source && { source }) });
  if (cost !== undefined) COSTS.set(stack, cost);
  applyProtection(stack, plan.protection);
  const analysis = { inventions, known, told, changeSet, places, ...(origin && { origin }) };
  return trackOperation(world, stack, { model, changes, ...analysis });
}

/** Call this after each round of the event loop. */
export function observeCosts({ served = {}, engine }: World): void {
  for (const id of Object.keys(served)) {
    const stack = engine.stacks[id as StackId];
    if (stack !== undefined) COSTS.get(stack)?.observe();
  }
}

/** Overlapping operations share the record and the random state. */
function countOperation(
  world: World,
  { place, stackName }: Pick<Stack, 'place' | 'stackName'>,
  seed: number,
): void {
  if (world.engine.active.length > 0) joinOperation(world, place, stackName);
  else beginOperation(world, place, stackName, seed);
  getTraits(world).resetAssumptions(world);
}

function trackOperation(
  world: World,
  stack: Stack,
  request: Omit<ServedOperation, 'operationId'>,
): Stack {
  const { id } = assertDefined(stack.operation, 'a started stack has an operation');
  world.served = { ...world.served, [stack.stackId]: { ...request, operationId: id } };
  return stack;
}

/** Forgets operations that another command finished, and adopts those that it left in progress. */
export function adoptOperations(world: World, store: Store<World>): void {
  const earlier = world.served ?? {};
  const isUnreported = ({ operationId }: ServedOperation) =>
    store.readRecord(operationId) === undefined &&
    world.record.entries.some(
      (event) => event.type === 'stack' && event.operationId === operationId,
    );
  world.served = Object.fromEntries(Object.entries(earlier).filter(([, one]) => isUnreported(one)));
  for (const stack of listActiveStacks(world.engine)) {
    const { stackId, model, resources, operation } = stack;
    const known = earlier[stackId];
    const isSame = known !== undefined && known.operationId === operation?.id;
    trackOperation(
      world,
      stack,
      isSame ? known : { model, changes: Object.keys(resources).length },
    );
  }
}

export function listEndedStacks({ served = {}, engine }: World): readonly Stack[] {
  const stacks = Object.keys(served).flatMap((id) => engine.stacks[id as StackId] ?? []);
  return stacks.filter(({ operation }) => operation === null);
}

/** Moves the events of an ended operation from the world to the session's records. */
export async function finishOperation(
  session: Session,
  stack: Stack,
  context: ServeContext,
): Promise<Outcome> {
  const { world } = session;
  const { [stack.stackId]: found, ...others } = world.served ?? {};
  const request = assertDefined(found, 'an ended operation is tracked');
  const ended = reportOperation(session, {
    ...request,
    stack,
    cost: COSTS.get(stack),
  });
  COSTS.delete(stack);
  const result = await buildServedResult(context, world, request, ended);
  world.served = others;
  const family = Object.values(world.engine.stacks).filter(
    ({ stackId, rootId = stackId }) => stackId in others || rootId in others,
  );
  const ids = new Set(family.map(({ stackId }) => stackId));
  world.record = ids.size === 0 ? createRecord() : structuredClone(filterRecord(world.record, ids));
  return { result, interrupted: false };
}
