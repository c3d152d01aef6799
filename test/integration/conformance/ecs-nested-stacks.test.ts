/** A service whose parts are in nested stacks. The source's metrics, drift and traffic are omitted. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { toResource } from '../../support/resource-rejections.ts';
import {
  assertApiError,
  assertMembers,
  ECS_ARN,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

const SUBNETS = ['subnet-0aa1', 'subnet-0bb2'];
const ref = (Ref: string) => ({ Ref });
const toParameters = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [name, { Type: 'String' }]));
const getOutput = (stack: string) => ({ 'Fn::GetAtt': [stack, 'Outputs.Id'] });
const toChild = (name: string, Parameters = {}) =>
  toResource('CloudFormation::Stack', {
    TemplateURL: `https://s3.us-east-1.amazonaws.com/templates/${name}`,
    Parameters,
  });

const CHILDREN = {
  logs: {
    Parameters: toParameters('Name', 'Days'),
    Resources: {
      Group: toResource('Logs::LogGroup', {
        LogGroupName: ref('Name'),
        RetentionInDays: ref('Days'),
      }),
    },
    Outputs: { Id: { Value: ref('Group') } },
  },
  network: {
    Resources: {
      Balancer: toResource('ElasticLoadBalancingV2::LoadBalancer', { Subnets: SUBNETS }),
      Targets: toResource('ElasticLoadBalancingV2::TargetGroup', {
        Name: 'web',
        Port: 80,
        Protocol: 'HTTP',
        TargetType: 'ip',
        VpcId: 'vpc-0aa1',
      }),
      Listener: toResource('ElasticLoadBalancingV2::Listener', {
        LoadBalancerArn: ref('Balancer'),
        Port: 80,
        Protocol: 'HTTP',
        DefaultActions: [{ Type: 'forward', TargetGroupArn: ref('Targets') }],
      }),
    },
    Outputs: { Id: { Value: ref('Targets') } },
  },
  service: {
    Parameters: toParameters('Targets', 'Group', 'Version'),
    Resources: {
      Images: toResource('ECR::Repository', {
        RepositoryName: 'web',
        ImageScanningConfiguration: { ScanOnPush: true },
      }),
      Cluster: toResource('ECS::Cluster', { ClusterName: 'site' }),
      Task: toResource('ECS::TaskDefinition', {
        Family: 'site',
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ExecutionRoleArn: 'arn:aws:iam::123456789012:role/execution',
        ContainerDefinitions: [
          {
            Name: 'app',
            Image: 'web:1',
            Command: [ref('Version')],
            PortMappings: [{ ContainerPort: 80 }],
            LogConfiguration: {
              LogDriver: 'awslogs',
              Options: {
                'awslogs-group': ref('Group'),
                'awslogs-region': ref('AWS::Region'),
                'awslogs-stream-prefix': 'web',
              },
            },
          },
        ],
      }),
      Web: toResource('ECS::Service', {
        Cluster: ref('Cluster'),
        TaskDefinition: ref('Task'),
        LaunchType: 'FARGATE',
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: SUBNETS } },
        LoadBalancers: [
          { ContainerName: 'app', ContainerPort: 80, TargetGroupArn: ref('Targets') },
        ],
      }),
    },
  },
};

const buildParent = (Version: string, Days: string) => ({
  Resources: {
    Logs: toChild('logs', { Name: 'site', Days }),
    Network: toChild('network'),
    Service: toChild('service', {
      Targets: getOutput('Network'),
      Group: getOutput('Logs'),
      Version,
    }),
  },
  Outputs: { Targets: { Value: getOutput('Network') } },
});

async function openAccount() {
  const account = await openServiceAccount();
  const { call, cfn } = account;
  await call('s3', 'CreateBucket', { Bucket: 'templates' });
  for (const [Key, template] of Object.entries(CHILDREN))
    await call('s3', 'PutObject', {
      Bucket: 'templates',
      Key,
      Body: btoa(JSON.stringify(template)),
    });
  return {
    ...account,
    describeStack: async (StackName: string) =>
      (await cfn('DescribeStacks', { StackName })).Stacks[0],
    listGroups: async () => (await call('logs', 'DescribeLogGroups', {})).logGroups,
    async listIds(StackName: string) {
      const { StackResourceSummaries: all } = await cfn('ListStackResources', { StackName });
      return Object.fromEntries(
        all.map((one: JsonObject) => [one['LogicalResourceId'], one['PhysicalResourceId']]),
      );
    },
  };
}

test('nested stacks pass outputs to a service, update it in place and are deleted with their parent (cloudformation__cloudwatch__ecr__ecs__elbv2__logs/cfn_nested_stack_microservice_platform_workflow)', async () => {
  const account = await openAccount();
  const { call, ecs, describeStack, listIds, listGroups } = account;
  const { status, outputs, reason } = await account.createStack(buildParent('1', '3'));
  assert.equal(status, 'CREATE_COMPLETE', reason);
  const { StackId } = await describeStack('app');
  const children = await listIds('app');
  const expectChildren = async (StackStatus: string) => {
    for (const id of Object.values(children))
      assertMembers(await describeStack(String(id)), {
        StackStatus,
        ParentId: StackId,
        RootId: StackId,
      });
  };
  await expectChildren('CREATE_COMPLETE');
  const { Targets: TargetGroupArn } = await listIds(children.Network);
  const { Parameters } = await describeStack(children.Service);
  assert.deepEqual(
    [outputs.Targets, pluck(Parameters, 'ParameterValue').sort()],
    [TargetGroupArn, ['1', TargetGroupArn, 'site']],
  );
  const before = await listIds(children.Service);
  const { taskDefinition } = await ecs('DescribeTaskDefinition', { taskDefinition: before.Task });
  assertMembers(taskDefinition.containerDefinitions[0].logConfiguration.options, {
    'awslogs-group': 'site',
    'awslogs-region': 'us-east-1',
  });
  assertMembers(await account.describe(before.Web, 'site'), { status: 'ACTIVE', runningCount: 1 });
  const health = await call('elasticloadbalancing', 'DescribeTargetHealth', { TargetGroupArn });
  assert.equal(health.TargetHealthDescriptions[0].TargetHealth.State, 'healthy');
  const describeRepository = () =>
    call('ecr', 'DescribeRepositories', { repositoryNames: ['web'] });
  assertMembers((await describeRepository()).repositories[0], {
    repositoryUri: '123456789012.dkr.ecr.us-east-1.amazonaws.com/web',
    imageScanningConfiguration: { scanOnPush: true },
  });

  assert.equal((await account.updateStack(buildParent('2', '30'))).status, 'UPDATE_COMPLETE');
  assert.deepEqual(await listIds('app'), children);
  const Task = `${ECS_ARN}:task-definition/site:2`;
  assert.deepEqual(await listIds(children.Service), { ...before, Task });
  assert.deepEqual(pluck(await listGroups(), 'retentionInDays'), [30]);

  await account.deleteStack();
  await expectChildren('DELETE_COMPLETE');
  await assertApiError(describeRepository(), [
    'RepositoryNotFoundException',
    "The repository with name 'web' does not exist in the registry with id '123456789012'",
  ]);
  await assertApiError(call('elasticloadbalancing', 'DescribeTargetGroups', { Names: ['web'] }), [
    'TargetGroupNotFoundException', // The query protocol sends this as TargetGroupNotFound.
    'One or more target groups not found',
  ]);
  const { clusters } = await ecs('DescribeClusters', { clusters: ['site'] });
  assert.deepEqual([pluck(clusters, 'status'), await listGroups()], [['INACTIVE'], []]);
});

test('a nested stack that fails rolls back its parent and its sibling', async () => {
  const { cfn, createStack, listGroups } = await openAccount();
  const { status, events } = await createStack({
    Resources: {
      Good: toChild('logs', { Name: 'good', Days: '3' }),
      Bad: { ...toChild('logs', { Name: 'bad', Days: '2' }), DependsOn: 'Good' },
    },
  });
  assert.deepEqual([status, await listGroups()], ['ROLLBACK_COMPLETE', []]);
  const findFailure = (all: JsonObject[], id: string) =>
    all.find((e) => e['LogicalResourceId'] === id && e['ResourceStatus'] === 'CREATE_FAILED') ?? {};
  const { PhysicalResourceId: StackName = '', ResourceStatusReason } = findFailure(events, 'Bad');
  assert.equal(
    ResourceStatusReason,
    `Embedded stack ${StackName} was not successfully created: The following resource(s) failed to create: [Group]. `,
  );
  const { StackEvents } = await cfn('DescribeStackEvents', { StackName });
  assert.match(
    String(findFailure(StackEvents, 'Group')['ResourceStatusReason']),
    /^Resource handler returned message: "Invalid retention value\. Valid values are: \[1, 3, 5, [\d, ]+, 3288, 3653\] \(Service: CloudWatchLogs, Status Code: 400, Request ID: .*, HandlerErrorCode: InvalidRequest\)$/,
  );
});
