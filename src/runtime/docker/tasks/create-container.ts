import type { ContainerStartError, TrackedTask } from '../../containers/index.ts';
import { createContainer, removeContainer } from '../client/containers.ts';
import { type DaemonError, isConnectionLost, parseDaemonError } from '../client/errors.ts';
import type { DockerContext } from '../context.ts';
import type { CreateContainerRequest } from './create-request.ts';

/** The ECS error name for the step that failed (ECS rules 6.82, 6.84). */
export type StartErrorName = 'CannotCreateContainerError' | 'CannotStartContainerError';

export type StartErrorMapper = (
  error: StartErrorName,
  cause: DaemonError,
) => ContainerStartError | Promise<ContainerStartError>;

/**
 * Creates and starts a container, with journal entries before and after creation.
 *
 * @throws ContainerStartError, or AbortError if the command is exiting
 */
export async function createAndStart(
  context: DockerContext,
  tracked: TrackedTask,
  request: CreateContainerRequest,
  mapError: StartErrorMapper,
): Promise<void> {
  const { task } = tracked.task.spec;
  const { closing } = tracked;
  closing.throwIfAborted();
  context.journal({ type: 'create', container: request.name, task });
  await createOrReplace(context, closing, request, mapError);
  closing.throwIfAborted();
  context.journal({ type: 'created', container: request.name, task });
  const start = () => context.daemon.docker.getContainer(request.name).start();
  await runStartStep('CannotStartContainerError', mapError, start);
}

/** Replaces a container of the same name, which a killed command must have left behind. */
async function createOrReplace(
  { daemon }: DockerContext,
  closing: AbortSignal,
  request: CreateContainerRequest,
  mapError: StartErrorMapper,
): Promise<void> {
  const create = () => createContainer(daemon, request);
  try {
    return await create();
  } catch (error) {
    if (isConnectionLost(error)) throw error;
    const cause = parseDaemonError(error);
    if (cause.status !== 409) throw await mapError('CannotCreateContainerError', cause);
  }
  await removeContainer(daemon, request.name, closing);
  closing.throwIfAborted();
  await runStartStep('CannotCreateContainerError', mapError, create);
}

/** Maps a daemon rejection to a start failure. A lost connection is rethrown unchanged. */
export async function runStartStep(
  error: StartErrorName,
  mapError: StartErrorMapper,
  step: () => Promise<unknown>,
): Promise<void> {
  try {
    await step();
  } catch (cause) {
    throw isConnectionLost(cause) ? cause : await mapError(error, parseDaemonError(cause));
  }
}
