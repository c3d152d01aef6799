import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import type {
  ContainerDefinition,
  ContainerDependency,
  TaskObservation,
  WorkloadSpec,
} from '../../src/aws/task-runtime/index.ts';
import { assertDefined, type TaskDefinitionArn, type TaskId } from '../../src/base/common/index.ts';
import type { ContainerView } from '../../src/base/events/index.ts';

/**
 * By default, an image can be pulled, prints `up` and runs until SIGTERM. It contains `sh`, but not
 * `no-such-program` or `/opt/no-such-program`.
 */
export interface TestImageBehavior {
  /** The repository exists, but the tag does not. */
  readonly cannotBePulled?: true;
  readonly prints?: readonly string[];
  readonly exits?: { readonly afterMs: number; readonly code: number };
  /** Uses more than `SMALL_MEBIBYTES` immediately. */
  readonly outgrowsMemory?: true;
  readonly ignoresSigterm?: true;
  /** Fails its health check. A real container also needs a failing health check command. */
  readonly isUnwell?: true;
}

/** A task runtime under test. */
export interface RuntimeSubject {
  /** Creates an image and returns its reference. */
  image(behavior: TestImageBehavior): Promise<string>;
  freeHostPort(): Promise<number>;
  start(spec: WorkloadSpec): void;
  stop(task: TaskId): void;
  /** Runs until the condition holds. Returns all observations, oldest first. */
  observe(until: Condition): Promise<Observations>;
  pass(ms: number): Promise<Observations>;
  /** Waits until every running process has printed its output and handles SIGTERM. */
  gotGoing(task: TaskId): Promise<void>;
  close(): Promise<void>;
}

export type Observations = readonly TaskObservation[];
type Condition = (seen: Observations) => boolean;
type TaskReport = Exclude<TaskObservation, { type: 'assumed' }>;
type Stopped = Extract<TaskObservation, { type: 'stopped' }>;
type RuntimeTest<S> = (name: string, run: (subject: S) => Promise<void>) => void;

/** Container definition overrides by name, in order. */
export interface Containers {
  readonly [name: string]: Partial<Omit<ContainerDefinition, 'image'>> & {
    readonly image?: TestImageBehavior | string;
  };
}

/** A task and its expected observations. */
interface TaskCase {
  readonly when: string;
  readonly containers: Containers;
  readonly more?: Partial<WorkloadSpec>;
  /** @see summarizeTask */
  readonly then: readonly string[];
  /** The final container reasons. Other containers must have none (ECS rule 6.14). */
  readonly reasons?: { readonly [container: string]: RegExp };
  readonly printed?: { readonly [container: string]: readonly string[] };
}

export const SMALL_MEBIBYTES = 16;
const SETTLE_MS = 300; // time for unexpected observations to arrive
const NO_DELAYS = { provisioningMs: 0, activatingMs: 0, deprovisioningMs: 0 };
const LINES = ['reading settings', 'no database: giving up'];
const SMALL = { memoryMebibytes: SMALL_MEBIBYTES };
const LONG_RUNNING = exits(600_000, 0);
const OUT_OF_MEMORY = /^OutOfMemoryError: Container killed due to memory usage$/;
const TIMED_OUT =
  /^CannotStartContainerError: dependency graph: container ordering dependency \[init\] for target \[extra\] has timed out\.$/;
const UNSUCCESSFUL =
  /^CannotStartContainerError: dependency graph: failed to resolve container ordering dependency \[init\] for target \[app\] as dependency did not exit successfully\.$/;

