import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  CustomResourceRequest,
  InvocationResult,
} from '../../../../../src/aws/lambda/index.ts';
import {
  assertDefined,
  type JsonObject,
  seedRandom,
} from '../../../../../src/base/common/index.ts';
import { createCustomResourceProvider } from '../../../../../src/cloudformation/resources/cloudformation/custom-resource.ts';
import { createProviderDriver } from '../../../../support/provider-contract.ts';
import { REGISTRY } from '../../../../support/world.ts';

const TYPE = 'Custom::Seed';
const SUCCESS: InvocationResult = { type: 'responds', response: { Status: 'SUCCESS' } };

/** Creates a resource with a stub function that records its requests. */
function createSubject(
  answer: InvocationResult,
  { failsEarly = false, desired = {} as JsonObject } = {},
) {
  const sent: CustomResourceRequest[] = [];
  const functions = {
    invoke(request: CustomResourceRequest) {
      if (!sent.some(({ RequestId }) => RequestId === request.RequestId)) sent.push(request);
      return answer;
    },
  };
  const shared = {
    functions,
    random: seedRandom('custom'),
    getTypicalSeconds: () => 10,
    failsEarly,
  };
  const provider = createCustomResourceProvider(TYPE, shared);
  const facts = assertDefined(REGISTRY.facts(TYPE), 'every custom type is known');
  return {
    sent,
    ...createProviderDriver({ facts, provider }, { ServiceToken: 'arn:f', ...desired }),
  };
}

const waits: readonly {
  what: string;
  answer: InvocationResult;
  desired?: JsonObject;
  failsEarly?: true;
  seconds: number;
  ends: RegExp;
  cause?: JsonObject;
}[] = [
  { what: 'C23: success takes the typical duration', answer: SUCCESS, seconds: 10, ends: /^$/ },
  {
    what: 'C23: success takes the configured duration',
    answer: { ...SUCCESS, afterMs: 90_000 },
    seconds: 90,
    ends: /^$/,
  },
  {
    what: 'C25: ServiceTimeout caps the typical duration',
    answer: SUCCESS,
    desired: { ServiceTimeout: 5 },
    seconds: 5,
    ends: /^$/,
  },
  {
    what: 'C26: a failure includes the function’s reason',
    answer: { type: 'responds', response: { Status: 'FAILED', Reason: 'no table' }, afterMs: 0 },
    seconds: 0,
    ends: /^Received response status \[FAILED\] from custom resource. Message returned: no table \(RequestId: first\)$/,
  },
  {
    what: 'C25: the default timeout is one hour',
    answer: { type: 'never', because: 'it is silent' },
    seconds: 3600,
    ends: /^CloudFormation did not receive a response from your Custom Resource. Please check your logs for requestId \[first\]. /,
    cause: { limit: 'default', hang: { certainty: 'proven', because: 'it is silent' } },
  },
  {
    what: 'C25: ServiceTimeout ends it earlier',
    answer: { type: 'never', because: 'it is silent' },
    desired: { ServiceTimeout: 120 },
    seconds: 120,
    ends: /^CloudFormation did not receive/,
    cause: { limit: 'set' },
  },
  {
    what: 'C25: a late response is ignored',
    answer: { ...SUCCESS, afterMs: 4_000_000 },
    seconds: 3600,
    ends: /^CloudFormation did not receive/,
    cause: { limit: 'default' },
  },
  {
    what: 'a proven hang fails early',
    answer: { type: 'never', because: 'it is silent' },
    failsEarly: true,
    seconds: 0,
    ends: /^CloudFormation did not receive/,
    cause: { limit: 'default', hang: { certainty: 'proven', because: 'it is silent' } },
  },
];

for (const { what, answer, seconds, ends, cause, ...given } of waits) {
  test(what, () => {
    const expected = createSubject(answer, given).all('create');
    const delays = expected.map((event) =>
      'callbackDelaySeconds' in event ? event.callbackDelaySeconds : 0,
    );
    assert.equal(
      delays.reduce((sum, delay) => sum + delay, 0),
      seconds,
    );
    const last = expected.at(-1);
    assert.match(last?.status === 'FAILED' ? last.message : '', ends);
    assert.match(
      String(last && 'model' in last && last.model?.['PhysicalResourceId']),
      /^demo-Thing-/,
    );
    if (last?.status !== 'FAILED' || cause === undefined) return;
    assert.deepEqual(last.cause, { reason: last.message, source: 'handler', ...cause });
  });
}

test('C22: requests contain stringified properties, the old properties and the physical ID', () => {
  const response = { Status: 'SUCCESS', PhysicalResourceId: 'seed-1', Data: { Url: 'u' } } as const;
  const { sent, last } = createSubject(
    { type: 'responds', response },
    { desired: { Rows: 3, On: [true] } },
  );
  const created = last('create');
  const previous = (created.status === 'SUCCESS' && created.model) || {};
  const desired = { ServiceToken: 'arn:f', Rows: 4 };
  assert.deepEqual(last('update', { desired, previous, clientRequestToken: 'second' }), {
    status: 'SUCCESS',
    model: { ...previous, ResourceProperties: desired },
  });
  last('delete', { desired, previous, clientRequestToken: 'third' });

  const [old, now] = [
    { ServiceToken: 'arn:f', Rows: '3', On: ['true'] },
    { ServiceToken: 'arn:f', Rows: '4' },
  ];
  const { StackId } = assertDefined(sent[0], 'a request was sent');
  const shared = { StackId, ResourceType: TYPE, LogicalResourceId: 'Thing' };
  const named = { ...shared, PhysicalResourceId: 'seed-1' };
  assert.deepEqual(sent, [
    { ...shared, RequestType: 'Create', RequestId: 'first', ResourceProperties: old },
    {
      ...named,
      RequestType: 'Update',
      RequestId: 'second',
      ResourceProperties: now,
      OldResourceProperties: old,
    },
    { ...named, RequestType: 'Delete', RequestId: 'third', ResourceProperties: now },
  ]);
});

test('C24: a new PhysicalResourceId in an update replaces the resource', () => {
  const response = { Status: 'SUCCESS', PhysicalResourceId: 'seed-2' } as const;
  const { last } = createSubject({ type: 'responds', response });
  const answer = last('update', { previous: { PhysicalResourceId: 'seed-1' } });
  assert.equal(answer.status === 'SUCCESS' && answer.replaced, true);
});
