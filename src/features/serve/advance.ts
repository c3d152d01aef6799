import { addMs, type Clock, type EpochMs, MINUTE_MS } from '../../base/common/index.ts';
import { type ControllerConfig, createControllers } from '../../deploy/execution/controllers.ts';
import { createScenarioControllers } from '../../deploy/execution/run-world.ts';
import { createStallDetector } from '../../deploy/execution/stall-detection.ts';
import type { Session } from '../../deploy/workspace/transaction.ts';
import type { RuntimeConnection } from '../../runtime/backends/backend.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { Inbox } from '../../runtime/loop/inbox.ts';
import { type Controller, findNextDueMs, isDue, runUntil } from '../../runtime/loop/loop.ts';
import type { World } from '../../runtime/world/index.ts';
import { listEndedStacks, observeCosts } from './operations.ts';
import { skipClock, toWorldMs } from './wall-clock.ts';

/** How long clients can observe or cancel a hang before the rest of its timeout is skipped. */
const HANG_VISIBLE_MS = 15 * MINUTE_MS;

export interface AdvanceOptions {
  readonly config: ControllerConfig;
  readonly connection: RuntimeConnection;
  readonly inbox: Inbox;
  readonly speed: number;
}

/** Runs the event loop of one loaded world in steps that never wait. */
export interface Stepper {
  /** In world time. Undefined if nothing is scheduled. */
  getNextDueMs(): EpochMs | undefined;
  /**
   * Returns whether it caught up. Stops early when an operation ends, or when `performance.now()`
   * passes `stopAtMs`.
   */
  advance(wallMs: EpochMs, stopAtMs: number): Promise<boolean>;
}

export function createStepper(session: Session, options: AdvanceOptions): Stepper {
  const { world } = session;
  const { config, connection, inbox, speed } = options;
  const realTime = isRealTime(world);
  let scenarios: readonly Controller[] = [];
  const timers = { step: () => undefined, nextDueMs: () => findNextDueMs(scenarios) };
  const findSkip = createStallDetector(world, config.stabilizing, [timers]);
  // A request can add an environment or replace a stack's settings.
  const rebuild = () => {
    scenarios = createScenarioControllers(world);
    return [...scenarios, ...createControllers(world, config, connection)];
  };
  return {
    getNextDueMs: () => findNextDueMs(rebuild()),
    async advance(wallMs, stopAtMs) {
      const controllers = rebuild();
      const getTargetMs = () => toWorldMs(world, wallMs);
      let hasStepped = false;
      const timer: Controller = {
        step() {
          hasStepped = true;
        },
        nextDueMs: getTargetMs,
      };
      const clock: Clock = { advance: async ({ dueMs }) => dueMs ?? getTargetMs() };
      const fastForward = () => {
        const nextMs = isHanging(world) ? findSkip() : undefined;
        if (nextMs !== undefined) skipClock(world, nextMs, speed);
        return nextMs;
      };
      const isOver = () =>
        world.nowMs >= getTargetMs() ||
        listEndedStacks(world).length > 0 ||
        performance.now() > stopAtMs;
      const isDone = () => {
        observeCosts(world);
        return hasStepped && isOver() && !isDue(findNextDueMs(controllers), world);
      };
      if (realTime) world.nowMs = getTargetMs();
      await runUntil(isDone, world, {
        controllers: [...controllers, timer],
        clock,
        inbox,
        ...(!realTime && { fastForward }),
        onInstant() {
          if (connection.hasQueuedWork()) session.save(); // Before the runtime acts on it.
        },
      });
      return world.nowMs >= getTargetMs();
    },
  };
}

/** Whether every operation has waited for a while without a stack event. */
function isHanging({ engine, nowMs }: World): boolean {
  const sinceMs = addMs(nowMs, -HANG_VISIBLE_MS);
  return engine.active.every((id) => {
    const { operation, resources = {} } = engine.stacks[id] ?? {};
    const isQuiet = Object.values(resources).every(({ statusSinceMs }) => statusSinceMs <= sinceMs);
    return isQuiet && (operation?.startedAtMs ?? 0) <= sinceMs;
  });
}
