import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  ContainerDefinition,
  ContainerDependency,
  TaskObservation,
  WorkloadSpec,
} from '../../../../../src/aws/task-runtime/index.ts';
import {
  addMs,
  assertDefined,
  type EpochMs,
  getNextWakeMs,
  SIMULATION_START_MS,
  type TaskId,
} from '../../../../../src/base/common/index.ts';
import {
  type ContainerRuntimeState,
  type ContainerStepContext,
  type ContainerTaskEvent,
  createContainerRuntime,
  createContainerRuntimeState,
  resumeTasks,
  stepContainerRuntime,
} from '../../../../../src/runtime/containers/index.ts';
import { findUnserialisable } from '../../../../../src/runtime/world/index.ts';
import { CHECK, container, createSpec, OWNER, SERVICE, TASK } from '../tasks.ts';

type Effect = Parameters<ContainerStepContext['request']>[0];

interface Fixture {
  state: ContainerRuntimeState;
  nowMs: EpochMs;
  readonly requested: Effect[];
}

function createContext(fixture: Fixture): ContainerStepContext {
  const { state, nowMs, requested } = fixture;
  return {
    state,
    nowMs,
    getStackOptions: () => OWNER,
    request: (effect) => requested.push(effect),
  };
}

function createFixture(): Fixture {
  return { state: createContainerRuntimeState(), nowMs: SIMULATION_START_MS, requested: [] };
}

/**
 * Parses container notation: `dep?` is not essential, `dep@60` has a start timeout of 60 s, `dep+`
 * has a health check, and `app<dep:SUCCESS` has a dependency. Commas separate dependencies.
 */
function parseContainers(notation: string): readonly ContainerDefinition[] {
  return notation.split(' ').map((one) => {
    const [, name = '', marks = '', seconds, waits] =
      /^(\w+)([?+]*)(?:@(\d+))?(?:<(.*))?$/.exec(one) ?? [];
    const dependsOn = (waits ?? '').split(',').filter((text) => text !== '');
    return container(name, {
      essential: !marks.includes('?'),
      ...(marks.includes('+') ? { healthCheck: CHECK } : {}),
      ...(seconds === undefined ? {} : { startTimeoutSeconds: Number(seconds) }),
      dependsOn: dependsOn.map((text) => {
        const [containerName = '', condition] = text.split(':');
        return { containerName, condition: condition as ContainerDependency['condition'] };
      }),
    });
  });
}

/**
 * Applies one step. ECS requests `launch` and `stop`. The driver reports `prepared`, `dep starts`,
 * `dep is HEALTHY`, `dep exits 1`, `dep fails` and `gone`. `30 s` advances the clock, and `resume`
 * continues in a new command.
 */
function applyStep(fixture: Fixture, step: string, spec: WorkloadSpec): void {
  const context = createContext(fixture);
  const words = step.split(' ');
  const runtime = createContainerRuntime(context);
  if (step === 'launch') return runtime.start(spec);
  if (step === 'stop') return runtime.stop(spec.task);
  if (step === 'resume') return resume(fixture);
  if (words[1] === 's') {
    fixture.nowMs = addMs(fixture.nowMs, Number(words[0]) * 1000);
    return stepContainerRuntime(createContext(fixture), []);
  }
  stepContainerRuntime(context, [parseEvent(words)]);
}

/** Saves and reloads the state, as the next command would. */
function resume(fixture: Fixture): void {
  assert.equal(findUnserialisable(fixture.state), undefined);
  fixture.state = JSON.parse(JSON.stringify(fixture.state)) as ContainerRuntimeState;
  resumeTasks(createContext(fixture));
}

const PULL_ERROR = 'CannotPullContainerError: no';
const BINDING = {
  bindIP: '127.0.0.1',
  containerPort: 80,
  hostPort: 32_768,
  protocol: 'tcp',
} as const;

function parseEvent([subject = '', verb = '', ...rest]: readonly string[]): ContainerTaskEvent {
  if (subject === 'prepared') return { type: 'prepared', task: TASK, assumed: [] };
  if (subject === 'gone') {
    return { type: 'task-gone', task: TASK, stopped: parseExitCodes([verb, ...rest]) };
  }
  const named = { task: TASK, container: subject };
  const end = { exitCode: Number(rest[0]), outOfMemory: rest.includes('memory') };
  switch (verb) {
    case 'starts':
      return { type: 'container-started', ...named, bindings: [BINDING] };
    case 'exits':
      return { type: 'container-ended', ...named, ...end, logTail: [`bye from ${subject}`] };
    case 'is':
      return { type: 'container-health', ...named, status: rest[0] as 'HEALTHY', output: 'no' };
    case 'fails':
      return { type: 'start-failed', ...named, reason: PULL_ERROR, portTaken: false };
    default:
      throw new Error(`Unknown step "${subject} ${verb}"`);
  }
}

