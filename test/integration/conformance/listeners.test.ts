import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  elbv2,
  forward,
  listener,
  listenerRule,
  loadBalancer,
  RESPOND,
  targetGroup,
  toAttributes,
} from '../../support/elbv2-resources.ts';
import { formatNetworkTemplate, ref, testNetworkRows } from '../../support/network-rows.ts';
import { createSession, deployText } from '../../support/world.ts';

const LoadBalancer = loadBalancer();
const Certificates = [{ CertificateArn: 'arn:aws:iam::000000000000:server-certificate/shop' }];
const HTTPS = { Protocol: 'HTTPS', Port: 443, Certificates };
const TO_HTTP = {
  Type: 'redirect',
  RedirectConfig: { Protocol: 'HTTP', Port: '81', StatusCode: 'HTTP_301' },
};

const times = <T>(length: number, create: (index: number) => T) =>
  Array.from({ length }, (_, index) => create(index));
const subject = (properties: JsonObject) => ({ LoadBalancer, Subject: listener(properties) });
const rule = (properties: JsonObject, parent: JsonObject = {}) => ({
  LoadBalancer,
  Listener: listener(parent),
  Subject: listenerRule(properties),
});
const matching = (...Conditions: JsonObject[]) => rule({ Conditions });
const paths = (...Values: string[]) => ({ Field: 'path-pattern', PathPatternConfig: { Values } });
const regex = (text: string) =>
  matching({ Field: 'path-pattern', PathPatternConfig: { RegexValues: [text] } });
const header = (index: number) => ({
  Field: 'http-header',
  HttpHeaderConfig: { HttpHeaderName: `X-${index}`, Values: ['on'] },
});
const numbered = (count: number) => times(count, (index) => `/v${index}`);

const GROUPS = Object.fromEntries(times(6, (index) => [`Group${index}`, targetGroup()]));
const spread = (count: number) => [
  {
    Type: 'forward',
    ForwardConfig: {
      TargetGroups: times(count, (index) => ({ TargetGroupArn: ref(`Group${index}`), Weight: 1 })),
    },
  },
];
const TOO_MANY_GROUPS = 'You cannot specify more than 5 target groups per action';
const TOO_MANY_VALUES = "A rule can only have '5' condition values and regex values";
const DUPLICATE_PORT = "A listener already exists on this port for this load balancer 'arn:";

function networkListeners(others: number, properties: JsonObject = {}): JsonObject {
  const create = (Port: number) =>
    listener({ Protocol: 'TCP', Port, DefaultActions: [forward('Group')], ...properties });
  const earlier = Object.fromEntries(
    times(others, (index) => [`Port${index}`, create(1000 + index)]),
  );
  return {
    LoadBalancer: loadBalancer({ Type: 'network' }),
    Group: targetGroup({ Protocol: 'TCP' }),
    ...earlier,
    Subject: { ...create(80), DependsOn: ['Group', ...Object.keys(earlier)] },
  };
}

const idleTimeout = (value: string) => ({
  ListenerAttributes: toAttributes({ 'tcp.idle_timeout.seconds': value }),
});
const gatewayListener = (group: string) =>
  elbv2('Listener', { LoadBalancerArn: ref('LoadBalancer'), DefaultActions: [forward(group)] });
const GATEWAY = {
  LoadBalancer: elbv2('LoadBalancer', { Type: 'gateway', Subnets: [ref('A')] }),
  Blue: targetGroup({ Protocol: 'GENEVE', Port: 6081 }),
  Green: targetGroup({ Protocol: 'GENEVE', Port: 6081 }),
  First: gatewayListener('Blue'),
};

