import { memoizeWeakly } from '../../../base/common/index.ts';
import type { TrackedTask } from '../../containers/index.ts';
import { LABEL, toContainerName } from '../../containers/index.ts';
import { copyOutput } from '../client/attach.ts';
import { streamOutput } from '../client/output.ts';
import type { DockerContext } from '../context.ts';
import type { CreateContainerRequest } from './create-request.ts';

const getOpenOutputs = memoizeWeakly((_: TrackedTask): Promise<unknown>[] => []);

export async function followOutput(
  { daemon, home, values, onOutput, selectStdout }: DockerContext,
  tracked: TrackedTask,
  container: string,
  fromStart: boolean,
): Promise<void> {
  if (onOutput === undefined) return;
  const { task, owner } = tracked.task.spec;
  if (fromStart && selectStdout?.({ task, container })) return; // `attachStdout` has both streams.
  const dockerName = toContainerName(home, task, container);
  const mask = (text: string): string => values.mask?.(text, true) ?? text;
  await streamOutput(daemon, dockerName, {
    fromStart,
    closing: tracked.closing,
    onLine: (text) => onOutput({ task, container, text: mask(text) }),
    ...(owner === null && {
      onErrorLine: (text) => onOutput({ task, container, text: mask(text), isError: true }),
      onOpen: (ended) => getOpenOutputs(tracked).push(ended),
    }),
  });
}

/** Call this before the container starts. The daemon's log has only text, so it cannot serve instead. */
export async function attachStdout(
  { daemon, values, onOutput, selectStdout }: DockerContext,
  tracked: TrackedTask,
  { name, Labels }: CreateContainerRequest,
): Promise<{ onStarted(): void } | undefined> {
  const container = Labels?.[LABEL.container];
  const { task } = tracked.task.spec;
  const target = container && selectStdout?.({ task, container });
  if (!target) return undefined;
  const onErrorLine = (text: string): void =>
    onOutput?.({ task, container, text: values.mask?.(text, true) ?? text, isError: true });
  const { ended } = await copyOutput(daemon, name, target, onErrorLine, tracked.closing);
  ended.catch(() => undefined); // `drainOutput` reports the error, unless the start fails.
  return { onStarted: () => getOpenOutputs(tracked).push(ended) };
}

/** The output of a one-off task is its result, so its stopped containers stay until all of it is read. */
export async function drainOutput(tracked: TrackedTask): Promise<void> {
  if (tracked.task.spec.owner !== null) return;
  await Promise.all(tracked.starts.values());
  await Promise.all(getOpenOutputs(tracked));
}
