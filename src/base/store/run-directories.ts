// Names temporary directories after their process, so that a later command can tell what a killed one left.

import { existsSync, lstatSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { nextString, seedRandom } from '../common/index.ts';
import { hasProcessExited, identifyProcess } from './process-identity.ts';

const PREFIX = 'overcast-cfn-';
/** The scope of the process ID, the ID, the start time if it is known, and a random part. */
const RUN_NAME = /^overcast-cfn-(run[\da-f]{10})-(\d+)-(\d*)-\w+$/;
const PID_NAMESPACE = '/proc/self/ns/pid';

let own: { readonly scope: string; readonly prefix: string } | undefined;

/** Containers can share a host name and a Docker daemon, and still not see each other's processes. */
function identifyRun(): NonNullable<typeof own> {
  if (own !== undefined) return own;
  const { pid, startTime, host } = identifyProcess();
  const namespace =
    existsSync(PID_NAMESPACE) && process.platform === 'linux' ? readlinkSync(PID_NAMESPACE) : '';
  const scope = `run${nextString(seedRandom(`${host} ${namespace}`), 10, '0123456789abcdef')}`;
  own = { scope, prefix: `${PREFIX}${scope}-${pid}-${startTime ?? ''}-` };
  return own;
}

/** Returns the start of the name of each temporary directory of this process. */
export function getRunPrefix(): string {
  return identifyRun().prefix;
}

/**
 * Says whether the process of a temporary directory has ended. One on another machine counts as running.
 *
 * @returns undefined for any other directory
 */
export function findRunStatus(directory: string): 'running' | 'ended' | undefined {
  const [, scope, pid, startTime] = RUN_NAME.exec(basename(directory)) ?? [];
  if (scope === undefined) return undefined;
  const owner = { pid: Number(pid), startTime: startTime || null, host: hostname() };
  return scope === identifyRun().scope && hasProcessExited(owner) ? 'ended' : 'running';
}

/** Removes the temporary directories of this user's killed commands. */
export function removeAbandonedDirectories(): void {
  const parent = tmpdir();
  for (const name of existsSync(parent) ? readdirSync(parent) : []) {
    if (findRunStatus(name) !== 'ended') continue;
    const path = join(parent, name);
    if (lstatSync(path, { throwIfNoEntry: false })?.uid === (process.getuid?.() ?? 0))
      rmSync(path, { recursive: true, force: true });
  }
}
