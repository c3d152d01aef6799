import type { V1Pod } from '@kubernetes/client-node';
import type {
  ContainerDefinition,
  ContainerSettings,
  LinuxParameters,
  WorkloadSpec,
} from '../../src/aws/task-runtime/index.ts';
import { assertDefined, type EnvironmentKey } from '../../src/base/common/index.ts';
import {
  type ContainerStackOptions,
  mergeTaskAdditions,
  type TaskAdditions,
} from '../../src/runtime/containers/index.ts';
import { resolveContainerValues } from '../../src/runtime/containers/values.ts';
import { toVolumeReference } from '../../src/runtime/kubernetes/backing/attachments.ts';
import { buildPod } from '../../src/runtime/kubernetes/pods/spec.ts';
import { CHECK, container, createTask } from '../unit/runtime/docker/tasks.ts';

/** Resolves to the value of `secret`, as does every secret reference. */
export const PLACEHOLDER = '{{resolve:secretsmanager:token}}';

interface Options {
  readonly secret?: string;
  readonly owner?: Partial<ContainerStackOptions>;
  readonly backing?: TaskAdditions;
}

export function translate(spec: Partial<WorkloadSpec>, options: Options = {}) {
  const { secret = 'hunter2', owner, backing = {} } = options;
  const task = createTask(spec, owner);
  return buildPod({
    home: { id: 'abcdef0123456789', folder: '/state' },
    env: '000000000000/us-east-1' as EnvironmentKey,
    task,
    backing: { ...mergeTaskAdditions([backing]), network: '' },
    getValues(definition) {
      const values = resolveContainerValues(task, definition, {
        reveal: (_, text) => text.split(PLACEHOLDER).join(secret),
        secret: () => secret,
      });
      return assertDefined('unknown' in values ? undefined : values, 'every secret is known');
    },
  });
}

export const withContainer = (more: Partial<ContainerDefinition>) => ({
  containers: [container('app', more)],
});
export const withSettings = (settings: ContainerSettings) => withContainer({ settings });
export const linux = (more: Partial<LinuxParameters>): ContainerSettings => ({
  linuxParameters: {
    initProcessEnabled: false,
    addedCapabilities: [],
    droppedCapabilities: [],
    devices: [],
    tmpfs: [],
    ...more,
  },
});
export const mountAt = (containerPath: string, sourceVolume = 'Data_1') => ({
  mountPoints: [{ sourceVolume, containerPath, readOnly: false }],
});

interface Variant extends Options {
  readonly spec: Partial<WorkloadSpec>;
  /** Values by dotted path in the pod's spec. `c` stands for the last container. */
  readonly expected: { readonly [path: string]: unknown };
  /** The names of what is unavailable. */
  readonly lacks?: readonly string[];
  readonly assumes?: RegExp;
  /** Why it is refused without `--allow-privileged`. */
  readonly needs?: string;
}

export function readPath({ spec }: V1Pod, path: string): unknown {
  const root: unknown = { ...spec, c: spec?.containers.at(-1) };
  return path.split('.').reduce((value, key) => Reflect.get(Object(value), key), root);
}

const HTTP = { containerPort: 80, protocol: 'tcp' } as const;
const INIT = linux({ initProcessEnabled: true });

