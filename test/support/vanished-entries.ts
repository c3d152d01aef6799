/**
 * Preloaded with `--import`. Each directory under `VANISHED_ROOT` also lists the names in
 * `VANISHED_NAMES`, as if another program had removed them just after the listing. The name of a
 * directory ends with a slash.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';

const { VANISHED_ROOT = '', VANISHED_NAMES = '' } = process.env;
const ENTRIES = VANISHED_NAMES.split(',').map((name) => ({
  name: name.replace('/', ''),
  isFile: () => !name.endsWith('/'),
  isDirectory: () => name.endsWith('/'),
  isSymbolicLink: () => false,
}));

function addEntries(directory, options, listed) {
  const path = resolve(String(directory));
  // The state and the repository have locks.
  if (!path.startsWith(VANISHED_ROOT) || /\.git|\.overcast-cfn/.test(path)) return listed;
  return [...listed, ...(options?.withFileTypes ? ENTRIES : ENTRIES.map(({ name }) => name))];
}

// A CDK app inherits the preload, but is the user's program.
if (!process.env['CDK_OUTDIR']) {
  const { readdirSync } = fs;
  const { readdir } = fs.promises;
  fs.readdirSync = (path, options) => addEntries(path, options, readdirSync(path, options));
  fs.promises.readdir = async (path, options) =>
    addEntries(path, options, await readdir(path, options));
  syncBuiltinESMExports();
}
