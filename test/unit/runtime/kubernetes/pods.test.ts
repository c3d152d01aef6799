import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseTaskVolumes } from '../../../../src/aws/ecs/requests/container-settings.ts';
import type { WorkloadSpec } from '../../../../src/aws/task-runtime/index.ts';
import {
  ContainerStartError,
  findLocalCause,
  type HostPort,
  type TrackedTask,
} from '../../../../src/runtime/containers/index.ts';
import type { TaskContainer } from '../../../../src/runtime/containers/state.ts';
import { requireHostPorts } from '../../../../src/runtime/containers/tasks/port-holders.ts';
import { readProbeCommand } from '../../../../src/runtime/kubernetes/pods/process.ts';
import {
  linux,
  mountAt,
  PLACEHOLDER,
  readPath,
  translate,
  VARIANTS,
  withContainer,
  withSettings,
} from '../../../support/pod-variants.ts';
import { CHECK, container, createTask } from '../docker/tasks.ts';

function assertRefused(build: () => unknown, text: RegExp): void {
  assert.throws(build, (error) => {
    assert.ok(error instanceof ContainerStartError);
    assert.match(error.failure.onlyHere?.text ?? '', text);
    return true;
  });
}

for (const [title, { spec, expected, lacks = [], assumes, needs, ...options }] of Object.entries(
  VARIANTS,
)) {
  test(`builds a pod with ${title}`, () => {
    if (needs !== undefined) assertRefused(() => translate(spec), new RegExp(`: ${needs}$`));
    const owner = needs === undefined ? {} : ({ allowsPrivileged: true } as const);
    const { pod, assumed, unavailable } = translate(spec, { ...options, owner });
    const actual = Object.keys(expected).map((path) => [path, readPath(pod, path)]);
    assert.deepEqual(Object.fromEntries(actual), expected);
    assert.deepEqual(
      unavailable.map(({ name }) => name),
      lacks,
    );
    for (const name of lacks)
      assert.ok(
        assumed.some((text) => text.includes(name)),
        name,
      );
    if (assumes !== undefined) assert.match(assumed.join('\n'), assumes);
  });
}

test('refuses a host path of a task definition only if a container mounts it', () => {
  const volumes = parseTaskVolumes({ volumes: [{ name: 'Data_1', host: { sourcePath: '/srv' } }] });
  assertRefused(() => translate({ volumes, ...withSettings(mountAt('/data')) }), /host path \/srv/);
  assert.deepEqual(translate({ volumes }).pod.spec?.volumes, []);
});

test('refuses two bridge containers on one port, unless the protocols differ', () => {
  const build = (protocol: 'tcp' | 'udp') =>
    translate({
      networkMode: 'bridge',
      containers: [
        container('a', { portMappings: [{ containerPort: 53, protocol: 'tcp' }] }),
        container('b', { portMappings: [{ containerPort: 53, protocol }] }),
      ],
    });
  assertRefused(() => build('tcp'), /a and b both use port 53\/tcp/);
  assert.equal(build('udp').pod.spec?.containers.length, 2);
});

test('refuses a secret in an image name, unless the image is replaced', () => {
  const spec = withContainer({ image: `app:${PLACEHOLDER}` });
  assertRefused(() => translate(spec), /contains a secret value/);
  const { pod } = translate(spec, { owner: { images: { 'app:hunter2': 'other:1' } } });
  assert.equal(readPath(pod, 'c.image'), 'other:1');
});

test('attributes an exit to a difference only if the difference can explain it', () => {
  const isLocal = (spec: Partial<WorkloadSpec>, exitCode: number, line = '', healthOutput = '') => {
    const { unavailable } = translate(spec);
    const dependencies = { provided: [], emulated: [], relays: [], unavailable };
    const exit = { exitCode, outOfMemory: false, logTail: [line] };
    const containers = { app: { healthOutput } as TaskContainer };
    return (
      findLocalCause('app', exit, { ...createTask(spec), containers, dependencies }) !== undefined
    );
  };
  const bridge = { networkMode: 'bridge', containers: [container('app'), container('b')] } as const;
  assert.equal(isLocal({}, 1), false);
  assert.equal(isLocal(bridge, 1, 'bind: Address already in use'), true);
  assert.equal(isLocal(bridge, 1, 'SyntaxError'), false);
  assert.equal(
    isLocal({ volumes: [{ name: 'Data_1' }], ...withSettings(mountAt('/a')) }, 127),
    true,
  );
  assert.equal(isLocal({ networkMode: 'host' }, 1), true);
  assert.equal(isLocal({ networkMode: 'host' }, 127), false);

  const volumeAt = (path: string) => ({
    volumes: [{ name: 'Data_1' }],
    ...withSettings(mountAt(path)),
  });
  const limit = (name: string) => withSettings({ ulimits: [{ name, softLimit: 1, hardLimit: 1 }] });
  const user = withContainer({ user: 'app' });
  const init = container('app', { settings: linux({ initProcessEnabled: true }) });
  const explained: readonly (readonly [Partial<WorkloadSpec>, ...string[]])[] = [
    [limit('nofile'), 'EMFILE: too many open files', 'max file descriptors [4096] is too low'],
    [limit('memlock'), 'memory locking requested for process but memory is not locked'],
    [volumeAt('/tmp'), '', 'sh: /tmp/start.sh: not found'],
    [volumeAt('/var/log/'), 'open() "error.log" failed (2: No such file or directory)'],
    [volumeAt('/srv/(a/cache'), 'Please provide a valid cache path'],
    [user, '', 'EACCES', 'must not be run as root', "No module named 'flask'"],
    [{ networkMode: 'host' }, 'connect ECONNREFUSED 127.0.0.1:8126', 'waiting for the agent'],
    [{ containers: [init, container('b')] }, 'must not run as PID 1'],
  ];
  for (const [spec, ...lines] of explained) {
    for (const line of lines) assert.equal(isLocal(spec, 1, line), true, line);
    assert.equal(isLocal(spec, 1, 'Error: API_KEY is required'), false, lines.join());
  }
  assert.equal(isLocal(limit('nofile'), 1), false);
  assert.equal(isLocal(limit('stack'), 139), true);
  assert.equal(isLocal(volumeAt('/tmp'), 127, 'sh: serve: not found'), false);
  // The volume can hide a file that sets the variable.
  assert.equal(isLocal(volumeAt('/app/config'), 1, 'Error: API_KEY is required'), true);
  assert.equal(isLocal(user, 143, 'Started', 'cat: /ready: Permission denied'), true);
});