testNetworkRows({
  'elbv2/create_listener_forward_action_target_group_limit_rejected': [
    ['a fifth target group', { ...GROUPS, ...subject({ DefaultActions: spread(5) }) }],
    [
      'a sixth target group',
      { ...GROUPS, ...subject({ DefaultActions: spread(6) }) },
      TOO_MANY_GROUPS,
    ],
  ],
  'elbv2/create_rule_forward_action_target_group_limit_rejected, elbv2/create_rule_forward_target_groups_exceeding_limit_rejected':
    [
      ['a fifth target group', { ...GROUPS, ...rule({ Actions: spread(5) }) }],
      ['a sixth target group', { ...GROUPS, ...rule({ Actions: spread(6) }) }, TOO_MANY_GROUPS],
    ],
  'elbv2/create_listener_unknown_ssl_policy_name_rejected': [
    [
      'an unknown SSL policy',
      subject({ ...HTTPS, SslPolicy: 'ELBSecurityPolicy-Modern' }),
      "SSL policy 'ELBSecurityPolicy-Modern' not found",
    ],
    ['a predefined SSL policy', subject({ ...HTTPS, SslPolicy: 'ELBSecurityPolicy-2016-08' })],
  ],
  'elbv2/create_listener_duplicate_port_fails, elbv2/create_duplicate_listener_rejected': [
    [
      'a port in use',
      {
        LoadBalancer,
        First: listener({ DefaultActions: [TO_HTTP] }),
        Subject: { ...listener(), DependsOn: 'First' },
      },
      DUPLICATE_PORT,
    ],
  ],
  'elbv2/deploy_alb_listener_target_group_cfn_behaves, elbv2/deploy_alb_cfn_then_target_health_behaves':
    [
      [
        'a Lambda target group with a health check',
        {
          Group: elbv2('TargetGroup', { TargetType: 'lambda', HealthCheckEnabled: true }),
          ...subject({ DefaultActions: [forward('Group')] }),
        },
      ],
    ],
  'elbv2/deploy_nlb_target_registration_cfn_health_check': [
    [
      'target type alb with an HTTP check',
      {
        ...networkListeners(0),
        Group: targetGroup({
          TargetType: 'alb',
          Protocol: 'TCP',
          HealthCheckProtocol: 'HTTP',
          HealthCheckIntervalSeconds: 10,
        }),
      },
    ],
  ],
  'elbv2/create_listener_gateway_load_balancer_second_listener_rejected': [
    ['one listener', GATEWAY],
    [
      'a second listener',
      { ...GATEWAY, Subject: { ...gatewayListener('Green'), DependsOn: 'First' } },
      DUPLICATE_PORT,
    ],
  ],
  'elbv2/create_listener_network_load_balancer_listener_limit_rejected': [
    [
      'listener 51',
      networkListeners(50),
      /The maximum number of listeners on load balancer 'arn:\S+' has been reached/,
    ],
  ],
  'elbv2/modify_listener_attributes_invalid_config_fails': [
    [
      'a TCP idle timeout for HTTP',
      subject(idleTimeout('120')),
      'The provided listener attribute is not supported',
    ],
  ],
  'elbv2/modify_listener_attributes_out_of_range_timeout_rejected': [
    [
      'a TCP idle timeout of 7200',
      networkListeners(0, idleTimeout('7200')),
      "'tcp.idle_timeout.seconds' value '7200' must be between '60-6000' inclusive",
    ],
    ['a TCP idle timeout of 120', networkListeners(0, idleTimeout('120'))],
  ],
  'elbv2/add_listener_certificates_malformed_arn_rejected': [
    [
      'a certificate name',
      {
        LoadBalancer,
        Listener: listener(HTTPS),
        Subject: elbv2('ListenerCertificate', {
          ListenerArn: ref('Listener'),
          Certificates: [{ CertificateArn: 'shop' }],
        }),
      },
      "Certificate 'shop' not found",
    ],
  ],
  'elbv2/https_to_http_redirect_rejected': [
    [
      'a default action from HTTPS to HTTP',
      subject({ ...HTTPS, DefaultActions: [TO_HTTP] }),
      'You cannot redirect HTTPS to HTTP.',
    ],
    [
      'a rule from HTTPS to HTTP',
      rule({ Actions: [TO_HTTP] }, HTTPS),
      'You cannot redirect HTTPS to HTTP.',
    ],
    ['a rule from HTTP to HTTP', rule({ Actions: [TO_HTTP] })],
  ],
  'elbv2/create_rule_condition_value_and_action_limits_rejected': [
    ['a fifth value', matching(paths(...numbered(5)))],
    ['a sixth value', matching(paths(...numbered(6))), TOO_MANY_VALUES],
    [
      'a sixth value in another condition',
      matching(paths(...numbered(5)), header(0)),
      TOO_MANY_VALUES,
    ],
    [
      'a sixth value in Values',
      matching({ Field: 'path-pattern', Values: numbered(6) }),
      TOO_MANY_VALUES,
    ],
    ['a sixth condition', matching(...times(6, header)), 'You can specify up to 5 conditions'],
    [
      'a second fixed response',
      rule({ Actions: [1, 2].map((Order) => ({ ...RESPOND, Order })) }),
      "You cannot specify multiple of the following action type: 'fixed-response'",
    ],
  ],
  'elbv2/create_rule_two_routing_actions_rejected': [
    [
      'a redirect after a forward action',
      { Group: targetGroup(), ...rule({ Actions: [forward('Group'), TO_HTTP] }) },
      "Action types 'redirect,forward' cannot be specified together",
    ],
  ],
  'elbv2/create_rule_condition_value_exceeds_length_limit_rejected': [
    [
      'a path of 129 characters',
      matching(paths('/'.padEnd(129, 'x'))),
      "Condition value for 'path-pattern' cannot contain more than 128 characters",
    ],
  ],
  'elbv2/create_rule_condition_wildcards_exceeding_limit_rejected': [
    ['a sixth wildcard', matching(paths('/*'.repeat(6)))],
    [
      'a seventh wildcard',
      matching(paths('/*'.repeat(7))),
      "A rule can only have '6' condition wildcards",
    ],
  ],
  'elbv2/create_rule_malformed_regex_value_rejected': [
    [
      'an open group',
      regex('^/(shop'),
      'One or more provided condition regex values are not valid',
    ],
    ['a closed group', regex('^/(shop|cart)$')],
  ],
  'cloudformation__elbv2/deploy_elbv2_2_duplicate_rule_priority_rejected_rolls_back_stack, elbv2/create_rule_duplicate_priority_fails, elbv2/create_rule_priority_conflict_rejected, elbv2/deploy_duplicate_rule_priority_rejected':
    [
      [
        'a priority in use',
        {
          ...rule({}),
          First: listenerRule({ Conditions: [paths('/cart')] }),
          Subject: { ...listenerRule(), DependsOn: 'First' },
        },
        "Priority '1' is currently in use",
      ],
    ],
});

