// Builds and runs tests: `npm test -- [files or directories] [--except=<file>…] [options of node --test]`.
// Without paths, runs every test that needs only Node.js.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, normalize } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

/** Suites that need an external program. Their files share it, so they run one after another. */
const EXTERNAL = /^test[/\\](ci|clients|docker|kubernetes|sam|browser|terraform)[/\\]/;

const EXCEPT = '--except=';

const args = process.argv.slice(2);
const excluded = args
  .filter((arg) => arg.startsWith(EXCEPT))
  .map((arg) => normalize(arg.slice(EXCEPT.length)));
const options = args.filter((arg) => arg.startsWith('--') && !arg.startsWith(EXCEPT));
const paths = args.filter((arg) => !arg.startsWith('--')).map(normalize);
const files = readdirSync('test', { recursive: true })
  .map((name) => join('test', name))
  .filter((file) => file.endsWith('.test.ts'))
  .filter((file) =>
    paths.length > 0 ? paths.some((path) => file.startsWith(path)) : !EXTERNAL.test(file),
  )
  .filter((file) => !excluded.includes(file))
  .sort();
if (files.length === 0) throw new Error(`No test files match ${paths.join(' ')}`);

execFileSync(process.execPath, ['scripts/build.mjs', '--tests'], { stdio: 'inherit' });

// A process per file would load and warm up the product hundreds of times. There are more shards
// than cores because some tests wait on real timers.
const count = files.some((file) => EXTERNAL.test(file))
  ? 1
  : Math.min(files.length, availableParallelism() + 3, 12);
const directory = mkdtempSync('dist/shards-');
const shards = Array.from({ length: count }, (_, shard) => {
  const imports = files
    .filter((_, index) => index % count === shard)
    .map((file) => pathToFileURL(join('dist/lib', file.replace(/\.ts$/, '.js'))))
    .map((url) => `import ${JSON.stringify(url)};\n`);
  const entry = join(directory, `${shard}.js`);
  writeFileSync(entry, imports.join(''));
  return entry;
});
const { status } = spawnSync(
  process.execPath,
  ['--test', `--test-concurrency=${count}`, ...options, ...shards],
  {
    stdio: 'inherit',
    // Tests use only their own servers, and extra certificates slow down every process they start.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, AWS_EC2_METADATA_DISABLED: 'true' },
  },
);
rmSync(directory, { recursive: true });
process.exitCode = status ?? 1;