const TASK_CASES: readonly TaskCase[] = [
  ...(['awsvpc', 'bridge', 'host', 'none'] as const).map((networkMode) => ({
    when: `a task with ${networkMode} networking`,
    containers: { app: {} },
    more: { networkMode },
    then: ['running: app RUNNING'],
  })),
  {
    when: 'three containers',
    containers: { app: {}, proxy: {}, logs: { essential: false } },
    then: ['running: app RUNNING, proxy RUNNING, logs RUNNING'],
  },
  ...[exits(0, 0), exits(0, 1), exits(500, 3)].map(({ exits: { afterMs, code } }) => ({
    when: `a container that exits with ${code} after ${afterMs} ms`,
    containers: { app: { image: { exits: { afterMs, code }, prints: LINES } } },
    then: ['running: app RUNNING', `stopped, essential-exited app ${code}: app STOPPED ${code}`],
    printed: { app: LINES },
  })),
  {
    when: 'an essential container that exits while others run',
    containers: { app: { image: exits(1_000, 3) }, proxy: {}, logs: { essential: false } },
    then: [
      'running: app RUNNING, proxy RUNNING, logs RUNNING',
      'stopped, essential-exited app 3: app STOPPED 3, proxy STOPPED 143, logs STOPPED 143',
    ],
  },
  {
    when: 'a container that exits and is not essential',
    containers: {
      app: {},
      extra: { image: { ...exits(500, 4), prints: LINES }, essential: false },
    },
    then: ['running: app RUNNING, extra RUNNING', 'changed: app RUNNING, extra STOPPED 4'],
    printed: { extra: LINES },
  },
  ...[
    { whose: 'its own', containers: { app: { image: exceedsMemory(), ...SMALL } } },
    { whose: 'its task’s', containers: { app: { image: exceedsMemory() } }, more: SMALL },
  ].map(({ whose, ...task }) => ({
    when: `6.87: a container that exceeds ${whose} memory limit`,
    ...task,
    then: ['running: app RUNNING', 'stopped, essential-exited app 137: app STOPPED 137'],
    reasons: { app: OUT_OF_MEMORY },
  })),
  {
    when: '6.80: a tag that does not exist',
    containers: { app: { image: { cannotBePulled: true } } },
    then: ['stopped, failed-to-start: app STOPPED'],
    reasons: { app: /^CannotPullContainerError: .*not found/ },
  },
  {
    when: '6.14: one tag of three that does not exist',
    containers: { app: {}, proxy: { image: { cannotBePulled: true } }, logs: {} },
    then: ['stopped, failed-to-start: app STOPPED, proxy STOPPED, logs STOPPED'],
    reasons: { proxy: /^CannotPullContainerError: .*not found/ },
  },
  {
    when: '6.83: a program that is not in the image',
    containers: { app: { command: ['no-such-program', '--now'] } },
    then: ['stopped, failed-to-start: app STOPPED'],
    reasons: {
      app: /^CannotStartContainerError: Error response from daemon: .*exec: "no-such-program": executable file not found in \$PATH/,
    },
  },
  {
    when: '6.83: a path that is not in the image',
    containers: { app: { entryPoint: ['/opt/no-such-program'], command: ['sh'] } },
    then: ['stopped, failed-to-start: app STOPPED'],
    reasons: {
      app: /^CannotStartContainerError: Error response from daemon: .*exec: "\/opt\/no-such-program": stat \/opt\/no-such-program: no such file/,
    },
  },
  {
    when: '6.14: one program of two that is not in the image',
    containers: {
      app: { image: exits(0, 0), essential: false },
      proxy: { command: ['no-such-program'], dependsOn: [after('app', 'COMPLETE')] },
    },
    then: ['stopped, failed-to-start: app STOPPED 0, proxy STOPPED'],
    reasons: { proxy: /^CannotStartContainerError: / },
  },
  {
    when: '6.25: START',
    containers: { app: { dependsOn: [after('proxy', 'START')] }, proxy: {} },
    then: ['running: app RUNNING, proxy RUNNING'],
  },
  ...(['COMPLETE 0', 'COMPLETE 3', 'SUCCESS 0'] as const).map((row) => {
    const [condition, code] = row.split(' ') as ['COMPLETE' | 'SUCCESS', string];
    return {
      when: `6.26, 6.27: ${condition} dependency that exits with ${code}`,
      containers: {
        init: { image: exits(200, Number(code)), essential: false },
        app: { dependsOn: [after('init', condition)] },
      },
      then: [`running: init STOPPED ${code}, app RUNNING`],
    };
  }),
  {
    when: '6.23, 6.24: a failed SUCCESS dependency',
    containers: {
      init: { image: exits(200, 1), essential: false },
      app: { dependsOn: [after('init', 'SUCCESS')] },
    },
    then: ['stopped, failed-to-start: init STOPPED 1, app STOPPED'],
    reasons: { app: UNSUCCESSFUL },
  },
  {
    when: '6.23: a failed SUCCESS dependency of a nonessential container',
    containers: {
      app: {},
      init: { image: exits(200, 1), essential: false },
      extra: { dependsOn: [after('init', 'SUCCESS')], essential: false },
      more: { dependsOn: [after('extra', 'START')], essential: false },
    },
    then: ['running: app RUNNING, init STOPPED 1, extra STOPPED, more STOPPED'],
    reasons: {
      extra: /\[init\] for target \[extra\] as dependency did not exit successfully/,
      more: /\[extra\] for target \[more\] because dependency will never start/,
    },
  },
  {
    when: '6.20: a container that waits too long',
    containers: {
      app: {},
      init: { image: LONG_RUNNING, essential: false, startTimeoutSeconds: 1 },
      extra: { dependsOn: [after('init', 'COMPLETE')] },
    },
    then: ['stopped, failed-to-start: app STOPPED 143, init STOPPED 143, extra STOPPED'],
    reasons: { extra: TIMED_OUT },
  },
  {
    when: '6.20: a container that waits too long and is not essential',
    containers: {
      app: {},
      init: { image: LONG_RUNNING, essential: false, startTimeoutSeconds: 1 },
      extra: { dependsOn: [after('init', 'COMPLETE')], essential: false },
    },
    then: ['running: app RUNNING, init RUNNING, extra STOPPED'],
    reasons: { extra: TIMED_OUT },
  },
];