/** Parses the exit codes of containers that stopped with the task, such as `app:143`. */
function parseExitCodes(words: readonly string[]) {
  const ended = words.filter((word) => word !== '');
  const ends = ended.map((word) => {
    const [name = '', code] = word.split(':');
    return [name, { exitCode: Number(code), outOfMemory: false, logTail: [] }] as const;
  });
  return Object.fromEntries(ends);
}

/** Formats the requested effects, then the observations. */
function formatOutcome(fixture: Fixture): string {
  const effects = fixture.requested.splice(0).map((effect) => {
    if (effect.type === 'prepare') return effect.isRetry ? 'prepare again' : 'prepare';
    return effect.type === 'start-container' ? `start ${effect.container}` : 'end';
  });
  return [...effects, ...takeObservations(fixture).map(formatObservation)].join('; ');
}

function takeObservations(fixture: Fixture): readonly TaskObservation[] {
  return createContainerRuntime(createContext(fixture)).observations();
}

/**
 * Marks each container: `.` PENDING, `+` RUNNING, `-` STOPPED with its exit code, `!` has a reason.
 */
function formatObservation(observation: TaskObservation): string {
  if (observation.type === 'assumed') return `assumed ${observation.text}`;
  const containers = observation.containers.map(({ name, lastStatus, exitCode, reason }) => {
    const mark = { PENDING: '.', RUNNING: '+', STOPPED: '-' }[lastStatus];
    return `${name}${mark}${exitCode ?? ''}${reason === null ? '' : '!'}`;
  });
  const why =
    observation.type === 'stopped'
      ? [observation.because.kind]
      : observation.type === 'health'
        ? [observation.health]
        : [];
  return [observation.type, ...why, ...containers].join(' ');
}

