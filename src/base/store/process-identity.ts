import { hostname } from 'node:os';
import { isErrno, readFileIfExists } from './files.ts';

/** Identifies a process even after its PID is reused. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Clock ticks since boot, from `/proc/<pid>/stat`. Null on systems without it. */
  readonly startTime: string | null;
  readonly host: string;
}

export function identifyProcess(): ProcessIdentity {
  const stat = readProcessStat(process.pid);
  return { pid: process.pid, startTime: stat?.startTime ?? null, host: hostname() };
}

/** True if the PID is unused, reused or a zombie. A process on another host counts as running. */
export function hasProcessExited({ pid, startTime, host }: ProcessIdentity): boolean {
  if (host !== hostname()) return false;
  if (!pidExists(pid)) return true;
  const stat = readProcessStat(pid);
  if (stat === undefined) return false;
  return stat.state === 'Z' || (startTime !== null && startTime !== stat.startTime);
}

function pidExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    if (isErrno(error, 'ESRCH')) return false;
    if (isErrno(error, 'EPERM')) return true; // owned by another user
    throw error;
  }
}

/** Fields 3 and 22 of `/proc/<pid>/stat` (proc_pid_stat(5)). */
function readProcessStat(pid: number): { state: string; startTime: string } | undefined {
  const text = readFileIfExists(`/proc/${pid}/stat`);
  if (text === undefined) return undefined;
  // Field 2 is the program name in parentheses, and may itself contain spaces and parentheses.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const [state, startTime] = [fields[0], fields[19]];
  return state === undefined || startTime === undefined ? undefined : { state, startTime };
}
