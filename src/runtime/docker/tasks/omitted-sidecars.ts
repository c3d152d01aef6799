// Lets a task run without a sidecar that this machine cannot pull.

import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { memoizeWeakly } from '../../../base/common/index.ts';
import {
  ContainerStartError,
  type ContainerTask,
  getContainerDefinition,
  type ResolvedContainerValues,
  type TrackedTask,
  type UnavailableDependency,
} from '../../containers/index.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import type { DockerContext } from '../context.ts';
import { PAUSE_COMMAND } from '../pause-image.ts';
import type { CreateContainerRequest } from './create-request.ts';
import { ensureImage, type PreparedImage } from './images.ts';

/** A replacement task does not wait for the same pull again. */
const getUnpulled = memoizeWeakly((_: DockerDaemon) => new Set<string>());

/** Like `ensureImage`. A pull that fails on AWS too still fails the task. */
export async function ensureImageOrOmit(
  context: DockerContext,
  tracked: TrackedTask,
  definition: ContainerDefinition,
  values: ResolvedContainerValues,
): Promise<PreparedImage | 'omitted' | undefined> {
  const unpulled = getUnpulled(context.daemon);
  const isOptional = tracked.task.local?.[definition.name]?.isSidecar === true;
  if (isOptional && unpulled.has(values.image)) return 'omitted';
  try {
    return await ensureImage(context, tracked, definition, values);
  } catch (error) {
    if (!isOptional || !(error instanceof ContainerStartError) || !error.failure.onlyHere)
      throw error;
    unpulled.add(values.image);

    return 'omitted';
  }
}

export function describeOmittedSidecar(task: ContainerTask, name: string): UnavailableDependency {
  return {
    name: `the container ${name}`,
    reason: 'this machine cannot pull its image',
    hint: `Pull that image, or replace it with --image ${name}=<image>.`,
    omittedContainer: name,
    // A container that runs first can provide any file.
    ...(isAwaitedToExit(task, name) ? { canPreventStart: true } : { isRemote: true }),
  };
}

/** An idle container holds the sidecar's name and volumes, which other containers can refer to. */
export function toIdleRequest({
  Entrypoint,
  Cmd,
  User,
  WorkingDir,
  Healthcheck,
  Env,
  ...request
}: CreateContainerRequest): CreateContainerRequest {
  return { ...request, Entrypoint: [PAUSE_COMMAND] };
}

/** Meets the conditions that the other containers wait for. */
export function releaseDependents(
  context: DockerContext,
  { env, task }: TrackedTask,
  container: string,
): void {
  const common = { task: task.spec.task, container };
  if (getContainerDefinition(task, container).healthCheck)
    context.emit(env, { type: 'container-health', ...common, status: 'HEALTHY', output: '' });
  const exit = { exitCode: 0, outOfMemory: false, logTail: [], isFinal: true } as const;
  if (isAwaitedToExit(task, container))
    context.emit(env, { type: 'container-ended', ...common, ...exit });
}

function isAwaitedToExit({ spec }: ContainerTask, name: string): boolean {
  return spec.containers
    .flatMap(({ dependsOn }) => dependsOn)
    .some(
      ({ containerName, condition }) =>
        containerName === name && ['COMPLETE', 'SUCCESS'].includes(condition),
    );
}
