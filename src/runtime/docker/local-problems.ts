import type { LocalProblem } from '../../aws/task-runtime/index.ts';
import { classifyPullError, parsePortConflict } from '../containers/index.ts';
import type { DaemonError } from './client/errors.ts';

/**
 * Returns undefined if the pull would also fail on ECS: a public registry lacks the image or denies
 * anonymous access. Any other failure is due to the local network, disk or credentials.
 *
 * @param isAnonymous - whether both this pull and the one by ECS use no credentials
 */
export function findLocalPullProblem(
  image: string,
  { status, message }: DaemonError,
  isAnonymous: boolean,
): LocalProblem | undefined {
  const cause = classifyPullError(image, message);
  if (cause === 'private-ecr') {
    const text = `Image ${image} is in a private ECR registry and is not available locally`;
    return { text, hint: `Build or pull the image, or replace it with --image ${image}=<image>.` };
  }
  if (cause === 'storage') return describeDaemonProblem(message);
  if (cause === 'denied') return isAnonymous ? undefined : describeLoginProblem(image);
  if (cause === 'not-found') return undefined;
  if (cause === 'other' && status === 400) return undefined; // invalid image reference
  const text = `This machine cannot pull image ${image}: ${message}`;
  return {
    text,
    hint: `Check the connection to the registry, or replace the image with --image ${image}=<image>.`,
  };
}

function describeLoginProblem(image: string): LocalProblem {
  const text = `Image ${image} cannot be pulled with the credentials on this machine`;
  const hint = `Log in to the registry, pull the image manually, or replace it with --image ${image}=<image>.`;
  return { text, hint };
}

/** The pull succeeded, but the daemon does not have the image. */
export function describeMissingImage(image: string): LocalProblem {
  const text = `Image ${image} was pulled but is missing from the local Docker daemon`;
  return { text, hint: `Run "docker pull", or replace the image with --image ${image}=<image>.` };
}

/** Failures of the local file system, network or cgroups. */
const HOST_ERROR =
  /no space left on device|iptables failed|non-overlapping|no available IPv4|cgroup|is already in use by container/i;
/** A container's limits cannot exceed those of the daemon. */
const RLIMIT_ERROR = /setting rlimits?\b.*operation not permitted/i;
/** The second message comes from rootless Docker, the third from Windows, the last from Docker Desktop. */
const BIND_ERROR =
  /cannot assign requested address|cannot expose privileged port|forbidden by its access permissions|ports are not available/i;

export function findLocalStartProblem({ message }: DaemonError): LocalProblem | undefined {
  if (BIND_ERROR.test(message) && parsePortConflict({ message }) === undefined) {
    const text = `A port cannot be published on this machine: ${message}`;
    const hint =
      'Set --publish to an address of this machine, and use a port that your user is allowed to bind.';
    return { text, hint };
  }
  if (/link is not supported/i.test(message)) {
    const text = 'Podman does not support links between containers';
    return {
      text,
      hint: 'Set DOCKER_HOST to a Docker daemon, or use --runtime simulation, which does not run the container.',
    };
  }
  if (RLIMIT_ERROR.test(message)) {
    const hint =
      'Raise the limits of the Docker daemon, such as LimitNOFILE in its service definition.';
    return { ...describeDaemonProblem(message), hint };
  }
  return HOST_ERROR.test(message) ? describeDaemonProblem(message) : undefined;
}

/** The pause container is not part of the task definition, so any failure of it is local. */
export function describePauseProblem(error: DaemonError): LocalProblem {
  return findLocalStartProblem(error) ?? describeDaemonProblem(error.message);
}

function describeDaemonProblem(message: string): LocalProblem {
  const text = `The local Docker daemon cannot run the container: ${message}`;
  return {
    text,
    hint: 'Free up Docker resources. Check "docker info" and the daemon log for details.',
  };
}
