import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  getClassicDrainingMs,
  parseClassicHealthCheck,
} from '../../../../src/aws/elbv2/classic.ts';
import {
  getDeregistrationDelayMs,
  parseTargetHealthCheck,
  type TargetHealthCheck,
} from '../../../../src/aws/elbv2/health-check.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';

/** `HTTP / 200 every 30 s, 5 s to answer, 5 up, 2 down` */
function formatCheck(check: TargetHealthCheck): string {
  const { request, port, intervalMs, timeoutMs, healthyThreshold, unhealthyThreshold } = check;
  const { protocol, isGrpc, path, codes } = request;
  const probe = [isGrpc ? `gRPC over ${protocol}` : protocol, path, codes].filter(Boolean);
  const at = port === undefined ? '' : ` at ${port}`;
  const times = `every ${intervalMs / 1000} s, ${timeoutMs / 1000} s to answer`;
  return `${probe.join(' ')}${at} ${times}, ${healthyThreshold} up, ${unhealthyThreshold} down`;
}

const rows: readonly [group: JsonObject, check: string][] = [
  [{ Protocol: 'HTTP' }, 'HTTP / 200 every 30 s, 5 s to answer, 5 up, 2 down'],
  [{ Protocol: 'HTTPS' }, 'HTTP / 200 every 30 s, 5 s to answer, 5 up, 2 down'],
  [
    { Protocol: 'HTTPS', HealthCheckProtocol: 'HTTPS', HealthCheckPath: '/up' },
    'HTTPS /up 200 every 30 s, 5 s to answer, 5 up, 2 down',
  ],
  [
    { Protocol: 'HTTP', ProtocolVersion: 'GRPC' },
    'gRPC over HTTP /AWS.ALB/healthcheck 12 every 30 s, 5 s to answer, 5 up, 2 down',
  ],
  [
    { Protocol: 'HTTP', ProtocolVersion: 'GRPC', Matcher: { GrpcCode: '0-5' } },
    'gRPC over HTTP /AWS.ALB/healthcheck 0-5 every 30 s, 5 s to answer, 5 up, 2 down',
  ],
  ...['TCP', 'TLS', 'UDP', 'TCP_UDP'].map(
    (Protocol) =>
      [{ Protocol }, 'TCP every 30 s, 10 s to answer, 5 up, 2 down'] as [JsonObject, string],
  ),
  [
    { Protocol: 'TCP', HealthCheckProtocol: 'HTTP' },
    'HTTP / 200-399 every 30 s, 6 s to answer, 5 up, 2 down',
  ],
  [
    { Protocol: 'TCP', TargetType: 'alb' },
    'HTTP / 200-399 every 30 s, 6 s to answer, 5 up, 2 down',
  ],
  [{ Protocol: 'GENEVE' }, 'TCP every 10 s, 5 s to answer, 5 up, 2 down'],
  [
    { Protocol: 'HTTP', HealthCheckPort: 'traffic-port', HealthyThresholdCount: 2 },
    'HTTP / 200 every 30 s, 5 s to answer, 2 up, 2 down',
  ],
  [
    { Protocol: 'HTTP', HealthCheckPort: '9000', HealthCheckTimeoutSeconds: 3 },
    'HTTP / 200 at 9000 every 30 s, 3 s to answer, 5 up, 2 down',
  ],
];

for (const [group, check] of rows) {
  test(`the check of ${JSON.stringify(group)}: ${check}`, () => {
    assert.equal(formatCheck(parseTargetHealthCheck(group)), check);
  });
}

const classics: readonly [balancer: JsonObject, check: string][] = [
  [
    { Listeners: [{ LoadBalancerPort: '80', InstancePort: '8080' }] },
    'TCP at 8080 every 30 s, 5 s to answer, 10 up, 2 down',
  ],
  [
    { HealthCheck: { Target: 'HTTP:80/ping', HealthyThreshold: '2', Interval: '10' } },
    'HTTP /ping 200 at 80 every 10 s, 5 s to answer, 2 up, 2 down',
  ],
  [
    { HealthCheck: { Target: 'SSL:443', UnhealthyThreshold: '5', Timeout: '2' } },
    'TCP at 443 every 30 s, 2 s to answer, 10 up, 5 down',
  ],
];

for (const [balancer, check] of classics) {
  test(`the health check of Classic Load Balancer ${JSON.stringify(balancer)}: ${check}`, () => {
    assert.equal(formatCheck(parseClassicHealthCheck(balancer)), check);
  });
}

test('targets drain for 300 s by default, and Classic instances only if enabled', () => {
  const attribute = { Key: 'deregistration_delay.timeout_seconds', Value: '15' };
  assert.equal(getDeregistrationDelayMs(), 300_000);
  assert.equal(getDeregistrationDelayMs({ TargetGroupAttributes: [attribute] }), 15_000);
  assert.equal(getClassicDrainingMs(), 0);
  assert.equal(getClassicDrainingMs({ ConnectionDrainingPolicy: { Enabled: true } }), 300_000);
});
