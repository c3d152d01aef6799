import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import type { Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { maskOutput, mayNameSecret, selectLongValues } from '../../../base/common/index.ts';
import {
  hasAbortSignal,
  onAbort,
  resolve as resolvePath,
  throwIfAborted,
} from '../../../base/host/index.ts';

export interface OutputPipes {
  /** The descriptors for the standard output and error of a child. */
  readonly ends: readonly number[];
  /** Call it once the child has started. */
  read(): readonly Readable[];
}

export interface CommandOptions {
  readonly directory: string;
  readonly variables: NodeJS.ProcessEnv;
  /** The path of a POSIX shell. @default - the system's shell */
  readonly shell?: string | undefined;
  readonly timeoutMs?: number | undefined;
  /** Also copies the output to standard error. */
  readonly showsOutput?: boolean | undefined;
  /** Stops the command. With a signal, what the command leaves running is stopped too. */
  readonly signal?: AbortSignal;
  readonly pipes?: OutputPipes | undefined;
  /** Receives each line of output, without secrets from the environment. */
  onLine?(text: string): void;
  /** Masks whole secrets first, because a label such as `PASSWORD=` hides only one word. */
  maskKnown?(text: string): string;
}

export interface CommandFailure {
  /** For example, `exit code 1`. */
  readonly reason: string;
  readonly isTimeout: boolean;
  /** The end of the output, without secrets from the environment. */
  readonly lines: readonly string[];
}

interface CommandEnd extends Omit<CommandFailure, 'reason'> {
  /** Undefined if the command succeeded. */
  readonly reason: string | undefined;
  readonly exitCode: number | null;
}

const KEPT_CHARACTERS = 256_000;
/** A build daemon that the command started can keep the output open. */
const CLOSE_WAIT_MS = 500;
const KILL_WAIT_MS = 10_000;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const IS_WINDOWS = process.platform === 'win32';

/** Runs a shell command without input. Returns undefined if it succeeds. */
export async function runShellCommand(
  command: string,
  options: CommandOptions,
): Promise<CommandFailure | undefined> {
  const { reason, isTimeout, lines } = await captureShellCommand(command, options);
  return reason === undefined ? undefined : { reason, isTimeout, lines };
}

export async function captureShellCommand(
  command: string,
  {
    directory,
    variables,
    shell,
    timeoutMs,
    showsOutput,
    signal,
    pipes,
    onLine,
    maskKnown = String,
  }: CommandOptions,
): Promise<CommandEnd> {
  throwIfAborted();
  // In its own process group, the command can be stopped with all that it started.
  const child = spawn(command, {
    cwd: resolvePath(directory),
    env: variables,
    shell: shell ?? true,
    detached: !IS_WINDOWS,
    windowsHide: true,
    stdio: ['ignore', ...(pipes?.ends ?? (['pipe', 'pipe'] as const))],
  });
  const streams = pipes?.read() ?? [child.stdout, child.stderr].filter((one) => one !== null);
  const secrets = listSecretValues(variables);
  const toLines = (text: string): readonly string[] =>
    maskOutput(maskKnown(stripVTControlCharacters(text)), secrets)
      .split(/\r?\n/)
      .filter((line) => line.trim() !== '');
  let output = '';
  for (const stream of streams) {
    if (onLine) forwardLines(stream, toLines, onLine);
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-KEPT_CHARACTERS);
      if (showsOutput) process.stderr.write(text);
    });
  }
  let isTimeout = false;
  const expire = () => {
    isTimeout = true;
    killTree(child);
  };
  const timer = timeoutMs === undefined ? undefined : setTimeout(expire, timeoutMs);
  const stopForwarding = killWithThisProcess(child);
  const kill = (): void => killTree(child);
  signal?.addEventListener('abort', kill);
  if (signal?.aborted) kill();
  const reason = await waitForEnd(child, streams);
  signal?.removeEventListener('abort', kill);
  if (signal) kill();
  clearTimeout(timer);
  stopForwarding();
  throwIfAborted();
  return { reason, isTimeout, exitCode: child.exitCode, lines: toLines(output) };
}

/** Of an endless line, only the end is kept. */
function forwardLines(
  stream: NodeJS.ReadableStream,
  split: (text: string) => readonly string[],
  onLine: (text: string) => void,
): void {
  let rest = '';
  const add = (chunk: string): void => {
    const text = rest + chunk;
    const end = text.lastIndexOf('\n') + 1;
    rest = text.slice(end).slice(-KEPT_CHARACTERS);
    for (const line of split(text.slice(0, end))) onLine(line);
  };
  stream.on('data', add).on('close', () => add('\n'));
}

async function waitForEnd(
  child: ChildProcess,
  streams: readonly Readable[],
): Promise<string | undefined> {
  const closed = streams.map((stream) => new Promise((resolve) => stream.once('close', resolve)));
  const reason = await new Promise<string | undefined>((resolve) => {
    child.once('error', ({ message }) => resolve(message));
    child.once('exit', (status, signal) => {
      if (status === 0) resolve(undefined);
      else resolve(signal === null ? `exit code ${status}` : `signal ${signal}`);
    });
  });
  const timer = setTimeout(() => {
    for (const stream of streams) stream.destroy();
  }, CLOSE_WAIT_MS);
  await Promise.all(closed);
  clearTimeout(timer);
  return reason;
}

/** The terminal's signals do not reach another process group. Returns a function that undoes it. */
function killWithThisProcess(child: ChildProcess): () => void {
  const onExit = () => killTree(child);
  const onSignal = (signal: NodeJS.Signals) => {
    remove();
    killTree(child);
    // A listener replaces the default action, which ends this process. Windows cannot send SIGHUP.
    if (process.listenerCount(signal) === 0)
      process.kill(process.pid, IS_WINDOWS ? 'SIGTERM' : signal);
  };
  const stopListening = onAbort(onExit);
  const remove = () => {
    stopListening();
    process.off('exit', onExit);
    for (const signal of SIGNALS) process.off(signal, onSignal);
  };
  process.on('exit', onExit);
  if (!hasAbortSignal()) for (const signal of SIGNALS) process.prependListener(signal, onSignal);
  return remove;
}

function killTree(child: ChildProcess): void {
  const { pid } = child;
  if (pid === undefined) return;
  if (IS_WINDOWS) return killWindowsTree(child);
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ESRCH' && code !== 'EPERM') throw error; // Both mean that the group has ended.
  }
}

function killWindowsTree(child: ChildProcess): void {
  // Windows soon gives the ID of an ended process to another one.
  if ((child.exitCode ?? child.signalCode) !== null) return;
  const program = `${process.env['SystemRoot']}\\System32\\taskkill.exe`;
  const options = { stdio: 'ignore', timeout: KILL_WAIT_MS, windowsHide: true } as const;
  const { status } = spawnSync(program, ['/pid', String(child.pid), '/t', '/f'], options);
  if (status !== 0) child.kill();
}

function listSecretValues(variables: NodeJS.ProcessEnv): readonly string[] {
  // These two name the working directory, which a stack trace must show.
  const { PWD, OLDPWD, ...others } = variables;
  return selectLongValues(
    Object.entries(others).flatMap(([name, value]) => (mayNameSecret(name) ? value : [])),
  );
}
