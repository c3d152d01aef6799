import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import {
  assertDefined,
  type EnvironmentKey,
  type EpochMs,
  type TaskId,
} from '../../src/base/common/index.ts';
import {
  type ContainerDriver,
  type ContainerRuntimeState,
  type ContainerStepContext,
  type ContainerTaskEvent,
  createContainerRuntime,
  createContainerRuntimeState,
  type DriverContext,
  type Labels,
  type OutputLine,
  resumeTasks,
  type StateIdentity,
  stepContainerRuntime,
} from '../../src/runtime/containers/index.ts';
import {
  getLastReport,
  hasStopped,
  type Observations,
  type RuntimeSubject,
  type TestImageBehavior,
} from './runtime-contract.ts';

export const ENV = '000000000000/us-east-1' as EnvironmentKey;
const LIMIT_MS = 120_000; // longer than the default stop timeout, also on a busy machine
const ROUND_MS = 20;

/** A container runtime with a unique state ID. */
export interface ContainerSubject extends RuntimeSubject {
  readonly home: StateIdentity;
  readonly state: ContainerRuntimeState;
  readonly output: readonly OutputLine[];
  isStillUp(task: TaskId): boolean | 'asked';
  /** Drops the driver and its pending events, as a killed command does, and resumes with another. */
  restart(meanwhile?: () => Promise<unknown>): Promise<void>;
}

interface EngineUnderTest {
  createDriver(context: DriverContext): Promise<ContainerDriver>;
  /** Lists the labels of each object of the subject. */
  listLabels(): Promise<readonly Labels[]>;
}

export async function openContainerSubject(
  engine: EngineUnderTest,
): Promise<Omit<ContainerSubject, 'image' | 'freeHostPort'>> {
  const home: StateIdentity = {
    id: randomUUID().replaceAll('-', ''),
    folder: '/nowhere/.overcast-cfn',
  };
  const state = createContainerRuntimeState();
  const seen: Observations[number][] = [];
  const events: ContainerTaskEvent[] = [];
  const effects: Parameters<ContainerStepContext['request']>[0][] = [];
  const output: OutputLine[] = [];
  const errors: unknown[] = [];
  const context: DriverContext = {
    home,
    values: {
      reveal: (_, text) => text.replaceAll('<password>', 'hunter2'),
      secret: (_, from) => (from === 'arn:unknown' ? { unknown: from } : `secret of ${from}`),
    },
    emit: (_, item) => events.push(item),
    onLost: (why) => errors.push(new Error(why)),
    onDefect: (error) => errors.push(error),
    onOutput: (line) => output.push(line),
  };
  let driver = await engine.createDriver(context);
  const stepContext: ContainerStepContext = {
    state,
    get nowMs() {
      return Date.now() as EpochMs;
    },
    getStackOptions: () => ({ stackName: 'demo', publish: '127.0.0.1', images: {} }),
    request: (effect) => effects.push(effect),
  };
  const runtime = createContainerRuntime(stepContext);

  function round(): void {
    stepContainerRuntime(stepContext, events.splice(0));
    // How long a task waits for its cluster is not part of the contract.
    seen.push(...runtime.observations().filter(({ type }) => type !== 'delayed'));
    for (const effect of effects.splice(0)) {
      const task = assertDefined(state.tasks[effect.task], 'every effect has a task');
      driver.perform(ENV, effect, task);
    }
    if (errors.length > 0) throw errors[0];
  }

  async function rounds(until: () => boolean): Promise<Observations> {
    const endMs = Date.now() + LIMIT_MS;
    for (;;) {
      round();
      if (until()) return [...seen];
      if (Date.now() > endMs) throw new Error(`Timed out: ${JSON.stringify(seen)}`);
      await setTimeout(ROUND_MS);
    }
  }

  return {
    home,
    state,
    output,
    async restart(meanwhile) {
      driver.close();
      events.length = 0;
      effects.length = 0;
      await meanwhile?.();
      driver = await engine.createDriver(context);
      await driver.removeUnknown(new Set(Object.keys(state.tasks) as TaskId[]), []);
      resumeTasks(stepContext);
      await driver.adopt(
        ENV,
        Object.values(state.tasks).filter(({ phase }) => phase === 'up'),
      );
    },
    isStillUp: (task) => runtime.isStillUp(task),
    start: (spec) => runtime.start(spec),
    stop: (task) => runtime.stop(task),
    observe: (until) => rounds(() => until(seen)),
    pass(ms) {
      const endMs = Date.now() + ms;
      return rounds(() => Date.now() >= endMs);
    },
    async gotGoing(task) {
      const { containers } = assertDefined(state.tasks[task], 'the task is in flight');
      const up = Object.keys(containers).filter((name) => containers[name]?.status === 'running');
      const printed = (name: string) =>
        output.some((line) => line.task === task && line.container === name);
      await rounds(() => up.every(printed));
    },
    async close() {
      const left = await engine.listLabels();
      await driver.removeUnknown(new Set(), []);
      await driver.backing.removeUnneeded(false);
      driver.close();
      const behind = left.filter((labels) =>
        hasStopped(labels['overcast-cfn.task'] as TaskId)(seen),
      );
      assert.deepEqual(behind, [], 'nothing is left of a task that has stopped');
    },
  };
}

/** A shell handles signals during `wait`, but not during a foreground command. */
export function buildScript({
  prints = ['up'],
  exits,
  outgrowsMemory,
  ignoresSigterm,
}: TestImageBehavior): string {
  const { afterMs, code } = exits ?? { afterMs: 3_600_000, code: 0 };
  return [
    ignoresSigterm === true ? "trap '' TERM" : "trap 'exit 143' TERM",
    ...prints.map((line) => `echo '${line}'`),
    // `tail` buffers an endless line. A busy engine can miss a kill at the start or the end of a container.
    ...(outgrowsMemory === true ? ['sleep 4', 'tail /dev/zero', 'sleep 2', 'exit 137'] : []),
    ...(afterMs === 0 ? [] : [`sleep ${afterMs / 1_000} & wait`]),
    `exit ${code}`,
  ].join('\n');
}

/** Returns an empty string unless a local problem prevented the start. */
export function getLocalProblem(seen: Observations, task: TaskId): string {
  const last = getLastReport(seen, task);
  const because = last.type === 'stopped' ? last.because : undefined;
  return because?.kind === 'failed-to-start' ? (because.onlyHere?.text ?? '') : '';
}
