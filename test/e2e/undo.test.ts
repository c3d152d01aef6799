// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRepository } from '../integration/check/sample-repository.ts';
import { CLUSTER, toFargateService } from '../support/deployed-text.ts';
import { spawnCliJson } from '../support/spawn-cli.ts';

test('the bundled CLI finds the cause among several edits of a YAML template', (t) => {
  const base = `${CLUSTER}${toFargateService({})}\n`;
  const head = base.replace("'512'", "'300'").replace('app:1', 'app:2');
  const root = createRepository(t, { 'web.yml': base }, { 'web.yml': head });
  const { result } = spawnCliJson(['check', '--base', 'HEAD'], root);
  const fault = result.diagnosis.find(({ code }) => code === 'ECS-TASK-SIZE');
  assert.equal(fault?.causedBy?.length, 1);
});
