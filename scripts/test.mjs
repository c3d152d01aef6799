// Builds and runs tests: `npm test -- [files or directories] [--except=<file>…] [options of node --test]`.
// Without paths, runs every test that needs only Node.js. Writes the time of each file to
// `dist/test-times/`, and prints the slowest files.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, normalize } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

/** Suites that need an external program. Their files share it, so they run one after another. */
const EXTERNAL = /^test[/\\](ci|clients|docker|kubernetes|sam|browser|terraform)[/\\]/;

const EXCEPT = '--except=';
const SLOWEST_FILES_SHOWN = 10;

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
const timesFile = createTimesPath();
const { status } = spawnSync(
  process.execPath,
  ['--test', `--test-concurrency=${count}`, ...addTimesReporter(options, timesFile), ...shards],
  {
    stdio: 'inherit',
    // Tests use only their own servers, and extra certificates slow down every process they start.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, AWS_EC2_METADATA_DISABLED: 'true' },
  },
);
rmSync(directory, { recursive: true });
printSlowestFiles(timesFile);
process.exitCode = status ?? 1;

/** The name comes from the first path, so that suites that run together have their own files. */
function createTimesPath() {
  mkdirSync('dist/test-times', { recursive: true });
  const words = (paths[0] ?? 'node').replace(/^test[/\\]|\.test\.ts$/g, '').match(/\w+/g);
  return join('dist/test-times', `${words.join('-')}.tsv`);
}

/** With several reporters, Node.js has no default reporter and no default destination. */
function addTimesReporter(given, destination) {
  const has = (name) => given.some((option) => option.startsWith(`${name}=`));
  return [
    ...given,
    ...(has('--test-reporter') ? [] : [`--test-reporter=${process.stdout.isTTY ? 'spec' : 'tap'}`]),
    ...(has('--test-reporter-destination') ? [] : ['--test-reporter-destination=stdout']),
    '--test-reporter=./scripts/times-reporter.mjs',
    `--test-reporter-destination=${destination}`,
  ];
}

/** The lines are TAP comments. Prints nothing for a single file, or if the runner did not finish. */
function printSlowestFiles(file) {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(1, -1) : [];
  if (lines.length < 2) return;
  console.log(`# Slowest files (all are in ${file}):`);
  for (const line of lines.slice(0, SLOWEST_FILES_SHOWN)) {
    const [seconds, , name] = line.split('\t');
    console.log(`# ${seconds.padStart(7)} s  ${name}`);
  }
}
