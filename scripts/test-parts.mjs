// Decides which command runs a test file. See docs/contributing/testing.md.
import { readdirSync, readFileSync } from 'node:fs';
import { SAFETY_TESTS, SUITES } from './ci/suites.mjs';

/** Suites that need an external program. Each has its own command. */
const EXTERNAL =
  /^test\/(applications|cdk|ci|clients|docker|editors|kubernetes|pull-requests|sam|servers|browser|terraform)\//;

/** `npm test` runs the files under these paths, unless they have the slow mark. */
export const QUICK_PATHS = [
  'test/unit/',
  'test/contract/',
  'test/integration/conformance/',
  'test/simulation/check-laws/',
  'test/compatibility/surface.test.ts',
  'test/stories/stories.test.ts',
];
const SLOW_MARK = /^\/\/ @slow\b/m;

/** Returns `quick` for `npm test`, `full` for `npm run test:full`, or `external`. */
export function findPart(file) {
  if (EXTERNAL.test(file)) return 'external';
  const isQuick =
    QUICK_PATHS.some((path) => file.startsWith(path)) &&
    !SLOW_MARK.test(readFileSync(file, 'utf8'));
  return isQuick ? 'quick' : 'full';
}

/**
 * Lists test files in the working directory, with forward slashes. Without a part, paths select
 * their files in every part. Without either, the part is `quick`.
 */
export function selectFiles({ part, paths = [], excluded = [] }) {
  const wanted = part ?? (paths.length === 0 ? 'quick' : undefined);
  return readdirSync('test', { recursive: true })
    .map((name) => `test/${toForwardSlashes(name)}`)
    .filter((file) => file.endsWith('.test.ts') && !isUnder(file, excluded))
    .filter((file) => paths.length === 0 || isUnder(file, paths))
    .filter((file) => wanted === undefined || isInPart(file, wanted))
    .sort();
}

/** The part `gate` is `full` without the files that only their suite runs. */
function isInPart(file, part) {
  if (part !== 'gate') return findPart(file) === part;
  const isOfSuite = Object.values(SUITES).some(({ nodeTests = [] }) => isUnder(file, nodeTests));
  return findPart(file) === 'full' && (!isOfSuite || isUnder(file, SAFETY_TESTS));
}

function isUnder(file, prefixes) {
  return prefixes.some((prefix) => file.startsWith(toForwardSlashes(prefix)));
}

function toForwardSlashes(path) {
  return path.replaceAll('\\', '/');
}
