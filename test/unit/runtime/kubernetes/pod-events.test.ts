import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { V1ContainerState, V1Pod } from '@kubernetes/client-node';
import type { ContainerDefinition } from '../../../../src/aws/task-runtime/index.ts';
import type { ContainerTask } from '../../../../src/runtime/containers/index.ts';
import { readPodEvents, toPodName } from '../../../../src/runtime/kubernetes/index.ts';
import { listPodEvents } from '../../../../src/runtime/kubernetes/tasks/pod-events.ts';
import { createFakeCluster } from '../../../support/fake-cluster.ts';
import { container, createTask, TASK } from '../docker/tasks.ts';

const HOME = { id: 'home', folder: '' };

function createStartingTask(...containers: ContainerDefinition[]): ContainerTask {
  const states = containers.map(({ name }) => [name, { status: 'starting' }]);
  return { ...createTask({ containers }), phase: 'up', containers: Object.fromEntries(states) };
}

function createPod(states: { readonly [container: string]: V1ContainerState }): V1Pod {
  const common = { image: '', imageID: '', ready: false, restartCount: 0 };
  const containerStatuses = Object.entries(states).map(([name, state]) => ({
    ...common,
    name,
    state,
  }));
  return { status: { containerStatuses } };
}

function exitAfter(seconds: number, exitCode: number): V1ContainerState {
  return { terminated: { exitCode, startedAt: new Date(0), finishedAt: new Date(seconds * 1000) } };
}

test('containers that start and exit between two updates report all starts, then exits by time', () => {
  const task = createStartingTask(container('late'), container('early'), container('gated'));
  const gated = {
    waiting: { reason: 'CreateContainerConfigError', message: 'secret "x" not found' },
  };
  const events = listPodEvents(
    task,
    createPod({ late: exitAfter(2, 1), early: exitAfter(1, 0), gated }),
  );
  assert.deepEqual(
    events.map((event) => `${event.type} ${'container' in event && event.container}`),
    [
      'container-started late',
      'container-started early',
      'container-ended early',
      'container-ended late',
    ],
  );
});

const ECR = '111122223333.dkr.ecr.us-east-1.amazonaws.com/web:1';
const DENIED = 'pull access denied, repository does not exist or may require authorization';
const RUNC = 'runc create failed: unable to start container process:';
const FAILURES: readonly (readonly [
  reason: string,
  message: string,
  outcome: 'template' | 'local' | 'waits',
  definition?: Partial<ContainerDefinition>,
])[] = [
  ['ErrImagePull', 'rpc error: code = NotFound desc = app:1: not found', 'template'],
  [
    'ImagePullBackOff',
    'Back-off pulling image "app:1": ErrImagePull: app:1: not found',
    'template',
  ],
  ['ImagePullBackOff', 'Back-off pulling image "app:1"', 'local'],
  ['ErrImagePull', DENIED, 'template'],
  ['ErrImagePull', DENIED, 'local', { unread: ['repositoryCredentials'] }],
  ['ErrImagePull', 'web:1: not found', 'local', { image: ECR }],
  ['ErrImagePull', 'dial tcp: lookup registry-1.docker.io: no such host', 'local'],
  ['ErrImagePull', 'no match for platform in manifest: not found', 'local'],
  ['ErrImagePull', 'pull QPS exceeded', 'waits'],
  ['InvalidImageName', 'repository name must be lowercase', 'template'],
  ['CreateContainerError', 'failed to generate spec: no command specified', 'template'],
  ['CreateContainerError', 'context deadline exceeded', 'local'],
  ['CreateContainerConfigError', 'container has runAsNonRoot and image will run as root', 'local'],
  ['StartError', `${RUNC} exec: "/cgroup.sh": permission denied`, 'template'],
  ['StartError', `${RUNC} error mounting "/a" to rootfs at "/b": read-only file system`, 'local'],
];

for (const [reason, message, outcome, definition = {}] of FAILURES) {
  test(`${reason} with "${message}" and ${JSON.stringify(definition)}: ${outcome}`, () => {
    const app =
      reason === 'StartError'
        ? { terminated: { reason, message, exitCode: 128 } }
        : { waiting: { reason, message } };
    const events = listPodEvents(
      createStartingTask(container('app', definition)),
      createPod({ app }),
    );
    const outcomes = events.map((event) => {
      assert(event.type === 'start-failed');
      assert.match(event.reason, /^Cannot(Pull|Create|Start)ContainerError: (?!rpc)/);
      return event.onlyHere === undefined ? 'template' : 'local';
    });
    assert.deepEqual(outcomes, outcome === 'waits' ? [] : [outcome]);
  });
}

const RESTARTS = { restartPolicy: { ignoredExitCodes: [], attemptPeriodMs: 60_000 } };

for (const [title, definition, app, log, problem] of [
  ['a crash', {}, exitAfter(90, 1), 'failed', /^$/],
  ['an exec format error', {}, exitAfter(0, 255), 'exec /app: exec format error', /architecture/],
  ['an exit that ECS would restart', RESTARTS, exitAfter(60, 0), 'done', /ECS would restart it/],
  ['an exit within the attempt period', RESTARTS, exitAfter(59, 1), 'failed', /^$/],
] as const) {
  test(`reads the log and the local cause of ${title}`, async () => {
    const cluster = createFakeCluster(HOME);
    cluster.logs.set(`${toPodName(HOME, TASK)}/app`, [log]);
    const task = createStartingTask(container('app', definition));
    const [, exit] = await readPodEvents({ cluster, home: HOME }, task, createPod({ app }));
    assert(exit?.type === 'container-ended');
    assert.deepEqual(exit.logTail, [log]);
    assert.match(exit.onlyHere?.text ?? '', problem);
  });
}
