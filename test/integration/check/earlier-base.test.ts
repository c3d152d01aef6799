import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { overcastJson } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';
import { check, createApp, createRepository, git } from './sample-repository.ts';

const createFunction = (Runtime: string) => ({
  Type: 'AWS::Lambda::Function',
  Properties: {
    Runtime,
    Handler: 'index.handler',
    Code: { S3Bucket: 'code', S3Key: 'a.zip' },
    Role: 'arn:aws:iam::000000000000:role/function',
  },
});
const RETIRED = { ...createServiceResources(), Function: createFunction('nodejs4.3') };
const BROKEN = {
  ...RETIRED,
  Queue: { Type: 'AWS::SQS::Queue', Properties: { QueueName: { Ref: 'Missing' } } },
};

const toFiles = (version: object | string) => ({
  'web.json': typeof version === 'string' ? version : JSON.stringify({ Resources: version }),
});

/** Commits each version of the history, and checks the change against the last one. */
function checkChange(t: TestContext, history: readonly (object | string)[], change: object) {
  const directory = createRepository(t, toFiles(history[0] ?? {}));
  for (const version of history.slice(1)) {
    writeFiles(directory, toFiles(version));
    git(directory, 'commit', '--quiet', '--all', '--allow-empty', '--message', 'Change the stack');
  }
  writeFiles(directory, toFiles(change));
  const args = ['check', '--base', 'HEAD', '--only-new', '--fail-on', 'warning'];
  const { result } = overcastJson(args, directory);
  const introduced = result.diagnosis.filter((one) => one.introduced && one.severity !== 'note');
  return { ...result, introduced: introduced.map(({ code, logicalId }) => `${code} ${logicalId}`) };
}

describe('check --only-new with an invalid base', () => {
  test('passes a repair of a stack that could not be created today', (t) => {
    const malformed = `${toFiles(RETIRED)['web.json']}}`;
    for (const invalid of [[BROKEN], [BROKEN, malformed]]) {
      const result = checkChange(t, [RETIRED, ...invalid], RETIRED);
      assert.deepEqual(
        [result.verdict, result.introduced, result.failedOnWarnings],
        ['stable', [], undefined],
      );
      assert.deepEqual(result.base, { target: 'HEAD', deployed: true, onlyNew: true });
      const warning = result.diagnosis.find(({ code }) => code === 'BASE-FAILED');
      assert.match(warning?.title ?? '', /compared with its ancestor [0-9a-f]{12}$/);
    }
  });

  test('fails a repair only for the fault that it adds', (t) => {
    const change = { ...RETIRED, Other: createFunction('python2.7') };
    const result = checkChange(t, [RETIRED, BROKEN], change);
    assert.deepEqual([result.verdict, result.failsLikeBase], ['failed', undefined]);
    assert.deepEqual(result.introduced, ['SERVICE-REQUEST Other']);
  });

  test('synthesizes the app of the ancestor', (t) => {
    const directory = createRepository(t, createApp("'id'"), createApp('undeclared'));
    git(directory, 'commit', '--quiet', '--all', '--message', 'Break the app');
    const files = createApp("'sku'");
    const misspelled = files['web.in'].replace('Name: web', '$&\n          Comand: []');
    writeFiles(directory, { ...files, 'web.in': misspelled });
    const { base, losesData } = check(directory, '--only-new');
    assert.deepEqual([base?.deployed, losesData], [true, true]);
  });

  test('does not blame a change for the error of the base', (t) => {
    const result = checkChange(t, [RETIRED, BROKEN], BROKEN);
    assert.deepEqual([result.introduced, result.failsLikeBase], [[], true]);
  });

  test('creates the new version if none of the five ancestors is valid', (t) => {
    for (const history of [[BROKEN], [RETIRED, ...Array(6).fill(BROKEN)]]) {
      const result = checkChange(t, history, RETIRED);
      assert.deepEqual(
        [result.base?.createdInstead, result.verdict, result.introduced],
        [true, 'failed', []],
      );
    }
  });
});
