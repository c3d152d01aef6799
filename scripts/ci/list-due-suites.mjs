// Names the suites whose code or tests differ from the last release, or from the given revision.
import { spawnSync } from 'node:child_process';
import { LAST_RELEASE, SUITES } from './suites.mjs';

const [revision] = process.argv.slice(2);
const since = revision ?? `release ${LAST_RELEASE.version}`;
const listings = [
  ['diff', '--name-only', '--no-renames', '-z', revision ?? LAST_RELEASE.commit, '--'],
  ['ls-files', '--others', '--exclude-standard', '-z'],
].map((args) => spawnSync('git', args, { encoding: 'utf8', maxBuffer: 2 ** 26 }));

console.log(describeDueSuites());

function describeDueSuites() {
  if (listings.some(({ status }) => status !== 0))
    return `Git cannot compare this copy with ${since}, so any suite can be due: .ci/run --all`;
  const changed = listings.flatMap(({ stdout }) => stdout.split('\0'));
  const hasChanged = (path) => changed.some((file) => file.startsWith(path));
  const due = Object.entries(SUITES)
    .filter(([, { paths, nodeTests = [] }]) => [...paths, ...nodeTests].some(hasChanged))
    .map(([name]) => name);
  return due.length === 0
    ? `No suite's code has changed since ${since}`
    : `The code of these suites has changed since ${since}: .ci/run ${due.join(' ')}`;
}
