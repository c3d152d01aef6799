// The first step of action.yml: checks the version of Node.js, and prints the cache key of the
// build and whether to use the cache.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';

const SOURCES = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.src.json',
  'data',
  'scripts',
  'src',
];

// npm's --engine-strict would also apply the narrower ranges of test packages that are not installed.
const range = JSON.parse(readFileSync('package.json', 'utf8')).engines.node;
if (Number.parseInt(process.versions.node, 10) < Number(range.replace('>=', ''))) {
  console.error(
    `::error title=overcast-cfn::Node.js ${range} is required, but the runner has ${process.versions.node}. Add actions/setup-node before this step.`,
  );
  process.exit(1);
}

const hash = createHash('sha256');
for (const file of SOURCES.flatMap(listFiles)) hash.update(`${file}\0`).update(readFileSync(file));

// The cache holds what an installed package has, which excludes the Kubernetes client.
const { INPUT_RUNTIME, INPUT_OPTIONS } = process.env;
const needsPackages = /kubernetes/.test(`${INPUT_RUNTIME} ${INPUT_OPTIONS}`);
const isBuilt = existsSync('dist/stamps/notices');
const isInstalled = existsSync('node_modules/.package-lock.json');

// The build checks an installed copy for changes, which a job can make between two uses.
console.log(`ready=${isBuilt && !isInstalled && !needsPackages}`);
console.log(`restore=${!isBuilt && !needsPackages}`);
console.log(`key=overcast-cfn-${process.platform}-${hash.digest('hex')}`);
const paths = ['dist', ...listRuntimePackages()].map((path) => resolve(path));
console.log(['path<<END', ...paths, 'END'].join('\n'));

/** Lists the directories of the dependencies in the lock file, without the build tools. */
function listRuntimePackages() {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  const find = (from, name) => {
    const path = posix.join(from, 'node_modules', name);
    return path in packages || from === '.' ? path : find(posix.dirname(from), name);
  };
  const found = new Set(['']);
  for (const from of found) {
    for (const name of Object.keys(packages[from].dependencies ?? {})) found.add(find(from, name));
  }
  return [...found].slice(1);
}

function listFiles(path) {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path)
    .sort()
    .flatMap((name) => listFiles(join(path, name)));
}
