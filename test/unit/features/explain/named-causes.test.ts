// @slow

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { ResultDocument } from '../../../../src/index.ts';
import { createTempDir } from '../../../support/command.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';
import {
  explainIncident,
  FUNCTION,
  type Incident,
  ROLE,
  RULE,
  SECRET,
  toGroup,
} from '../../../support/named-incidents.ts';
import { listSeeds } from '../../../support/seeds.ts';

const ROLLED_BACK = 'Service deployment rolled back because';
const NETWORK = `${ROLLED_BACK} of invalid networking configuration.`;
const HOOK = `${ROLLED_BACK} TEST_TRAFFIC_SHIFT lifecycle hook(s) failed.`;
const MODIFY = 'elasticloadbalancing:ModifyRule';
const deny = (
  action: string,
  resource: string,
  end = ` because no identity-based policy allows the ${action} action`,
) =>
  `User: arn:aws:sts::111122223333:assumed-role/web-Shifter-1/ECS is not authorized to perform: ${action}${resource && ` on resource: ${resource}`}${end}`;
const statement = (Effect: string, Action = MODIFY) => ({ Effect, Action, Resource: '*' });
const shift = (end?: string) => `${HOOK} ${deny(MODIFY, RULE, end)}`;
const UNASSUMED = `${HOOK} ECS was unable to assume role ${ROLE}`;
const REFUSED = `${HOOK} Lifecycle hook target ${FUNCTION} returned FAILED status.`;

/** An incident, the advice on it, and the advice on its message as pasted text. */
const INCIDENTS: readonly (readonly [string, Incident, RegExp, RegExp?])[] = [
  [
    'a target group on no rule',
    {
      message: `${NETWORK} Target group ${toGroup('green')} is not associated with either productionListenerRule or testListenerRule.`,
      forwards: ['blue'],
    },
    /Add \S+green\/1 to the forward action.*weight of 0/,
  ],
  [
    'a rule that forwards elsewhere',
    {
      message: `${NETWORK} Production listener rule is forwarding traffic to unexpected target group ${toGroup('other')}. Expected traffic to be forwarded to either targetGroupArn: ${toGroup('blue')} or alternateTargetGroupArn: ${toGroup('green')}`,
      forwards: ['other'],
    },
    /another target group, \S+other\/1/,
  ],
  [
    'a deleted rule',
    {
      message: `${NETWORK} One or more rules not found`,
      answers: { DescribeRules: 'RuleNotFoundException' },
    },
    /web\/1\/2\/3 does not exist/,
  ],
  [
    'a rule with two serving groups',
    {
      message: `${NETWORK} productionListenerRule ${RULE} should have exactly one target group serving traffic but found 2 target groups which are serving traffic`,
    },
    /weight/,
  ],
  [
    'a load balancer role without trust',
    {
      message: `${NETWORK} ECS was unable to manage the ELB resources due to missing permissions on ECS Infrastructure Role '${ROLE}'.`,
      trusts: 'ecs-tasks',
    },
    /for ecs\.amazonaws\.com in the trust policy of role Shifter/,
    /for ecs\.amazonaws\.com in the trust policy of role web-Shifter-1/,
  ],
  [
    'denied target health',
    {
      place: 'running',
      message: `(service api) failed to describe target health on (target-group blue) with (error ${deny('elasticloadbalancing:DescribeTargetHealth', '')})`,
    },
    /Grant \S+DescribeTargetHealth to role Shifter/,
    /Grant \S+DescribeTargetHealth to role web-Shifter-1/,
  ],
  [
    'denied registration',
    {
      place: 'running',
      message: `(service api) failed to register targets in (target-group blue) with (error ${deny('elasticloadbalancing:RegisterTargets', toGroup('blue'))})`,
    },
    /Grant \S+RegisterTargets on \S+blue\/1 to role Shifter/,
    /RegisterTargets on \S+blue\/1 to role web-Shifter-1/,
  ],
  [
    'a denied traffic shift',
    { message: shift() },
    /Grant \S+ModifyRule on \S+ to role Shifter/,
    /ModifyRule on \S+\/3 to role web-Shifter-1/,
  ],
  [
    'a hook role without trust',
    { message: UNASSUMED, trusts: 'lambda' },
    /trust policy of role Shifter.*allows lambda\.amazonaws\.com/,
    /trust policy of role web-Shifter-1/,
  ],
  [
    'a hook that returns FAILED',
    { message: REFUSED },
    /hook failed in function Gate.*logs tail \/aws\/lambda\/web-Gate-1 .*\/cart refused/s,
    /logs tail \/aws\/lambda\/web-Gate-1 --since 1d/,
  ],
  [
    'a denied invocation',
    {
      message: `${HOOK} ECS was unable to invoke hook target ${FUNCTION} due to ${deny('lambda:InvokeFunction', FUNCTION)}`,
    },
    /Grant lambda:InvokeFunction on \S+ to role Shifter/,
    /InvokeFunction on \S+web-Gate-1 to role web-Shifter-1/,
  ],
  [
    'a hook without a status',
    {
      place: 'event',
      message: `(service api) (deployment ecs-svc/2) deployment failed: ${HOOK} ECS was unable to parse the response from ${FUNCTION} due to HookStatus must not be null`,
    },
    /no valid hookStatus.*\/cart refused/s,
    /no valid hookStatus/,
  ],
  [
    'an expired pause',
    { message: `${ROLLED_BACK} POST_TEST_TRAFFIC_SHIFT pause hook timed out.` },
    /continue-service-deployment/,
    /continue-service-deployment/,
  ],
  [
    'a function with its own log group',
    { message: REFUSED, logGroup: 'hooks' },
    /logs tail hooks .*\/cart refused/s,
  ],
  [
    'a missing role',
    { message: UNASSUMED, answers: { GetRole: 'NoSuchEntityException' } },
    /The role does not exist/,
  ],
  [
    'a role with another path',
    { message: UNASSUMED.replace('role/', 'role/ecs/') },
    /another path/,
  ],
  [
    'an explicit deny',
    { message: shift(''), statements: [statement('Allow'), statement('Deny')] },
    /Exempt role Shifter .* in the policy Own/,
  ],
  [
    'a boundary',
    {
      message: shift(''),
      statements: [statement('Allow')],
      boundary: [statement('Allow', 's3:*')],
    },
    /in the permissions boundary.*no effect/,
  ],
  [
    'a service control policy',
    {
      message: shift(' with an explicit deny in a service control policy'),
      statements: [statement('Allow')],
    },
    /Deny statement .* service control policy/,
    /service control policy/,
  ],
  [
    'a permission that was granted since',
    { message: shift(), statements: [statement('Allow')] },
    /allow \S+ModifyRule now/,
  ],
  [
    'a denied launch of Managed Instances',
    {
      place: 'running',
      message: `(service api) was unable to place a task. Reason: ResourceInitializationError: Unable to launch instance(s) for capacity provider own. UnauthorizedOperation: ${deny('iam:PassRole', `${ROLE}-instance`)}.`,
    },
    /Grant iam:PassRole on \S+ to role .*Shifter/,
    /iam:PassRole on \S+ to role web-Shifter-1/,
  ],
];