function exits(afterMs: number, code: number) {
  return { exits: { afterMs, code } };
}

function exceedsMemory(): TestImageBehavior {
  return { outgrowsMemory: true };
}

function after(
  containerName: string,
  condition: ContainerDependency['condition'],
): ContainerDependency {
  return { containerName, condition };
}

/** Tests the contract that every task runtime must meet. */
export function testRuntimeContract(
  name: string,
  open: () => Promise<RuntimeSubject>,
  { concurrency = 6, canRestart = true } = {},
): void {
  describe(`tasks ${name}`, { concurrency }, () => {
    const runtimeTest = createRuntimeTest(open);
    for (const taskCase of TASK_CASES) {
      runtimeTest(`${taskCase.when}: ${taskCase.then.at(-1)}`, (subject) =>
        checkTaskCase(subject, taskCase),
      );
    }
    testStopping(runtimeTest);
    testIsolation(runtimeTest);
    testStartOrder(runtimeTest);
    testHealthChecks(runtimeTest);
    testRestarts(runtimeTest, canRestart);
  });
}

/** Returns a test function that opens a fresh runtime and finally checks the observation order. */
export function createRuntimeTest<S extends RuntimeSubject>(
  open: () => Promise<S>,
): RuntimeTest<S> {
  return (name, run) => {
    test(name, async () => {
      const subject = await open();
      try {
        await run(subject);
        checkOrder(await subject.observe(() => true));
      } finally {
        await subject.close();
      }
    });
  };
}

