// Limits on load balancers and target groups that the ELB API reference or the AWS CDK states, but
// for which no rejection has been observed. They are warnings.

import { listEntries, toKnownString } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';
import { withSource } from '../generic/sources.ts';

/** Returns an instruction if the value is not allowed. */
type AttributeCheck = (value: string, resource: JsonObject) => string | false;

const WEEK_SECONDS = 604_800;
const DNS_FAILOVER = 'target_group_health.dns_failover.minimum_healthy_targets';
const UNHEALTHY_ROUTING = 'target_group_health.unhealthy_state_routing.minimum_healthy_targets';

function between(min: number, max: number): AttributeCheck {
  return (value) => !(Number(value) >= min && Number(value) <= max) && `Use ${min} to ${max}.`;
}

function oneOf(...values: readonly string[]): AttributeCheck {
  return (value) => !values.includes(value.toLowerCase()) && `Use one of ${values.join(', ')}.`;
}

function offOrBetween(min: number, max: number): AttributeCheck {
  return (value, resource) =>
    value !== 'off' && between(min, max)(value, resource) && `Use off, or ${min} to ${max}.`;
}

function requireTargetCount(alternative?: string): AttributeCheck {
  const hint = `Use a number of targets from 1${alternative ? `, or ${alternative}` : ''}.`;
  return (value) => value !== alternative && !(Number(value) >= 1) && hint;
}

function hasProtocol({ Protocol }: JsonObject, pattern: RegExp): boolean {
  return pattern.test(toKnownString(Protocol) ?? '');
}

const LOAD_BALANCER_ATTRIBUTES = new Map<string, AttributeCheck>([
  ['client_keep_alive.seconds', between(60, WEEK_SECONDS)],
]);

const TARGET_GROUP_ATTRIBUTES = new Map<string, AttributeCheck>([
  ['stickiness.lb_cookie.duration_seconds', between(1, WEEK_SECONDS)],
  ['stickiness.app_cookie.duration_seconds', between(1, WEEK_SECONDS)],
  ['load_balancing.algorithm.anomaly_mitigation', oneOf('on', 'off')],
  ['load_balancing.cross_zone.enabled', oneOf('true', 'false', 'use_load_balancer_configuration')],
  [`${DNS_FAILOVER}.count`, requireTargetCount('off')],
  [`${DNS_FAILOVER}.percentage`, offOrBetween(1, 100)],
  [`${UNHEALTHY_ROUTING}.count`, requireTargetCount()],
  [`${UNHEALTHY_ROUTING}.percentage`, offOrBetween(1, 100)],
  ['target_health_state.unhealthy.draining_interval_seconds', between(0, 360_000)],
  [
    'stickiness.app_cookie.cookie_name',
    (value) =>
      value.startsWith('AWSALB') && 'Names that start with AWSALB are reserved. Rename the cookie.',
  ],
  [
    'deregistration_delay.connection_termination.enabled',
    (value, group) =>
      value === 'true' &&
      hasProtocol(group, /^HTTPS?$/) &&
      'Only the target groups of Network Load Balancers have it. Remove it.',
  ],
  [
    'preserve_client_ip.enabled',
    (value, group) =>
      value === 'false' &&
      hasProtocol(group, /UDP$/) &&
      'UDP target groups always preserve it. Remove the attribute.',
  ],
]);

const TARGET_GROUP_FORMATS: readonly (readonly [member: string, isValid: RegExp, hint: string])[] =
  [
    ['HealthCheckPort', /^(\d+|traffic-port)$/i, 'Use a port number or traffic-port.'],
    ['ProtocolVersion', /^(GRPC|HTTP[12])$/i, 'Use HTTP1, HTTP2 or GRPC.'],
  ];

function checkAttributes(
  resource: JsonObject,
  member: string,
  checks: ReadonlyMap<string, AttributeCheck>,
): readonly RuleViolation[] {
  return listEntries(resource[member]).flatMap(([index, attribute]) => {
    const [key = '', value] = [readString(attribute, 'Key'), readString(attribute, 'Value')];
    const hint = value !== undefined && checks.get(key)?.(value, resource);
    return hint ? { message: `The attribute ${key} is ${value}`, path: [member, index], hint } : [];
  });
}

export function checkTargetGroupAttributes(group: JsonObject): readonly RuleViolation[] {
  return withSource('documented', [
    ...checkAttributes(group, 'TargetGroupAttributes', TARGET_GROUP_ATTRIBUTES),
    ...TARGET_GROUP_FORMATS.flatMap(([member, isValid, hint]) => {
      const text = toKnownString(group[member]) ?? '';
      const message = `${member} does not have the documented format`;
      return rejectIf(text !== '' && !isValid.test(text), message, [member], hint);
    }),
  ]);
}

export function checkLoadBalancerSettings(balancer: JsonObject): readonly RuleViolation[] {
  const { IpAddressType, Scheme } = balancer;
  return withSource('documented', [
    ...checkAttributes(balancer, 'LoadBalancerAttributes', LOAD_BALANCER_ATTRIBUTES),
    ...rejectIf(
      IpAddressType === 'dualstack-without-public-ipv4' && Scheme === 'internal',
      'Only an internet-facing Application Load Balancer can omit public IPv4 addresses',
      ['IpAddressType'],
      'Set IpAddressType to dualstack.',
    ),
  ]);
}
