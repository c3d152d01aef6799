import type {
  ContainerDefinition,
  LocalProblem,
  WorkloadSpec,
} from '../../../aws/task-runtime/index.ts';

export interface Refusal extends LocalProblem {
  readonly container: string;
}

type TaskDefinition = Pick<WorkloadSpec, 'containers' | 'volumes' | 'networkMode'>;

/** What the `baseline` Pod Security level allows a container to add. */
const BASELINE_CAPABILITY =
  /^(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)$/;

/** Returns why the tasks of a task definition are not run as pods. It says nothing about AWS. */
export function findRefusal(task: TaskDefinition, allowsPrivileged = false): Refusal | undefined {
  for (const definition of allowsPrivileged ? [] : task.containers) {
    const privileges = listPrivileges(task, definition);
    if (privileges.length === 0) continue;
    return {
      container: definition.name,
      text: `Container ${definition.name} needs access to a node of the cluster: ${privileges.join(', ')}`,
      hint: 'If you trust the template and its images with the node, pass --allow-privileged.',
    };
  }
  return task.networkMode === 'bridge' ? findSharedPort(task) : undefined;
}

function listPrivileges({ volumes }: TaskDefinition, { settings = {} }: ContainerDefinition) {
  const { addedCapabilities = [], devices = [] } = settings.linuxParameters ?? {};
  const mounted = (settings.mountPoints ?? []).map(({ sourceVolume }) => sourceVolume);
  return [
    ...(settings.privileged ? ['privileged mode'] : []),
    ...addedCapabilities
      .filter((name) => !BASELINE_CAPABILITY.test(name))
      .map((name) => `capability ${name}`),
    ...devices.map(({ hostPath }) => `device ${hostPath}`),
    ...volumes.flatMap(({ name, hostPath }) =>
      hostPath !== undefined && mounted.includes(name) ? [`host path ${hostPath}`] : [],
    ),
  ];
}

/** One container would fail to listen, or would answer the other's health checks. */
function findSharedPort({ containers }: TaskDefinition): Refusal | undefined {
  const owners = new Map<string, string>();
  for (const { name, portMappings } of containers) {
    for (const { containerPort, protocol } of portMappings) {
      const port = `${containerPort}/${protocol}`;
      const owner = owners.get(port) ?? name;
      owners.set(port, name);
      if (owner === name) continue;
      return {
        container: name,
        text: `Containers ${owner} and ${name} both use port ${port}, but the containers of a pod share one network interface`,
        hint: 'Give them different container ports, or run the stack with --runtime docker.',
      };
    }
  }
  return undefined;
}
