import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { createSession, deployText } from '../../support/world.ts';

const ref = (Ref: string) => ({ Ref });
const ELB = 'AWS::ElasticLoadBalancingV2';

function balancer(): JsonObject {
  return { Type: `${ELB}::LoadBalancer`, Properties: { Subnets: ['subnet-0aa1', 'subnet-0bb2'] } };
}

function listener(loadBalancer: string, group: string, more: JsonObject = {}): JsonObject {
  const DefaultActions = [{ Type: 'forward', TargetGroupArn: ref(group) }];
  const Properties = {
    LoadBalancerArn: ref(loadBalancer),
    Port: 80,
    Protocol: 'HTTP',
    DefaultActions,
  };
  return { Type: `${ELB}::Listener`, Properties: { ...Properties, ...more } };
}

const group = (more: JsonObject = {}) => ({
  Type: `${ELB}::TargetGroup`,
  Properties: { VpcId: 'vpc-0cc3', Port: 80, Protocol: 'HTTP', ...more },
});

function service(more: JsonObject = {}): JsonObject {
  const container = { Name: 'app', Image: 'web:1', PortMappings: [{ ContainerPort: 80 }] };
  const network = { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } };
  return {
    Cluster: { Type: 'AWS::ECS::Cluster' },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ContainerDefinitions: [container],
      },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      Properties: {
        Cluster: ref('Cluster'),
        TaskDefinition: ref('Task'),
        LaunchType: 'FARGATE',
        DesiredCount: 1,
        NetworkConfiguration: network,
        ...more,
      },
    },
  };
}

function loadBalancedService(TargetType: string): JsonObject {
  const entry = { ContainerName: 'app', ContainerPort: 80, TargetGroupArn: ref('Group') };
  const { Web, ...others } = service({ LoadBalancers: [entry] });
  return {
    Balancer: balancer(),
    Listener: listener('Balancer', 'Group'),
    Group: group({ TargetType }),
    ...others,
    Web: { ...(Web as JsonObject), DependsOn: 'Listener' },
  };
}

const getAtt = (logicalId: string, attribute: string) => ({ 'Fn::GetAtt': [logicalId, attribute] });

function scaled(cluster: JsonObject, web: JsonObject): JsonObject {
  const dimension = { ServiceNamespace: 'ecs', ScalableDimension: 'ecs:service:DesiredCount' };
  const Properties = { ...dimension, MinCapacity: 1, MaxCapacity: 2 };
  return {
    ...service(),
    Scaling: {
      Type: 'AWS::ApplicationAutoScaling::ScalableTarget',
      Properties: { ...Properties, ResourceId: { 'Fn::Join': ['/', ['service', cluster, web]] } },
    },
  };
}

const two = { Balancer: balancer(), Other: balancer(), Group: group() };
const first = listener('Balancer', 'Group');

interface Row {
  readonly what: string;
  readonly resources: JsonObject;
  /** The failing resource and a substring of its reason. */
  readonly fails?: readonly [logicalId: string, reason: string];
}

const rows: readonly Row[] = [
  {
    what: 'a target group shared by two load balancers',
    resources: {
      ...two,
      First: first,
      Second: { ...listener('Other', 'Group'), DependsOn: 'First' },
    },
    fails: ['Second', 'cannot be associated with more than one load balancer: arn:'],
  },
  {
    what: 'a target group shared by two listeners of one load balancer',
    resources: { ...two, First: first, Second: listener('Balancer', 'Group', { Port: 81 }) },
  },
  { what: '1.98 awsvpc tasks with target type ip', resources: loadBalancedService('ip') },
  {
    what: '1.98 awsvpc tasks with target type instance',
    resources: loadBalancedService('instance'),
    fails: ['Web', 'has target type instance, which is incompatible with the awsvpc network mode'],
  },
  {
    what: 'a scalable target with cluster and service names',
    resources: scaled(ref('Cluster'), getAtt('Web', 'Name')),
  },
  {
    what: 'a scalable target with a cluster ARN',
    resources: scaled(getAtt('Cluster', 'Arn'), getAtt('Web', 'Name')),
  },
  {
    what: 'a scalable target with a service ARN',
    resources: scaled(ref('Cluster'), ref('Web')),
    fails: ['Scaling', "ECS service doesn't exist: service/"],
  },
];

for (const { what, resources, fails } of rows) {
  test(`${what}: ${fails === undefined ? 'accepted' : `${fails[0]} fails`}`, async () => {
    const { result } = await deployText(createSession(), JSON.stringify({ Resources: resources }));
    assert.equal(result.status, fails === undefined ? 'CREATE_COMPLETE' : 'ROLLBACK_COMPLETE');
    assert.equal(result.failure?.logicalId, fails?.[0]);
    assert(result.failure?.reason.includes(fails?.[1] ?? '') ?? true, result.failure?.reason);
  });
}