export const VARIANTS: { readonly [title: string]: Variant } = {
  defaults: {
    spec: {},
    expected: {
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 30,
      'c.command': undefined,
      'c.args': undefined,
      'c.envFrom': undefined,
      'c.securityContext': {},
    },
    assumes: /Images support linux\/amd64/,
  },
  'an entry point and a command': {
    spec: withContainer({ entryPoint: ['sh'], command: ['$(A)'], workingDirectory: '/srv' }),
    expected: { 'c.command': ['sh'], 'c.args': ['$$(A)'], 'c.workingDir': '/srv' },
  },
  'an empty entry point': {
    spec: withContainer({ entryPoint: [''], command: ['sh'] }),
    expected: { 'c.command': ['sh'], 'c.args': undefined },
  },
  'unusual variable names': {
    spec: withContainer({
      environment: ['A:B c', 'GRÖSSE', 'A:B c'].map((name, at) => ({ name, value: `x=${at}` })),
    }),
    expected: { 'c.env.2': { name: 'A:B c', value: 'x=2' }, 'c.env.length': 3 },
    lacks: ['the variable "GRÖSSE"'],
  },
  'task limits': {
    spec: { cpuUnits: 16_384, memoryMebibytes: 512 },
    expected: {
      'c.resources.limits': { cpu: '16000m', memory: '512Mi' },
      'c.resources.requests': { cpu: '10m', memory: '16Mi' },
    },
  },
  'a container limit below the request': {
    spec: { memoryMebibytes: 512, ...withContainer({ memoryMebibytes: 6, cpuUnits: 10 }) },
    expected: { 'c.resources.limits': { memory: '6Mi' }, 'c.resources.requests.memory': '6Mi' },
    assumes: /CPU units/,
  },
  'a health check': {
    spec: withContainer({ healthCheck: { ...CHECK, command: ['CMD-SHELL', 'echo $$'] } }),
    expected: {
      'c.readinessProbe': {
        exec: { command: ['/bin/sh', '-c', 'echo $$$$'] },
        periodSeconds: 30,
        timeoutSeconds: 5,
        failureThreshold: 3,
      },
    },
  },
  'a secret in a health check without a shell': {
    spec: withContainer({ healthCheck: { ...CHECK, command: ['CMD', 'ping', PLACEHOLDER] } }),
    expected: { 'c.readinessProbe.exec.command.0': '/bin/sh' },
    lacks: ['a health check that runs directly'],
  },
  'dependencies and stop timeouts': {
    spec: {
      containers: [
        container('Set_Up', { stopTimeoutSeconds: 90 }),
        container('app', { dependsOn: [{ containerName: 'Set_Up', condition: 'SUCCESS' }] }),
      ],
    },
    expected: {
      'containers.0.envFrom': undefined,
      'c.envFrom.length': 1,
      terminationGracePeriodSeconds: 90,
    },
    assumes: /app has 90 s to stop instead of 30 s/,
  },
  'numeric IDs and a read-only root': {
    spec: withContainer({ user: '1000:root', settings: { readonlyRootFilesystem: true } }),
    expected: {
      'c.securityContext': { runAsUser: 1000, runAsGroup: 0, readOnlyRootFilesystem: true },
    },
  },
  'a named user': {
    spec: withContainer({ user: 'nginx:5' }),
    expected: { 'c.securityContext': {} },
    lacks: ['the user nginx:5'],
  },
  'baseline capabilities': {
    spec: withSettings(linux({ addedCapabilities: ['CHOWN'], droppedCapabilities: ['ALL'] })),
    expected: { 'c.securityContext.capabilities': { add: ['CHOWN'], drop: ['ALL'] } },
  },
  'inherited volumes': {
    spec: {
      volumes: [{ name: 'Data_1' }],
      containers: [
        container('files', { settings: mountAt('/data') }),
        container('app', {
          settings: { volumesFrom: [{ sourceContainer: 'files', readOnly: true }] },
        }),
      ],
    },
    expected: {
      'volumes.length': 1,
      'c.volumeMounts.0.mountPath': '/data',
      'c.volumeMounts.0.readOnly': true,
    },
    lacks: [
      'the content of its image at /data',
      'any volume that the image of container files declares',
      'the content of its image at /data',
    ],
  },
  'a file system that no backing service provides': {
    spec: { volumes: [{ name: 'Data_1', holds: 'fs-1' }], ...withSettings(mountAt('/data')) },
    expected: { 'volumes.0.emptyDir': {} },
    assumes: /Volume Data_1 is empty locally and does not contain fs-1/,
  },
  'backing services': {
    spec: { volumes: [{ name: 'Data_1', holds: 'fs-1' }], ...withSettings(mountAt('/data')) },
    backing: {
      volumes: { Data_1: toVolumeReference('claim', 'files', '/uploads') },
      mounts: { '/trust': toVolumeReference('secret', 'trust') },
      hosts: [{ hostname: 'DB.example.com', address: '10.0.0.1' }],
      aliases: ['web.local'],
    },
    expected: {
      'c.volumeMounts': [
        { name: 'trust', mountPath: '/trust', readOnly: true },
        { name: 'files', mountPath: '/data', subPath: 'uploads', readOnly: false },
      ],
      hostAliases: [{ ip: '10.0.0.1', hostnames: ['db.example.com'] }],
    },
  },
  'volumes in memory': {
    spec: withSettings(
      linux({
        sharedMemoryMebibytes: 128,
        tmpfs: [{ containerPath: '/run', sizeMebibytes: 8, mountOptions: ['ro', 'noexec'] }],
      }),
    ),
    expected: {
      'volumes.0.emptyDir': { medium: 'Memory', sizeLimit: '128Mi' },
      'c.volumeMounts.0.mountPath': '/dev/shm',
      'c.volumeMounts.1.readOnly': true,
    },
    assumes: /noexec of \/run/,
  },
  'bridge mode': {
    spec: {
      networkMode: 'bridge',
      containers: [
        container('my_db', { settings: { hostname: 'one' } }),
        container('app', {
          portMappings: [HTTP, { ...HTTP, hostPort: 80 }],
          settings: { links: ['my_db:db'], hostname: 'two' },
        }),
      ],
    },
    expected: {
      hostname: 'one',
      hostAliases: [{ ip: '127.0.0.1', hostnames: ['db'] }],
      'c.ports': [{ containerPort: 80, protocol: 'TCP' }],
      'securityContext.sysctls': [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }],
    },
    lacks: ['a network interface for each container', 'the host name my_db', 'the hostname two'],
    assumes: /host ports/,
  },
  'a linked container on a low port without a mapping': {
    spec: {
      networkMode: 'bridge',
      containers: [container('web'), container('app', { settings: { links: ['web'] } })],
    },
    expected: { 'securityContext.sysctls.0.value': '0' },
    lacks: ['a network interface for each container'],
    assumes: /apply to the whole pod/,
  },
  'a low port in awsvpc mode': {
    spec: { networkMode: 'awsvpc', ...withContainer({ portMappings: [HTTP] }) },
    expected: { 'securityContext.sysctls.0.value': '0' },
    assumes: /app may listen on port 80/,
  },
  'a Fargate task that shares its processes': {
    spec: {
      networkMode: 'awsvpc',
      onFargate: true,
      sharesProcesses: true,
      memoryMebibytes: 512,
      ...withContainer({ portMappings: [HTTP] }),
    },
    expected: {
      'securityContext.sysctls.0.value': '1024',
      'volumes.0.emptyDir': { medium: 'Memory', sizeLimit: '512Mi' },
      shareProcessNamespace: true,
    },
  },
  'a task memory limit for two containers': {
    spec: { memoryMebibytes: 512, containers: [container('agent'), container('app')] },
    expected: { 'c.resources.limits.memory': '512Mi' },
    assumes: /together use at most 512 MiB/,
  },
  'host mode': {
    spec: { networkMode: 'host', unread: ['pidMode'] },
    expected: { hostNetwork: undefined, hostPID: undefined },
    lacks: ['the network of its container instance', 'its pidMode'],
  },
  'DNS settings and kernel parameters': {
    spec: withSettings({
      dnsServers: ['10.0.0.2'],
      dnsSearchDomains: ['Corp.example'],
      systemControls: ['net.core.somaxconn', 'net.ipv4.tcp_keepalive_time'].map((namespace) => ({
        namespace,
        value: '500',
      })),
    }),
    expected: {
      dnsPolicy: 'None',
      dnsConfig: { nameservers: ['10.0.0.2'], searches: ['corp.example'] },
      'securityContext.sysctls': [{ name: 'net.ipv4.tcp_keepalive_time', value: '500' }],
    },
    lacks: ['the kernel parameter net.core.somaxconn'],
  },
  'an init process': { spec: withSettings(INIT), expected: { shareProcessNamespace: true } },
  'process settings that a pod lacks': {
    spec: {
      containers: [
        container('agent', { restartPolicy: { ignoredExitCodes: [], attemptPeriodMs: 60_000 } }),
        container('app', {
          settings: { ...INIT, ulimits: [{ name: 'nofile', softLimit: 1, hardLimit: 1 }] },
        }),
      ],
    },
    expected: { shareProcessNamespace: undefined },
    lacks: ['an init process', 'its limit on nofile'],
  },
  'privileged mode': {
    spec: withSettings({ privileged: true }),
    expected: { 'c.securityContext.privileged': true },
    needs: 'privileged mode',
  },
  'a capability beyond the baseline': {
    spec: withSettings(linux({ addedCapabilities: ['SYS_PTRACE'] })),
    expected: { 'c.securityContext.capabilities.add': ['SYS_PTRACE'] },
    needs: 'capability SYS_PTRACE',
  },
  'a device': {
    spec: withSettings(
      linux({ devices: [{ hostPath: '/dev/fuse', containerPath: '/dev/fuse', permissions: [] }] }),
    ),
    expected: { 'volumes.0.hostPath.path': '/dev/fuse', 'c.securityContext.privileged': true },
    needs: 'device /dev/fuse',
  },
  'a host path': {
    spec: {
      volumes: [{ name: 'Data_1', holds: '/srv on the container instance', hostPath: '/srv' }],
      ...withSettings(mountAt('/data')),
    },
    expected: { 'volumes.0.hostPath.path': '/srv' },
    needs: 'host path /srv',
  },
};