/** Each line is `step → outcome`. A line without an arrow expects no outcome. */
const CASES: readonly {
  title: string;
  containers: string;
  lines: readonly string[];
}[] = [
  {
    title: 'a task runs when all its containers have started',
    containers: 'app log?',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'log starts → changed app. log+',
      'app starts → running app+ log+',
      'stop → end',
      'gone app:143 log:0 → stopped asked-to-stop app-143 log-0',
    ],
  },
  {
    title: '6.25: START waits until the dependency runs',
    containers: 'app<dep:START dep?',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → start app; changed app. dep+',
      'app starts → running app+ dep+',
    ],
  },
  {
    title: '6.25: START is satisfied by a dependency that has exited',
    containers: 'dep? mid?<dep:COMPLETE app<mid:START,dep:START',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ mid. app.',
      'dep exits 1 → start mid; changed dep-1 mid. app.',
      'mid starts → start app; changed dep-1 mid+ app.',
      'app starts → running dep-1 mid+ app+',
    ],
  },
  {
    title: '6.26: COMPLETE waits until the dependency exits with any code',
    containers: 'dep? app<dep:COMPLETE',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      'dep exits 3 → start app; changed dep-3 app.',
      'app starts → running dep-3 app+',
    ],
  },
  {
    title: '6.27: SUCCESS waits until the dependency exits with 0',
    containers: 'dep? app<dep:SUCCESS',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      'dep exits 0 → start app; changed dep-0 app.',
      'app starts → running dep-0 app+',
      'app exits 0 → end',
      'gone → stopped essential-exited dep-0 app-0',
    ],
  },
  {
    title:
      '6.27, 6.23, 6.14: if a SUCCESS dependency fails, the dependent never starts and only it has a reason',
    containers: 'dep? app<dep:SUCCESS log?',
    lines: [
      'launch → prepare',
      'prepared → start dep; start log',
      'dep starts → changed dep+ app. log.',
      'log starts → changed dep+ app. log+',
      'dep exits 1 → end',
      'gone log:143 → stopped failed-to-start dep-1 app-! log-143',
    ],
  },
  {
    title: '6.23: a task runs even if a nonessential container cannot start',
    containers: 'dep? extra?<dep:SUCCESS app',
    lines: [
      'launch → prepare',
      'prepared → start dep; start app',
      'dep starts → changed dep+ extra. app.',
      'app starts → changed dep+ extra. app+',
      'dep exits 1 → running dep-1 extra-! app+',
    ],
  },
  {
    title: '6.24: a container does not start if its dependency never starts',
    containers: 'dep? mid?<dep:SUCCESS app<mid:START',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ mid. app.',
      'dep exits 1 → end',
      'gone → stopped failed-to-start dep-1 mid-! app-!',
    ],
  },
  {
    title: '6.28: HEALTHY is met once the check passes',
    containers: 'dep?+ app<dep:HEALTHY',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      'dep is UNHEALTHY → changed dep+ app.',
      'dep is HEALTHY → start app; changed dep+ app.',
      'app starts → running dep+ app+',
      'dep is HEALTHY',
    ],
  },
  {
    title: "6.34: only essential containers with a health check determine the task's health",
    containers: 'app+ db+ log?+ proxy',
    lines: [
      'launch → prepare',
      'prepared → start app; start db; start log; start proxy',
      'app starts → changed app+ db. log. proxy.',
      'db starts → changed app+ db+ log. proxy.',
      'log starts → changed app+ db+ log+ proxy.',
      'proxy starts → running app+ db+ log+ proxy+',
      'app is HEALTHY → changed app+ db+ log+ proxy+',
      'log is UNHEALTHY → changed app+ db+ log+ proxy+',
      'db is HEALTHY → health HEALTHY app+ db+ log+ proxy+',
      'db is UNHEALTHY → health UNHEALTHY app+ db+ log+ proxy+',
    ],
  },
  {
    title: '6.29: HEALTHY on a container without a health check waits indefinitely without failing',
    containers: 'dep? app<dep:HEALTHY',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      '86400 s',
      'stop → end',
      'gone dep:143 → stopped asked-to-stop dep-143 app-',
    ],
  },
  {
    title: '6.20: a task fails to start if a COMPLETE dependency exceeds its start timeout',
    containers: 'dep?@60 app<dep:COMPLETE',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      '100 s',
      'dep starts → changed dep+ app.',
      '59 s',
      '1 s → end',
      'gone dep:143 → stopped failed-to-start dep-143 app-!',
    ],
  },
  {
    title: '6.20: a task runs even if the dependency of a nonessential container times out',
    containers: 'dep?@60 extra?<dep:COMPLETE app',
    lines: [
      'launch → prepare',
      'prepared → start dep; start app',
      'dep starts → changed dep+ extra. app.',
      'app starts → changed dep+ extra. app+',
      '60 s → running dep+ extra-! app+',
    ],
  },
  {
    title: '6.20, 6.24: a start timeout also fails indirect dependents',
    containers: 'dep?@60 extra?<dep:COMPLETE app<extra:START',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ extra. app.',
      '60 s → end',
      'gone dep:143 → stopped failed-to-start dep-143 extra-! app-!',
    ],
  },
  {
    title: '6.20: a start timeout affects neither a START condition nor other dependencies',
    containers: 'dep?@60 other? app<dep:START,other:COMPLETE',
    lines: [
      'launch → prepare',
      'prepared → start dep; start other',
      'dep starts → changed dep+ other. app.',
      'other starts → changed dep+ other+ app.',
      '60 s',
      'other exits 0 → start app; changed dep+ other-0 app.',
      'app starts → running dep+ other-0 app+',
    ],
  },
  {
    title: '6.20: a start timeout has no effect after the dependency exits',
    containers: 'dep?@60 app<dep:COMPLETE',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      'dep exits 0 → start app; changed dep-0 app.',
      '60 s',
      'app starts → running dep-0 app+',
    ],
  },
  {
    title: 'a task stops when an essential container exits, even with code 0',
    containers: 'app log',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'app starts → changed app+ log.',
      'log starts → running app+ log+',
      'log exits 0 → end',
      'gone app:143 → stopped essential-exited app-143 log-0',
    ],
  },
  {
    title: 'a task stops when an essential container exits before the others start',
    containers: 'app log',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'app starts → changed app+ log.',
      'app exits 1 → end',
      'log starts',
      'gone log:143 → stopped essential-exited app-1 log-143',
    ],
  },
  {
    title: 'a task keeps running when a nonessential container exits',
    containers: 'app log?',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'app starts → changed app+ log.',
      'log starts → running app+ log+',
      'log exits 2 → changed app+ log-2',
    ],
  },
  {
    title: '6.87: a container that runs out of memory has a reason',
    containers: 'app',
    lines: [
      'launch → prepare',
      'prepared → start app',
      'app starts → running app+',
      'app exits 137 memory → end',
      'gone → stopped essential-exited app-137!',
    ],
  },
  {
    title: '6.14: only the container whose image cannot be pulled has a reason',
    containers: 'app log?',
    lines: ['launch → prepare', 'log fails → end', 'gone → stopped failed-to-start app- log-!'],
  },
  {
    title: '6.14: only the container that fails to start has a reason, not one that was running',
    containers: 'app log?',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'log starts → changed app. log+',
      'app fails → end',
      'gone log:143 → stopped failed-to-start app-! log-143',
    ],
  },
  {
    title: '6.14: only the first of two start failures is reported',
    containers: 'app log',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'app fails → end',
      'log fails',
      'gone → stopped failed-to-start app-! log-',
    ],
  },
  {
    title: 'a task that is stopped during preparation does not start',
    containers: 'app',
    lines: ['launch → prepare', 'stop → end', 'prepared', 'gone → stopped asked-to-stop app-'],
  },
  {
    title: 'a task that is stopped during preparation ignores a later start failure',
    containers: 'app',
    lines: ['launch → prepare', 'stop → end', 'app fails', 'gone → stopped asked-to-stop app-'],
  },
  {
    title: 'repeated stop requests have no effect',
    containers: 'app',
    lines: [
      'launch → prepare',
      'prepared → start app',
      'stop → end',
      'stop',
      'app starts',
      'gone app:143 → stopped asked-to-stop app-143',
      'stop',
    ],
  },
  {
    title: 'an exit while the task is stopping does not change the stop reason',
    containers: 'app',
    lines: [
      'launch → prepare',
      'prepared → start app',
      'app starts → running app+',
      'stop → end',
      'app exits 1',
      'gone → stopped asked-to-stop app-1',
    ],
  },
  {
    title: 'no dependent container starts while the task is stopping',
    containers: 'dep? app<dep:SUCCESS',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      'stop → end',
      'dep exits 0',
      'gone → stopped asked-to-stop dep-0 app-',
    ],
  },
  {
    title: 'no start timeout expires while the task is stopping',
    containers: 'dep?@60 app<dep:COMPLETE',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      'stop → end',
      '60 s',
      'gone dep:143 → stopped asked-to-stop dep-143 app-',
    ],
  },
  {
    title: 'events for a removed task are ignored',
    containers: 'app',
    lines: [
      'launch → prepare',
      'stop → end',
      'gone → stopped asked-to-stop app-',
      'prepared',
      'app starts',
      'app exits 1',
      'app fails',
      'gone',
    ],
  },
  {
    title: 'duplicate events are ignored',
    containers: 'app log?',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'prepared',
      'app starts → changed app+ log.',
      'app starts',
      'log starts → running app+ log+',
      'log exits 1 → changed app+ log-1',
      'log exits 2',
    ],
  },
  {
    title: 'on resume, a task that was being prepared is prepared again',
    containers: 'app',
    lines: ['launch → prepare', 'resume → prepare again', 'prepared → start app'],
  },
  {
    title: 'on resume, a task that was starting restarts all its containers',
    containers: 'dep? app<dep:START',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → start app; changed dep+ app.',
      'resume → prepare again',
      'dep exits 137',
      'prepared → start dep',
      'dep starts → start app; changed dep+ app.',
      'app starts → running dep+ app+',
    ],
  },
  {
    title: 'on resume, a start timeout counts from the new start',
    containers: 'dep?@60 other app<dep:COMPLETE',
    lines: [
      'launch → prepare',
      'prepared → start dep; start other',
      'dep starts → changed dep+ other. app.',
      '50 s',
      'resume → prepare again',
      'prepared → start dep; start other',
      'dep starts → changed dep+ other. app.',
      'other starts → changed dep+ other+ app.',
      '10 s',
      '49 s',
      '1 s → end',
    ],
  },
  {
    title: 'on resume, a task keeps waiting for a dependency to exit',
    containers: 'dep? app<dep:SUCCESS',
    lines: [
      'launch → prepare',
      'prepared → start dep',
      'dep starts → changed dep+ app.',
      'resume',
      'dep exits 0 → start app; changed dep-0 app.',
    ],
  },
  {
    title: 'on resume, a running task keeps running',
    containers: 'app log?',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'app starts → changed app+ log.',
      'log starts → running app+ log+',
      'resume',
      'log exits 0 → changed app+ log-0',
      'app exits 1 → end',
    ],
  },
  {
    title: 'on resume, a stopping task is stopped again with its original reason',
    containers: 'app log',
    lines: [
      'launch → prepare',
      'prepared → start app; start log',
      'app starts → changed app+ log.',
      'log starts → running app+ log+',
      'app exits 7 → end',
      'resume → end',
      'gone log:143 → stopped essential-exited app-7 log-143',
    ],
  },
];

