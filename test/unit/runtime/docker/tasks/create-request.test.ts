import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeTaskAdditions } from '../../../../../src/runtime/containers/index.ts';
import type { ContainerValues } from '../../../../../src/runtime/containers/values.ts';
import type {
  ContainerDefinition,
  ContainerSettings,
  WorkloadSpec,
} from '../../../../../src/runtime/contract/index.ts';
import {
  buildContainerRequest,
  buildPauseRequest,
  type CreateContainerContext,
  type CreateContainerRequest,
} from '../../../../../src/runtime/docker/tasks/create-request.ts';
import { CHECK, container, TASK, taskOf } from '../tasks.ts';

const AROUND: CreateContainerContext = {
  name: 'overcast-0a1b2c3d-app',
  labels: { 'overcast-cfn.stack': 'demo' },
  backing: { ...mergeTaskAdditions([]), network: 'bridge' },
  cpus: 2,
  region: 'eu-west-1',
  pause: 'overcast-0a1b2c3d.pause',
  names: {
    container: (name) => `own-${name}`,
    volume: (name) => `volume-${name}`,
    fills: (containerPath) => containerPath !== '/bare',
  },
};
const VALUES: ContainerValues = {
  image: 'web:1',
  environment: [],
  entryPoint: [],
  command: [],
  healthCommand: [],
};
const MIB = 1024 * 1024;

interface Asked {
  readonly task?: Partial<WorkloadSpec>;
  readonly container?: Partial<ContainerDefinition>;
  readonly values?: Partial<ContainerValues>;
}

function specOf({ task = {}, container: more = {}, values = {} }: Asked): CreateContainerRequest {
  const definition = container('app', more);
  const ordered = taskOf({ containers: [definition], ...task }, { publish: '127.0.0.2' });
  return buildContainerRequest(ordered, definition, { ...VALUES, ...values }, AROUND);
}

/** How a container is reached: `8080 -> 80/tcp`, with nothing before the arrow where the engine picks. */
function network({ HostConfig, ExposedPorts, Hostname }: CreateContainerRequest): string {
  const bindings = Object.entries(HostConfig?.PortBindings ?? {}) as [string, Binding[]][];
  const ports = bindings.flatMap(([port, hosts]) =>
    hosts.map(({ HostIp, HostPort }) => {
      assert.equal(HostIp, '127.0.0.2');
      return `${HostPort} -> ${port}`.trim();
    }),
  );
  assert.deepEqual(Object.keys(ExposedPorts ?? {}), Object.keys(HostConfig?.PortBindings ?? {}));
  return [HostConfig?.NetworkMode, ...(Hostname === undefined ? [] : [Hostname]), ...ports].join(
    ', ',
  );
}
interface Binding {
  readonly HostIp: string;
  readonly HostPort: string;
}

const tcp = (containerPort: number, hostPort?: number) => ({
  containerPort,
  protocol: 'tcp' as const,
  ...(hostPort === undefined ? {} : { hostPort }),
});
const udp = (containerPort: number) => ({ containerPort, protocol: 'udp' as const });

const networks: readonly {
  when: string;
  mode: WorkloadSpec['networkMode'];
  ports?: ContainerDefinition['portMappings'];
  is: string;
}[] = [
  {
    when: 'awsvpc: the interface and the ports are those of another container',
    mode: 'awsvpc',
    ports: [tcp(80, 80)],
    is: 'container:overcast-0a1b2c3d.pause',
  },
  { when: 'bridge without ports', mode: 'bridge', is: 'bridge' },
  {
    when: 'bridge with a fixed port',
    mode: 'bridge',
    ports: [tcp(80, 8080)],
    is: 'bridge, 8080 -> 80/tcp',
  },
  { when: 'bridge with a dynamic port', mode: 'bridge', ports: [tcp(80)], is: 'bridge, -> 80/tcp' },
  { when: 'bridge with port 0', mode: 'bridge', ports: [tcp(80, 0)], is: 'bridge, -> 80/tcp' },
  {
    when: 'bridge with one port by both protocols',
    mode: 'bridge',
    ports: [tcp(53, 53), udp(53)],
    is: 'bridge, 53 -> 53/tcp, -> 53/udp',
  },
  {
    when: 'bridge with one port at two of the host',
    mode: 'bridge',
    ports: [tcp(80, 8080), tcp(80, 8081)],
    is: 'bridge, 8080 -> 80/tcp, 8081 -> 80/tcp',
  },
  {
    when: 'host: it has the ports of the host already',
    mode: 'host',
    ports: [tcp(80, 80)],
    is: 'host',
  },
  { when: 'none: it has no network', mode: 'none', ports: [tcp(80, 80)], is: 'none' },
];

