import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  findDisputedValues,
  validateResourceRequest,
} from '../../../../src/cloudformation/resources/index.ts';

const ELB = 'AWS::ElasticLoadBalancingV2';
const GROUP = 'arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/web/1';
const REDIRECT = {
  Type: 'redirect',
  RedirectConfig: { Protocol: 'HTTPS', StatusCode: 'HTTP_301' },
};
const forward = (ForwardConfig: JsonObject) => ({ Type: 'forward', ForwardConfig });
type Resource = readonly [type: string, properties: JsonObject];
const action = (value: JsonObject): Resource => ['ListenerRule', { Actions: [value] }];
const condition = (Field: string, more: JsonObject): Resource => [
  'ListenerRule',
  { Conditions: [{ Field, ...more }] },
];
const attribute = (Protocol: string, Key: string, Value: string): Resource => [
  'TargetGroup',
  { Protocol, TargetGroupAttributes: [{ Key, Value }] },
];
const groups = (count: number) => Array.from({ length: count }, () => ({ TargetGroupArn: GROUP }));

/** The path of the warning is omitted for properties that get none. */
const ROWS: readonly (readonly [type: string, properties: JsonObject, path?: string])[] = [
  [...action(REDIRECT)],
  [...action({ Type: 'forward', TargetGroupArn: { Ref: 'Group' } })],
  [...action({ ...REDIRECT, ForwardConfig: { 'Fn::If': [] }, TargetGroupArn: { 'Fn::If': [] } })],
  [...action({ Type: 'forward' }), 'Actions/0'],
  [
    ...action({ ...REDIRECT, FixedResponseConfig: { StatusCode: '200' } }),
    'Actions/0/FixedResponseConfig',
  ],
  [
    ...action({ Type: 'redirect', RedirectConfig: { Path: 'home' } }),
    'Actions/0/RedirectConfig/Path',
  ],
  [
    ...action({ Type: 'fixed-response', FixedResponseConfig: { ContentType: 'text/xml' } }),
    'Actions/0/FixedResponseConfig/ContentType',
  ],
  [
    ...action(forward({ TargetGroups: [{ Weight: 1000 }] })),
    'Actions/0/ForwardConfig/TargetGroups/0/Weight',
  ],
  [
    ...action({ ...forward({ TargetGroups: groups(2) }), TargetGroupArn: GROUP }),
    'Actions/0/TargetGroupArn',
  ],
  [
    ...action(forward({ TargetGroups: groups(2), TargetGroupStickinessConfig: { Enabled: true } })),
    'Actions/0/ForwardConfig/TargetGroupStickinessConfig',
  ],
  [...condition('host-header', { Values: ['*.example.com'] })],
  [...condition('host-header', { Values: ['example.com:8443'] }), 'Conditions/0/Values/0'],
  [
    ...condition('host-header', { PathPatternConfig: { Values: ['/'] } }),
    'Conditions/0/PathPatternConfig',
  ],
  [
    ...condition('source-ip', { SourceIpConfig: { Values: ['192.0.2.1'] } }),
    'Conditions/0/SourceIpConfig/Values/0',
  ],
  [...condition('http-request-method', { Values: ['GET'] }), 'Conditions/0'],
  [
    ...condition('http-header', { HttpHeaderConfig: { HttpHeaderName: 'Host' } }),
    'Conditions/0/HttpHeaderConfig/HttpHeaderName',
  ],
  ['Listener', { Protocol: 'HTTP', Certificates: [{ CertificateArn: 'arn:' }] }, 'Certificates'],
  ['Listener', { Protocol: 'TCP', AlpnPolicy: ['HTTP2Only'] }, 'AlpnPolicy'],
  [
    'Listener',
    { Protocol: 'HTTPS', MutualAuthentication: { Mode: 'verify' } },
    'MutualAuthentication',
  ],
  [...attribute('TCP', 'preserve_client_ip.enabled', 'false')],
  [...attribute('UDP', 'preserve_client_ip.enabled', 'false'), 'TargetGroupAttributes/0'],
  [
    ...attribute('HTTP', 'stickiness.lb_cookie.duration_seconds', '604801'),
    'TargetGroupAttributes/0',
  ],
  ...[
    ['load_balancing.algorithm.anomaly_mitigation', 'on', 'true'],
    ['load_balancing.cross_zone.enabled', 'use_load_balancer_configuration', 'on'],
    ['target_group_health.dns_failover.minimum_healthy_targets.count', 'off', '0'],
    ['target_group_health.dns_failover.minimum_healthy_targets.percentage', '100', '101'],
    ['target_group_health.unhealthy_state_routing.minimum_healthy_targets.count', '1', 'off'],
    ['target_group_health.unhealthy_state_routing.minimum_healthy_targets.percentage', 'off', '0'],
    ['target_health_state.unhealthy.draining_interval_seconds', '0', '360001'],
  ].flatMap(([key = '', valid = '', invalid = '']) => [
    attribute('TCP', key, valid),
    [...attribute('TCP', key, invalid), 'TargetGroupAttributes/0'] as const,
  ]),
  ['TargetGroup', { HealthCheckPort: 'traffic-port', ProtocolVersion: 'gRPC' }],
  ['TargetGroup', { HealthCheckPort: { Ref: 'Port' }, ProtocolVersion: '' }],
  ['TargetGroup', { HealthCheckPort: 'http' }, 'HealthCheckPort'],
  ['TargetGroup', { ProtocolVersion: 'HTTP1.1' }, 'ProtocolVersion'],
  [...condition('http-header', { HttpHeaderConfig: { HttpHeaderName: 'X-Origin_1' } })],
  [
    ...condition('http-header', { HttpHeaderConfig: { HttpHeaderName: 'X-Origin:' } }),
    'Conditions/0/HttpHeaderConfig/HttpHeaderName',
  ],
  [
    ...condition('http-header', { HttpHeaderConfig: { Values: ['a'.repeat(129)] } }),
    'Conditions/0/HttpHeaderConfig/Values/0',
  ],
  [...action(forward({ TargetGroupStickinessConfig: { Enabled: false, DurationSeconds: 0 } }))],
  [
    ...action(forward({ TargetGroupStickinessConfig: { Enabled: true, DurationSeconds: 604801 } })),
    'Actions/0/ForwardConfig/TargetGroupStickinessConfig/DurationSeconds',
  ],
  [
    'LoadBalancer',
    { Scheme: 'internal', IpAddressType: 'dualstack-without-public-ipv4' },
    'IpAddressType',
  ],
];

