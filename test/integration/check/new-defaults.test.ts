import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { checkPullRequest, type Files, listNewCodes } from '../../support/generated-project.ts';
import { PROJECT, WEB } from './sample-project.ts';

function changeDefault(t: TestContext, memory: number, others: Files = {}, ...args: string[]) {
  const toFiles = (value: number) => ({
    ...PROJECT,
    ...others,
    'infra/web.yml': WEB.replace("'512'", '!Ref Memory').replace(
      'Parameters:',
      `$&\n  Memory: { Type: Number, Default: ${value} }`,
    ),
  });
  const { code, result } = checkPullRequest(t, toFiles(512), toFiles(memory), ...args);
  return [code, ...listNewCodes(result)];
}

describe('a pull request that changes a default', () => {
  test('gets a warning if the new default would fail', (t) => {
    assert.deepEqual(changeDefault(t, 4096), [6, 'ECS-TASK-SIZE']);
  });

  test('passes if the new default works, or the warning is suppressed', (t) => {
    assert.deepEqual(changeDefault(t, 1024), [0]);
    assert.deepEqual(changeDefault(t, 4096, {}, '--ignore', 'ECS-TASK-SIZE'), [0]);
  });

  test('passes if the deployed stack cannot get the new default', (t) => {
    const script = 'aws cloudformation deploy --stack-name web --template-file infra/web.yml';
    assert.deepEqual(changeDefault(t, 4096, { 'deploy.sh': script }), [0]);
    assert.deepEqual(
      changeDefault(t, 4096, { 'overcast-cfn.yml': 'parameters: { Memory: 512 }' }),
      [0],
    );
  });
});