async function checkTaskCase(subject: RuntimeSubject, taskCase: TaskCase): Promise<void> {
  const { containers, more, then, reasons = {}, printed = {} } = taskCase;
  const task = await start(subject, containers, more);
  await subject.observe(
    (all) => summarizeTask(all, task).length >= then.length || hasStopped(task)(all),
  );
  const seen = await subject.pass(SETTLE_MS);
  assert.deepEqual(summarizeTask(seen, task), then);
  const last = getLastReport(seen, task);
  for (const { name, reason, logTail } of last.containers) {
    const expected = reasons[name];
    if (expected === undefined) assert.equal(reason, null, name);
    else assert.match(reason ?? '', expected);
    assert.deepEqual(logTail, printed[name] ?? logTail);
  }
  if (last.type !== 'stopped' || last.because.kind !== 'failed-to-start') return;
  const { reason, onlyHere } = last.because;
  assert.deepEqual(
    last.containers.map((container) => container.reason).filter((item) => item !== null),
    [reason],
  );
  assert.equal(onlyHere, undefined, 'the failure is not a local problem');
}

function testStopping(runtimeTest: RuntimeTest<RuntimeSubject>): void {
  runtimeTest('6.9: a task that is asked to stop ends with SIGTERM', async (subject) => {
    const task = await start(subject, { app: { image: { prints: LINES } } });
    await stopRunning(subject, task);
    const seen = await subject.observe(hasStopped(task));
    assert.deepEqual(summarizeTask(seen, task), [
      'running: app RUNNING',
      'stopped, asked-to-stop: app STOPPED 143',
    ]);
    const { logTail, reason } = getLastContainer(seen, task, 'app');
    assert.deepEqual({ logTail, reason }, { logTail: LINES, reason: null });
  });

  runtimeTest(
    '6.9: a process that ignores SIGTERM is killed after its stop timeout',
    async (subject) => {
      const image = { ignoresSigterm: true } as const;
      const task = await start(subject, { app: { image, stopTimeoutSeconds: 1 } });
      await stopRunning(subject, task);
      const seen = summarizeTask(await subject.observe(hasStopped(task)), task);
      assert.equal(seen.at(-1), 'stopped, asked-to-stop: app STOPPED 137');
    },
  );

  runtimeTest('a container that exited before the stop keeps its exit code', async (subject) => {
    const task = await start(subject, {
      app: {},
      extra: { image: exits(0, 4), essential: false },
    });
    await subject.observe(hasLine(task, /extra STOPPED/));
    await stopRunning(subject, task);
    const seen = summarizeTask(await subject.observe(hasStopped(task)), task);
    assert.equal(seen.at(-1), 'stopped, asked-to-stop: app STOPPED 143, extra STOPPED 4');
  });

  runtimeTest('a task that is stopped before it runs never runs', async (subject) => {
    const task = await start(subject, { app: {} });
    subject.stop(task);
    await subject.observe(hasStopped(task));
    const seen = summarizeTask(await subject.pass(SETTLE_MS), task);
    assert.deepEqual(seen, ['stopped, asked-to-stop: app STOPPED']);
  });

  runtimeTest('a task that is stopped while a container waits never starts it', async (subject) => {
    const task = await start(subject, {
      init: { image: LONG_RUNNING, essential: false },
      app: { dependsOn: [after('init', 'COMPLETE')] },
    });
    await subject.observe(has('changed', task));
    await subject.gotGoing(task);
    subject.stop(task);
    const seen = summarizeTask(await subject.observe(hasStopped(task)), task);
    assert.deepEqual(seen, ['stopped, asked-to-stop: init STOPPED 143, app STOPPED']);
  });

  runtimeTest('repeated stop requests stop a task once', async (subject) => {
    const task = await start(subject, { app: {} });
    await stopRunning(subject, task);
    subject.stop(task);
    await subject.observe(hasStopped(task));
    subject.stop(task);
    subject.stop('f'.repeat(32) as TaskId); // unknown task
    const seen = await subject.pass(SETTLE_MS);
    assert.equal(seen.filter(({ type }) => type === 'stopped').length, 1);
  });
}

