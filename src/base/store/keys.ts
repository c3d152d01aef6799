// The private keys of the local certificate authorities lie outside the project, where no build can copy them.

import { existsSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { computeDigest, UserError } from '../common/index.ts';
import {
  createPrivateDirectory,
  getErrno,
  readFileIfExists,
  syncFolder,
  writeAtomically,
} from './files.ts';

const AUTHORITIES = ['ca', 'public'];

/** The certificate names its key, so a state directory keeps it when it is moved or copied. */
export function locateKey(certificate: string): string {
  const base = process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state');
  return join(base, 'overcast-cfn', 'keys', `${computeDigest('sha256', certificate)}.key`);
}

/** @throws UserError if the directory cannot be written */
export function saveKey(path: string, key: string): void {
  try {
    createPrivateDirectory(dirname(path));
    writeAtomically(path, key);
    syncFolder(dirname(path));
  } catch (error) {
    const errno = getErrno(error);
    if (errno === undefined) throw error;
    const message = `Cannot save the key of the local certificate authority in ${dirname(path)}: ${errno}`;
    throw new UserError('NotAvailable', message, {
      hint: 'Set XDG_STATE_HOME to a directory that you can write, outside the project.',
    });
  }
}

/** Whether a release before 0.13.0 may have left a key in a state directory. */
export function hasOldKeys(stateDir: string): boolean {
  return AUTHORITIES.some((name) => existsSync(join(stateDir, 'tls', `${name}.key`)));
}

/** With `--state-dir .`, the directory `tls` can be the user's own. */
export function moveOldKeys(stateDir: string): void {
  for (const name of hasOldKeys(stateDir) ? AUTHORITIES : []) {
    const path = join(stateDir, 'tls', name);
    const [certificate, key] = [readFileIfExists(`${path}.pem`), readFileIfExists(`${path}.key`)];
    if (certificate === undefined || key === undefined || !isOwn(certificate)) continue;
    saveKey(locateKey(certificate), key);
    for (const suffix of ['.key', '.key.tmp']) rmSync(path + suffix, { force: true });
  }
}

function isOwn(certificate: string): boolean {
  return Buffer.from(certificate.replace(/-----[^-]+-----/g, ''), 'base64').includes(
    'overcast-cfn local',
  );
}
