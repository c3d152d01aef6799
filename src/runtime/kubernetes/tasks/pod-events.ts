import type { V1Pod } from '@kubernetes/client-node';
import {
  type ContainerDefinition,
  SIGKILL_EXIT_CODE,
  shouldRestart,
} from '../../../aws/task-runtime/index.ts';
import type { EpochMs } from '../../../base/common/index.ts';
import type { NetworkBinding } from '../../../base/events/index.ts';
import type { ContainerExit, ContainerTask, ContainerTaskEvent } from '../../containers/index.ts';
import { findClusterProblem } from '../cluster-problems.ts';
import { toDnsLabel } from '../names.ts';
import { findStatus, hasExited, hasStarted } from './pod-status.ts';
import { findStartFailure } from './start-failures.ts';

/**
 * Lists what a pod's status adds to the state of its task: starts, passed health checks, start
 * failures, and then exits, oldest first. `readPodEvents` adds logs and removes secret values.
 */
export function listPodEvents(task: ContainerTask, pod: V1Pod | undefined): ContainerTaskEvent[] {
  const id = task.spec.task;
  if (pod === undefined) {
    const text = `The pod of task ${id} was deleted`;
    const hint = 'Find out what deletes pods in the namespace, and stop it.';
    return [{ type: 'interrupted', task: id, problem: { text, hint } }];
  }
  const problem = findClusterProblem(pod);
  if (problem !== undefined) return [{ type: 'interrupted', task: id, problem }];
  const select = (status: string) =>
    task.spec.containers.filter(({ name }) => task.containers[name]?.status === status);
  const starting = select('starting');
  const started = starting.filter(({ name }) => hasStarted(pod, name));
  const active = [...select('running'), ...started];
  const getEndMs = ({ name }: ContainerDefinition) =>
    Number(findStatus(pod, name)?.state?.terminated?.finishedAt ?? 0);
  const about = ({ name }: ContainerDefinition) => ({ task: id, container: name });
  return [
    ...started.map(
      (one): ContainerTaskEvent => ({
        type: 'container-started',
        ...about(one),
        bindings: listBindings(pod, one),
      }),
    ),
    ...active
      .filter(({ name }) => hasProbe(pod, name) && findStatus(pod, name)?.ready)
      .filter(({ name }) => task.containers[name]?.healthStatus !== 'HEALTHY')
      .map(
        (one): ContainerTaskEvent => ({
          type: 'container-health',
          ...about(one),
          status: 'HEALTHY',
          output: '',
        }),
      ),
    ...starting.flatMap((one): ContainerTaskEvent[] => {
      const failure = findStartFailure(task, pod, one);
      return failure === undefined ? [] : [{ type: 'start-failed', task: id, ...failure }];
    }),
    ...active
      .filter(({ name }) => hasExited(pod, name))
      .sort((a, b) => getEndMs(a) - getEndMs(b))
      .map(
        (one): ContainerTaskEvent => ({
          type: 'container-ended',
          ...about(one),
          ...toExit(pod, one.name),
          ...describeMissedRestart(pod, one),
          isFinal: true,
        }),
      ),
  ];
}

/** A container whose exit the kubelet has not reported counts as killed. */
export function toExit(pod: V1Pod, container: string): ContainerExit {
  const { exitCode = SIGKILL_EXIT_CODE, reason } =
    findStatus(pod, container)?.state?.terminated ?? {};
  // The reason is also set if the kernel killed only a child process.
  return { exitCode, outOfMemory: reason === 'OOMKilled' && exitCode !== 0, logTail: [] };
}

/** An exit after which ECS would restart the container does not show that the task fails. */
function describeMissedRestart(
  pod: V1Pod,
  definition: ContainerDefinition,
): Pick<ContainerExit, 'onlyHere'> {
  const {
    exitCode = 0,
    startedAt,
    finishedAt,
  } = findStatus(pod, definition.name)?.state?.terminated ?? {};
  if (
    !shouldRestart(
      definition,
      exitCode,
      Number(startedAt) as EpochMs,
      Number(finishedAt) as EpochMs,
    )
  )
    return {};
  const text = `Container ${definition.name} exited with code ${exitCode}. ECS would restart it, but a pod cannot restart only one container`;
  return { onlyHere: { text, hint: 'Run the stack with --runtime docker.' } };
}

function hasProbe(pod: V1Pod, container: string): boolean {
  const name = toDnsLabel(container);
  return pod.spec?.containers.some((one) => one.name === name && one.readinessProbe) === true;
}

function listBindings(pod: V1Pod, { portMappings }: ContainerDefinition): NetworkBinding[] {
  return portMappings.map(({ containerPort, protocol }) => ({
    bindIP: pod.status?.podIP ?? '',
    containerPort,
    hostPort: containerPort,
    protocol,
  }));
}
