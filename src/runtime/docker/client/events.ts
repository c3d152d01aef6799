import type { Readable } from 'node:stream';
import { LABEL, type Labels } from '../../containers/index.ts';
import type { DockerDaemon } from './daemon.ts';

export interface DieEvent {
  readonly id: string;
  readonly exitCode: number;
}

interface ContainerWatcher {
  onEnd(labels: Labels, end: DieEvent): void;
  /** Called when the health status of a container changes. */
  onHealth(labels: Labels): void;
  /** Called when the event stream ends. */
  onClosed(): void;
}

interface ContainerEvent {
  readonly Action: string; // `die`, `health_status: healthy`
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly [name: string]: string } };
}

/** Subscribes to the container events of a state directory. Returns an unsubscribe function. */
export async function watchContainers(
  { docker }: DockerDaemon,
  home: string,
  { onEnd, onHealth, onClosed }: ContainerWatcher,
): Promise<() => void> {
  const label = [`${LABEL.home}=${home}`];
  const events = await docker.getEvents({
    filters: { type: ['container'], event: ['die', 'health_status'], label },
  });
  const stream = events as Readable;
  let rest = '';
  stream.setEncoding('utf8');
  stream.on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter((text) => text.trim() !== '')) {
      const { Action, Actor } = JSON.parse(line) as ContainerEvent;
      const exitCode = Number(Actor.Attributes['exitCode']);
      if (Action === 'die') onEnd(Actor.Attributes, { id: Actor.ID, exitCode });
      else onHealth(Actor.Attributes);
    }
  });
  let isClosed = false;
  const handleClose = () => {
    if (!isClosed) onClosed();
    isClosed = true;
  };
  for (const event of ['end', 'close', 'error']) stream.on(event, handleClose);
  return () => {
    isClosed = true;
    stream.destroy();
  };
}
