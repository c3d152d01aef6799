import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';

/** Inputs of every step. */
const CONFIGURATION = [
  'package.json',
  'package-lock.json',
  'scripts/build.mjs',
  'tsconfig.json',
  'tsconfig.src.json',
];
/** After a pull, the installed packages can be older than the lock file. Only npm writes this list of them. */
const INSTALLED = 'node_modules/.package-lock.json';

/** Rebuilds the outputs unless the inputs are unchanged since the last successful build. */
export async function runStep(name, inputs, outputs, build) {
  const digest = hashInputs(inputs);
  const stamp = `dist/stamps/${name}`;
  if (existsSync(outputs[0]) && existsSync(stamp) && readFileSync(stamp, 'utf8') === digest) return;
  for (const path of [stamp, ...outputs]) rmSync(path, { recursive: true, force: true });
  await build();
  mkdirSync('dist/stamps', { recursive: true });
  writeFileSync(stamp, digest);
}

/** Returns a digest of the configuration and of the files under the paths. */
function hashInputs(inputs) {
  const hash = createHash('sha256');
  const installed = existsSync(INSTALLED) ? [INSTALLED] : [];
  for (const file of [...CONFIGURATION, ...installed, ...inputs].flatMap(listFiles)) {
    hash.update(file).update(readFileSync(file));
  }
  return hash.digest('hex');
}

function listFiles(path) {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path, { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules')
    .flatMap((entry) => {
      const child = `${path}/${entry.name}`;
      return entry.isFile() ? child : listFiles(child);
    });
}

export async function runNode(...args) {
  const [code] = await once(spawn(process.execPath, args, { stdio: 'inherit' }), 'exit');
  if (code !== 0) throw new Error(`${args.join(' ')} exited with code ${code}`);
}
