import type { V1Pod, V1Secret } from '@kubernetes/client-node';
import { SECOND_MS } from '../../../base/common/index.ts';
import {
  type BackingCoordinator,
  BackingError,
  ContainerStartError,
  createStartError,
  getContainerDefinition,
  requireHostPorts,
  requireValues,
  resolveDependencies,
  type TaskBacking,
  TaskInterruptedError,
  type TrackedTask,
} from '../../containers/index.ts';
import { describeRejection, findClusterProblem } from '../cluster-problems.ts';
import type { EngineContext } from '../context.ts';
import { toPodName } from '../names.ts';
import { buildGate, buildPod } from '../pods/spec.ts';
import { redactFailure } from './exits.ts';
import { findStatus, hasImage, waitForPod } from './pod-status.ts';
import { findStartFailure } from './start-failures.ts';

/** A pod that the watch does not show by then has been deleted. */
const WATCH_LIMIT_MS = 60 * SECOND_MS;
/** On its own, the kubelet looks for a missing Secret again after 10 s or more. */
const TOUCH_DELAYS_MS = [2_000, 4_000, 0];
const TOUCHED = 'overcast-cfn.touched';

/**
 * Creates the pod, or continues with that of a killed command, and waits for its images. Containers
 * without dependencies start meanwhile, and are reported when the lifecycle starts them.
 */
export async function prepareTask(
  context: EngineContext,
  coordinator: BackingCoordinator,
  tracked: TrackedTask,
): Promise<void> {
  const { task, env, closing } = tracked;
  const { cluster, home, pods } = context;
  const { containers } = task.spec;
  const signal = AbortSignal.any([tracked.ending.signal, closing]);
  if (task.spec.hostCount === undefined) requireHostPorts(tracked);
  for (const definition of containers) requireValues(context, tracked, definition);
  const backing = await prepareBacking(coordinator, tracked);
  if (backing === undefined || signal.aborted) return;
  const getValues = requireValues.bind(null, context, tracked);
  const built = buildPod({ home, env, task, backing, getValues });
  const name = toPodName(home, task.spec.task);
  const pod = pods.find(name) ?? (await cluster.create('pods', built.pod).catch(rejectTask));
  if (built.secret !== undefined) await createSecret(context, pod, built.secret);
  await waitForPod(pods, name, (found) => found !== undefined, closing, WATCH_LIMIT_MS);
  const findFailure = (found: V1Pod) =>
    containers
      .filter((one) => !hasImage(found, one.name))
      .map((one) => findStartFailure(task, found, one))
      .find(Boolean);
  const isSettled = (found: V1Pod | undefined) =>
    found === undefined ||
    findFailure(found) !== undefined ||
    containers.every((one) => hasImage(found, one.name));
  if (!(await waitForPod(pods, name, isSettled, signal))) return;
  const current = pods.find(name);
  const problem = findClusterProblem(current ?? pod, current === undefined);
  if (problem !== undefined) throw new TaskInterruptedError(problem);
  const failure = current && findFailure(current);
  if (failure !== undefined) throw new ContainerStartError(redactFailure(context, task, failure));
  const unavailable = [...backing.unavailable, ...built.unavailable];
  const replaced = containers.flatMap((one) => {
    const { isReplaced, shownImage } = getValues(one);
    return isReplaced ? [`Image ${one.image} is replaced with ${shownImage} (--image)`] : [];
  });
  context.emit(env, {
    type: 'prepared',
    task: task.spec.task,
    assumed: [...replaced, ...backing.assumed, ...built.assumed],
    dependencies: resolveDependencies({ ...backing, unavailable }),
  });
}

/** Returns undefined if the task was stopped in the meantime. */
async function prepareBacking(
  coordinator: BackingCoordinator,
  tracked: TrackedTask,
): Promise<TaskBacking | undefined> {
  try {
    return await coordinator.prepare(tracked);
  } catch (error) {
    if (tracked.ending.signal.aborted && (error as Error).name === 'AbortError') return undefined;
    if (!(error instanceof BackingError)) throw error;
    const container = tracked.task.spec.containers[0]?.name ?? '';
    throw createStartError(container, `ResourceInitializationError: ${error.message}`, {
      text: `The cluster cannot run the task's backing services: ${error.message}`,
      hint: 'Check the events of the namespace with "kubectl get events", and deploy again.',
    });
  }
}

/** Opens a container's gate, and changes its pod so that the kubelet notices at once. */
export async function releaseContainer(
  context: EngineContext,
  { task, env, ending, closing }: TrackedTask,
  container: string,
): Promise<void> {
  const { cluster, home, pods } = context;
  const name = toPodName(home, task.spec.task);
  const signal = AbortSignal.any([ending.signal, closing]);
  const isReleased = (found: V1Pod | undefined) =>
    findStatus(found, container)?.state?.waiting?.reason !== 'CreateContainerConfigError';
  const pod = pods.find(name);
  if (pod === undefined || isReleased(pod)) return;
  const gate = buildGate({ home, env, task }, getContainerDefinition(task, container));
  if (gate !== undefined) await createSecret(context, pod, gate);
  for (const delayMs of TOUCH_DELAYS_MS) {
    const metadata = { annotations: { [TOUCHED]: new Date().toISOString() } };
    await cluster.patch('pods', pod, { metadata }).catch(rejectTask);
    if ((await waitForPod(pods, name, isReleased, signal, delayMs)) || signal.aborted) return;
  }
}

/** The cluster deletes the Secret with its pod, whoever deletes that. */
async function createSecret({ cluster }: EngineContext, pod: V1Pod, secret: V1Secret) {
  const { name = '', uid = '' } = pod.metadata ?? {};
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name, uid }];
  const metadata = { ...secret.metadata, ownerReferences };
  await cluster.create('secrets', { ...secret, metadata }).catch(rejectTask);
}

function rejectTask(error: unknown): never {
  const problem = describeRejection(error);
  throw problem === undefined ? error : new TaskInterruptedError(problem);
}
