import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, StackId } from '../../../../../src/base/common/index.ts';
import { SIMULATION_START_MS } from '../../../../../src/base/common/index.ts';
import { withNameReferenceCheck } from '../../../../../src/cloudformation/resources/generic/checks.ts';
import type {
  HandlerRequest,
  ResourceProvider,
} from '../../../../../src/cloudformation/schemas/index.ts';

const done = () => ({ status: 'SUCCESS', model: {} }) as const;
const SERVICES: ResourceProvider = {
  typeName: 'AWS::ECS::Service',
  create: done,
  read: done,
  delete: done,
  list: () => [],
};

/** The stack has not yet created the cluster `main` or the family `web`. */
function create(desired: JsonObject, given: Partial<HandlerRequest> = {}) {
  const listPending: { readonly [type: string]: readonly JsonObject[] } = {
    'AWS::ECS::Cluster': [{ ClusterName: 'main' }],
    'AWS::ECS::TaskDefinition': [{ Family: 'web' }, {}],
  };
  return withNameReferenceCheck(SERVICES).create({
    logicalId: 'Web',
    stackId: 'stack' as StackId,
    stackName: 'demo',
    clientRequestToken: 't',
    desired,
    listPending: (type) => listPending[type] ?? [],
    startedAtMs: SIMULATION_START_MS,
    nowMs: SIMULATION_START_MS,
    ...given,
  });
}

for (const [desired, message] of [
  [{ TaskDefinition: 'web' }, /TaskDefinition not found\./],
  [{ TaskDefinition: 'web:1' }, /TaskDefinition not found\./],
  [{ Cluster: 'main', TaskDefinition: 'other' }, /^Cluster not found\./],
] as const) {
  test(`1.20, 1.76: ${JSON.stringify(desired)} names a resource that the stack creates later`, () => {
    assert.equal(create(desired).status, 'IN_PROGRESS', 'it may come in the same moment');
    const second = create(desired, { callbackContext: { again: true } });
    assert.match('message' in second ? String(second.message) : '', message);
  });
}

test('external resources are assumed to exist', () => {
  assert.equal(create({ Cluster: 'other', TaskDefinition: 'api' }).status, 'SUCCESS');
});
