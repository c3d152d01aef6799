import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ElasticLoadBalancingV2 } from '@aws-sdk/client-elastic-load-balancing-v2';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { loadBalancer, targetGroup, toAttributes } from '../../support/elbv2-resources.ts';
import { ec2, getAtt, ref, subnet, testNetworkRows } from '../../support/network-rows.ts';
import { startTestServer } from '../../support/serve.ts';

const balancer = (properties: JsonObject) => ({ Subject: loadBalancer(properties) });
const group = (properties: JsonObject) => ({ Subject: targetGroup(properties) });
const balancerWith = (Type: string, values: JsonObject) =>
  balancer({ Type, LoadBalancerAttributes: toAttributes(values) });
const groupWith = (Protocol: string, values: JsonObject) =>
  group({ Protocol, TargetGroupAttributes: toAttributes(values) });
const withAddresses = (Type: string) => ({
  Gateway: ec2('InternetGateway'),
  Attachment: ec2('VPCGatewayAttachment', { VpcId: ref('Vpc'), InternetGatewayId: ref('Gateway') }),
  AddressA: ec2('EIP', {}, { DependsOn: 'Attachment' }),
  AddressB: ec2('EIP'),
  ...balancer({
    Type,
    Scheme: 'internet-facing',
    SubnetMappings: ['A', 'B'].map((name) => ({
      SubnetId: ref(name),
      AllocationId: getAtt(`Address${name}`, 'AllocationId'),
    })),
  }),
});
const ipv6 = (index: number) => ({
  ...subnet(index, { Ipv6CidrBlock: `2001:db8:1234:1a0${index}::/64` }),
  DependsOn: 'Block',
});

const ALGORITHM = 'load_balancing.algorithm.type';
const SLOW_START = 'slow_start.duration_seconds';
const CROSS_ZONE = 'load_balancing.cross_zone.enabled';
const IDLE = 'idle_timeout.timeout_seconds';