/** What the result says in its own words, without the messages of AWS. */
function formatAdvice({ diagnosis }: ResultDocument): string {
  return diagnosis
    .flatMap(({ title, hint, evidence }) => [
      title,
      hint,
      ...evidence.filter(({ source }) => source === 'inference').map(({ text }) => text),
    ])
    .join(' ');
}

const OTHER_SOURCE = /execution ?role|tasks do not stay healthy/i;
const isNamedRead = (call: object) =>
  /"iam:|:DescribeRules"|lambda\/|"hooks"/.test(JSON.stringify(call));

describe('explain follows a failure to what it names', () => {
  for (const [title, incident, advice, pasted] of INCIDENTS) {
    it(`advises on ${title}`, async () => {
      const { result, saved, calls } = await explainIncident(incident);
      assert.match(formatAdvice(result), advice);
      assert.doesNotMatch(formatAdvice(result), OTHER_SOURCE);
      assert.doesNotMatch(saved, new RegExp(`${SECRET}|abc12345`));
      const named = calls.filter(isNamedRead).map((call) => JSON.stringify(call));
      assert.deepEqual(named, [...new Set(named)]);
    });
    if (pasted === undefined) continue;
    it(`advises on the pasted message of ${title}`, async (t) => {
      const file = join(createTempDir(t), 'paste.txt');
      writeFileSync(file, incident.message);
      const { result } = await explainEvidence({ evidence: [file] });
      assert.match(formatAdvice(result), pasted);
      assert.doesNotMatch(formatAdvice(result), OTHER_SOURCE);
    });
  }

  it('does not read a role that the rollback deleted', async () => {
    const role = {
      LogicalResourceId: 'Shifter',
      PhysicalResourceId: 'web-Shifter-1',
      ResourceStatus: 'DELETE_COMPLETE',
    };
    const answers = {
      ListStackResources: { StackResourceSummaries: [role] },
      GetRole: 'NoSuchEntity',
    };
    const { result } = await explainIncident({ message: UNASSUMED, answers });
    assert.match(formatAdvice(result), /Allow sts:AssumeRole .* role Shifter/);
  });

  it('names a read that is denied, throttled or empty, and keeps the rest of the answer', async () => {
    const summarize = ({ verdict, diagnosis }: ResultDocument) => [
      verdict,
      diagnosis.map(({ code, severity, evidence }) => [
        code,
        severity,
        evidence[0]?.text.replace(/\d/g, ''),
      ]),
    ];
    for (const seed of listSeeds(Number(process.env['SEEDS'] ?? 21))) {
      const [title, incident] = INCIDENTS[seed % INCIDENTS.length] ?? assert.fail();
      const whole = await explainIncident(incident);
      const reads = whole.calls.filter(isNamedRead);
      if (title === 'an expired pause') continue;
      const round = Math.floor(seed / INCIDENTS.length);
      const { action } =
        reads[(seed + round) % reads.length] ?? assert.fail(`SEED=${seed}: no read`);
      // An empty list of policies is an ordinary answer.
      const canBeEmpty = !/Polic/.test(action);
      const answer =
        ['AccessDenied', 'Throttling', {}][(seed + round * 2) % (canBeEmpty ? 3 : 2)] ?? {};
      const answers = { ...incident.answers, [action.split(':')[1] ?? '']: answer };
      const { result } = await explainIncident({ ...incident, answers });
      const text = [...result.assumptions, formatAdvice(result)].join('\n');
      const expected =
        typeof answer === 'string' ? `${action} was` : 'did not return it|No output of';
      assert.match(text, new RegExp(expected), `SEED=${seed}`);
      assert.deepEqual(summarize(result), summarize(whole.result), `SEED=${seed}`);
      assert.doesNotMatch(text, OTHER_SOURCE, `SEED=${seed}`);
    }
  });
});
