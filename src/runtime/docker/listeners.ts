import type Docker from 'dockerode';
import { scaleTimeout } from '../../base/common/index.ts';
import type { DockerDaemon } from './client/daemon.ts';

/** A busy daemon needs several seconds to start a command. Without the table, a wrong port looks like a slow start. */
const TIMEOUT_MS = 10_000;

/** Returns an empty string if the table cannot be read, as in an image without `cat`. */
export async function readSocketTable(
  { docker }: DockerDaemon,
  container: string,
  signal: AbortSignal,
): Promise<string> {
  const abortSignal = AbortSignal.any([signal, AbortSignal.timeout(scaleTimeout(TIMEOUT_MS))]);
  const options = {
    Cmd: ['cat', '/proc/net/tcp', '/proc/net/tcp6'],
    AttachStdout: true,
    Tty: true,
    abortSignal,
  };
  try {
    const command = await docker.getContainer(container).exec(options);
    const output = await command.start({ Tty: true, abortSignal } as Docker.ExecStartOptions);
    let text = '';
    for await (const chunk of output) text += String(chunk);
    return text;
  } catch {
    return ''; // the container or daemon is stopping, which is reported elsewhere
  }
}
