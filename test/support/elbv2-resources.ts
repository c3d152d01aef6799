/** Load balancing resources for `formatNetworkTemplate`. They refer to each other by type name. */

import type { JsonObject } from '../../src/base/common/index.ts';
import { ref } from './network-rows.ts';

export const elbv2 = (type: string, Properties: JsonObject) => ({
  Type: `AWS::ElasticLoadBalancingV2::${type}`,
  Properties,
});

export const toAttributes = (values: JsonObject) =>
  Object.entries(values).map(([Key, Value]) => ({ Key, Value }));

export const RESPOND = { Type: 'fixed-response', FixedResponseConfig: { StatusCode: '204' } };
export const forward = (name: string) => ({ Type: 'forward', TargetGroupArn: ref(name) });

export const loadBalancer = (properties: JsonObject = {}) =>
  elbv2('LoadBalancer', {
    Scheme: 'internal',
    ...(!('SubnetMappings' in properties) && { Subnets: [ref('A'), ref('B')] }),
    ...properties,
  });

export const targetGroup = (properties: JsonObject = {}) =>
  elbv2('TargetGroup', {
    VpcId: ref('Vpc'),
    Protocol: 'HTTP',
    Port: 80,
    TargetType: 'ip',
    ...properties,
  });

export const listener = (properties: JsonObject = {}) =>
  elbv2('Listener', {
    LoadBalancerArn: ref('LoadBalancer'),
    Protocol: 'HTTP',
    Port: 80,
    DefaultActions: [RESPOND],
    ...properties,
  });

export const listenerRule = (properties: JsonObject = {}) =>
  elbv2('ListenerRule', {
    ListenerArn: ref('Listener'),
    Priority: 1,
    Conditions: [{ Field: 'path-pattern', Values: ['/shop'] }],
    Actions: [RESPOND],
    ...properties,
  });