function testIsolation(runtimeTest: RuntimeTest<RuntimeSubject>): void {
  runtimeTest('stopping one task does not affect another', async (subject) => {
    const first = await start(subject, { app: {} });
    const second = await start(subject, { app: {} });
    await subject.observe(has('running', second));
    await stopRunning(subject, first);
    const seen = await subject.observe(hasStopped(first));
    assert.equal(summarizeTask(seen, first).at(-1), 'stopped, asked-to-stop: app STOPPED 143');
    assert.deepEqual(summarizeTask(seen, second), ['running: app RUNNING']);
  });

  const mapping = (hostPort: number) => ({
    app: { portMappings: [{ containerPort: 80, hostPort, protocol: 'tcp' as const }] },
  });
  runtimeTest('5.29: a host port is held by one task at a time', async (subject) => {
    const hostPort = await subject.freeHostPort();
    const startTask = () => start(subject, mapping(hostPort), { networkMode: 'bridge' });
    const first = await startTask();
    await subject.observe(has('running', first));
    const second = await startTask();
    const refused = await subject.observe(hasStopped(second));
    assert.deepEqual(summarizeTask(refused, second), [
      'stopped, failed-to-start, port taken: app STOPPED',
    ]);
    assert.match(
      getLastContainer(refused, second, 'app').reason ?? '',
      new RegExp(`^CannotStartContainerError: .*:${hostPort} failed: port is already allocated`),
    );
    await stopRunning(subject, first);
    await subject.observe(hasStopped(first));
    const third = await startTask();
    const seen = await subject.observe(has('running', third));
    assert.deepEqual(summarizeTask(seen, third), ['running: app RUNNING']);
  });

  for (const { networkMode, hostPort } of [
    { networkMode: 'bridge', hostPort: 0 }, // dynamic port
    { networkMode: 'awsvpc', hostPort: 80 }, // on the task's own interface
  ] as const) {
    runtimeTest(
      `port ${hostPort} with ${networkMode} networking is never taken`,
      async (subject) => {
        const first = await start(subject, mapping(hostPort), { networkMode });
        const second = await start(subject, mapping(hostPort), { networkMode });
        await subject.observe((seen) =>
          [first, second].every((item) => has('running', item)(seen)),
        );
      },
    );
  }
}

function testStartOrder(runtimeTest: RuntimeTest<RuntimeSubject>): void {
  runtimeTest('6.25: a container is PENDING until its START dependency is met', async (subject) => {
    const task = await start(subject, {
      app: { dependsOn: [after('proxy', 'START')] },
      proxy: {},
    });
    const seen = filterByTask(await subject.observe(has('running', task)), task).map(formatReport);
    for (const before of seen.slice(0, -1)) {
      assert.equal(before, 'changed: app PENDING, proxy RUNNING');
    }
  });

  runtimeTest(
    '6.26: a container is PENDING until its COMPLETE dependency is met',
    async (subject) => {
      const task = await start(subject, {
        init: { image: exits(200, 0), essential: false },
        app: { dependsOn: [after('init', 'COMPLETE')] },
      });
      const seen = filterByTask(await subject.observe(has('running', task)), task).map(
        formatReport,
      );
      assert.equal(seen[0], 'changed: init RUNNING, app PENDING');
      for (const before of seen.slice(1, -1)) {
        assert.equal(before, 'changed: init STOPPED 0, app PENDING');
      }
    },
  );

  runtimeTest('6.20: a start timeout has no effect without dependents', async (subject) => {
    const task = await start(subject, { app: { startTimeoutSeconds: 1 } });
    await subject.observe(has('running', task));
    assert.deepEqual(summarizeTask(await subject.pass(1_200), task), ['running: app RUNNING']);
  });
}

/** Checks every second. The first result is decisive. */
function checkedBy(program: string): Pick<ContainerDefinition, 'healthCheck'> {
  const times = { intervalMs: 1_000, timeoutMs: 1_000, retries: 1, startPeriodMs: 0 };
  return { healthCheck: { command: ['CMD-SHELL', program], ...times } };
}

