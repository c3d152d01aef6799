import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { explain, listStacks, serve } from '../../src/index.ts';
import { createTempDir } from '../support/command.ts';
import { callCloudFormation } from '../support/serve.ts';
import { waitUntil } from '../unit/features/serve/account-support.ts';
import { listFixtures, restoreFixture } from './state-fixtures.ts';

const TemplateURL = 'https://templates.s3.us-east-1.amazonaws.com/service.yml';

async function serveFixture(t: TestContext, fixture: string) {
  let close = async () => {};
  t.after(() => close()); // Before the directory is removed.
  const stateDir = restoreFixture(fixture, createTempDir(t));
  const getStatus = (name: string) =>
    listStacks({ stateDir }).items.find((stack) => stack['StackName'] === name)?.['StackStatus'];
  assert.equal(getStatus('pending'), 'CREATE_IN_PROGRESS');
  const server = await serve({ stateDir, port: 0, speed: 10_000 });
  close = () => server.close();
  return {
    stateDir,
    call: (action: string, fields: { [name: string]: string }) =>
      callCloudFormation(server.url, action, fields),
    waitFor: (name: string, status?: string) => waitUntil(() => getStatus(name) === status),
  };
}

for (const fixture of listFixtures('served', 'killed')) {
  test(`${fixture}: the server resumes the operation in progress`, async (t) => {
    const { stateDir, waitFor } = await serveFixture(t, fixture);
    await waitFor('pending', 'CREATE_COMPLETE');
    assert.equal((await explain({ stateDir, stack: 'pending' })).result.verdict, 'stable');
  });

  test(`${fixture}: the API describes the stack, executes its change set and deletes it`, async (t) => {
    const { call, waitFor } = await serveFixture(t, fixture);
    const stack = { StackName: 'app' };
    const changeSet = { ...stack, ChangeSetName: 'next' };
    assert.match(await call('DescribeStackEvents', stack), /<ClientRequestToken>first</);
    assert.match(await call('GetTemplate', stack), /AWS::ECS::Service/);
    assert.match(await call('DescribeChangeSet', changeSet), /<ExecutionStatus>AVAILABLE</);
    await call('ExecuteChangeSet', changeSet);
    await waitFor('app', 'UPDATE_COMPLETE');
    assert.match(await call('DescribeStacks', stack), /<OutputValue>stored</);
    await call('DeleteStack', stack);
    await waitFor('app', undefined);
  });

  test(`${fixture}: the uploaded template can be deployed`, async (t) => {
    const { call, waitFor } = await serveFixture(t, fixture);
    await call('CreateStack', { StackName: 'second', TemplateURL });
    await waitFor('second', 'CREATE_COMPLETE');
  });
}
