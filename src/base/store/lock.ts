import { renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isObject, SECOND_MS, UserError } from '../common/index.ts';
import { join } from '../host/index.ts';
import {
  createStateDirectory,
  FILE_MODE,
  isErrno,
  readFileIfExists,
  retryWhileBusy,
  toTemporaryPath,
} from './files.ts';
import { hasProcessExited, identifyProcess, type ProcessIdentity } from './process-identity.ts';

/** Content of the `lock` file. */
export interface LockHolder extends ProcessIdentity {
  readonly command: string; // `deploy stack.yml`
  readonly since: string; // RFC 3339, system time
  /** Unique to this acquisition. */
  readonly token: string;
}

export interface LockRequest {
  /** Shown to commands that wait for the lock. */
  readonly command: string;
  /** Wall-clock time to wait. With 0, a held lock fails immediately. */
  readonly timeoutMs: number;
  /** Set for a one-off task, for which a watch pauses its observation period. */
  readonly isTask?: boolean | undefined;
  /** Called once if another process holds the lock. */
  onWait?(holder: LockHolder): void;
}

/** Releases the lock. Idempotent. */
export type Unlock = () => void;

export interface HeldLock {
  readonly token: string;
  readonly unlock: Unlock;
}

const POLL_MS = 50;
/** Exists while a one-off task waits for the lock, and until it releases it. */
const TASK_FILE = 'task-waiting';
/** An unreadable lock file of this age was left by a process killed while writing it. */
const ABANDONED_MS = 2_000;

/**
 * Acquires the lock, creating the state directory if needed. Waits for a running owner, and takes
 * over from one that has exited.
 *
 * @throws UserError `StateLocked` on timeout
 */
export async function acquireFileLock(dir: string, request: LockRequest): Promise<HeldLock> {
  createStateDirectory(dir);
  if (!request.isTask) return waitForLock(dir, request);
  const [path, task] = [join(dir, TASK_FILE), createHolder(request.command)];
  writeFileSync(path, JSON.stringify(task), { mode: FILE_MODE });
  const withdraw = toHeldLock(path, task.token).unlock;
  try {
    const { token, unlock } = await waitForLock(dir, request);
    return {
      token,
      unlock() {
        unlock();
        withdraw();
      },
    };
  } catch (error) {
    withdraw();
    throw error;
  }
}

export function hasWaitingTask(dir: string): boolean {
  const task = readHolder(join(dir, TASK_FILE));
  return task !== undefined && !hasProcessExited(task);
}

async function waitForLock(dir: string, request: LockRequest): Promise<HeldLock> {
  const path = join(dir, 'lock');
  const startedSeconds = process.uptime();
  let hasNotified = false;
  for (;;) {
    const candidate = createHolder(request.command);
    if (createExclusively(path, candidate) || takeOver(path, candidate))
      return toHeldLock(path, candidate.token);
    const holder = readHolder(path);
    const leftMs = request.timeoutMs - (process.uptime() - startedSeconds) * SECOND_MS;
    if (leftMs <= 0) throw createTimeoutError(path, holder);
    if (holder !== undefined && !hasNotified) {
      request.onWait?.(holder);
      hasNotified = true;
    }
    await sleep(Math.min(POLL_MS, leftMs));
  }
}

/** Detects a lock file that was removed or replaced externally. */
export function isHeld(dir: string, token: string): boolean {
  return readHolder(join(dir, 'lock'))?.token === token;
}

function createHolder(command: string): LockHolder {
  const since = new Date().toISOString();
  return { ...identifyProcess(), command, since, token: String(Math.random()) };
}

function toHeldLock(path: string, token: string): HeldLock {
  const unlock = () => {
    if (readHolder(path)?.token === token) rmSync(path, { force: true });
  };
  return { token, unlock };
}

function createExclusively(path: string, content: LockHolder): boolean {
  try {
    retryWhileBusy(() =>
      writeFileSync(path, JSON.stringify(content), { flag: 'wx', mode: FILE_MODE }),
    );
    return true;
  } catch (error) {
    if (isErrno(error, 'EEXIST')) return false;
    throw error;
  }
}

/**
 * Replaces the lock of an owner that has exited. Two commands may find the same stale lock, so it
 * is replaced only while holding `lock.claim`, after checking again that it is stale.
 */
function takeOver(path: string, candidate: LockHolder): boolean {
  if (!isAbandoned(path)) return false;
  const claim = `${path}.claim`;
  if (isAbandoned(claim)) rmSync(claim, { force: true });
  if (!createExclusively(claim, candidate)) return false;
  try {
    if (!isAbandoned(path)) return false;
    const temporary = toTemporaryPath(path);
    writeFileSync(temporary, JSON.stringify(candidate), { mode: FILE_MODE });
    retryWhileBusy(() => renameSync(temporary, path));
    return true;
  } finally {
    rmSync(claim, { force: true });
  }
}

function isAbandoned(path: string): boolean {
  const holder = readHolder(path);
  if (holder !== undefined) return hasProcessExited(holder);
  // The file is missing, or its writer has created it but not yet written to it.
  const stats = retryWhileBusy(() => statSync(path, { throwIfNoEntry: false }));
  return stats !== undefined && Date.now() - stats.mtimeMs > ABANDONED_MS;
}

function readHolder(path: string): LockHolder | undefined {
  const text = readFileIfExists(path);
  if (text === undefined) return undefined;
  try {
    const content: unknown = JSON.parse(text);
    return isHolder(content) ? content : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined; // not written yet
    throw error;
  }
}

function isHolder(value: unknown): value is LockHolder {
  if (!isObject(value)) return false;
  const { pid, startTime } = value;
  const texts = [value['host'], value['command'], value['since'], value['token']];
  return (
    typeof pid === 'number' &&
    (startTime === null || typeof startTime === 'string') &&
    texts.every((text) => typeof text === 'string')
  );
}

function createTimeoutError(path: string, holder: LockHolder | undefined): UserError {
  const owner =
    holder === undefined
      ? 'another command'
      : `"${holder.command}" (pid ${holder.pid} on ${holder.host}, since ${holder.since})`;
  const staleHint = `If that command is no longer running, delete ${path}.`;
  return new UserError('StateLocked', `The state directory is in use by ${owner}`, {
    hint: `Increase --lock-timeout, or use another --state-dir. ${staleHint}`,
  });
}