function testHealthChecks(runtimeTest: RuntimeTest<RuntimeSubject>): void {
  for (const [program, image, health] of [
    ['true', {}, 'HEALTHY'],
    ['false', { isUnwell: true }, 'UNHEALTHY'],
  ] as const) {
    runtimeTest(
      `6.33, 6.34: a check that runs ${program} makes its task ${health}`,
      async (subject) => {
        const task = await start(subject, { app: { image, ...checkedBy(program) }, proxy: {} });
        const seen = await subject.observe(has('health', task));
        assert.deepEqual(summarizeTask(seen, task), [
          'running: app RUNNING, proxy RUNNING',
          `health ${health}: app RUNNING, proxy RUNNING`,
        ]);
        const statuses = getLastReport(seen, task).containers.map(
          ({ healthStatus }) => healthStatus,
        );
        assert.deepEqual(statuses, [health, undefined]);
      },
    );
  }

  runtimeTest('6.28: a HEALTHY dependency is met when the check passes', async (subject) => {
    const task = await start(subject, {
      db: { ...checkedBy('true') },
      app: { dependsOn: [after('db', 'HEALTHY')] },
    });
    const seen = await subject.observe(has('running', task));
    assert.deepEqual(summarizeTask(seen, task), [
      'health HEALTHY: db RUNNING, app PENDING',
      'running: db RUNNING, app RUNNING',
    ]);
  });
}

function testRestarts(runtimeTest: RuntimeTest<RuntimeSubject>, canRestart: boolean): void {
  const policy = { ignoredExitCodes: [3], attemptPeriodMs: 800 };
  for (const { what, image, then } of [
    canRestart
      ? { what: 'restarts', image: exits(1_200, 1), then: [] }
      : { what: 'stops, and the policy is named', image: exits(1_200, 1), then: ['app STOPPED 1'] },
    { what: 'stops on an ignored exit code', image: exits(1_200, 3), then: ['app STOPPED 3'] },
    {
      what: 'stops if it exits within the attempt period',
      image: exits(200, 1),
      then: ['app STOPPED 1'],
    },
  ]) {
    runtimeTest(`6.40, 6.41: a container with a restart policy ${what}`, async (subject) => {
      const task = await start(subject, { app: { image, restartPolicy: policy } });
      await subject.observe(has('running', task));
      const seen = then.length === 0 ? subject.pass(4_000) : subject.observe(hasStopped(task));
      const last = getLastReport(await seen, task);
      if (!canRestart) assert.match(JSON.stringify(await seen), /its restart policy/);
      assert.deepEqual(last.type === 'stopped' ? last.containers.map(formatContainer) : [], then);
    });
  }
}

/** Starts a task with a unique task definition. */
export async function start(
  subject: RuntimeSubject,
  containers: Containers,
  more: Partial<WorkloadSpec> = {},
): Promise<TaskId> {
  const task = randomUUID().replaceAll('-', '') as TaskId;
  const networkMode = more.networkMode ?? 'awsvpc';
  const definitions = Object.entries(containers).map(async ([name, { image = {}, ...given }]) => ({
    name,
    essential: true,
    entryPoint: [],
    command: [],
    environment: [],
    secrets: [],
    portMappings: [],
    dependsOn: [],
    unread: [],
    ...given,
    image: typeof image === 'string' ? image : await subject.image(image),
  }));
  subject.start({
    task,
    owner: null,
    labels: {},
    networkMode,
    taskDefinition: `arn:aws:ecs:us-east-1:0:task-definition/${task}:1` as TaskDefinitionArn,
    sharesHostPorts: networkMode === 'bridge' || networkMode === 'host',
    host: 'default',
    times: NO_DELAYS,
    refusals: { deniedMs: 0, unansweredMs: 0 },
    platform: 'linux/amd64',
    hasCredentials: true,
    volumes: [],
    unread: [],
    ...more,
    containers: await Promise.all(definitions),
  });
  return task;
}

export async function stopRunning(subject: RuntimeSubject, task: TaskId): Promise<void> {
  await subject.observe(has('running', task));
  await subject.gotGoing(task);
  subject.stop(task);
}