for (const { title, containers, lines } of CASES) {
  test(title, () => {
    const fixture = createFixture();
    const spec = createSpec({ containers: parseContainers(containers) });
    const actual = lines.map((line) => {
      const step = line.split(' → ')[0] ?? '';
      applyStep(fixture, step, spec);
      const then = formatOutcome(fixture);
      return then === '' ? step : `${step} → ${then}`;
    });
    assert.deepEqual(actual, lines);
  });
}

/** Applies the steps and returns the last observation. */
function getLastObservation(containers: string, steps: readonly string[]): TaskObservation {
  const fixture = createFixture();
  const spec = createSpec({ containers: parseContainers(containers) });
  for (const one of steps) applyStep(fixture, one, spec);
  return assertDefined(takeObservations(fixture).at(-1), 'there is an observation');
}

const texts: readonly { containers: string; steps: readonly string[]; because: object }[] = [
  {
    containers: 'app',
    steps: ['launch', 'app fails', 'gone'],
    because: { kind: 'failed-to-start', reason: PULL_ERROR, portTaken: false },
  },
  {
    containers: 'app',
    steps: ['launch', 'prepared', 'app starts', 'app exits 3', 'gone'],
    because: { kind: 'essential-exited', container: 'app', exitCode: 3, othersTookMs: 0 },
  },
  {
    containers: 'dep? app<dep:SUCCESS',
    steps: ['launch', 'prepared', 'dep starts', 'dep exits 1', 'gone'],
    because: {
      kind: 'failed-to-start',
      reason:
        'CannotStartContainerError: dependency graph: failed to resolve container ordering dependency [dep] for target [app] as dependency did not exit successfully.',
      portTaken: false,
    },
  },
  {
    containers: 'dep?@60 app<dep:COMPLETE',
    steps: ['launch', 'prepared', 'dep starts', '60 s', 'gone'],
    because: {
      kind: 'failed-to-start',
      reason:
        'CannotStartContainerError: dependency graph: container ordering dependency [dep] for target [app] has timed out.',
      portTaken: false,
    },
  },
];

