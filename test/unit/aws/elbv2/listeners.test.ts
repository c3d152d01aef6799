import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getForwardingIndex } from '../../../../src/aws/elbv2/listeners.ts';
import { createResourceStore, putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';

const AT = 'arn:aws:elasticloadbalancing:us-east-1:000000000000';
const BALANCER = `${AT}:loadbalancer/app/shop/0a1b`;
const LISTENER = `${AT}:listener/app/shop/0a1b/2c3d`;

const createListener = (action: JsonObject): [string, JsonObject] => [
  'Listener',
  { LoadBalancerArn: BALANCER, DefaultActions: [action] },
];
const createRule = (...Actions: JsonObject[]): [string, JsonObject] => [
  'ListenerRule',
  { ListenerArn: LISTENER, Actions },
];
const FORWARD = { Type: 'forward', TargetGroupArn: 'arn:web' };
const weighted = (Weight: number) => ({
  Type: 'forward',
  ForwardConfig: { TargetGroups: [{ TargetGroupArn: 'arn:web', Weight }] },
});

const rows: readonly [what: string, resource: [string, JsonObject], isForwarded: boolean][] = [
  ['the default action of a listener', createListener(FORWARD), true],
  ['a weighted forward action', createListener(weighted(1)), true],
  ['a weight of 0', createListener(weighted(0)), true],
  ['a rule of a listener outside the template', createRule(FORWARD), true],
  ['a rule that authenticates first', createRule({ Type: 'authenticate-oidc' }, FORWARD), true],
  ['a fixed response', createListener({ Type: 'fixed-response' }), false],
  [
    'a rule for another target group',
    createRule({ ...FORWARD, TargetGroupArn: 'arn:other' }),
    false,
  ],
];

for (const [what, [type, model], isForwarded] of rows) {
  test(`1.33: ${what} ${isForwarded ? 'connects' : 'does not connect'} a target group`, () => {
    const store = createResourceStore();
    putResource(store, `AWS::ElasticLoadBalancingV2::${type}`, LISTENER, model);
    assert.deepEqual(getForwardingIndex(store)['arn:web'], isForwarded ? [BALANCER] : undefined);
  });
}
