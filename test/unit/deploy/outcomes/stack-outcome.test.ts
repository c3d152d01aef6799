import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDaemonLostFinding } from '../../../../src/analysis/diagnosis/index.ts';
import { assignToStack } from '../../../../src/base/findings/index.ts';
import {
  addConnectionLoss,
  hasServices,
  isDeployed,
} from '../../../../src/deploy/outcomes/stack-outcome.ts';
import { buildUndeployedResult, type StackResult } from '../../../../src/output/result/index.ts';
import { judgeStack } from '../../../../src/output/result/judgment.ts';

const FAILURE = { logicalId: 'Web', reason: 'no', source: 'engine', then: null } as const;
const result = (changes: Partial<StackResult>): StackResult => ({
  ...buildUndeployedResult('web', null),
  status: 'CREATE_COMPLETE',
  ...changes,
});

const stacks: readonly { what: string; changes: Partial<StackResult>; expected: boolean }[] = [
  { what: 'a stable stack', changes: {}, expected: true },
  { what: 'a stack that was only validated', changes: { status: null }, expected: true },
  {
    what: 'a stack with resources that are not simulated',
    changes: { verdict: 'undetermined' },
    expected: true,
  },
  {
    what: 'a stack that a local problem rolled back',
    changes: { verdict: 'undetermined', status: 'ROLLBACK_COMPLETE', failure: FAILURE },
    expected: false,
  },
  {
    what: 'a stack whose services are down because of a local problem',
    changes: { verdict: 'undetermined', failure: FAILURE },
    expected: false,
  },
  {
    what: 'an interrupted stack',
    changes: { verdict: 'undetermined', status: 'CREATE_IN_PROGRESS' },
    expected: false,
  },
  {
    what: 'a failed stack',
    changes: { verdict: 'failed', status: 'ROLLBACK_COMPLETE' },
    expected: false,
  },
  { what: 'a stack that would hang', changes: { verdict: 'would-hang' }, expected: false },
];

for (const { what, changes, expected } of stacks) {
  test(`${what} ${expected ? 'counts' : 'does not count'} as deployed`, () => {
    assert.equal(isDeployed(result(changes)), expected);
  });
}

const SERVICE = 'AWS::ECS::Service';
const resourceCases: readonly { what: string; type: string; status: string; expected: boolean }[] =
  [
    { what: 'a service', type: SERVICE, status: 'CREATE_COMPLETE', expected: true },
    { what: 'a failed service', type: SERVICE, status: 'CREATE_FAILED', expected: true },
    { what: 'a deleted service', type: SERVICE, status: 'DELETE_COMPLETE', expected: false },
    { what: 'no service', type: 'AWS::SNS::Topic', status: 'CREATE_COMPLETE', expected: false },
  ];

for (const { what, type, status, expected } of resourceCases) {
  test(`\`hasServices\` is ${expected} for a stack with ${what}`, () => {
    const resources = { Web: { type, status } } as unknown as Parameters<typeof hasServices>[0];
    assert.equal(hasServices({ resources } as unknown as typeof resources), expected);
  });
}

test('a lost daemon is reported once, on the last stack, even if that stack is complete', () => {
  const all = ['a', 'b'].map((stackName) => ({ result: result({ stackName }), findings: [] }));
  const outcomes = addConnectionLoss(all, 'gone');
  assert.deepEqual(
    outcomes.map((one) => [
      judgeStack(one.result.verdict, one.findings).verdict,
      one.findings.map(({ code }) => code),
    ]),
    [
      ['stable', []],
      ['undetermined', ['ENGINE-LOST']],
    ],
  );
  assert.equal(addConnectionLoss(outcomes, 'gone'), outcomes);
  assert.equal(addConnectionLoss(all, undefined), all);
  const cutOff = {
    ...all[0],
    result: result({}),
    findings: [assignToStack(createDaemonLostFinding('x'), 'a')],
  };
  const later = [cutOff, { result: result({}), findings: [] }];
  assert.equal(addConnectionLoss(later, 'gone'), later);
});
