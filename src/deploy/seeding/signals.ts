import { countExpectedSignals, SIGNAL_COMMANDS } from '../../aws/autoscaling/index.ts';
import {
  getOwnMember,
  isObject,
  type JsonObject,
  type LogicalId,
  SECOND_MS,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { noteFixedWait } from '../../base/events/index.ts';
import { listPhysicalResources, type Stack } from '../../cloudformation/engine/index.ts';
import type { SignalSource } from '../../cloudformation/resources/index.ts';
import { recordAssumptionOnce } from '../../runtime/loop/assumptions.ts';
import { getStackSettings, type World } from '../../runtime/world/index.ts';
import { ensureEnvironment } from '../workspace/environments.ts';
import { listClientSignals } from './client-signals.ts';
import { getLaunchFacts, LAUNCH_TYPES } from './launch-facts.ts';

/**
 * Takes signal counts from the scenario, by the logical ID of the wait handle or resource. Without
 * that key, uses the signals that API clients or user data send, or assumes that all arrive.
 */
export function createScenarioSignals(world: World, stack: Stack): SignalSource {
  return {
    received(logicalId, required, source) {
      // The previous configuration already received its signals.
      if (stack.operation?.phase === 'restoring') return required;
      const fromClients = listClientSignals(world, stack, logicalId);
      if (fromClients !== undefined) return fromClients.length;
      const name = typeof source === 'string' ? findWaitHandle(stack, source) : logicalId;
      const signals = getStackSettings(world, stack)?.scenario?.world['signals'];
      if (isObject(signals)) return Number(getOwnMember(signals, name ?? logicalId) ?? 0);
      const sent =
        typeof source === 'string'
          ? undefined
          : countUserDataSignals(world, stack, logicalId, source);
      if (sent !== undefined && sent < required) return sent;
      const subject = name === undefined || name === logicalId ? 'it' : name;
      recordAssumptionOnce(
        world,
        `Resource ${logicalId} receives its signals (no scenario defines signals for ${subject})`,
      );
      return required;
    },
    listClientSignals: (logicalId) => listClientSignals(world, stack, logicalId),
    notePause(logicalId, seconds) {
      const period = { fromMs: world.nowMs, untilMs: world.nowMs + seconds * SECOND_MS };
      noteFixedWait(world.record, stack.resources[logicalId]?.physicalId ?? logicalId, period);
    },
    getPolicies: (logicalId) => stack.model.resources[logicalId] ?? {},
  };
}

/** Returns undefined if the user data is unknown or another resource might send signals. */
function countUserDataSignals(
  world: World,
  stack: Stack,
  logicalId: LogicalId,
  properties: JsonObject,
): number | undefined {
  const others = Object.values(stack.model.resources).filter(
    ({ type }) => !LAUNCH_TYPES.test(type),
  );
  if (SIGNAL_COMMANDS.test(JSON.stringify(others))) return undefined;
  const { other: store } = ensureEnvironment(world, toEnvironmentKey(stack.place));
  return countExpectedSignals(store, { logicalId, properties }, getLaunchFacts(world, stack));
}

function findWaitHandle(stack: Stack, url: string): LogicalId | undefined {
  return listPhysicalResources(stack).find(({ physicalId }) => physicalId === url)?.logicalId;
}