/** Deploys each set of resources in turn, and returns each status with the outputs. */
async function deployInTurn(...steps: JsonObject[]) {
  const session = createSession();
  const outputs = { Rule: ref('Subject'), Listener: ref('Listener'), Group: ref('Group') };
  const results = [];
  for (const step of steps) {
    const resources = { Group: targetGroup({ Name: 'blue' }), ...step };
    const { result, record } = await deployText(session, formatNetworkTemplate(resources, outputs));
    const ids = Object.values(session.world.engine.stacks)[0]?.outputs;
    results.push({ status: result.status, events: JSON.stringify(record), ids });
  }
  return results;
}

test('elbv2/deploy_elbv2_2_rule_priority_collision_update_rejected: a rule moves only to a free priority', async () => {
  const [created, taken, free] = await deployInTurn(
    ...[1, 3, 2].map((Priority) => ({
      ...rule({ Priority }),
      Other: listenerRule({ Priority: 3 }),
    })),
  );
  assert.deepEqual([taken?.status, free?.status], ['UPDATE_ROLLBACK_COMPLETE', 'UPDATE_COMPLETE']);
  assert.match(String(taken?.events), /AlreadyExists/);
  assert.match(String(created?.ids?.['Rule']), /:listener-rule\//);
  assert.deepEqual([taken?.ids, free?.ids], [created?.ids, created?.ids]);
});

test('elbv2/deploy_elbv2_1_rule_update_tg_replace_deletion_protection: a new name replaces only the target group', async () => {
  const resources = rule({}, { DefaultActions: [forward('Group')] });
  const [before, after] = await deployInTurn(resources, {
    ...resources,
    Group: targetGroup({ Name: 'green' }),
  });
  assert.equal(after?.status, 'UPDATE_COMPLETE');
  assert.match(String(after?.ids?.['Group']), /targetgroup\/green\//);
  assert.deepEqual({ ...after?.ids, Group: '' }, { ...before?.ids, Group: '' });
});
