import type { V1Container, V1Pod, V1PodSpec, V1Secret } from '@kubernetes/client-node';
import {
  type ContainerDefinition,
  STOP_TIMEOUT_SECONDS,
  type WorkloadSpec,
} from '../../../aws/task-runtime/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import {
  addHostnameVariable,
  applyBacking,
  type ContainerTask,
  createStartError,
  createTaskLabels,
  getTaskPlatform,
  LABEL,
  type ResolvedContainerValues,
  type StateIdentity,
  type TaskBacking,
} from '../../containers/index.ts';
import { toPodAttachments } from '../backing/attachments.ts';
import { toDnsLabel, toLabelValue, toMetadata, toObjectName, toPodName } from '../names.ts';
import { addUnavailable, type Differences } from './differences.ts';
import { toNetworkSettings } from './network.ts';
import { type SecretWriter, toProcess } from './process.ts';
import { findRefusal, type Refusal } from './refusals.ts';
import { toSecurityContext } from './security.ts';
import { INIT_SYMPTOM, toLimitSymptom } from './symptoms.ts';
import { listMounts } from './volumes.ts';

interface TaskIdentity {
  readonly home: StateIdentity;
  readonly env: EnvironmentKey;
  readonly task: ContainerTask;
}

export interface PodInput extends TaskIdentity {
  readonly backing: TaskBacking;
  getValues(definition: ContainerDefinition): ResolvedContainerValues;
}

export interface TaskPod extends Differences {
  /** Its containers are in the order of the task definition. */
  readonly pod: V1Pod;
  /** Holds every secret value of the task. Omitted if there is none. */
  readonly secret?: V1Secret;
}

/** Without requests, Kubernetes would reserve the limits, which most tasks are far from using. */
const REQUESTED_MILLICORES = 10;
const REQUESTED_MEBIBYTES = 16;
/** Eviction is the only sign of a lost node in a pod that was not ready. The default is 300 s. */
const LOST_NODE_SECONDS = 5;

/** @throws ContainerStartError with a local problem if the task is refused */
export function buildPod(input: PodInput): TaskPod {
  const { home, env, task, backing } = input;
  const { spec } = task;
  const refusal = findRefusal(spec, task.owner.allowsPrivileged) ?? findSecretImage(input);
  if (refusal !== undefined) {
    const { container, ...problem } = refusal;
    throw createStartError(container, `CannotCreateContainerError: ${problem.text}`, problem);
  }
  const differences: Differences = { assumed: [], unavailable: [] };
  const secret = buildSecret(input, 'values');
  const stringData: { [key: string]: string } = {};
  const store: SecretWriter = (value) => {
    const key = `VALUE_${Object.keys(stringData).length}`;
    stringData[key] = value;
    return { name: secret.metadata.name, key };
  };
  const built = spec.containers.map((one) => buildContainer(input, one, store, differences));
  const volumes = new Map(built.flatMap((one) => one.volumes).map((one) => [one.name, one]));
  const { labels, annotations } = toMetadata(createTaskLabels(home, env, task));
  const attachments = toPodAttachments(home, backing);
  const placement = toPlacement(input, differences);
  const pod: V1Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: toPodName(home, spec.task),
      labels: { ...labels, ...attachments.labels },
      annotations,
    },
    spec: {
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      containers: built.map(({ container }) => container),
      volumes: [...volumes.values()],
      ...toNetworkSettings(spec, attachments.hostAliases, differences),
      ...toProcessControl(spec, differences),
      ...placement,
      affinity: { ...placement.affinity, ...attachments.affinity },
    },
  };
  const hasValues = Object.keys(stringData).length > 0;
  return { pod, ...(hasValues && { secret: { ...secret, stringData } }), ...differences };
}

/** Returns the empty Secret without which the kubelet does not start a container with dependencies. */
export function buildGate(
  identity: TaskIdentity,
  { name, dependsOn }: ContainerDefinition,
): ReturnType<typeof buildSecret> | undefined {
  return dependsOn.length === 0 ? undefined : buildSecret(identity, `start-${name}`);
}

function buildSecret({ home, env, task }: TaskIdentity, purpose: string) {
  const name = toObjectName(home, `${task.spec.task}-${purpose}`);
  const metadata = { name, ...toMetadata(createTaskLabels(home, env, task)) };
  return { apiVersion: 'v1', kind: 'Secret', metadata, immutable: true } satisfies V1Secret;
}

/** An image name cannot come from a Secret. */
function findSecretImage({ task, getValues }: PodInput): Refusal | undefined {
  const found = task.spec.containers.find((definition) => {
    const { image, hidden } = getValues(definition);
    return hidden.some(({ value, shown }) => value === image && shown === definition.image);
  });
  if (found === undefined) return undefined;
  return {
    container: found.name,
    text: `The image name of container ${found.name} contains a secret value, which its pod would show to other users of the cluster`,
    hint: 'Remove NoEcho from the parameter, or replace the image with --image.',
  };
}

