import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EnvironmentKey, TaskId } from '../../../../src/base/index.ts';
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
import { type ContainerEngine, containerEngine, type EngineTraits } from './container-engine.ts';

const PLACE = '000000000000/us-east-1' as EnvironmentKey;
const HOME = { id: 'a1b2c3d4e5f6', folder: '/nowhere/.overcast-cfn' };
const LIMIT_MS = 10_000;

type Effect = Parameters<ContainerDriver['perform']>[1];

/** A driver over an engine that is played, and all that it says. */
export interface DriverBench {
  readonly played: ContainerEngine;
  readonly driver: ContainerDriver;
  readonly told: ContainerTaskEvent[];
  readonly journal: JournalEntry[];
  readonly pulls: string[]; // as `web:1 begun`
  readonly output: OutputLine[];
  readonly lost: string[];
  readonly defects: unknown[];
  prepare(task: ContainerTask, isRetry?: boolean): void;
  start(task: ContainerTask, container: string): void;
  end(task: ContainerTask): void;
  look(task: ContainerTask): void;
  /** Waits until it holds. */
  until(holds: () => boolean): Promise<void>;
  /** Waits until nothing is under way. */
  idle(): Promise<void>;
}

/** `<pw>` stands for a NoEcho value, as does `{{resolve:noecho:web/Pw}}`. */
const values: DockerContext['values'] = {
  reveal: (_, text) => text.replace(/<pw>|\{\{resolve:noecho:web\/Pw\}\}/g, 'hunter2'),
  secret: (_, valueFrom) => `secret of ${valueFrom}`,
};

export async function driverBench(
  t: TestContext,
  traits: EngineTraits = {},
  more: Partial<DockerContext> = {},
): Promise<DriverBench> {
  const played = await containerEngine(t, traits);
  const said = {
    told: [] as ContainerTaskEvent[],
    journal: [] as JournalEntry[],
    pulls: [] as string[],
    output: [] as OutputLine[],
    lost: [] as string[],
    defects: [] as unknown[],
  };
  const driver = await createDockerDriver({
    daemon: played.engine,
    home: HOME,
    values,
    journal: (entry) => said.journal.push(entry),
    emit: (_, news) => said.told.push(news),
    onLost: (why) => said.lost.push(why),
    onDefect: (error) => said.defects.push(error),
    onPull: (image, progress) => said.pulls.push(`${image} ${String(progress)}`),
    onOutput: (line) => said.output.push(line),
    ...more,
  });
  t.after(() => driver.close());
  played.asked.length = 0;
  const perform = (task: ContainerTask, effect: Effect) => driver.perform(PLACE, effect, task);
  const until = async (holds: () => boolean) => {
    const endMs = Date.now() + LIMIT_MS;
    while (!holds()) {
      if (Date.now() > endMs) throw new Error(`it does not come: ${JSON.stringify(said)}`);
      await sleep(5);
    }
  };
  return {
    played,
    driver,
    ...said,
    until,
    prepare: (task, isRetry = false) =>
      perform(task, { type: 'prepare', task: idOf(task), isRetry }),
    start(task, container) {
      Object.assign(task.containers, { [container]: standing('starting') });
      perform(task, { type: 'start-container', task: idOf(task), container });
    },
    end: (task) => perform(task, { type: 'end', task: idOf(task) }),
    look: (task) => perform(task, { type: 'look', task: idOf(task) }),
    idle: () => until(() => !driver.isBusy()),
  };
}

function idOf({ spec }: ContainerTask): TaskId {
  return spec.task;
}

/** How a container stands, of which nothing else is known. */
export function standing(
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
