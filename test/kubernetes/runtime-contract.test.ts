import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import type { ContainerDefinition } from '../../src/aws/task-runtime/index.ts';
import {
  type Cluster,
  connectToCluster,
  createKubernetesDriver,
} from '../../src/runtime/kubernetes/index.ts';
import {
  buildScript,
  type ContainerSubject,
  getLocalProblem,
  openContainerSubject,
} from '../support/container-subject.ts';
import {
  createRuntimeTest,
  getLastContainer,
  has,
  hasLine,
  hasStopped,
  start,
  stopRunning,
  summarizeTask,
  testRuntimeContract,
} from '../support/runtime-contract.ts';
import { createNamespace, publishImage } from './support.ts';

interface PodSubject extends ContainerSubject {
  getCluster(): Cluster;
}

const CONCURRENCY = 12;
const cleanups: (() => unknown)[] = [];
const [{ kubeconfig }, IMAGE] = await Promise.all([
  createNamespace({ after: (cleanUp) => void cleanups.push(cleanUp as () => unknown) }),
  publishImage('true'),
]);

describe('the Kubernetes runtime', () => {
  after(() => Promise.all(cleanups.map((cleanUp) => cleanUp())));

  testRuntimeContract('as pods', openPods, { concurrency: CONCURRENCY, canRestart: false });

  describe('Kubernetes-specific behavior', { concurrency: CONCURRENCY }, () => {
    const runtimeTest = createRuntimeTest(openPods);
    const runUntilTerm = (onTerm: string, first = 'true') => [
      'sh',
      '-c',
      `trap '${onTerm}; exit 0' TERM; ${first}; echo up; sleep 3600 & wait`,
    ];
    const check = (line: string, startPeriodMs = 0) => ({
      command: ['CMD-SHELL', line],
      intervalMs: 1_000,
      timeoutMs: 5_000,
      retries: 2,
      startPeriodMs,
    });
    const listUids = async (subject: PodSubject) =>
      (await subject.getCluster().list('pods')).map(({ metadata }) => metadata?.uid);

    runtimeTest('6.22: a container stops after those that depend on it', async (subject) => {
      const task = await start(subject, {
        db: { command: runUntilTerm('echo stopping') },
        app: {
          command: runUntilTerm('sleep 2; echo gone'),
          dependsOn: [{ containerName: 'db', condition: 'START' }],
        },
      });
      await stopRunning(subject, task);
      const seen = await subject.observe(hasStopped(task));
      assert.equal(
        summarizeTask(seen, task).at(-1),
        'stopped, asked-to-stop: db STOPPED 0, app STOPPED 0',
      );
      assert.deepEqual(getLastContainer(seen, task, 'app').logTail, ['up', 'gone']);
      const lines = subject.output.map(({ text }) => text).filter((text) => text !== 'up');
      assert.deepEqual(lines, ['gone', 'stopping']);
    });

    runtimeTest(
      '6.72: failures count after the start period or a first success',
      async (subject) => {
        const command = runUntilTerm('true', 'sleep 5; : >/tmp/ok; sleep 8; busybox rm /tmp/ok');
        const healthCheck = check('test -f /tmp/ok || { echo no file; exit 1; }', 300_000);
        const task = await start(subject, { app: { command, healthCheck } });
        const seen = await subject.observe(hasLine(task, /UNHEALTHY/));
        assert.deepEqual(summarizeTask(seen, task), [
          'running: app RUNNING',
          'health HEALTHY: app RUNNING',
          'health UNHEALTHY: app RUNNING',
        ]);
        assert.equal(getLastContainer(seen, task, 'app').healthOutput, 'no file');
      },
    );

    runtimeTest('a check that exceeds its timeout fails', async (subject) => {
      const healthCheck = { ...check('sleep 60'), timeoutMs: 1_000 };
      const task = await start(subject, { app: { healthCheck } });
      const seen = await subject.observe(hasLine(task, /UNHEALTHY/));
      assert.match(
        getLastContainer(seen, task, 'app').healthOutput ?? '',
        /exceeded timeout \(1s\)/,
      );
    });

    runtimeTest('an unreachable registry is a local problem', async (subject) => {
      const image = '127.0.0.1:1/web:v1';
      const task = await start(subject, { app: { image } });
      const seen = await subject.observe(hasStopped(task));
      assert.match(
        getLastContainer(seen, task, 'app').reason ?? '',
        /^CannotPullContainerError: .*refused/,
      );
      assert(getLocalProblem(seen, task).startsWith(`The cluster cannot pull image ${image}: `));
    });

    runtimeTest('a start error does not quote a secret value', async (subject) => {
      const task = await start(subject, { app: { command: ['<password>'] } });
      const seen = await subject.observe(hasStopped(task));
      assert.match(getLastContainer(seen, task, 'app').reason ?? '', /exec: "<password>"/);
      assert.doesNotMatch(JSON.stringify(seen), /hunter2/);
    });

    // A task that starts over repeats its observations, which `runtimeTest` rejects.
    test('the next command adopts a pod at every stage', async (t) => {
      const subject = await openPods();
      t.after(() => subject.close());
      const secrets = [{ name: 'TOKEN', valueFrom: 'arn:token' }];
      const task = await start(subject, {
        init: { image: { exits: { afterMs: 0, code: 0 } }, essential: false },
        app: { secrets, dependsOn: [{ containerName: 'init', condition: 'SUCCESS' }] },
      });
      let uids = await listUids(subject);
      for (; uids.length === 0; uids = await listUids(subject)) await subject.pass(200);
      await subject.restart();
      await subject.observe(
        () => subject.state.tasks[task]?.containers['app']?.status === 'starting',
      );
      await subject.restart();
      await subject.observe(has('running', task));
      await subject.gotGoing(task);
      await subject.restart();
      await subject.observe(() => subject.isStillUp(task) === true);
      assert.deepEqual(await listUids(subject), uids);
      subject.stop(task);
      await subject.pass(100);
      await subject.restart();
      const seen = await subject.observe(hasStopped(task));
      assert.equal(
        summarizeTask(seen, task).at(-1),
        'stopped, asked-to-stop: init STOPPED 0, app STOPPED 143',
      );
      assert.deepEqual(getLastContainer(seen, task, 'app').logTail, ['up']);
    });

    runtimeTest(
      'the next command removes what no task owns, and misses a deleted pod',
      async (subject) => {
        const secrets = [{ name: 'TOKEN', valueFrom: 'arn:token' }];
        const task = await start(subject, { app: {} });
        const forgotten = await start(subject, { app: { secrets } });
        await subject.observe((seen) =>
          [task, forgotten].every((one) => has('running', one)(seen)),
        );
        const cluster = subject.getCluster();
        await subject.restart(async () => {
          delete subject.state.tasks[forgotten];
          for (const pod of await cluster.list('pods', `overcast-cfn.task=${task}`))
            await cluster.remove('pods', pod, 0);
        });
        const seen = await subject.observe(hasStopped(task));
        assert.equal(summarizeTask(seen, task).at(-1), 'stopped, interrupted: app STOPPED');
        assert.deepEqual([await listUids(subject), await cluster.list('secrets')], [[], []]);
      },
    );
  });
});

