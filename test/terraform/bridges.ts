/** What AWS does between services, and neither `serve` nor moto can do alone. */
import { ECS } from '@aws-sdk/client-ecs';
import { ElasticLoadBalancingV2 } from '@aws-sdk/client-elastic-load-balancing-v2';
import { Route53 } from '@aws-sdk/client-route-53';
import type { Answer } from '../support/probe-servers.ts';
import type { TestServer } from '../support/serve.ts';
import type { Call, Reply } from './router.ts';

type Config = TestServer['config'];
type Bridge = (input: Call['input'], send: () => Promise<Reply>) => Promise<Reply>;

export function createBridges(serve: Config, moto: Config): { readonly [action: string]: Bridge } {
  const [ecs, motoEcs, elb] = [new ECS(serve), new ECS(moto), new ElasticLoadBalancingV2(moto)];
  /** The cluster of each service that has a scalable target. */
  const scaled = new Map<string, string>();
  const scalingTags = new Map<unknown, unknown>();
  return {
    // Application Auto Scaling raises the desired count to the minimum.
    async 'application-autoscaling:RegisterScalableTarget'(
      { ResourceId, MinCapacity, Tags },
      send,
    ) {
      const [, cluster = '', service = ''] = `${ResourceId}`.split('/');
      const { services = [] } = await ecs.describeServices({ cluster, services: [service] });
      if (services.length === 0) return send();
      if (!scaled.has(service)) {
        // moto accepts only a service of its own.
        if ((await motoEcs.listClusters()).clusterArns?.length === 0)
          await motoEcs.createCluster({ clusterName: cluster });
        await motoEcs.createService({ cluster, serviceName: service, desiredCount: 0 });
      }
      scaled.set(service, cluster);
      if (Number(MinCapacity) > (services[0]?.desiredCount ?? 0))
        await ecs.updateService({ cluster, service, desiredCount: Number(MinCapacity) });
      const reply = await send();
      if (Tags) scalingTags.set(JSON.parse(reply.body).ScalableTargetARN, Tags);
      return reply;
    },

    // ECS registers one target per running task. moto reports every target as healthy.
    async 'elasticloadbalancing:DescribeTargetHealth'(_, send) {
      for (const [service, cluster] of scaled) {
        const { services } = await ecs.describeServices({ cluster, services: [service] });
        const { runningCount: length = 0, loadBalancers = [] } = services?.[0] ?? {};
        const Targets = Array.from({ length }, (_, index) => ({ Id: `10.0.2.${index + 10}` }));
        for (const { targetGroupArn: TargetGroupArn } of length > 0 ? loadBalancers : [])
          await elb.registerTargets({ TargetGroupArn, Targets });
      }
      return send();
    },

    // ACM issues a certificate only once its validation record exists.
    async 'acm:DescribeCertificate'(_, send) {
      const reply = await send();
      const [option] = JSON.parse(reply.body).Certificate?.DomainValidationOptions ?? [];
      const { Name, Value } = option?.ResourceRecord ?? {};
      const records = await listPublicRecords(moto, `${Name}`.replace(/\.$/, ''));
      if (records.some((record) => record.type === 'CNAME' && record.data === Value)) return reply;
      return { ...reply, body: reply.body.replace(/"(ISSUED|SUCCESS)"/g, '"PENDING_VALIDATION"') };
    },

    // Without this member, the provider does not read the subnet and address of a gateway.
    async 'ec2:DescribeNatGateways'(_, send) {
      const reply = await send();
      const body = reply.body.replaceAll(
        '<natGatewayId>',
        '<availabilityMode>zonal</availabilityMode>$&',
      );
      return { ...reply, body };
    },

    // AWS returns this member only for Aurora Serverless v1.
    async 'rds:DescribeDBClusters'(_, send) {
      const reply = await send();
      return {
        ...reply,
        body: reply.body.replace(
          /<ScalingConfigurationInfo(\/>|>.*?<\/ScalingConfigurationInfo>)/gs,
          '',
        ),
      };
    },

    // The provider compares a redrive policy as text, in which AWS writes no spaces.
    async 'sqs:GetQueueAttributes'(_, send) {
      const reply = await send();
      const body = JSON.parse(reply.body, (key, value) =>
        key === 'RedrivePolicy' ? JSON.stringify(JSON.parse(value)) : value,
      );
      return { ...reply, body: JSON.stringify(body) };
    },

    // moto does not implement this operation.
    'application-autoscaling:ListTagsForResource': async ({ ResourceARN }) => ({
      status: 200,
      headers: {},
      body: JSON.stringify({ Tags: scalingTags.get(ResourceARN) }),
    }),

    // moto has no policy simulator, so everything is allowed.
    async 'iam:SimulatePrincipalPolicy'(input) {
      const list = (name: string) =>
        Object.entries(input).flatMap(([key, value]) =>
          key.startsWith(`${name}.`) ? [value] : [],
        );
      const results = list('ActionNames').flatMap((action) =>
        list('ResourceArns').map(
          (resource) =>
            `<member><EvalActionName>${action}</EvalActionName><EvalResourceName>${resource}</EvalResourceName><EvalDecision>allowed</EvalDecision></member>`,
        ),
      );
      const body = `<Response><SimulatePrincipalPolicyResult><EvaluationResults>${results.join('')}</EvaluationResults></SimulatePrincipalPolicyResult></Response>`;
      return { status: 200, headers: {}, body };
    },
  };
}

/** Public DNS: moto's zone, in which every load balancer has the loopback address. */
export async function listPublicRecords(moto: Config, name: string): Promise<readonly Answer[]> {
  const loopback: Answer = { name, type: 'A', data: '127.0.0.1' };
  if (name.endsWith('.elb.amazonaws.com')) return [loopback];
  const route53 = new Route53(moto);
  const HostedZoneId = (await route53.listHostedZones()).HostedZones?.[0]?.Id;
  const { ResourceRecordSets = [] } = await route53.listResourceRecordSets({ HostedZoneId });
  return ResourceRecordSets.filter(
    ({ Name, Weight }) => Name === `${name}.` && Weight !== 0,
  ).flatMap(({ Type: type, AliasTarget, ResourceRecords = [] }): Answer[] => {
    if (AliasTarget !== undefined) return [loopback];
    if (type !== 'NS' && type !== 'CNAME') return [];
    return ResourceRecords.map(({ Value: data = '' }) => ({ name, type, data }));
  });
}
