import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  deleteStacks,
  deploy,
  executeChangeSet,
  explain,
  listStacks,
  type ResultDocument,
  stackOutputs,
} from '../../src/index.ts';
import { createTempDir, overcastJson } from '../support/command.ts';
import {
  FIXTURE_IMAGE,
  FORMATS,
  LISTINGS,
  listFixtures,
  readFixtureFile,
  restoreFixture,
} from './state-fixtures.ts';

// containers.test.ts changes the fixtures that have no template here.
const CASES = [
  { name: 'stable', verdict: 'stable', template: 'load-balanced.yml', updated: 'UPDATE_COMPLETE' },
  { name: 'failed', verdict: 'failed', template: 'service.yml', updated: 'CREATE_COMPLETE' },
  { name: 'nested', verdict: 'stable', template: 'parent.yml', updated: 'UPDATE_COMPLETE' },
  { name: 'change-set', verdict: 'stable', template: 'service.yml', updated: 'UPDATE_COMPLETE' },
  { name: 'warnings', verdict: 'stable', template: 'warnings.yml', updated: 'UPDATE_COMPLETE' },
  { name: 'served', verdict: 'stable', template: 'service.yml', updated: 'UPDATE_COMPLETE' },
  { name: 'killed', verdict: 'stable', template: 'service.yml', updated: 'UPDATE_COMPLETE' },
  { name: 'docker', verdict: 'stable' },
  { name: 'watched', verdict: 'stable' },
  { name: 'environment-file', verdict: 'stable' },
  { name: 'kubernetes', verdict: 'stable' },
  { name: 'interrupted', verdict: 'undetermined' },
];

function restore(t: TestContext, fixture: string) {
  const cwd = process.cwd();
  t.after(() => process.chdir(cwd));
  const project = createTempDir(t);
  process.chdir(project); // the state refers to templates by relative path
  return { project, stateDir: restoreFixture(fixture, project) };
}

function readRevision(stateDir: string) {
  const { items } = stackOutputs({ stateDir }, 'app');
  return items.find((output) => output['OutputKey'] === 'Revision')?.['OutputValue'];
}

/** Reads the result of a fixture with one operation. */
function readSavedResult(stateDir: string): ResultDocument {
  const [file = ''] = readdirSync(join(stateDir, 'results'));
  return JSON.parse(readFileSync(join(stateDir, 'results', file), 'utf8')).result;
}

test('each release has fixtures', () => {
  for (const format of [
    'format-10',
    'format-11',
    'format-12',
    'format-12-0.4.0',
    'format-12-0.5.0',
    'format-12-0.6.0',
    'format-12-0.7.0',
    'format-12-0.8.0',
    'format-12-0.9.0',
    'format-12-0.10.0',
    'format-12-0.11.0',
    'format-12-0.12.0',
  ])
    assert(FORMATS.includes(format), format);
});

for (const { name, verdict, template, updated } of CASES) {
  for (const fixture of listFixtures(name)) {
    test(`${fixture}: listings match those of the release`, (t) => {
      const { stateDir } = restore(t, fixture);
      const expected = readFixtureFile(fixture, 'listings.json');
      for (const [command, list] of Object.entries(LISTINGS)) {
        assert.deepEqual(list({ stateDir }, 'app').items, expected[command], command);
      }
    });

    test(`${fixture}: explain works from the saved result and from the record alone`, async (t) => {
      const { stateDir } = restore(t, fixture);
      for (const source of ['result', 'record']) {
        const { result } = await explain({ stateDir, stack: 'app' });
        assert.equal(result.verdict, verdict, source);
        if (name === 'failed') assert.equal(result.diagnosis[0]?.code, 'CONTAINER-EXITED');
        rmSync(join(stateDir, 'results'), { recursive: true, force: true });
      }
    });

    if (template === undefined) continue;

    test(`${fixture}: the stack can be updated`, async (t) => {
      const { project, stateDir } = restore(t, fixture);
      const { result } = await deploy({
        stateDir,
        target: join(project, template),
        stackName: 'app',
        runtime: 'simulation',
        parameterOverrides: { Image: FIXTURE_IMAGE, Revision: '2' },
      });
      assert.deepEqual([result.verdict, result.stacks[0]?.status], ['stable', updated]);
      assert.equal(readRevision(stateDir), '2');
    });

    test(`${fixture}: the stack can be deleted`, async (t) => {
      const { stateDir } = restore(t, fixture);
      const { result } = await deleteStacks({ stateDir, stackNames: ['app'] });
      assert.equal(result.stacks[0]?.status, 'DELETE_COMPLETE');
      assert(!listStacks({ stateDir }).items.some((stack) => stack['StackName'] === 'app'));
    });
  }
}

for (const fixture of listFixtures('change-set', 'warnings', 'served', 'killed')) {
  test(`${fixture}: the stored change set can be executed`, async (t) => {
    const { stateDir } = restore(t, fixture);
    const { result } = await executeChangeSet({ stateDir, stackName: 'app', changeSet: 'next' });
    assert.equal(result.stacks[0]?.status, 'UPDATE_COMPLETE');
    assert.equal(readRevision(stateDir), 'stored');
  });
}

for (const fixture of listFixtures('killed')) {
  test(`${fixture}: a stack that is only in the change log survives the merge`, async (t) => {
    const { stateDir } = restore(t, fixture);
    const readWorld = () => readFileSync(join(stateDir, 'world.json'), 'utf8');
    assert.doesNotMatch(readWorld(), /stack\/pending\//);
    await deleteStacks({ stateDir, stackNames: ['app'] });
    assert.match(readWorld(), /stack\/pending\//);
  });
}

for (const fixture of listFixtures('warnings')) {
  for (const [stack, warning] of Object.entries({ app: 'DATA-LOSS', other: 'TASK-LACKS' })) {
    test(`${fixture}: the stored change set of ${stack} reports ${warning} and its location`, (t) => {
      const { project } = restore(t, fixture);
      const argv = `deploy --stack-name ${stack} --change-set next --fail-on warning`.split(' ');
      const { code, result } = overcastJson(argv, project);
      const found = result.diagnosis.filter((finding) => finding.code === warning);
      assert.deepEqual([code, ...found.map(({ where }) => where?.file)], [6, 'warnings.yml']);
    });
  }
}

for (const fixture of listFixtures('failed', 'warnings')) {
  test(`${fixture}: explain shows the saved findings and their fixes`, async (t) => {
    const { stateDir } = restore(t, fixture);
    const saved = readSavedResult(stateDir).diagnosis;
    assert.notDeepEqual(saved, []);
    assert.deepEqual((await explain({ stateDir, stack: 'app' })).result.diagnosis, saved);
  });

  test(`${fixture}: a result document can be explained`, async (t) => {
    const { project, stateDir } = restore(t, fixture);
    const result = readSavedResult(stateDir);
    const resultFile = join(project, 'result.json');
    writeFileSync(resultFile, JSON.stringify(result));
    assert.deepEqual((await explain({ resultFile })).result, result);
  });
}