/** One image serves all cases. A behavior becomes the command of its container. */
async function openPods(): Promise<PodSubject> {
  let cluster: Cluster;
  const subject = await openContainerSubject({
    async createDriver(context) {
      cluster ??= await connectToCluster({ home: context.home, env: { KUBECONFIG: kubeconfig } });
      return createKubernetesDriver({ ...context, cluster });
    },
    async listLabels() {
      const objects = [...(await cluster.list('pods')), ...(await cluster.list('secrets'))];
      return objects.map(({ metadata }) => metadata?.labels ?? {});
    },
  });
  const scripts = new Set<string>();
  const resolve = (container: ContainerDefinition): ContainerDefinition => {
    const { image, command } = container;
    if (!scripts.has(image)) return container;
    return {
      ...container,
      image: IMAGE,
      command: command.length > 0 ? command : ['sh', '-c', image],
    };
  };
  return {
    ...subject,
    getCluster: () => cluster,
    async image(behavior) {
      if (behavior.cannotBePulled) return IMAGE.replace(/:1$/, ':2');
      scripts.add(buildScript(behavior));
      return buildScript(behavior);
    },
    freeHostPort: async () => 18_080, // No port is opened on a node.
    start: (spec) => subject.start({ ...spec, containers: spec.containers.map(resolve) }),
    close: () => subject.close().finally(() => cluster.close()),
  };
}
