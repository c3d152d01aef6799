import {
  addMs,
  type EpochMs,
  getNextWakeMs,
  SIMULATION_START_MS,
} from '../../src/base/common/index.ts';
import type { ImageBehavior, Scenario } from '../../src/input/scenario/index.ts';
import {
  createSimulatedRuntime,
  createSimulatedRuntimeState,
  type SimulatedRuntimeContext,
  stepSimulatedRuntime,
} from '../../src/runtime/simulated/index.ts';
import {
  type Observations,
  type RuntimeSubject,
  SMALL_MEBIBYTES,
  type TestImageBehavior,
  testRuntimeContract,
} from '../support/runtime-contract.ts';

testRuntimeContract('in simulation', async () => openSimulation());

function openSimulation(): RuntimeSubject {
  const state = createSimulatedRuntimeState();
  const images: { [reference: string]: ImageBehavior } = {};
  const scenario: Scenario = { parameters: {}, images, world: {}, notFollowed: [] };
  const context: SimulatedRuntimeContext & { nowMs: EpochMs } = {
    state,
    nowMs: SIMULATION_START_MS,
    findScenario: () => scenario,
    isObserved: false,
    findStartFailure: () => null,
  };
  const runtime = createSimulatedRuntime(context);
  const seen: Observations[number][] = [];
  let hostPort = 8_000;

  /** Runs the events that are due and returns the time of the next one. */
  const step = () => {
    stepSimulatedRuntime(context);
    seen.push(...runtime.observations());
    return getNextWakeMs(state, context.nowMs);
  };

  return {
    image: async (behaviour = {}) => {
      const reference = `image-${Object.keys(images).length}:v1`;
      images[reference] = toScenarioImage(behaviour);
      return reference;
    },
    freeHostPort: async () => hostPort++,
    start: (spec) => runtime.start(spec),
    stop: (task) => runtime.stop(task),
    observe: async (until) => {
      for (;;) {
        const due = step();
        if (until(seen)) return [...seen];
        if (due === undefined)
          throw new Error(`The expected observation never occurred: ${JSON.stringify(seen)}`);
        context.nowMs = due;
      }
    },
    pass: async (ms) => {
      const endMs = addMs(context.nowMs, ms);
      for (let due = step(); due !== undefined && due <= endMs; due = step()) context.nowMs = due;
      context.nowMs = endMs;
      return [...seen];
    },
    gotGoing: async () => undefined,
    close: async () => undefined,
  };
}

function toScenarioImage({ prints = ['up'], ...behaviour }: TestImageBehavior): ImageBehavior {
  const { cannotBePulled, exits, outgrowsMemory, ignoresSigterm, isUnwell } = behaviour;
  return {
    output: prints,
    executables: ['sh'],
    ...(cannotBePulled === undefined ? {} : { pull: ['not-found'] }),
    ...(exits === undefined ? {} : { exits }),
    ...(isUnwell === undefined ? {} : { healthcheck: 'fail' }),
    ...(ignoresSigterm === undefined ? {} : { stops: { afterMs: 3_600_000, code: 0 } }),
    ...(outgrowsMemory === undefined
      ? {}
      : { memory: { mebibytes: SMALL_MEBIBYTES + 1, afterMs: 0 } }),
  };
}