testNetworkRows({
  'elbv2/create_load_balancer_insufficient_subnets_fails': [
    [
      'one subnet',
      balancer({ Subnets: [ref('A')] }),
      'At least two subnets in two different Availability Zones must be specified',
    ],
    ['a subnet in each of two zones', balancer({})],
  ],
  'elbv2/create_load_balancer_same_az_subnets_rejected': [
    [
      'a second subnet in one zone',
      { B: subnet(0, { CidrBlock: '10.8.9.0/24' }), ...balancer({}) },
      'A load balancer cannot be attached to multiple subnets in the same Availability Zone',
    ],
  ],
  'cloudformation__elbv2/deploy_loadbalancer_invalid_scheme_rejected, elbv2/create_load_balancer_invalid_scheme_rejected':
    [
      [
        'an unknown scheme',
        balancer({ Scheme: 'private' }),
        "1 validation error detected: Value 'private' at 'scheme' failed to satisfy constraint: Member must satisfy enum value set: [internet-facing, internal]",
      ],
    ],
  'ec2__elbv2/elastic_ip_subnet_mapping_rejected_for_an_application_load_balancer': [
    [
      'an Elastic IP address for type application',
      withAddresses('application'),
      "Elastic IPs are not supported for load balancers with type 'application'",
    ],
    ['an Elastic IP address for type network', withAddresses('network')],
  ],
  'elbv2/set_subnets_mismatched_vpc_rejected': [
    [
      'a subnet of another VPC',
      {
        Other: ec2('VPC', { CidrBlock: '10.8.0.0/16' }),
        B: subnet(1, { VpcId: ref('Other') }),
        ...balancer({}),
      },
      "All subnets must belong to the same VPC: 'vpc-",
    ],
  ],
  'elbv2/set_ip_address_type_invalid_subnet_fails, elbv2/set_ip_address_type_dualstack_without_ipv6_rejected':
    [
      [
        'dualstack in IPv4 subnets',
        balancer({ IpAddressType: 'dualstack' }),
        'You must specify subnets with an associated IPv6 CIDR block.',
      ],
      [
        'dualstack in IPv6 subnets',
        {
          Block: ec2('VPCCidrBlock', { VpcId: ref('Vpc'), AmazonProvidedIpv6CidrBlock: true }),
          A: ipv6(0),
          B: ipv6(1),
          ...balancer({ IpAddressType: 'dualstack' }),
        },
      ],
    ],
  'elbv2/set_ip_address_type_unsupported_for_load_balancer_type_rejected': [
    [
      'type network without public IPv4',
      balancer({ Type: 'network', IpAddressType: 'dualstack-without-public-ipv4' }),
      "The specified IP address type is not supported on load balancers with type 'network'.",
    ],
  ],
  'elbv2/load_balancer_attribute_legality_by_type_rejected': [
    [
      'an application attribute',
      balancerWith('application', {
        [IDLE]: '90',
        'routing.http2.enabled': 'false',
        [CROSS_ZONE]: 'true',
      }),
    ],
    [
      'a DNS routing policy for type application',
      balancerWith('application', {
        'dns_record.client_routing_policy': 'availability_zone_affinity',
      }),
      "Load balancer attribute key 'dns_record.client_routing_policy' is not supported on load balancers with type 'application'",
    ],
    [
      'no cross-zone routing for type application',
      balancerWith('application', { [CROSS_ZONE]: 'false' }),
      `The value for '${CROSS_ZONE}' must always be 'true' for an Application Load Balancer`,
    ],
    ['no cross-zone routing for type network', balancerWith('network', { [CROSS_ZONE]: 'false' })],
    [
      'an idle timeout for type network',
      balancerWith('network', { [IDLE]: '90' }),
      `Load balancer attribute key '${IDLE}' is not recognized`,
    ],
    [
      'HTTP/2 for type network',
      balancerWith('network', { 'routing.http2.enabled': 'true' }),
      "Load balancer attribute key 'routing.http2.enabled' is not recognized",
    ],
    [
      'an idle timeout of 0',
      balancerWith('application', { [IDLE]: '0' }),
      `The value of '${IDLE}' cannot be less than 1 characters`,
    ],
    [
      'a value that is no boolean',
      balancerWith('application', { 'routing.http2.enabled': 'on' }),
      "The value of 'routing.http2.enabled' must be 'true' or 'false', but was 'on'",
    ],
  ],
  'elbv2/target_group_attribute_legality_by_protocol_rejected': [
    [
      'slow start with cookies',
      groupWith('HTTP', {
        'stickiness.enabled': 'true',
        'stickiness.type': 'lb_cookie',
        [SLOW_START]: '45',
      }),
    ],
    [
      'slow start with another algorithm',
      groupWith('HTTP', { [SLOW_START]: '45', [ALGORITHM]: 'least_outstanding_requests' }),
      'You cannot enable both slow start and least outstanding requests algorithm on a target group',
    ],
    [
      'weighted_random with stickiness',
      groupWith('HTTP', { 'stickiness.enabled': 'true', [ALGORITHM]: 'weighted_random' }),
      'You cannot have both stickiness and weighted random algorithm enabled on the same target group.',
    ],
    [
      'weighted_random without stickiness',
      groupWith('HTTP', { 'stickiness.enabled': 'false', [ALGORITHM]: 'weighted_random' }),
    ],
    [
      'source_ip for HTTP',
      groupWith('HTTP', { 'stickiness.type': 'source_ip' }),
      "Stickiness type 'source_ip' is not supported for target groups with the HTTP protocol",
    ],
    ...['preserve_client_ip.enabled', 'proxy_protocol_v2.enabled'].flatMap((key) => [
      [
        `${key} for HTTP`,
        groupWith('HTTP', { [key]: 'true' }),
        `A target group with HTTP protocol does not support the attribute ${key}`,
      ] as const,
      [`${key} for TCP`, groupWith('TCP', { [key]: 'true' })] as const,
    ]),
    [
      'a Lambda attribute for HTTP',
      groupWith('HTTP', { 'lambda.multi_value_headers.enabled': 'true' }),
      'A target group with HTTP protocol does not support the attribute lambda.headers.multiple_values.enabled',
    ],
    [
      'lb_cookie for TCP',
      groupWith('TCP', { 'stickiness.type': 'lb_cookie' }),
      "Stickiness type 'lb_cookie' is not supported for target groups with the TCP protocol",
    ],
    [
      'an algorithm for TCP',
      groupWith('TCP', { [ALGORITHM]: 'least_outstanding_requests' }),
      ALGORITHM,
    ],
    [
      'slow start for TCP',
      groupWith('TCP', { [SLOW_START]: '45' }),
      `A target group with TCP protocol does not support the attribute ${SLOW_START}`,
    ],
    [
      'an unknown stickiness type',
      groupWith('HTTP', { 'stickiness.type': 'cookie' }),
      "'Stickiness type' must be one of [app_cookie, lb_cookie, source_ip]",
    ],
    [
      'an unknown algorithm',
      groupWith('HTTP', { [ALGORITHM]: 'fastest' }),
      "'Load balancer algorithm' must be one of [round_robin, weighted_random, least_outstanding_requests]",
    ],
    [
      'a delay of two hours',
      groupWith('HTTP', { 'deregistration_delay.timeout_seconds': '7200' }),
      "'deregistration_delay.timeout_seconds' value '7200' must be between '0-3600' inclusive",
    ],
    [
      'an unknown key',
      groupWith('HTTP', { 'draining.timeout': '5' }),
      "Target group attribute key 'draining.timeout' is not recognized",
    ],
  ],
  'elbv2/create_listener_unsupported_protocol_version_rejected': [
    [
      'a protocol version for TCP',
      group({ Protocol: 'TCP', ProtocolVersion: 'HTTP2' }),
      "You cannot specify the protocol version for a target group with the 'TCP' protocol",
    ],
    ['a protocol version for HTTP', group({ ProtocolVersion: 'HTTP2' })],
  ],
  'elbv2/create_target_group_health_check_protocol_incompatible_rejected': [
    [
      'a TCP check for HTTP',
      group({ HealthCheckProtocol: 'TCP' }),
      "Health check protocol 'TCP' must be one of 'HTTP, HTTPS'",
    ],
  ],
  'elbv2/create_target_group_malformed_health_check_path_rejected': ['ping', '/is up'].map(
    (path) => [
      `the path "${path}"`,
      group({ HealthCheckPath: path }),
      `Health check path '${path}' must begin with a '/' character and can only contain printable ASCII characters, without spaces`,
    ],
  ),
  'elbv2/modify_target_group_invalid_health_check_fails': [
    [
      'a timeout above the interval',
      group({ HealthCheckIntervalSeconds: 10, HealthCheckTimeoutSeconds: 20 }),
      'Health check interval must be greater than the timeout.',
    ],
  ],
  'elbv2/health_check_transitions_to_unhealthy_with_reason': [
    [
      'a disabled check',
      group({ HealthCheckEnabled: false }),
      "Health check enabled must be true for target groups with target type 'ip'",
    ],
  ],
  'elbv2/register_target_type_mismatch_rejected, elbv2/register_targets_wrong_type_id_rejected, elbv2/register_targets_duplicate_id_conflicting_port_rejected':
    [
      [
        'an instance for target type ip',
        group({ Targets: [{ Id: 'i-0aa1' }] }),
        "The IP address 'i-0aa1' is not a valid IPv4 address",
      ],
      ['an address for target type ip', group({ Targets: [{ Id: '10.8.0.20' }] })],
    ],
  'elbv2/register_target_ip_outside_vpc_fails': [
    [
      'a public address',
      group({ Targets: [{ Id: '198.51.100.7' }] }),
      "The IP address '198.51.100.7' is not allowed, as it must be an address from a VPC subnet, RFC1918, or RFC6598",
    ],
    ...['172.31.0.9', '192.168.4.4', '100.127.0.9'].map(
      (Id) =>
        [
          `the private address ${Id}`,
          group({ Targets: [{ Id, AvailabilityZone: 'all' }] }),
        ] as const,
    ),
    [
      'a public address of the VPC',
      {
        Other: ec2('VPC', { CidrBlock: '198.51.100.0/24' }),
        ...group({ VpcId: ref('Other'), Targets: [{ Id: '198.51.100.7' }] }),
      },
    ],
  ],
  'elbv2/register_targets_port_out_of_range_rejected': [
    ['another port than that of the group', group({ Targets: [{ Id: '10.8.0.20', Port: 81 }] })],
  ],
  'elbv2/create_load_balancer_duplicate_name_fails': [
    [
      'a name in use',
      {
        First: loadBalancer({ Name: 'web' }),
        Subject: { ...loadBalancer({ Name: 'web', Type: 'network' }), DependsOn: 'First' },
      },
      /web.* exists/,
    ],
  ],
  'cloudformation__elbv2/cfn_elbv2_geneve_target_group_wrong_port_rejected': [
    [
      'GENEVE on port 80',
      group({ Protocol: 'GENEVE' }),
      'Port must be 6081 for GENEVE target groups.',
    ],
    ['GENEVE on port 6081', group({ Protocol: 'GENEVE', Port: 6081 })],
  ],
  'elbv2/create_target_group_duplicate_name_fails, elbv2/op_contract_create_target_group': [
    [
      'a name in use',
      {
        First: targetGroup({ Name: 'web' }),
        Subject: { ...targetGroup({ Name: 'web', Port: 81 }), DependsOn: 'First' },
      },
      /web.* exists/,
    ],
  ],
});

test('elbv2/create_load_balancer_same_az_subnets_rejected: what was not created is not found by name', async (t) => {
  const elbv2 = new ElasticLoadBalancingV2((await startTestServer(t)).config);
  const Names = ['shop'];
  await assert.rejects(elbv2.describeLoadBalancers({ Names }), {
    message: "Load balancers '[shop]' not found",
  });
  await assert.rejects(elbv2.describeTargetGroups({ Names }), {
    message: 'One or more target groups not found',
  });
});