for (const { containers, steps, because } of texts) {
  test(`6.24, 6.50: the stop reason after ${steps.join(', ')} is ${JSON.stringify(because)}`, () => {
    const observation = getLastObservation(containers, steps);
    assert(observation.type === 'stopped');
    assert.deepEqual(observation.because, because);
    const reasons = observation.containers
      .map(({ reason }) => reason)
      .filter((one) => one !== null);
    assert.deepEqual(reasons, 'reason' in because ? [because.reason] : []);
  });
}

test("an observation has each container's port bindings, and its last log lines after it exits", () => {
  const observation = getLastObservation('app log?', [
    'launch',
    'prepared',
    'app starts',
    'log starts',
    'log exits 0',
  ]);
  assert(observation.type === 'changed');
  const app = { name: 'app', image: 'app:1', exitCode: null, reason: null, logTail: [] };
  assert.deepEqual(observation.containers, [
    { ...app, lastStatus: 'RUNNING', networkBindings: [BINDING] },
    {
      name: 'log',
      image: 'log:1',
      lastStatus: 'STOPPED',
      exitCode: 0,
      reason: null,
      logTail: ['bye from log'],
      networkBindings: [BINDING],
    },
  ]);
});

test('the stop reason includes a local problem and a port conflict', () => {
  const fixture = createFixture();
  applyStep(fixture, 'launch', createSpec());
  const onlyHere = { text: 'port 80 is taken', hint: 'free it' };
  const failure = { container: 'app', reason: 'CannotStartContainerError: no', portTaken: true };
  stepContainerRuntime(createContext(fixture), [
    { type: 'start-failed', task: TASK, ...failure, onlyHere },
    { type: 'task-gone', task: TASK, stopped: {} },
  ]);
  const [observation] = takeObservations(fixture);
  assert(observation?.type === 'stopped');
  const { reason, portTaken } = failure;
  assert.deepEqual(observation.because, { kind: 'failed-to-start', reason, portTaken, onlyHere });
});

