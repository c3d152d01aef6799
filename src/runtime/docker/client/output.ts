import { PassThrough, type Readable } from 'node:stream';
import type { DockerDaemon } from './daemon.ts';
import { parseDaemonError } from './errors.ts';

/** Reads the last lines of a container's interleaved stdout and stderr. */
export async function readLogTail(
  { docker }: DockerDaemon,
  name: string,
  lines: number,
  timestamps = false,
): Promise<readonly string[]> {
  try {
    const options = { stdout: true, stderr: true, tail: lines, follow: false, timestamps } as const;
    const frames = await docker.getContainer(name).logs(options);
    return decodeLines(frames);
  } catch (error) {
    if (isRemoved(error)) return [];
    throw error;
  }
}

/** The container no longer exists or is being removed. */
function isRemoved(error: unknown): boolean {
  const { status } = parseDaemonError(error);
  return status === 404 || status === 409;
}

interface OutputOptions {
  readonly fromStart: boolean;
  /** Limits the earlier lines that `fromStart` includes. */
  readonly tail?: number | undefined;
  readonly closing: AbortSignal;
  onLine(text: string): void;
  /** Receives a promise of the output's end. */
  onOpen?(ended: Promise<unknown>): void;
  /** If set, it receives standard error instead. */
  onErrorLine?(text: string): void;
}

/** Streams output lines until the container exits. It may already have exited. */
export async function streamOutput(
  { docker }: DockerDaemon,
  name: string,
  { fromStart, tail: limit, closing, onLine, onErrorLine, onOpen }: OutputOptions,
): Promise<void> {
  if (closing.aborted) return;
  try {
    const tail = (fromStart ? (limit ?? 'all') : 0) as number; // the dockerode types omit `all`
    const options = { stdout: true, stderr: true, follow: true, tail } as const;
    const frames = (await docker.getContainer(name).logs(options)) as Readable;
    if (closing.aborted) return void frames.destroy();
    onOpen?.(new Promise((resolve) => frames.on('close', resolve)));
    const lines = new PassThrough();
    const errors = onErrorLine ? new PassThrough() : lines;
    docker.modem.demuxStream(frames, lines, errors);
    for (const stream of new Set([lines, errors])) frames.on('end', () => stream.end());
    closing.addEventListener('abort', () => frames.destroy(), { once: true });
    const { createInterface } = process.getBuiltinModule('node:readline'); // not needed in simulations
    createInterface({ input: lines }).on('line', onLine);
    if (onErrorLine) createInterface({ input: errors }).on('line', onErrorLine);
  } catch (error) {
    if (!isRemoved(error)) throw error;
  }
}

/** Without a TTY, each frame has an 8-byte header: stream ID, 3 bytes of padding, and length. */
export function decodeLines(frames: Buffer): readonly string[] {
  const parts: Buffer[] = [];
  for (let offset = 0; offset + 8 <= frames.length;) {
    const length = frames.readUInt32BE(offset + 4);
    parts.push(frames.subarray(offset + 8, offset + 8 + length));
    offset += 8 + length;
  }
  const text = Buffer.concat(parts).toString('utf8').replace(/\r\n/g, '\n').replace(/\n$/, '');
  return text === '' ? [] : text.split('\n');
}
