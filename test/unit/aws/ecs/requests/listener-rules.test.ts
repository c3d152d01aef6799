import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateTrafficRoutes } from '../../../../../src/aws/ecs/index.ts';
import { findIncompleteRoutes } from '../../../../../src/aws/ecs/requests/listener-rules.ts';
import { parseListenerRoute } from '../../../../../src/aws/elbv2/index.ts';
import type { JsonObject } from '../../../../../src/base/common/index.ts';

const forward = (...targets: readonly (readonly [group: string, weight?: number])[]) => ({
  Type: 'forward',
  ForwardConfig: {
    TargetGroups: targets.map(([Ref, Weight]) => ({
      TargetGroupArn: { Ref },
      ...(Weight === undefined ? {} : { Weight }),
    })),
  },
});
const rule = (...actions: JsonObject[]): JsonObject => ({ Actions: actions });
const to = (group: JsonObject) => rule({ Type: 'forward', TargetGroupArn: group });

/** The template's listeners and listener rules, by logical ID. */
const ROUTES: { readonly [id: string]: JsonObject } = {
  Both: rule(forward(['Blue', 1], ['Green', 0])),
  Halves: rule(forward(['Blue'], ['Green'])),
  Blue: to({ Ref: 'Blue' }),
  Again: to({ Ref: 'Blue' }),
  Neither: to({ Ref: 'Red' }),
  ByAttribute: to({ 'Fn::GetAtt': ['Green', 'TargetGroupArn'] }),
  Open: rule({ 'Fn::If': ['Late', {}, {}] }),
  Login: rule({ Type: 'authenticate-oidc', Order: 1 }, { ...forward(['Red']), Order: 2 }),
  Http: { Protocol: 'HTTPS', DefaultActions: [forward(['Blue'])] },
  Tcp: { Protocol: 'TCP', DefaultActions: [forward(['Blue'])] },
};

function validate(
  production: string,
  testRule?: string,
  strategy = 'BLUE_GREEN',
  check = validateTrafficRoutes,
) {
  const advancedConfiguration = {
    alternateTargetGroupArn: { ref: 'Green' },
    productionListenerRule: { ref: production },
    ...(testRule === undefined ? {} : { testListenerRule: { ref: testRule } }),
  };
  const loadBalancers = [{ targetGroupArn: { ref: 'Blue' }, advancedConfiguration }];
  const request = { deploymentConfiguration: { strategy }, loadBalancers };
  return check(request, (reference) => {
    const id = Object.values((reference ?? {}) as JsonObject).join();
    const model = ROUTES[id];
    const kind = model?.['Actions'] === undefined ? 'Listener' : 'ListenerRule';
    return model && parseListenerRoute(`AWS::ElasticLoadBalancingV2::${kind}`, model);
  });
}

const NO_TEST = 'testListenerRule is required';
const rows: readonly [
  what: string,
  production: string,
  testRule: string | undefined,
  expected: string,
][] = [
  ['4.58: the production rule is an ALB listener', 'Http', undefined, 'Must be RuleArn for ALB'],
  ['4.58: the production rule is an NLB listener', 'Tcp', undefined, ''],
  [
    '4.58: the test rule is an ALB listener',
    'Both',
    'Http',
    'testListenerRule has an invalid ARN format',
  ],
  [
    '4.59: one rule is both the production and the test rule',
    'Both',
    'Both',
    'cannot be used as both',
  ],
  ['4.61: the production rule forwards to both target groups', 'Both', undefined, ''],
  ['4.61: the production rule forwards to one target group', 'Blue', undefined, ''],
  ['4.61: the production rule forwards to neither target group', 'Neither', undefined, NO_TEST],
  [
    '4.61: the production rule authenticates, then forwards to neither target group',
    'Login',
    undefined,
    NO_TEST,
  ],
  [
    '4.61: the production and test rules forward to different target groups',
    'Blue',
    'ByAttribute',
    '',
  ],
  ['4.61: the production and test rules forward to the same target group', 'Blue', 'Again', ''],
  [
    '4.61: only the test rule forwards to one of the target groups',
    'Neither',
    'Again',
    'Target group Green is not',
  ],
  ['4.61: the test rule is in another stack', 'Blue', 'Elsewhere', ''],
  ['4.61: the production rule is in another stack', 'Elsewhere', undefined, ''],
  ["4.61: the rule's actions are not resolved yet", 'Open', undefined, ''],
  [
    '4.62: both target groups have the same weight',
    'Halves',
    undefined,
    'should have exactly one target group',
  ],
];
for (const [what, production, testRule, expected] of rows) {
  test(`${what}: ${expected === '' ? 'accepted' : expected}`, () => {
    const messages = validate(production, testRule).map(({ message }) => message);
    assert.equal(messages.length, expected === '' ? 0 : 1);
    assert.ok((messages[0] ?? '').includes(expected));
    assert.deepEqual(validate(production, testRule, 'ROLLING'), []);
  });
}

test('4.61: a fix that forwards to both target groups is offered only for a rule with one action', () => {
  const targetGroups = [
    { targetGroupArn: { ref: 'Blue' }, weight: 1 },
    { targetGroupArn: { ref: 'Green' }, weight: 0 },
  ];
  const value = [{ type: 'forward', forwardConfig: { targetGroups } }];
  assert.deepEqual(validate('Neither')[0]?.fixes, [
    [{ path: ['actions'], value, of: { ref: 'Neither' } }],
  ]);
  assert.deepEqual(validate('Login')[0]?.fixes, []);
});

test('4.61: a target group without a rule is a warning', () => {
  const warn = (production: string, testRule?: string) =>
    validate(production, testRule, 'CANARY', findIncompleteRoutes).map(({ message }) => message);
  const expected = ['No listener rule of the service forwards to target group Green'];
  assert.deepEqual(warn('Blue'), expected);
  assert.deepEqual(warn('Blue', 'Again'), expected);
  assert.deepEqual([...warn('Both'), ...warn('Blue', 'ByAttribute'), ...warn('Neither')], []);
});
