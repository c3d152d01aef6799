import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochMs, OperationId, StackId } from '../../../../src/base/common/index.ts';
import type { ResourceEvent, StackEvent } from '../../../../src/base/events/index.ts';
import {
  compareSequence,
  type ExpectedEvent,
  type Sequence,
} from '../../../support/event-sequences.ts';

// Tests the comparison that recorded-sequences.test.ts relies on.

const STACK_ID = 'arn:aws:cloudformation:us-east-1:000000000000:stack/demo/1' as StackId;

const common = { atMs: 0 as EpochMs, eventId: 'e', stackId: STACK_ID, stackName: 'demo' };
const operationId = 'o' as OperationId;

function stackEvent(status: StackEvent['status'], statusReason?: string): StackEvent {
  const reason = statusReason === undefined ? {} : { statusReason };
  return { type: 'stack', ...common, operationId, status, ...reason };
}

function resourceEvent(
  logicalId: string,
  status: ResourceEvent['status'],
  more: Partial<ResourceEvent> = {},
): ResourceEvent {
  const resourceType = 'AWS::SNS::Topic';
  const physicalId = `${logicalId}-id`;
  return {
    type: 'stack-resource',
    ...common,
    operationId,
    logicalId,
    resourceType,
    physicalId,
    status,
    ...more,
  };
}

function expected(logicalId: string, status: string, more: Partial<ExpectedEvent> = {}) {
  const stack = logicalId === '$STACK';
  return {
    logicalId,
    status,
    reason: null,
    detailedStatus: null,
    type: stack ? 'AWS::CloudFormation::Stack' : 'AWS::SNS::Topic',
    physicalId: stack ? '$STACK_ID' : `$${logicalId}.1`,
    ...more,
  };
}

const B_DEPENDS_ON_A = {
  A: { type: 'AWS::SNS::Topic' },
  B: { type: 'AWS::SNS::Topic', dependsOn: ['A'] },
};
const INDEPENDENT = { A: { type: 'AWS::SNS::Topic' }, B: { type: 'AWS::SNS::Topic' } };

function sequence(events: readonly ExpectedEvent[], more: Partial<Sequence> = {}): Sequence {
  return {
    id: 's',
    evidence: 'recorded',
    request: {},
    resources: INDEPENDENT,
    mustPrecede: [],
    finalStackStatus: 'CREATE_COMPLETE',
    events,
    ...more,
  };
}

const twoCreated = [
  expected('A', 'CREATE_IN_PROGRESS'),
  expected('A', 'CREATE_COMPLETE'),
  expected('B', 'CREATE_IN_PROGRESS'),
  expected('B', 'CREATE_COMPLETE'),
  expected('$STACK', 'CREATE_COMPLETE'),
];
const early = { detailedStatus: 'CONFIGURATION_COMPLETE' as const, statusReason: 'x' };
const interleaved = [
  resourceEvent('B', 'CREATE_IN_PROGRESS'),
  resourceEvent('A', 'CREATE_IN_PROGRESS'),
  resourceEvent('A', 'CREATE_IN_PROGRESS', early),
  resourceEvent('B', 'CREATE_COMPLETE'),
  resourceEvent('A', 'CREATE_COMPLETE'),
  stackEvent('CREATE_COMPLETE'),
];
const withOrdering = { mustPrecede: [['A:CREATE_COMPLETE', 'B:CREATE_IN_PROGRESS']] as const };
const failedList = 'The following resource(s) failed to create: [B, A]. ';

const rows: readonly {
  readonly when: string;
  readonly actual: readonly (StackEvent | ResourceEvent)[];
  readonly should: Sequence;
  readonly agree: boolean;
}[] = [
  {
    when: 'events of independent resources interleave',
    actual: interleaved,
    should: sequence(twoCreated),
    agree: true,
  },
  {
    when: 'a mustPrecede pair is out of order',
    actual: interleaved,
    should: sequence(twoCreated, withOrdering),
    agree: false,
  },
  {
    when: 'a dependent starts before its dependency completes',
    actual: interleaved,
    should: sequence(twoCreated, { resources: B_DEPENDS_ON_A }),
    agree: false,
  },
  {
    when: 'L16: a dependent begins once the configuration is complete',
    actual: [
      resourceEvent('A', 'CREATE_IN_PROGRESS'),
      resourceEvent('A', 'CREATE_IN_PROGRESS', early),
      resourceEvent('B', 'CREATE_IN_PROGRESS'),
      resourceEvent('B', 'CREATE_COMPLETE'),
      resourceEvent('A', 'CREATE_COMPLETE'),
      stackEvent('CREATE_COMPLETE'),
    ],
    should: sequence(twoCreated, { resources: B_DEPENDS_ON_A }),
    agree: true,
  },
  {
    when: 'a resource event and a stack event are swapped',
    actual: [
      ...interleaved.slice(0, -2),
      stackEvent('CREATE_COMPLETE'),
      resourceEvent('A', 'CREATE_COMPLETE'),
    ],
    should: sequence(twoCreated),
    agree: false,
  },
  {
    when: 'an event is missing',
    actual: interleaved.slice(1),
    should: sequence(twoCreated),
    agree: false,
  },
  {
    when: 'a physical id changes',
    actual: [
      resourceEvent('A', 'CREATE_IN_PROGRESS'),
      resourceEvent('A', 'CREATE_COMPLETE', { physicalId: 'other' }),
    ],
    should: sequence(twoCreated.slice(0, 2)),
    agree: false,
  },
  {
    when: 'a reason is unexpected',
    actual: [resourceEvent('A', 'CREATE_IN_PROGRESS', { statusReason: 'why' })],
    should: sequence(twoCreated.slice(0, 1)),
    agree: false,
  },
  {
    when: 'only the order in brackets differs',
    actual: [stackEvent('CREATE_FAILED', failedList)],
    should: sequence([
      expected('$STACK', 'CREATE_FAILED', { reason: failedList.replace('B, A', 'A, B') }),
    ]),
    agree: true,
  },
  {
    when: 'the trailing space is missing',
    actual: [stackEvent('CREATE_FAILED', failedList.trimEnd())],
    should: sequence([expected('$STACK', 'CREATE_FAILED', { reason: failedList })]),
    agree: false,
  },
  {
    when: 'a placeholder matches variable text',
    actual: [resourceEvent('A', 'CREATE_FAILED', { statusReason: 'no (RequestToken: 1-2)' })],
    should: sequence([expected('A', 'CREATE_FAILED', { reason: 'no (RequestToken: $UUID)' })]),
    agree: true,
  },
];

for (const { when, actual: events, should, agree } of rows) {
  test(`sequences ${agree ? 'agree' : 'differ'} when ${when}`, () => {
    assert.equal(
      compareSequence(events, should).length === 0,
      agree,
      compareSequence(events, should).join('\n'),
    );
  });
}
