import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { type Duplex, PassThrough, type Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Exec } from 'dockerode';
import { UserError } from '../../../base/common/index.ts';
import type { ByteSink, CommandStreams } from '../../containers/index.ts';
import type { DockerDaemon } from './daemon.ts';
import { isConnectionLost, parseDaemonError } from './errors.ts';

const EXIT_POLL_MS = 20;
const SIGPIPE_EXIT_CODE = 141;

/** Runs a command in a running container, connected to the streams, and returns its exit code. */
export async function runAttached(
  { docker }: DockerDaemon,
  name: string,
  command: readonly string[],
  streams: CommandStreams,
): Promise<number> {
  const { stdin, stdout, stderr, tty } = streams;
  const exec = await docker.getContainer(name).exec({
    Cmd: [...command],
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    Tty: tty,
  });
  const socket = await exec.start({ hijack: true, stdin: true, Tty: tty });
  if (tty) socket.pipe(stdout, { end: false });
  else docker.modem.demuxStream(socket, stdout, stderr);
  const resize = () =>
    void resizeTerminal(exec, stdout).catch((error: Error) => socket.destroy(error));
  if (tty) {
    stdin.setRawMode?.(true);
    stdout.on('resize', resize);
    resize();
  }
  stdin.pipe(socket);
  try {
    if ((await waitForEnd(socket, stdout)) === 'output-closed') return SIGPIPE_EXIT_CODE;
  } finally {
    stdin.unpipe(socket).pause();
    stdout.off('resize', resize);
    if (tty) stdin.setRawMode?.(false);
    socket.destroy();
  }
  for (;;) {
    const { Running, ExitCode } = await exec.inspect();
    if (!Running && ExitCode !== null) return ExitCode;
    await sleep(EXIT_POLL_MS);
  }
}

/** Copies the output of a container that has not started yet, until it exits. The daemon's log can drop lines when it rotates. */
export async function copyOutput(
  { docker }: DockerDaemon,
  name: string,
  target: ByteSink,
  onErrorLine: (text: string) => void,
  closing: AbortSignal,
): Promise<{ readonly ended: Promise<void> }> {
  const options = { stream: true, stdout: true, stderr: true, hijack: true };
  const socket = (await docker.getContainer(name).attach(options)) as Duplex;
  closing.addEventListener('abort', () => socket.destroy(), { once: true });
  let [pending, written] = [0, Promise.resolve()];
  let failure: Error | undefined;
  const write = (chunk: Buffer): void => {
    socket.pause(); // A slow reader, such as `gzip`, slows the container down.
    pending += 1;
    written = new Promise((resolve) => {
      target.write(chunk, (error) => {
        if (error && !isClosedPipe(error)) failure ??= error;
        pending -= 1;
        if (pending === 0) socket.resume();
        resolve();
      });
    });
  };
  const errors = new PassThrough();
  const lines = createInterface({ input: errors }).on('line', onErrorLine);
  docker.modem.demuxStream(socket, { write } as Writable, errors);
  const copy = async (): Promise<void> => {
    await finished(socket, { writable: false }).finally(() => socket.destroy());
    errors.end();
    await Promise.all([written, once(lines, 'close')]);
    if (failure === undefined) return;
    throw new UserError('NotAvailable', `Cannot write the output of the task: ${failure.message}`, {
      hint: 'The output is incomplete. Free some space, and run the task again.',
    });
  };
  return { ended: copy() };
}

/** A reader such as `head` has got what it wanted. */
function isClosedPipe({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EPIPE' || code === 'ERR_STREAM_DESTROYED';
}

/** The connection is reset if the command exits without reading all of its input. */
function waitForEnd(socket: Duplex, stdout: Writable): Promise<'ended' | 'output-closed'> {
  return new Promise((resolve, reject) => {
    stdout.once('error', () => resolve('output-closed'));
    socket.once('end', () => resolve('ended'));
    socket.on('error', (error) => (isConnectionLost(error) ? resolve('ended') : reject(error)));
  });
}

async function resizeTerminal(exec: Exec, { columns, rows }: CommandStreams['stdout']) {
  if (!columns || !rows) return;
  try {
    await exec.resize({ w: columns, h: rows });
  } catch (error) {
    // The daemon refuses to resize a command that has already exited.
    if (parseDaemonError(error).status === undefined) throw error;
  }
}
