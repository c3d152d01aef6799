import type { Readable, Writable } from 'node:stream';
import type { ColorLevel } from '../output/render/index.ts';

export interface TerminalStream {
  write(text: string): void;
  readonly isTTY: boolean;
  readonly columns: number;
  readonly rows: number;
  /** Whether the reader has closed the pipe. */
  readonly isClosed?: boolean;
  /** The stream that this one guards, for our own CI commands and cursor movements. */
  readonly unguarded?: TerminalStream;
}

export type TerminationSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/** The parts of `process` that commands use, so that tests can run them in-process. */
export interface Terminal {
  readonly stdout: TerminalStream;
  readonly stderr: TerminalStream;
  readonly env: { readonly [name: string]: string | undefined };
  /** The file that Node.js started. Without it, printed commands have the plain name. */
  readonly script?: string | undefined;
  readStandardInput(): Promise<string>;
  /** Resolves to whether standard input is redirected, and has data within the time. It consumes none. */
  hasInput?(timeoutMs: number): Promise<boolean>;
  /** Whether standard input is the pipe of a shell. */
  isPiped?(): boolean;
  /** The underlying streams, for a command that passes bytes through. */
  getStreams(): { stdin: Readable & { isTTY?: boolean }; stdout: Writable; stderr: Writable };
  /** Wall-clock time, used to throttle redraws. */
  nowMs(): number;
  /** @returns a function that removes the handler */
  onSignal(signal: TerminationSignal, handler: () => void): () => void;
  /** Exits immediately. */
  exit(code: number): void;
}

export function createProcessTerminal(): Terminal {
  return {
    stdout: wrapStream(process.stdout),
    stderr: wrapStream(process.stderr),
    env: process.env,
    script: process.argv[1],
    async readStandardInput() {
      const { createInputSizeError, decodeText, MAX_INPUT_BYTES, requireDecoded } = await import(
        '../base/common/index.ts'
      );
      const chunks: Buffer[] = [];
      let bytes = 0;
      for await (const chunk of process.stdin) {
        bytes += chunk.length;
        if (bytes > MAX_INPUT_BYTES) throw createInputSizeError('Standard input');
        chunks.push(chunk);
      }
      return requireDecoded(decodeText(Buffer.concat(chunks)), 'standard input');
    },
    hasInput,
    isPiped: () => process.getBuiltinModule('node:fs').fstatSync(0).isFIFO(),
    getStreams: () => process,
    nowMs: Date.now,
    onSignal(signal, handler) {
      process.on(signal, handler);
      return () => process.off(signal, handler);
    },
    exit: (code) => process.exit(code),
  };
}

async function hasInput(timeoutMs: number): Promise<boolean> {
  const { stdin } = process;
  if (stdin.isTTY) return false;
  let timer: NodeJS.Timeout | undefined;
  await new Promise((resolve, reject) => {
    timer = setTimeout(resolve, timeoutMs);
    stdin.once('readable', resolve).once('end', resolve).once('error', reject);
  }).finally(() => clearTimeout(timer));
  // An open pipe would keep the process alive.
  if (stdin.readableLength === 0) stdin.destroy();
  return stdin.readableLength > 0;
}

/**
 * If the reader closes the pipe (`| head`), output is discarded and the command continues, so that
 * a deployment is not left half finished.
 */
function wrapStream(stream: NodeJS.WriteStream): TerminalStream {
  let isClosed = false;
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // A terminal that has hung up gives EIO.
    const isGone = error.code === 'EPIPE' || (error.code === 'EIO' && stream.isTTY);
    if (!isGone && stream !== process.stdout) throw error;
    if (!isGone && !isClosed) reportLostOutput(error);
    isClosed = true;
  });
  return {
    write(text) {
      if (!isClosed) stream.write(text);
    },
    get isClosed() {
      return isClosed;
    },
    get isTTY() {
      return stream.isTTY === true;
    },
    get columns() {
      return stream.columns || 80; // 0 if the terminal size is unset
    },
    get rows() {
      return stream.rows || 24;
    },
  };
}

/** For example, the disk is full. The command ends its work, but does not succeed. */
function reportLostOutput({ message }: Error): void {
  process.stderr.write(`error: Cannot write to standard output: ${message}\n`);
  process.once('exit', () => {
    process.exitCode ||= 1;
  });
}

/**
 * FORCE_COLOR takes precedence. Otherwise color needs a TTY and no NO_COLOR (https://no-color.org).
 */
export function detectColorLevel({ isTTY }: TerminalStream, env: Terminal['env']): ColorLevel {
  const forced = env['FORCE_COLOR'];
  if (forced !== undefined) return parseForceColor(forced);
  if (env['NO_COLOR'] || !isTTY || env['TERM'] === 'dumb') return 0;
  return 1;
}

function parseForceColor(forced: string): ColorLevel {
  if (forced === '0' || forced === 'false') return 0;
  return forced === '2' ? 2 : forced === '3' ? 3 : 1;
}
