import type { V1Pod } from '@kubernetes/client-node';
import type { ContainerDefinition, LocalProblem } from '../../../aws/task-runtime/index.ts';
import {
  type ContainerStartFailure,
  type ContainerTask,
  classifyPullError,
  EXEC_FORMAT,
  findLocalCause,
  getTaskPlatform,
  selectImage,
} from '../../containers/index.ts';
import { findStatus } from './pod-status.ts';

const PULL_REASON =
  /^(ErrImage|ImagePullBackOff|ImageInspectError|InvalidImageName|RegistryUnavailable|SignatureValidationFailed)/;
/** The kubelet's own rate limit. It tries again. */
const THROTTLED = /pull QPS exceeded/;
/** A gate is closed, or the kubelet has not seen a new Secret yet. */
const AWAITS_SECRET = /^secret "[^"]+" not found|failed to sync secret cache/;
/** The runtime rejects the container's program, user, directory or memory, as it would on ECS. */
const DEFINITION_ERROR = /unable to start container process|no command specified|no users found/;
/** Failures of the node's disk, mounts, cgroups or security settings. */
const NODE_ERROR = /no space left on device|error mounting|cgroup|apparmor|selinux|seccomp/i;
/** What the kubelet and containerd add to the error that ECS reports. */
const WRAPPERS =
  /^Back-off pulling image "[^"]*": \w+: |rpc error: code = \w+ desc = |"?\b[0-9a-f]{64}" ?/g;

/** A volume that hides files of the image can explain it. */
const MISSING_PROGRAM = { exitCode: 127, outOfMemory: false };

/** Returns why a container cannot start, in the words of ECS. The text is not redacted. */
export function findStartFailure(
  task: ContainerTask,
  pod: V1Pod,
  definition: ContainerDefinition,
): ContainerStartFailure | undefined {
  const { waiting, terminated } = findStatus(pod, definition.name)?.state ?? {};
  const { reason = '', message: raw = reason } = waiting ?? terminated ?? {};
  const message = raw.replace(WRAPPERS, '');
  const fail = (text: string, onlyHere: LocalProblem | undefined): ContainerStartFailure => ({
    container: definition.name,
    reason: text,
    portTaken: false,
    ...(onlyHere && { onlyHere }),
  });
  if (PULL_REASON.test(reason)) {
    if (THROTTLED.test(message)) return undefined;
    const problem = findPullProblem(task, pod, definition, { reason, message });
    return fail(`CannotPullContainerError: ${message}`, problem);
  }
  const isCreate = /^CreateContainer(Config)?Error$/.test(reason) && !AWAITS_SECRET.test(message);
  if (!isCreate && !/^(StartError|RunContainerError|ContainerCannotRun)$/.test(reason))
    return undefined;
  const text = `Cannot${isCreate ? 'Create' : 'Start'}ContainerError: Error response from daemon: ${message}`;
  if (EXEC_FORMAT.test(message)) return fail(text, describePlatformProblem(task, definition));
  if (DEFINITION_ERROR.test(message) && !NODE_ERROR.test(message.replace(/".*"/s, '')))
    return fail(
      text,
      findLocalCause(definition.name, { ...MISSING_PROGRAM, logTail: [message] }, task),
    );
  return fail(text, {
    text: `The cluster cannot run container ${definition.name}: ${message}`,
    hint: 'Check the events of the namespace with "kubectl get events", and deploy again.',
  });
}

/** A pod only prefers the task's architecture, and the Role cannot read that of its node. */
export function describePlatformProblem(
  task: ContainerTask,
  { name, image }: ContainerDefinition,
): LocalProblem {
  const platform = getTaskPlatform(task);
  return {
    text: `The image of container ${name} does not run on the architecture of its node, which may differ from the task's (${platform})`,
    hint: `Use an image that supports the cluster's nodes: --image ${image}=<image>.`,
  };
}

/** Returns undefined if the pull would also fail on ECS. */
function findPullProblem(
  task: ContainerTask,
  pod: V1Pod,
  definition: ContainerDefinition,
  { reason, message }: { readonly reason: string; readonly message: string },
): LocalProblem | undefined {
  const { image: declared, unread } = definition;
  const { source, name: image } = selectImage(task, definition);
  const replace = `replace the image with --image ${declared}=<image>.`;
  const text = `The cluster cannot pull image ${image}: ${message}`;
  if (source === 'built')
    return {
      text,
      hint: `Set --registry to a registry that the nodes can pull from, or ${replace}`,
    };
  if (reason === 'InvalidImageName') return undefined;
  switch (classifyPullError(image, message)) {
    case 'not-found':
      return undefined;
    case 'platform':
      return describePlatformProblem(task, definition);
    case 'private-ecr':
      return {
        text: `Image ${image} is in a private ECR registry, and the cluster cannot pull it`,
        hint: `Give the nodes access to the registry, or ${replace}`,
      };
    case 'denied':
      if (!unread.includes('repositoryCredentials') && !pod.spec?.imagePullSecrets?.length)
        return undefined;
      return {
        text: `Image ${image} cannot be pulled with the credentials of the cluster`,
        hint: `Add an image pull secret to the namespace's default service account, or ${replace}`,
      };
    default:
      return {
        text,
        hint: `Check the nodes' disks and their connection to the registry, or ${replace}`,
      };
  }
}
