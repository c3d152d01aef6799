// Prints the stages for the arguments of `.ci/run`, one on each line.
import { BUILD, CODE, GATE, PYTHON, SUITES } from './suites.mjs';

const args = process.argv.slice(2);
for (const stage of [BUILD, ...selectStages()]) console.log(stage.join(' '));

function selectStages() {
  if (args.length === 0) return GATE;
  // The suites have every test of the gate, and the suite `node` has all `nodeTests`.
  if (args.join() === '--all')
    return [CODE, PYTHON, ...Object.values(SUITES).flatMap(({ stages }) => stages)];
  if (args.every((name) => Object.hasOwn(SUITES, name))) return args.flatMap(listSuiteStages);
  console.error(`Usage: .ci/run [--all | <suite>…]\nSuites: ${Object.keys(SUITES).join(', ')}`);
  process.exit(2);
}

function listSuiteStages(name) {
  const { nodeTests, stages } = SUITES[name];
  if (nodeTests === undefined || args.includes('node')) return stages;
  return [[`${name}-node`, 15, `npm test -- ${nodeTests.join(' ')}`], ...stages];
}
