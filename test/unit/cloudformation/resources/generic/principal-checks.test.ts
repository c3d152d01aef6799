import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, StackId } from '../../../../../src/base/common/index.ts';
import { SIMULATION_START_MS } from '../../../../../src/base/common/index.ts';
import { withPrincipalCheck } from '../../../../../src/cloudformation/resources/generic/checks.ts';
import { createGenericProvider } from '../../../../../src/cloudformation/resources/generic/provider.ts';
import type { HandlerRequest } from '../../../../../src/cloudformation/schemas/index.ts';
import { openRegistry } from '../../../../../src/cloudformation/schemas/index.ts';
import { createGenericContexts, GENERIC_ENV } from '../../../../support/generic-resources.ts';
import { ROOT } from '../../../../support/root.ts';

const registry = openRegistry(ROOT);

function keyFor(arn: string, given: Partial<HandlerRequest> = {}) {
  const facts = registry.facts('AWS::KMS::Key');
  assert.ok(facts);
  const statement = { Effect: 'Allow', Principal: { AWS: arn }, Action: 'kms:*', Resource: '*' };
  const listPending: readonly JsonObject[] = [{ RoleName: 'app', Path: '/own/' }, {}];
  return withPrincipalCheck(
    createGenericProvider(facts, createGenericContexts()(GENERIC_ENV)),
  ).create({
    logicalId: 'Key',
    stackId: 'stack' as StackId,
    stackName: 'demo',
    clientRequestToken: 't',
    desired: { KeyPolicy: { Version: '2012-10-17', Statement: [statement] } },
    listPending: (typeName) => (typeName === 'AWS::IAM::Role' ? listPending : []),
    startedAtMs: SIMULATION_START_MS,
    nowMs: SIMULATION_START_MS,
    ...given,
  });
}

test('a policy cannot name a role that the stack creates later', () => {
  const arn = `arn:aws:iam::${GENERIC_ENV.accountId}:role/own/app`;
  assert.equal(keyFor(arn).status, 'IN_PROGRESS', 'it may come in the same moment');
  const second = keyFor(arn, { callbackContext: { again: true } });
  assert.equal(second.status, 'FAILED');
  assert.match('message' in second ? String(second.message) : '', /one or more invalid principals/);
});

test('external roles and the account are assumed to exist', () => {
  for (const ending of ['role/other', 'root', 'user/app']) {
    assert.equal(
      keyFor(`arn:aws:iam::${GENERIC_ENV.accountId}:${ending}`).status,
      'SUCCESS',
      ending,
    );
  }
});
