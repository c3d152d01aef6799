import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EnvironmentKey, TaskId } from '../../../../src/base/common/index.ts';
import type {
  ContainerDriver,
  ContainerTask,
  ContainerTaskEvent,
  OutputLine,
} from '../../../../src/runtime/containers/index.ts';
import {
  createDockerDriver,
  type DockerContext,
  type JournalEntry,
} from '../../../../src/runtime/docker/index.ts';
import { HANG_LIMIT_MS } from '../../../support/time-limits.ts';
import {
  type ContainerDaemon,
  type DaemonOptions,
  startContainerDaemon,
} from './container-daemon.ts';

const ENVIRONMENT = '000000000000/us-east-1' as EnvironmentKey;
const HOME = { id: 'a1b2c3d4e5f6', folder: '/nowhere/.overcast-cfn' };

type Effect = Parameters<ContainerDriver['perform']>[1];

/** A Docker driver that is connected to a fake daemon, with everything that it reports. */
export interface DriverHarness {
  readonly daemon: ContainerDaemon;
  readonly driver: ContainerDriver;
  readonly events: ContainerTaskEvent[];
  readonly journal: JournalEntry[];
  readonly pulls: string[]; // as `web:1 begun`
  readonly output: OutputLine[];
  readonly lost: string[];
  readonly defects: unknown[];
  prepare(task: ContainerTask, isRetry?: boolean): void;
  start(task: ContainerTask, container: string): void;
  end(task: ContainerTask): void;
  checkLiveness(task: ContainerTask): void;
  /** Waits until the condition is true. */
  until(condition: () => boolean): Promise<void>;
  /** Waits until the driver has no pending work. */
  idle(): Promise<void>;
}

/** `<pw>` stands for a NoEcho value, as does `{{resolve:noecho:web/Pw}}`. */
const values: DockerContext['values'] = {
  reveal: (_, text) => text.replace(/<pw>|\{\{resolve:noecho:web\/Pw\}\}/g, 'hunter2'),
  secret: (_, valueFrom) => `secret of ${valueFrom}`,
};

export async function createDriverHarness(
  t: TestContext,
  options: DaemonOptions = {},
  overrides: Partial<DockerContext> = {},
): Promise<DriverHarness> {
  const daemon = await startContainerDaemon(t, options);
  const recorded = {
    events: [] as ContainerTaskEvent[],
    journal: [] as JournalEntry[],
    pulls: [] as string[],
    output: [] as OutputLine[],
    lost: [] as string[],
    defects: [] as unknown[],
  };
  const driver = await createDockerDriver({
    daemon: daemon.connection,
    home: HOME,
    values,
    journal: (entry) => recorded.journal.push(entry),
    emit: (_, event) => recorded.events.push(event),
    onLost: (why) => recorded.lost.push(why),
    onDefect: (error) => recorded.defects.push(error),
    onPull: (image, progress) => recorded.pulls.push(`${image} ${String(progress)}`),
    onOutput: (line) => recorded.output.push(line),
    ...overrides,
  });
  t.after(() => driver.close());
  daemon.requests.length = 0;
  const perform = (task: ContainerTask, effect: Effect) =>
    driver.perform(ENVIRONMENT, effect, task);
  const until = async (condition: () => boolean) => {
    const endMs = Date.now() + HANG_LIMIT_MS;
    while (!condition()) {
      if (Date.now() > endMs)
        throw new Error(`Timed out after recording ${JSON.stringify(recorded)}`);
      await sleep(5);
    }
  };
  return {
    daemon,
    driver,
    ...recorded,
    until,
    prepare: (task, isRetry = false) =>
      perform(task, { type: 'prepare', task: getTaskId(task), isRetry }),
    start(task, container) {
      Object.assign(task.containers, { [container]: createContainerState('starting') });
      perform(task, { type: 'start-container', task: getTaskId(task), container });
    },
    end: (task) => perform(task, { type: 'end', task: getTaskId(task) }),
    checkLiveness: (task) => perform(task, { type: 'look', task: getTaskId(task) }),
    idle: () => until(() => !driver.isBusy()),
  };
}

function getTaskId({ spec }: ContainerTask): TaskId {
  return spec.task;
}

/** The state of a container with this status and no other information. */
export function createContainerState(
  status: ContainerTask['containers'][string]['status'],
): ContainerTask['containers'][string] {
  return {
    status,
    exitCode: null,
    reason: null,
    startedAtMs: null,
    healthStatus: 'UNKNOWN',
    healthOutput: null,
    logTail: [],
    bindings: [],
  };
}
