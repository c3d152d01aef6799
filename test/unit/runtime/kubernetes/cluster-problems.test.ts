import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { V1Pod } from '@kubernetes/client-node';
import type { EnvironmentKey } from '../../../../src/base/common/index.ts';
import {
  type ContainerTask,
  type ContainerTaskEvent,
  createTaskTracker,
  type DriverContext,
  LABEL,
} from '../../../../src/runtime/containers/index.ts';
import { ClusterError } from '../../../../src/runtime/kubernetes/client/cluster.ts';
import {
  describeRejection,
  findClusterProblem,
  findClusterWait,
} from '../../../../src/runtime/kubernetes/cluster-problems.ts';
import { watchClusterProblems } from '../../../../src/runtime/kubernetes/watch-problems.ts';
import { createFakeCluster } from '../../../support/fake-cluster.ts';

const withCondition = (type: string, status: string, reason?: string) => ({
  status: { phase: 'Running', conditions: [{ type, status, reason }] },
});
const withState = (state: object) => ({ containerStatuses: [{ name: 'app', state }] });
const outOfMemory = (limits: object, defaults = '') => ({
  metadata: { annotations: { 'kubernetes.io/limit-ranger': defaults } },
  spec: { containers: [{ name: 'app', resources: { limits } }] },
  status: { phase: 'Failed', ...withState({ terminated: { reason: 'OOMKilled' } }) },
});

test('only a disruption that the cluster causes is a cluster problem', () => {
  const memory = { memory: '64Mi' };
  const rows: readonly (readonly [object, RegExp])[] = [
    [
      { status: { phase: 'Failed', reason: 'Evicted', message: 'Low on memory. ' } },
      /: Low on memory$/,
    ],
    [{ status: { phase: 'Failed', reason: 'OutOfcpu' } }, /by its node \(OutOfcpu\)/],
    [withCondition('DisruptionTarget', 'True', 'PreemptionByScheduler'), /preempted/],
    [withCondition('DisruptionTarget', 'True', 'TerminationByKubelet'), /ended by the cluster/],
    [{ metadata: { deletionTimestamp: new Date(0) } }, /deleted/],
    [withCondition('Ready', 'False'), /lost its node/],
    [outOfMemory({}), /because its node did/],
    [
      outOfMemory(memory, 'LimitRanger plugin set: cpu, memory limit for container app'),
      /default limit of 64Mi/,
    ],
    [outOfMemory(memory, 'LimitRanger plugin set: cpu limit for container app'), /^none$/],
    [withCondition('DisruptionTarget', 'False'), /^none$/],
    [withCondition('Ready', 'False', 'ContainersNotReady'), /^none$/],
    [{ status: { phase: 'Failed', ...withState({ terminated: { exitCode: 137 } }) } }, /^none$/],
  ];
  for (const [pod, expected] of rows)
    assert.match(findClusterProblem(pod as V1Pod)?.text ?? 'none', expected);
});

test('a rejection names its policy, and an outage is not a rejection', () => {
  const rows = [
    [403, 'pods "a" is forbidden: exceeded quota: small', /another task: exceeded quota: small$/],
    [403, 'failed quota: small: must specify limits.cpu', /^A ResourceQuota.*persists$/],
    [403, 'violates PodSecurity "restricted:latest"', /^Pod Security.*persists$/],
    [403, 'maximum cpu usage per Container is 100m', /^A LimitRange.*persists$/],
    [400, 'admission webhook "a.example.com" denied the request', /^An admission.*persists$/],
    [500, 'failed calling webhook "a.example.com"', /does not respond.*"$/],
    [403, 'User "a" cannot create resource "pods"', /^none$/],
    [503, 'etcd is unavailable', /^none$/],
  ] as const;
  for (const [status, message, expected] of rows) {
    const { text = 'none', isPersistent } =
      describeRejection(new ClusterError(message, status)) ?? {};
    assert.match(`${text}${isPersistent ? ' persists' : ''}`, expected);
  }
});

test('each stage of a waiting pod has its own limit', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval', 'Date'] });
  const cluster = createFakeCluster();
  let last: ContainerTaskEvent | undefined;
  const emit: DriverContext['emit'] = (_, event) => {
    last = event;
  };
  const tracker = createTaskTracker({ emit } as DriverContext, () => undefined);
  tracker.getOrAdd('env' as EnvironmentKey, { spec: { task: 't' }, phase: 'up' } as ContainerTask);
  watchClusterProblems(tracker, await cluster.watchPods(tracker.closing, assert.ifError));
  await cluster.create('pods', { metadata: { name: 'p', labels: { [LABEL.task]: 't' } } });
  const creating = withState({ waiting: { reason: 'ContainerCreating' } });
  const stages = [
    [{}, 150, /could not be scheduled within 150 s/, true],
    [{ spec: { nodeName: 'a' } }, 45, /on node a was not accepted/, undefined],
    [{ status: creating }, 240, /ContainerCreating for 240 s/, true],
  ] as const;
  const advance = (seconds: number) => {
    t.mock.timers.tick(seconds * 1000);
    return last;
  };
  for (const [patch, seconds, text, isPersistent] of stages) {
    cluster.updatePod('p', patch as V1Pod);
    assert.equal(advance(seconds - 1)?.type, 'delayed');
    const event = advance(1);
    assert.ok(event?.type === 'interrupted');
    assert.match(event.problem.text, text);
    assert.equal(event.problem.isPersistent, isPersistent);
  }
  tracker.close();
});

test("a container that a restarted node has lost is the cluster's problem", () => {
  const find = (reason: string) => {
    const containerStatuses = [{ name: 'app', state: { terminated: { exitCode: 255, reason } } }];
    return findClusterProblem({ status: { phase: 'Failed', containerStatuses } } as V1Pod);
  };
  assert.match(find('Unknown')?.text ?? '', /lost a container/);
  assert.match(find('ContainerStatusUnknown')?.text ?? '', /lost a container/);
  assert.equal(find('Error'), undefined);
});

test("an injected init container that hangs or fails is the cluster's problem", () => {
  const toPod = (phase: string, state: object) =>
    ({
      spec: { nodeName: 'node-1' },
      status: {
        phase,
        initContainerStatuses: [{ name: 'mesh-init', state }],
        containerStatuses: [{ name: 'app', state: { waiting: { reason: 'PodInitializing' } } }],
      },
    }) as V1Pod;
  const hanging = toPod('Pending', { running: {} });
  assert.equal(findClusterProblem(hanging), undefined);
  assert.match(findClusterWait(hanging)?.problem.text ?? '', /PodInitializing/);
  const problem = findClusterProblem(toPod('Failed', { terminated: { exitCode: 1 } }));
  assert.match(problem?.text ?? '', /mesh-init/);
  assert.equal(problem?.isPersistent, true);
});
