import type { V1ContainerStatus, V1Pod } from '@kubernetes/client-node';
import type { PodWatch } from '../client/cluster.ts';
import { toDnsLabel } from '../names.ts';

/** @param container - the name in the task definition */
export function findStatus(
  pod: V1Pod | undefined,
  container: string,
): V1ContainerStatus | undefined {
  const name = toDnsLabel(container);
  return pod?.status?.containerStatuses?.find((status) => status.name === name);
}

/** The kubelet also reports these as terminated, although no process of theirs has exited. */
const NEVER_RAN = /^(StartError|ContainerCannotRun|ContainerStatusUnknown)$/;

export function hasStarted(pod: V1Pod | undefined, container: string): boolean {
  const { running, terminated } = findStatus(pod, container)?.state ?? {};
  return terminated === undefined
    ? running !== undefined
    : !NEVER_RAN.test(terminated.reason ?? '');
}

export function hasExited(pod: V1Pod | undefined, container: string): boolean {
  return findStatus(pod, container)?.state?.terminated !== undefined;
}

/** Whether the kubelet has got past the pull of a container's image. */
export function hasImage(pod: V1Pod, container: string): boolean {
  const { running, terminated, waiting } = findStatus(pod, container)?.state ?? {};
  return (
    (running ?? terminated) !== undefined ||
    /ContainerError$|ConfigError$/.test(waiting?.reason ?? '')
  );
}

/** Returns false if the time runs out or the signal aborts first. */
export async function waitForPod(
  pods: PodWatch,
  name: string,
  test: (pod: V1Pod | undefined) => boolean,
  signal: AbortSignal,
  limitMs?: number,
): Promise<boolean> {
  const limit = new AbortController();
  const timer =
    limitMs === undefined ? undefined : setTimeout(() => limit.abort(), limitMs).unref();
  const either = AbortSignal.any([signal, limit.signal]);
  try {
    return await pods.waitFor(name, (pod) => test(pod) || undefined, either);
  } catch (error) {
    if (either.aborted) return false;
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