for (const [index, [type, properties, path]] of ROWS.entries()) {
  test(`${type} ${index + 1} gets ${path === undefined ? 'no warning' : `a warning at ${path}`}`, () => {
    const found = findDisputedValues(`${ELB}::${type}`, properties);
    assert.deepEqual(
      found.map((violation) => violation.path.join('/')),
      path === undefined ? [] : [path],
    );
  });
}

test('a rule with an empty condition value and a redirect with a target group is rejected', () => {
  const found = validateResourceRequest(`${ELB}::ListenerRule`, {
    Conditions: [{ Field: 'host-header', HostHeaderConfig: { Values: [''] } }],
    Actions: [{ ...REDIRECT, TargetGroupArn: GROUP }],
  });
  assert.deepEqual(
    found.map(({ message }) => message),
    [
      "You cannot specify 'target group ARN' for actions of type 'redirect'",
      'A condition value cannot be empty',
    ],
  );
});

test('an App Runner variable without a value gets a warning, and an empty one does not', () => {
  const RuntimeEnvironmentVariables = [{ Name: 'A', Value: '' }, { 'Fn::If': [] }, { Name: 'B' }];
  const found = findDisputedValues('AWS::AppRunner::Service', {
    SourceConfiguration: {
      ImageRepository: { ImageConfiguration: { RuntimeEnvironmentVariables } },
    },
  });
  assert.deepEqual(
    found.map(({ message }) => message),
    ['B in RuntimeEnvironmentVariables has no Value.'],
  );
});
