import type { ContainerStartError, TrackedTask } from '../../containers/index.ts';
import { createContainer, removeContainer } from '../client/containers.ts';
import { type DaemonError, isConnectionLost, parseDaemonError } from '../client/errors.ts';
import type { DockerContext } from '../context.ts';
import type { CreateContainerRequest } from './create-request.ts';
import { attachStdout } from './follow-output.ts';
import { getRefusedDefaults, type PlatformDefault } from './platform-defaults.ts';

/** The ECS error name for the step that failed (ECS rules 6.82, 6.84). */
export type StartErrorName = 'CannotCreateContainerError' | 'CannotStartContainerError';

export type StartErrorMapper = (
  error: StartErrorName,
  cause: DaemonError,
) => ContainerStartError | Promise<ContainerStartError>;

/**
 * Creates and starts a container. If the daemon refuses one of `defaults`, tries again without it.
 *
 * @throws ContainerStartError, or AbortError if the command is exiting
 */
export async function createAndStart(
  context: DockerContext,
  tracked: TrackedTask,
  request: CreateContainerRequest,
  defaults: readonly PlatformDefault[],
  mapError: StartErrorMapper,
): Promise<void> {
  const refused = getRefusedDefaults(context.daemon);
  const applied = defaults.filter((one) => !refused.has(one));
  const HostConfig = defaults.reduce(
    (config, one) => (refused.has(one) ? one.omit : one.apply)?.(config) ?? config,
    request.HostConfig ?? {},
  );
  let rejected: PlatformDefault | undefined;
  try {
    await createAndStartOnce(context, tracked, { ...request, HostConfig }, (error, cause) => {
      rejected = applied.find(({ refusal }) => refusal?.test(cause.message));
      return mapError(error, cause);
    });
  } catch (error) {
    if (rejected === undefined) throw error;
    refused.add(rejected);
    await removeContainer(context.daemon, request.name, tracked.closing);
    return createAndStart(context, tracked, request, defaults, mapError);
  }
  for (const { assumption: text } of defaults.filter((one) => !applied.includes(one))) {
    if (text) context.emit(tracked.env, { type: 'assumed', task: tracked.task.spec.task, text });
  }
}

/** Writes journal entries before and after creation. */
async function createAndStartOnce(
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
  const start = async (): Promise<void> => {
    const output = await attachStdout(context, tracked, request);
    await context.daemon.docker.getContainer(request.name).start();
    output?.onStarted();
  };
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
    // Podman reports a name conflict with status 500.
    const isNameTaken = cause.status === 409 || /that name is already in use/.test(cause.message);
    if (!isNameTaken) throw await mapError('CannotCreateContainerError', cause);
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
