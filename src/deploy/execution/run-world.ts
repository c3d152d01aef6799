import { addMs, type EpochMs } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { RuntimeConnection } from '../../runtime/backends/backend.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { SensitiveValues } from '../../runtime/backends/sensitive-values.ts';
import { simulatedConnection } from '../../runtime/backends/simulation/connection.ts';
import { createInbox, type Inbox } from '../../runtime/loop/inbox.ts';
import { type Controller, runUntil } from '../../runtime/loop/loop.ts';
import type { World } from '../../runtime/world/index.ts';
import { isAtRest, SETTLE_TIMEOUT_MS } from '../containers/stack-waiter.ts';
import type { DeploymentWatches } from '../containers/watcher.ts';
import type { Progress } from '../requests/index.ts';
import { createAlarmController } from '../seeding/alarm-controller.ts';
import { createCapacityController } from '../seeding/capacity-controller.ts';
import { createClusterController } from '../seeding/cluster-controller.ts';
import type { Session } from '../workspace/transaction.ts';
import { DEFAULT_CLOCK, type WorkspaceClock } from '../workspace/workspace.ts';
import { type ControllerConfig, createControllers } from './controllers.ts';
import { createStallDetector } from './stall-detection.ts';

export interface RunContext {
  readonly config: ControllerConfig;
  readonly inbox: Inbox;
  readonly progress: Progress;
  readonly connection: RuntimeConnection;
  readonly clock: WorkspaceClock;
  /** Set if the world runs containers, as is `known`. */
  readonly watches?: DeploymentWatches;
  readonly known?: SensitiveValues;
  /** After Ctrl-C, do not wait for the operation to end. */
  readonly abandonsOnInterrupt?: boolean;
  isInterrupted(): boolean;
  /** Called when the cluster keeps an operation from finishing. */
  onBlocked?(): void;
}

/** Creates the context for running a forked world that nobody observes. */
export function createForkContext(config: ControllerConfig): RunContext {
  return {
    config,
    inbox: createInbox(),
    progress: {},
    connection: simulatedConnection,
    clock: DEFAULT_CLOCK,
    isInterrupted: () => false,
  };
}

/** Real-time worlds keep aging between commands. */
export function syncTime(world: World, clock: WorkspaceClock): void {
  if (isRealTime(world)) world.nowMs = Math.max(world.nowMs, clock.now()) as EpochMs;
  // An instant that `serve` has reached keeps its wall-clock time, so new events need a later one.
  else if (world.nowMs === world.wallClock?.reachedMs) world.nowMs = addMs(world.nowMs, 1);
}

/** @param wakeAtMs - The next time at which `isDone` can change without an event */
export async function runWorld(
  session: Session,
  { config, inbox, connection, clock }: RunContext,
  isDone: () => boolean,
  watch: (world: World) => void,
  wakeAtMs: () => EpochMs | undefined = () => undefined,
): Promise<void> {
  const { world } = session;
  const realTime = isRealTime(world);
  syncTime(world, clock);
  let saved = -1;
  const save = () => {
    // Persist events and queued work before the runtime acts on them.
    if (!realTime || (world.record.appended === saved && !connection.hasQueuedWork())) return;
    saved = world.record.appended;
    session.save();
  };
  const scenarios = createScenarioControllers(world);
  const functions =
    config.functions === undefined ? [] : [config.functions.createController(world)];
  const timer = { step: () => undefined, nextDueMs: wakeAtMs };
  const controllers = [
    ...scenarios,
    ...functions,
    ...createControllers(world, config, connection),
    timer,
  ];
  const fastForward = createStallDetector(world, config.stabilizing, scenarios);
  await runUntil(isDone, world, {
    controllers,
    ...(!realTime && { fastForward }),
    clock: realTime ? clock.realTime : clock.simulated,
    inbox,
    onInstant(now) {
      save(); // Save first, so that reported events survive a kill.
      watch(now);
    },
  });
  save();
}

export function createScenarioControllers(world: World): readonly Controller[] {
  const common = [createAlarmController(world), createClusterController(world)];
  // Real containers run locally, regardless of the template's instances.
  return isRealTime(world) ? common : [...common, createCapacityController(world)];
}

/** Returns undefined while the operation is in progress. */
export function getSettleDeadlineMs({ operation, operations }: Stack): EpochMs | undefined {
  const last = operations.at(-1);
  return operation !== null || last === undefined
    ? undefined
    : addMs(last.finishedAtMs, SETTLE_TIMEOUT_MS);
}

export function isStackSettled(world: World, stack: Stack, isInterrupted: boolean): boolean {
  const untilMs = getSettleDeadlineMs(stack);
  if (untilMs === undefined) return false;
  return isInterrupted || world.nowMs >= untilMs || isAtRest(world, stack);
}
