import { type AlarmState, recordAlarmState } from '../../aws/ecs/index.ts';
import {
  addMs,
  type EpochMs,
  filterObjects,
  isObject,
  type JsonValue,
  parseDurationMs,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { Controller } from '../../runtime/loop/loop.ts';
import { createEcsContext, type World } from '../../runtime/world/index.ts';
import { matchScenarioName } from './resource-names.ts';

interface AlarmChange {
  readonly stack: Stack;
  readonly alarm: string; // An alarm name, or a logical ID in the stack or a nested stack.
  readonly state: AlarmState;
  readonly at: EpochMs;
}

/**
 * Applies the scenario's alarm states during an operation. Alarms start as `OK` or as `before`
 * specifies.
 */
export function createAlarmController(world: World): Controller {
  let pending = listChanges(world);
  const appliedByName = new Set<AlarmChange>();
  const tryApply = (change: AlarmChange): boolean => {
    const { stack, alarm } = change;
    const match = matchScenarioName(world.engine, stack, alarm);
    if (match.type === 'resource') {
      const name = match.resource?.physicalId ?? undefined; // Undefined until created.
      if (name !== undefined) setAlarmState(world, change, name);
      return name !== undefined;
    }
    // While it could be a name or a logical ID, apply it as both.
    if (!appliedByName.has(change)) setAlarmState(world, change, alarm);
    appliedByName.add(change);
    return match.type === 'name';
  };
  return {
    step() {
      const done = pending.filter((change) => change.at <= world.nowMs && tryApply(change));
      if (done.length > 0) pending = pending.filter((change) => !done.includes(change));
    },
    // Changes that wait for their alarm to be created are retried every round.
    nextDueMs: () => pending.find(({ at }) => at > world.nowMs)?.at,
  };
}

function setAlarmState(world: World, { stack, state }: AlarmChange, name: string): void {
  recordAlarmState(createEcsContext(world, toEnvironmentKey(stack.place)), name, state);
}

function listChanges(world: World): AlarmChange[] {
  const changes = world.engine.active.flatMap((id) => {
    const stack = world.engine.stacks[id];
    const alarms = world.settings[id]?.scenario?.world['alarms'];
    if (stack?.operation == null || !isObject(alarms)) return [];
    const { startedAtMs, kind } = stack.operation;
    return Object.entries(alarms).flatMap(([alarm, entries]) => [
      { stack, alarm, state: 'OK' as const, at: startedAtMs },
      ...filterObjects(entries)
        .filter(({ during }) => isDuring(during, kind))
        .map(({ during, after, state }) => {
          const at = during === 'before' ? startedAtMs : addMs(startedAtMs, parseDelayMs(after));
          return { stack, alarm, state: toAlarmState(state), at };
        }),
    ]);
  });
  // The sort is stable, so `before` entries keep their position.
  return changes.sort((a, b) => a.at - b.at);
}

function isDuring(during: JsonValue | undefined, kind: string): boolean {
  return during === undefined || during === 'before' || during === kind.toLowerCase();
}

function parseDelayMs(after: JsonValue | undefined): number {
  return typeof after === 'string' ? (parseDurationMs(after) ?? 0) : 0;
}

function toAlarmState(state: JsonValue | undefined): AlarmState {
  return state === 'ALARM' || state === 'INSUFFICIENT_DATA' ? state : 'OK';
}
