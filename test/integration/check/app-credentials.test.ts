import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseCheckOptions } from '../../../src/cli/check-options.ts';
import type { ResultDocument } from '../../../src/index.ts';
import {
  ACCOUNT,
  assertOnlyOwnCalls,
  createDeployScripts,
  startRecorder,
  writeNodeApp,
} from '../../support/app-credentials.ts';
import { createTempDir } from '../../support/command.ts';
import type { Files } from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { writeFiles } from './sample-project.ts';
import { createRepository } from './sample-repository.ts';

const CHECK = ['check', '--output=json'];
const ALLOW = '--allow-app-credentials';

/** Returns the arguments of the first command in a finding's hint. */
function findCommand({ diagnosis }: ResultDocument, code: string): string[] {
  const { hint = '' } = diagnosis.find((one) => one.code === code) ?? {};
  const [, command] = /run `[^`]*?overcast-cfn ([^`]+)`/.exec(hint ?? '') ?? [];
  return command?.replace(/["']/g, '').split(' ') ?? assert.fail(JSON.stringify(diagnosis));
}

for (const seed of listSeeds(Math.ceil(SEEDS / 34))) {
  test(`only the user's own run of an app makes a signed call (seed ${seed})`, (t) =>
    assertOnlyOwnCalls(t, writeNodeApp, seed));
}

test('an app that fails with a chosen stage gets the command that names it', async (t) => {
  const run = await startRecorder(t);
  const files = { ...writeNodeApp({ revision: 'new' }), ...createDeployScripts('prod') };
  const cwd = writeFiles(createTempDir(t), files);
  const args = [...CHECK, '--fail-on', 'warning'];
  const first = await run(cwd, args);
  assert.deepEqual([first.result.verdict, first.calls], ['undetermined', []]);
  const command = findCommand(first.result, 'APP-NOT-SYNTHESIZED');
  assert.deepEqual(command, [...args, '-c', 'stage=prod']);
  const second = await run(cwd, command);
  assert.deepEqual([second.result.verdict, second.calls], ['stable', ['new prod none']]);
});

test('a stage that is the default of the app keeps its credentials', async (t) => {
  const run = await startRecorder(t);
  const files: Files = { ...writeNodeApp({ revision: 'new' }), ...createDeployScripts('prod') };
  const code = files['app.cjs'] ?? '';
  for (const [change, expected] of [
    [{ 'app.cjs': code.replace("'own'", "'prod'") }, ['new prod none']],
    [
      { 'cdk.json': '{ "app": "node app.cjs", "context": { "stage": "prod" } }' },
      ['new prod none'],
    ],
    [{ 'app.cjs': code.replace("'own'", "process.env.TIER ?? 'prod'") }, []],
  ] as const) {
    const { calls } = await run(writeFiles(createTempDir(t), { ...files, ...change }), CHECK);
    assert.deepEqual(calls, expected);
  }
});

test('a base that needs credentials is reported, and no ancestor replaces it', async (t) => {
  const run = await startRecorder(t);
  const cwd = createRepository(
    t,
    writeNodeApp({ revision: 'old' }),
    writeNodeApp({ revision: 'new' }),
  );
  const args = [...CHECK, '--base', 'HEAD'];
  for (const options of [[], ['--only-new']]) {
    const { result, calls } = await run(cwd, [...args, ...options]);
    assert.deepEqual([result.base?.deployed, calls], [false, ['new own none']]);
    assert.match(JSON.stringify(result.diagnosis), /--base-assembly/);
    assert.deepEqual(findCommand(result, 'BASE-FAILED'), [...args, ...options, ALLOW]);
  }
  const { result: strict } = await run(cwd, [...args, '--only-new', '--strict']);
  assert.equal(strict.failedOnUnchecked, true);
  assert.match(JSON.stringify(strict.checklist), /"obstacle":"base".*--allow-app-credentials/);
  const { result, calls } = await run(cwd, [...args, '--only-new', ALLOW]);
  assert.deepEqual([result.base?.deployed, calls], [true, ['new own none', 'old own none']]);
});

test('a base that replaces the error of the SDK still gets the command', async (t) => {
  const run = await startRecorder(t);
  const [old, next] = ['old', 'new'].map((revision): Files => {
    const files = writeNodeApp({ revision, isTolerant: true });
    const code = files['app.cjs']?.replace('() => {}', "() => { throw new Error('No settings'); }");
    return { ...files, 'app.cjs': code ?? '' };
  });
  const args = [...CHECK, '--base', 'HEAD', '--only-new'];
  const { result } = await run(createRepository(t, old ?? {}, next), args);
  assert.deepEqual(findCommand(result, 'BASE-FAILED'), [...args, ALLOW]);
});

test('a further stage that needs credentials says how it gets them', async (t) => {
  const run = await startRecorder(t);
  const files = { ...writeNodeApp({ revision: 'new' }), ...createDeployScripts('prod', 'dev') };
  const cwd = createRepository(t, files);
  const compared = await run(cwd, [...CHECK, '--base', 'HEAD']);
  const [, dev] = compared.result.project?.deployments ?? [];
  assert.deepEqual([dev?.state, compared.calls], ['not-checked', []]);
  assert.match(dev?.reason ?? '', /--allow-app-credentials/);
  const { result, calls } = await run(cwd, [...CHECK, '--all-environments', ALLOW]);
  assert.deepEqual([result.verdict, calls], ['stable', ['new dev none', 'new prod none']]);
});

test('an app that only gives the account to its stacks keeps its credentials', async (t) => {
  const run = await startRecorder(t);
  const cwd = writeFiles(createTempDir(t), writeNodeApp({ revision: 'new', account: 'stack' }));
  const { result, calls } = await run(cwd, CHECK);
  assert.deepEqual([result.verdict, calls], ['stable', ['new own none']]);
  assert.match(result.assumptions.join('\n'), /ran without CDK_DEFAULT_ACCOUNT/);
});

test('the command for an app that needs the account has no secret', async (t) => {
  const run = await startRecorder(t);
  const cwd = writeFiles(createTempDir(t), writeNodeApp({ revision: 'new', account: 'named' }));
  const { result, calls } = await run(cwd, [...CHECK, '-c', 'apiToken=marked']);
  assert.deepEqual(calls, []);
  const command = findCommand(result, 'APP-NOT-SYNTHESIZED');
  assert.deepEqual(command, [...CHECK, '-c', 'apiToken=<value>', ALLOW]);
  assert.deepEqual((await run(cwd, command)).calls, ['new own 000000000000']);
});

test('deploy gives no credentials to a base, or with an invented account', async (t) => {
  const run = await startRecorder(t);
  const cwd = createTempDir(t);
  for (const revision of ['old', 'new'])
    writeFiles(
      join(cwd, revision),
      writeNodeApp({ revision, isTolerant: true, account: 'computed' }),
    );
  const args = ['deploy', 'new', '--base', 'old', '--output=json', '--runtime=simulation'];
  const { result, calls } = await run(cwd, args);
  assert.deepEqual([result.base?.deployed, calls], [true, []]);
  const named = [...args, '--account', ACCOUNT];
  assert.deepEqual((await run(cwd, named)).calls, [`new own ${ACCOUNT}`]);
  assert.equal((await run(cwd, [...named, ALLOW])).calls.length, 2);
});

test('a client of the editor or the MCP server cannot allow credentials', () => {
  const options = { base: 'HEAD', allowAppCredentials: true };
  assert.equal(parseCheckOptions(options).allowAppCredentials, undefined);
});