test('a volume that can hide content explains even a check that looks misconfigured', () => {
  const explains = (more: Partial<WorkloadSpec>, line: string) => {
    const spec = { volumes: [{ name: 'Data_1' }], ...more };
    const dependencies = { provided: [], emulated: [], relays: [], ...translate(spec) };
    const exit = { exitCode: 143, outOfMemory: false, logTail: [line] };
    return findLocalCause('app', exit, { ...createTask(spec), dependencies })?.explainsAnyCheck;
  };
  assert.equal(explains(withSettings(mountAt('/var/www')), 'GET / 404'), true);
  assert.equal(explains(withSettings(mountAt('/tmp')), ''), undefined);
  const probe = withContainer({ healthCheck: { ...CHECK, command: ['CMD', 'ping', PLACEHOLDER] } });
  assert.equal(explains(probe, 'exec: "/bin/sh": stat /bin/sh: no such file or directory'), true);
  assert.equal(explains(probe, 'ping: not found'), undefined);
});

test('a static host port belongs to the first task on a container instance', () => {
  const all: TrackedTask[] = [];
  const start = (host: string, hostPort: number) => {
    const portMappings = [{ containerPort: 80, hostPort, protocol: 'tcp' as const }];
    const spec = withContainer({ portMappings });
    const task = createTask({ ...spec, networkMode: 'bridge', sharesHostPorts: true, host });
    const before: readonly TrackedTask[] = [...all];
    const tracked = { task, refused: [] as HostPort[], others: () => before } as TrackedTask;
    all.push(tracked);
    requireHostPorts(tracked);
  };
  start('i-1', 80);
  start('i-2', 80);
  start('i-1', 0);
  assert.throws(
    () => start('i-1', 80),
    ({ failure }: ContainerStartError) =>
      failure.portTaken && !failure.onlyHere && /:80 failed: port is already/.test(failure.reason),
  );
  all.shift();
  start('i-1', 80); // the task that failed holds nothing
});

test('any text reaches the container unchanged, and no secret is in the pod', async () => {
  const pieces = fc.constantFrom(
    '$',
    '$$',
    '(',
    ')',
    '$(A)',
    '$(S)',
    '$&',
    '=',
    '"',
    '\n',
    'é',
    'a',
  );
  const text = fc.array(pieces).map((parts) => parts.join(''));
  const property = fc.property(text, text, (plain, tail) => {
    const secret = `hunter2@old${tail}`;
    const words = [plain, `${plain}${PLACEHOLDER}`];
    const spec = withContainer({
      environment: words.map((value, at) => ({ name: 'AB'.charAt(at), value })),
      secrets: [{ name: 'S', valueFrom: 'token' }],
      entryPoint: ['run', ...words],
      command: words,
      healthCheck: { ...CHECK, command: ['CMD', ...words] },
    });
    const backing = { replacements: [{ container: 'app', from: '@old', to: '@new' }] };
    const { pod, secret: stored, ...differences } = translate(spec, { secret, backing });
    assert.doesNotMatch(JSON.stringify([pod, stored?.metadata, differences]), /hunter2/);
    const [app] = pod.spec?.containers ?? [];
    const env = new Map<string, string | undefined>();
    // The rules of the kubelet, which test/kubernetes/pods.test.ts confirms.
    const expand = (word = '') =>
      word.replace(/\$\$|\$\(([^)]*)\)/g, (all, name) =>
        name === undefined ? '$' : (env.get(name) ?? all),
      );
    for (const { name, value, valueFrom } of app?.env ?? [])
      env.set(name, stored?.stringData?.[valueFrom?.secretKeyRef?.key ?? ''] ?? expand(value));
    const local = `hunter2@new${tail}`;
    const expected = [plain, plain + local];
    assert.deepEqual([env.get('A'), env.get('B'), env.get('S')], [...expected, local]);
    assert.deepEqual(app?.command?.map(expand), ['run', ...expected]);
    assert.deepEqual(app?.args?.map(expand), expected);
    const checked = [...(readProbeCommand(app)?.[2] ?? '').matchAll(/"\$(\w+)"/g)];
    assert.deepEqual(
      checked.map(([, name = '']) => env.get(name)),
      [plain, plain + secret],
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