for (const { when, mode, ports = [], is } of networks) {
  test(`${when}: ${is}`, () => {
    const spec = specOf({ task: { networkMode: mode }, container: { portMappings: ports } });
    assert.equal(network(spec), is);
  });
}

test('awsvpc: one container holds the interface, its name and free ports for all', () => {
  const containers = [
    container('app', { portMappings: [tcp(80, 80), tcp(443)] }),
    container('dns', { portMappings: [udp(53)] }),
  ];
  const spec = buildPauseRequest(taskOf({ containers }, { publish: '127.0.0.2' }), AROUND);
  assert.equal(network(spec), `bridge, ${TASK.slice(0, 12)}, -> 80/tcp, -> 443/tcp, -> 53/udp`);
  const { name, Image, Cmd, Labels } = spec;
  assert.deepEqual(
    [name, Image, Cmd],
    ['overcast-0a1b2c3d-app', 'overcast-cfn/pause:1', ['/pause']],
  );
  assert.deepEqual(Labels, { 'overcast-cfn.stack': 'demo', 'overcast-cfn.container': '' });
});

const limits: readonly (Asked & { when: string; is: object })[] = [
  { when: 'nothing is said', is: {} },
  {
    when: 'the task has a memory limit',
    task: { memoryMebibytes: 512 },
    is: { Memory: 512 * MIB, MemorySwap: 512 * MIB },
  },
  {
    when: 'the container has its own below it',
    task: { memoryMebibytes: 512 },
    container: { memoryMebibytes: 128 },
    is: { Memory: 128 * MIB, MemorySwap: 128 * MIB },
  },
  {
    when: 'memory is reserved',
    container: { memoryReservationMebibytes: 64 },
    is: { MemoryReservation: 64 * MIB },
  },
  {
    when: 'memory is reserved below a limit',
    container: { memoryMebibytes: 128, memoryReservationMebibytes: 64 },
    is: { Memory: 128 * MIB, MemorySwap: 128 * MIB, MemoryReservation: 64 * MIB },
  },
  {
    when: 'the container has a share of the CPU',
    container: { cpuUnits: 256 },
    is: { CpuShares: 256 },
  },
  {
    when: 'its share is less than the kernel takes',
    container: { cpuUnits: 1 },
    is: { CpuShares: 2 },
  },
  { when: 'its share is null and void', container: { cpuUnits: 0 }, is: {} },
  { when: 'the task has a part of a CPU', task: { cpuUnits: 256 }, is: { NanoCpus: 250_000_000 } },
  {
    when: 'the task has a crooked part of one',
    task: { cpuUnits: 341 },
    is: { NanoCpus: 333_007_813 },
  },
  { when: 'the task has all CPUs', task: { cpuUnits: 2_048 }, is: { NanoCpus: 2_000_000_000 } },
  {
    when: 'the task has more CPUs than the engine',
    task: { cpuUnits: 4_096 },
    is: { NanoCpus: 2_000_000_000 },
  },
  {
    when: 'the task and the container share the CPU',
    task: { cpuUnits: 1_024 },
    container: { cpuUnits: 512 },
    is: { CpuShares: 512, NanoCpus: 1_000_000_000 },
  },
];

for (const { when, is, ...asked } of limits) {
  test(`when ${when}: ${JSON.stringify(is)}`, () => {
    const { NetworkMode, LogConfig, PortBindings, ...rest } = specOf(asked).HostConfig ?? {};
    assert.deepEqual(rest, is);
  });
}