export function has(type: TaskReport['type'], task: TaskId): Condition {
  return (seen) => filterByTask(seen, task).some((item) => item.type === type);
}

export function hasStopped(task: TaskId): Condition {
  return has('stopped', task);
}

export function hasLine(task: TaskId, line: RegExp): Condition {
  return (seen) => summarizeTask(seen, task).some((item) => line.test(item));
}

/**
 * Formats observations as `stopped, essential-exited app 3: app STOPPED 3`. Skips the initial
 * `changed` observations, because containers may start together or one by one.
 */
export function summarizeTask(seen: Observations, task: TaskId): readonly string[] {
  const lines = filterByTask(seen, task);
  const first = lines.findIndex(({ type }) => type !== 'changed');
  return first === -1 ? [] : lines.slice(first).map(formatReport);
}

function formatReport(item: TaskReport): string {
  const why =
    item.type === 'stopped'
      ? `, ${formatStopCause(item)}`
      : item.type === 'health'
        ? ` ${item.health}`
        : '';
  return `${item.type}${why}: ${item.containers.map(formatContainer).join(', ')}`;
}

function formatStopCause({ because: why }: Stopped): string {
  if (why.kind === 'essential-exited') return `${why.kind} ${why.container} ${why.exitCode}`;
  return why.kind === 'failed-to-start' && why.portTaken ? `${why.kind}, port taken` : why.kind;
}

function formatContainer({ name, lastStatus, exitCode }: ContainerView): string {
  return `${name} ${lastStatus}${exitCode === null ? '' : ` ${exitCode}`}`;
}

function filterByTask(seen: Observations, task: TaskId): readonly TaskReport[] {
  return seen.filter((item): item is TaskReport => item.type !== 'assumed' && item.task === task);
}

export function getLastReport(seen: Observations, task: TaskId): TaskReport {
  return assertDefined(filterByTask(seen, task).at(-1), `task ${task} was seen`);
}

export function getLastContainer(seen: Observations, task: TaskId, name: string): ContainerView {
  const found = getLastReport(seen, task).containers.find((container) => container.name === name);
  return assertDefined(found, `task ${task} has a container ${name}`);
}

/** No observation repeats, reverts a status, or follows `stopped`. */
function checkOrder(seen: Observations): void {
  const tasks = new Set(seen.flatMap((item) => (item.type === 'assumed' ? [] : [item.task])));
  for (const task of tasks) {
    const reports = filterByTask(seen, task);
    const text = reports.map(formatReport).join('\n');
    assert.match(
      text,
      /^((changed|health).*\n?)*(running.*\n?((changed|health).*\n?)*)?(stopped.*)?$/,
    );
    let hasRun = false;
    for (const [index, item] of reports.entries()) {
      hasRun ||= item.type === 'running';
      const waits = item.containers.some(({ lastStatus }) => lastStatus === 'PENDING');
      assert.equal(waits, (item.type === 'changed' || item.type === 'health') && !hasRun, text);
      checkTransition(reports[index - 1], item, text);
    }
  }
}

const STATUSES = ['PENDING', 'RUNNING', 'STOPPED'];

function checkTransition(
  before: TaskReport | undefined,
  { type, containers }: TaskReport,
  text: string,
): void {
  assert.notDeepEqual(before?.containers, containers, text);
  for (const [index, { name, lastStatus, exitCode }] of containers.entries()) {
    assert(lastStatus === 'STOPPED' ? true : type !== 'stopped' && exitCode === null, text);
    const earlier = before?.containers[index];
    if (earlier === undefined) continue;
    assert.equal(earlier.name, name);
    assert(STATUSES.indexOf(earlier.lastStatus) <= STATUSES.indexOf(lastStatus), text);
    if (earlier.lastStatus === 'STOPPED') assert.equal(exitCode, earlier.exitCode, text);
  }
}