test('an assumption is reported once per operation, regardless of the number of tasks', () => {
  const fixture = createFixture();
  const containers = [container('app', { unread: ['ulimits'] })];
  const spec = createSpec({ containers, unread: ['volumes'] });
  applyStep(fixture, 'launch', spec);
  applyStep(fixture, 'launch', { ...spec, task: 'f'.repeat(32) as TaskId });
  const ran = 'Image app:1 is replaced with mine:1 (--image)';
  const prepared = { type: 'prepared', task: TASK, assumed: [ran] } as const;
  stepContainerRuntime(createContext(fixture), [prepared, prepared]);
  const texts = [
    'Task definition field volumes is ignored with Docker',
    'Field ulimits of container app is ignored with Docker',
    ran,
  ];
  assert.deepEqual(
    takeObservations(fixture),
    texts.map((text) => ({ type: 'assumed', text })),
  );
  fixture.state.assumed = {}; // another operation
  applyStep(fixture, 'launch', spec);
  assert.equal(takeObservations(fixture).length, 2);
});

test('the stack options are looked up when a task launches, and are saved with it', () => {
  const { state, requested, nowMs } = createFixture();
  const owner = { stackName: 'other', publish: '127.0.0.9', images: { a: 'b' } };
  const context: ContainerStepContext = {
    state,
    nowMs,
    request: (effect) => requested.push(effect),
    getStackOptions(service) {
      assert.equal(service, SERVICE);
      return owner;
    },
  };
  createContainerRuntime(context).start(createSpec());
  assert.deepEqual(state.tasks[TASK]?.owner, owner);
  assert.equal(findUnserialisable(state), undefined);
});

test('the runtime wakes immediately for a pending observation, and otherwise at the start timeout', () => {
  const fixture = createFixture();
  const spec = createSpec({ containers: parseContainers('dep?@60 app<dep:COMPLETE') });
  const dueInMs = () => {
    const due = getNextWakeMs(fixture.state, fixture.nowMs);
    return due === undefined ? undefined : due - fixture.nowMs;
  };
  for (const one of ['launch', 'prepared']) applyStep(fixture, one, spec);
  assert.equal(dueInMs(), undefined);
  applyStep(fixture, 'dep starts', spec);
  assert.equal(dueInMs(), 0);
  takeObservations(fixture);
  assert.equal(dueInMs(), 60_000);
});

test('`isStillUp` requests one liveness check and is true only after its result', () => {
  const fixture = createFixture();
  const spec = createSpec();
  const isUp = () => createContainerRuntime(createContext(fixture)).isStillUp(spec.task);
  for (const one of ['launch', 'prepared', 'app starts']) applyStep(fixture, one, spec);
  fixture.requested.length = 0;
  assert.deepEqual([isUp(), isUp()], ['asked', 'asked']);
  assert.deepEqual(fixture.requested, [{ type: 'look', task: spec.task }]);
  resume(fixture);
  assert.equal(isUp(), 'asked', 'a pending check does not survive a resume');
  stepContainerRuntime(createContext(fixture), [{ type: 'liveness-checked', task: spec.task }]);
  assert.deepEqual([isUp(), isUp()], [true, 'asked']);
  applyStep(fixture, 'app exits 1', spec);
  assert.equal(isUp(), false);
});

test('a task becomes running exactly once, whenever its sidecar restarts', () => {
  const restartPolicy = { ignoredExitCodes: [], attemptPeriodMs: 0 };
  const spec = createSpec({ containers: [container('app'), container('dep', { restartPolicy })] });
  const sidecar = ['dep starts', 'dep exits 1', 'dep starts', 'dep exits 1', 'dep starts'];
  for (let at = 0; at <= sidecar.length; at += 1) {
    const fixture = createFixture();
    const steps = ['launch', 'prepared', ...sidecar.toSpliced(at, 0, 'app starts')];
    for (const one of steps) applyStep(fixture, one, spec);
    const running = takeObservations(fixture).filter(({ type }) => type === 'running');
    assert.equal(running.length, 1, steps.join(', '));
  }
});