const hosts: readonly { settings: ContainerSettings; task?: Partial<WorkloadSpec>; is: object }[] =
  [
    {
      settings: { privileged: true, readonlyRootFilesystem: true },
      is: { Privileged: true, ReadonlyRootfs: true },
    },
    {
      settings: { ulimits: [{ name: 'nofile', softLimit: 1_024, hardLimit: 4_096 }] },
      is: { Ulimits: [{ Name: 'nofile', Soft: 1_024, Hard: 4_096 }] },
    },
    {
      settings: {
        links: ['db', 'cache:redis'],
        extraHosts: [{ hostname: 'old', ipAddress: '10.0.0.1' }],
        dnsServers: ['10.0.0.2'],
        dnsSearchDomains: ['shop'],
      },
      is: {
        Links: ['own-db:db', 'own-cache:redis'],
        ExtraHosts: ['old:10.0.0.1'],
        Dns: ['10.0.0.2'],
        DnsSearch: ['shop'],
      },
    },
    {
      settings: {
        mountPoints: [
          { sourceVolume: 'data', containerPath: '/data', readOnly: true },
          { sourceVolume: 'bare', containerPath: '/bare', readOnly: false },
        ],
        volumesFrom: [{ sourceContainer: 'app', readOnly: false }],
      },
      is: {
        Mounts: [
          { Type: 'volume', Source: 'volume-data', Target: '/data', ReadOnly: true },
          {
            Type: 'volume',
            Source: 'volume-bare',
            Target: '/bare',
            ReadOnly: false,
            VolumeOptions: { NoCopy: true, Labels: {}, DriverConfig: { Name: '', Options: {} } },
          },
        ],
        VolumesFrom: ['own-app:rw'],
      },
    },
    {
      settings: {
        linuxParameters: {
          initProcessEnabled: true,
          sharedMemoryMebibytes: 64,
          addedCapabilities: ['SYS_PTRACE'],
          droppedCapabilities: ['ALL'],
          devices: [
            { hostPath: '/dev/a', containerPath: '/dev/b', permissions: ['read', 'mknod'] },
          ],
          tmpfs: [{ containerPath: '/tmp', sizeMebibytes: 8, mountOptions: ['noexec'] }],
        },
      },
      is: {
        Init: true,
        ShmSize: 64 * MIB,
        CapAdd: ['SYS_PTRACE'],
        CapDrop: ['ALL'],
        Devices: [{ PathOnHost: '/dev/a', PathInContainer: '/dev/b', CgroupPermissions: 'rm' }],
        Tmpfs: { '/tmp': 'size=8m,noexec' },
      },
    },
    {
      settings: { systemControls: [{ namespace: 'net.core.somaxconn', value: '1024' }] },
      is: { Sysctls: { 'net.core.somaxconn': '1024' } },
    },
    {
      settings: { systemControls: [{ namespace: 'net.core.somaxconn', value: '1024' }] },
      task: { networkMode: 'awsvpc' }, // the container that holds the network has it
      is: {},
    },
  ];

for (const { settings, task = { networkMode: 'bridge' as const }, is } of hosts) {
  test(`of its host a container has ${JSON.stringify(settings)} with ${task.networkMode}`, () => {
    const { HostConfig = {} } = specOf({ task, container: { settings } });
    const { NetworkMode, LogConfig, PortBindings, ...rest } = HostConfig;
    assert.deepEqual(rest, is);
  });
}

test('one container holds the volumes of a task, and its network if it has one', () => {
  const volumes = [{ name: 'data' }];
  const systemControls = [{ namespace: 'net.core.somaxconn', value: '1024' }];
  const containers = [container('app', { settings: { systemControls } })];
  const own = buildPauseRequest(taskOf({ containers, volumes }), AROUND);
  const bridged = buildPauseRequest(taskOf({ containers, volumes, networkMode: 'bridge' }), AROUND);
  assert.deepEqual(
    [own.Volumes, bridged.Volumes],
    [{ '/volumes/data': {} }, { '/volumes/data': {} }],
  );
  assert.deepEqual(own.HostConfig?.Sysctls, { 'net.core.somaxconn': '1024' });
  assert.deepEqual(
    [bridged.HostConfig?.NetworkMode, bridged.HostConfig?.Sysctls],
    ['none', undefined],
  );
});

