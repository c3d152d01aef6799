/** The resources of the rebuild root that bring requests to the tasks. */
import { ADDRESSES } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';
import { type Block, block, reference, resource } from '../terraform/hcl.ts';
import { TLS_POLICY } from '../translate/task.ts';

const CERTIFICATE = reference(ADDRESSES.validation, 'certificate_arn');
const FORWARD = { type: 'forward', target_group_arn: reference(ADDRESSES.targetGroup, 'arn') };

export function createTrafficBlocks(migration: Migration): readonly Block[] {
  const { names, service, shared, host } = migration;
  const { healthCheck: check, network, container } = service;
  const security_group_id = reference(ADDRESSES.taskGroup, 'id');
  return [
    resource(ADDRESSES.taskGroup, {
      name: names.taskSecurityGroup,
      description: `Tasks of ${service.name}`,
      vpc_id: network.vpc,
    }),
    resource(ADDRESSES.taskIngress, {
      security_group_id,
      referenced_security_group_id: shared
        ? shared.securityGroups[0]
        : reference(ADDRESSES.balancerGroup, 'id'),
      ip_protocol: 'tcp',
      from_port: container.port,
      to_port: container.port,
    }),
    resource(ADDRESSES.taskEgress, {
      security_group_id,
      ip_protocol: '-1',
      cidr_ipv4: '0.0.0.0/0',
    }),
    resource(
      ADDRESSES.targetGroup,
      {
        name: names.targetGroup,
        target_type: 'ip',
        protocol: 'HTTP',
        port: container.port,
        vpc_id: network.vpc,
      },
      block('health_check', {
        path: check.path,
        interval: check.intervalSeconds,
        timeout: check.timeoutSeconds,
        healthy_threshold: check.healthyThreshold,
        unhealthy_threshold: check.unhealthyThreshold,
      }),
    ),
    ...(shared ? createSharedBlocks(shared, host) : createDedicatedBlocks(migration)),
  ];
}

function createSharedBlocks(
  { listenerArn: listener_arn, priority }: NonNullable<Migration['shared']>,
  host: string,
): readonly Block[] {
  return [
    resource(ADDRESSES.listenerCertificate, { listener_arn, certificate_arn: CERTIFICATE }),
    resource(
      ADDRESSES.listenerRule,
      { listener_arn, priority },
      block('action', FORWARD),
      block('condition', {}, block('host_header', { values: [host] })),
    ),
  ];
}

function createDedicatedBlocks({ names, service, ingressSources }: Migration): readonly Block[] {
  const { loadBalancer, network, container } = service;
  const load_balancer_arn = reference(ADDRESSES.loadBalancer, 'arn');
  const allow = (direction: string, port: number, sources: readonly string[]) =>
    block(direction, {
      protocol: 'tcp',
      from_port: port,
      to_port: port,
      cidr_blocks: sources.filter((source) => !source.includes(':')),
      ipv6_cidr_blocks: sources.filter((source) => source.includes(':')),
    });
  const webAcl = { resource_arn: load_balancer_arn, web_acl_arn: loadBalancer.webAcl };
  return [
    resource(
      ADDRESSES.balancerGroup,
      {
        name: names.loadBalancerSecurityGroup,
        description: `Load balancer of ${service.name}`,
        vpc_id: network.vpc,
      },
      allow('ingress', 443, ingressSources),
      allow('ingress', 80, ingressSources),
      allow('egress', container.port, ['0.0.0.0/0']),
    ),
    resource(ADDRESSES.loadBalancer, {
      name: names.loadBalancer,
      load_balancer_type: 'application',
      internal: false,
      ip_address_type: loadBalancer.isDualStack ? 'dualstack' : 'ipv4',
      subnets: loadBalancer.subnets,
      security_groups: [reference(ADDRESSES.balancerGroup, 'id')],
      idle_timeout: loadBalancer.idleTimeoutSeconds,
    }),
    resource(
      ADDRESSES.httpsListener,
      {
        load_balancer_arn,
        protocol: 'HTTPS',
        port: 443,
        ssl_policy: TLS_POLICY,
        certificate_arn: CERTIFICATE,
      },
      block('default_action', FORWARD),
    ),
    resource(
      ADDRESSES.httpListener,
      { load_balancer_arn, protocol: 'HTTP', port: 80 },
      block(
        'default_action',
        { type: 'redirect' },
        block('redirect', { protocol: 'HTTPS', port: '443', status_code: 'HTTP_301' }),
      ),
    ),
    ...(loadBalancer.webAcl ? [resource(ADDRESSES.webAcl, webAcl)] : []),
  ];
}