function buildContainer(
  input: PodInput,
  definition: ContainerDefinition,
  store: SecretWriter,
  differences: Differences,
) {
  const { env, task, backing } = input;
  const { name, workingDirectory, portMappings, settings } = definition;
  const resolved = input.getValues(definition);
  const named = addHostnameVariable(backing, task.spec, toPodName(input.home, task.spec.task));
  const local = applyBacking(resolved, name, env.split('/')[1] ?? '', named);
  const mounts = listMounts(task.spec, definition, backing, differences);
  const gate = buildGate(input, definition);
  const ports = portMappings
    .filter(({ containerPort }) => containerPort > 0)
    .map(({ containerPort, protocol }) => ({ containerPort, protocol: protocol.toUpperCase() }));
  const container: V1Container = {
    name: toDnsLabel(name),
    image: local.image,
    imagePullPolicy: 'IfNotPresent',
    ...toProcess(definition, { resolved, local }, store, differences),
    ...(gate && { envFrom: [{ secretRef: { name: gate.metadata.name } }] }),
    ...(workingDirectory !== undefined && { workingDir: workingDirectory }),
    ...((settings?.interactive || definition.unread.includes('pseudoTerminal')) && { stdin: true }),
    ports: [...new Map(ports.map((port) => [JSON.stringify(port), port])).values()],
    resources: toResources(task.spec, definition),
    securityContext: toSecurityContext(definition, differences),
    volumeMounts: mounts.map(({ volume, ...mount }) => ({ name: volume.name, ...mount })),
  };
  return { container, volumes: mounts.map(({ volume }) => volume) };
}

/** As with Docker, each container has the task's CPU limit, and its memory limit by default. */
function toResources(
  { cpuUnits, memoryMebibytes: taskMemory }: WorkloadSpec,
  { memoryMebibytes: memory = taskMemory }: ContainerDefinition,
) {
  const millicores = Math.max(REQUESTED_MILLICORES, Math.round(((cpuUnits ?? 0) / 1024) * 1000));
  return {
    requests: {
      cpu: `${REQUESTED_MILLICORES}m`,
      memory: `${Math.min(REQUESTED_MEBIBYTES, memory || REQUESTED_MEBIBYTES)}Mi`,
    },
    limits: {
      ...(cpuUnits ? { cpu: `${millicores}m` } : {}),
      ...(memory ? { memory: `${memory}Mi` } : {}),
    },
  };
}

/** The architecture is only preferred, because most images support more than one. */
function toPlacement({ home, task }: PodInput, { assumed }: Differences) {
  const { spec } = task;
  const platform = getTaskPlatform(task);
  if (!spec.runsAnywhere)
    assumed.push(`Images support ${platform} (a pod can run on a node of another platform)`);
  if (spec.containers.some((one) => one.cpuUnits || one.memoryReservationMebibytes))
    assumed.push('The CPU units and memory reservations of containers are ignored with Kubernetes');
  const totalMebibytes = spec.containers.reduce(
    (sum, one) => sum + (one.memoryMebibytes ?? spec.memoryMebibytes ?? 0),
    0,
  );
  if (spec.memoryMebibytes && totalMebibytes > spec.memoryMebibytes) {
    assumed.push(
      `The containers of a task together use at most ${spec.memoryMebibytes} MiB (a pod limits each container separately)`,
    );
  }
  const values = platform.split('/').slice(1);
  const preference = { matchExpressions: [{ key: 'kubernetes.io/arch', operator: 'In', values }] };
  return {
    nodeSelector: { 'kubernetes.io/os': 'linux' },
    tolerations: ['not-ready', 'unreachable'].map((condition) => ({
      key: `node.kubernetes.io/${condition}`,
      operator: 'Exists',
      effect: 'NoExecute',
      tolerationSeconds: LOST_NODE_SECONDS,
    })),
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }],
      },
    },
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: { matchLabels: { [LABEL.home]: toLabelValue(home.id) } },
      },
    ],
  } satisfies Partial<V1PodSpec>;
}

/** In a shared process namespace, the pod's sandbox is the init process. */
function toProcessControl(
  { containers, unread, sharesProcesses }: WorkloadSpec,
  differences: Differences,
): Partial<V1PodSpec> {
  const wantsInit = ({ settings }: ContainerDefinition) =>
    settings?.linuxParameters?.initProcessEnabled === true;
  const hasInit = sharesProcesses || containers.every(wantsInit);
  const getTimeout = (one: ContainerDefinition) => one.stopTimeoutSeconds ?? STOP_TIMEOUT_SECONDS;
  const graceSeconds = Math.max(...containers.map(getTimeout));
  for (const definition of containers) {
    const { name: container, restartPolicy, settings: { ulimits = [] } = {} } = definition;
    const lacks = (name: string, reason: string, symptom: string | undefined) =>
      addUnavailable(differences, { container, name, reason, symptom });
    if (restartPolicy) {
      differences.assumed.push(
        `Container ${container} does not need its restart policy (a pod cannot restart only one container)`,
      );
    }
    if (wantsInit(definition) && !hasInit)
      lacks('an init process', 'a pod has one for all containers or for none', INIT_SYMPTOM);
    if (ulimits.length > 0)
      lacks(
        `its limit on ${ulimits.map(({ name }) => name).join(', ')}`,
        'a pod has the ulimits of its node',
        toLimitSymptom(ulimits.map(({ name }) => name)),
      );
    if (getTimeout(definition) < graceSeconds) {
      differences.assumed.push(
        `Container ${container} has ${graceSeconds} s to stop instead of ${getTimeout(definition)} s (a pod has one stop timeout)`,
      );
    }
  }
  for (const field of unread.filter((name) => name === 'pidMode' || name === 'ipcMode'))
    addUnavailable(differences, { name: `its ${field}`, reason: 'the field is not supported' });
  return {
    terminationGracePeriodSeconds: graceSeconds,
    ...(hasInit && { shareProcessNamespace: true }),
  };
}