/** Of an image's own settings only those are set that the definition sets. */
const settings: readonly (Asked & { when: string; is: object })[] = [
  { when: 'nothing is said', is: {} },
  { when: 'a command', values: { command: ['serve', '--all'] }, is: { Cmd: ['serve', '--all'] } },
  { when: 'an entry point', values: { entryPoint: ['/run'] }, is: { Entrypoint: ['/run'] } },
  {
    when: 'both',
    values: { entryPoint: ['sh', '-c'], command: ['date'] },
    is: { Entrypoint: ['sh', '-c'], Cmd: ['date'] },
  },
  { when: 'a user', container: { user: '1000:1000' }, is: { User: '1000:1000' } },
  {
    when: '6.70 to 6.73: a check',
    container: { healthCheck: { ...CHECK, startPeriodMs: 30_000 } },
    values: { healthCommand: ['CMD', 'probe', 'revealed'] },
    is: {
      Healthcheck: {
        Test: ['CMD', 'probe', 'revealed'],
        Interval: 30_000_000_000,
        Timeout: 5_000_000_000,
        Retries: 3,
        StartPeriod: 30_000_000_000,
      },
    },
  },
  { when: 'a folder', container: { workingDirectory: '/srv' }, is: { WorkingDir: '/srv' } },
];

for (const { when, is, ...asked } of settings) {
  test(`beside its image a container is made with ${when}: ${JSON.stringify(is)}`, () => {
    const { name, Image, Env, Labels, ExposedPorts, HostConfig, ...rest } = specOf(asked);
    assert.deepEqual(rest, is);
  });
}

for (const [command, ...run] of [
  [['CMD-SHELL', 'ping || exit 1'], 'CMD-SHELL', 'ping || exit 1'],
  [['/healthcheck'], 'CMD', '/healthcheck'],
  [['curl', '-f', 'http://localhost'], 'CMD', 'curl', '-f', 'http://localhost'],
  [['curl -f http://localhost'], 'CMD-SHELL', 'curl -f http://localhost'],
] as const) {
  test(`6.30: the check [${command.join(', ')}] is run by ${run[0]}`, () => {
    const asked = { container: { healthCheck: CHECK }, values: { healthCommand: command } };
    assert.deepEqual(specOf(asked).Healthcheck?.Test, run);
  });
}

test('a container has its name, its labels, its values and a log that stays small', () => {
  const secret = { name: 'PASSWORD', valueFrom: 'db' };
  const spec = specOf({
    container: { environment: [{ name: 'A', value: '{{placeholder}}' }], secrets: [secret] },
    values: { image: 'mirror/web:1', environment: ['A=1', 'PASSWORD=hunter2'] },
  });
  assert.equal(spec.name, 'overcast-0a1b2c3d-app');
  assert.equal(spec.Image, 'mirror/web:1');
  const region = ['AWS_REGION=eu-west-1', 'AWS_DEFAULT_REGION=eu-west-1'];
  assert.deepEqual(spec.Env, [...region, 'A=1', 'PASSWORD=hunter2']);
  const own = specOf({ values: { environment: ['AWS_REGION=us-east-2'] } });
  assert.deepEqual(own.Env, ['AWS_DEFAULT_REGION=eu-west-1', 'AWS_REGION=us-east-2']);
  assert.deepEqual(spec.Labels, {
    'overcast-cfn.stack': 'demo',
    'overcast-cfn.container': 'app',
  });
  const { LogConfig } = spec.HostConfig ?? {};
  assert.deepEqual(LogConfig, {
    Type: 'json-file',
    Config: { 'max-size': '10m', 'max-file': '2' },
  });
});
