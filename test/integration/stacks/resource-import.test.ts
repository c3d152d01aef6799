import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEcs } from '../../../src/aws/ecs/index.ts';
import { UserError } from '../../../src/base/common/index.ts';
import { deployStacks } from '../../../src/deploy/execution/deploy-stacks.ts';
import { createRunner } from '../../../src/deploy/execution/run-operation.ts';
import { planDeploy } from '../../../src/deploy/planning/plan-deploy.ts';
import type { StackTarget } from '../../../src/deploy/targets/targets.ts';
import type { Session } from '../../../src/deploy/workspace/transaction.ts';
import { createEcsContext } from '../../../src/runtime/world/index.ts';
import { createStackTarget, createTestDeployContext } from '../../support/deploy-context.ts';
import { createSession, createTestTransaction, ENV_KEY, REGISTRY } from '../../support/world.ts';

const TOPIC = 'Topic: { Type: AWS::SNS::Topic }';
const LOGS =
  'Logs: { Type: AWS::S3::Bucket, DeletionPolicy: Retain, Properties: { BucketName: logs-1 } }';
const SERVICE = `
  Cluster: { Type: AWS::ECS::Cluster, DeletionPolicy: Retain, Properties: { ClusterName: main } }
  Task: { Type: AWS::ECS::TaskDefinition, DeletionPolicy: Retain, Properties: { Family: web, RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512', ContainerDefinitions: [{ Name: a, Image: 'a:1' }] } }
  Web: { Type: AWS::ECS::Service, DeletionPolicy: Retain, Properties: { ServiceName: web, Cluster: !Ref Cluster, TaskDefinition: !Ref Task, DesiredCount: 2, LaunchType: FARGATE, NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } } } }`;
const ECS = 'arn:aws:ecs:us-east-1:000000000000';

const toImport = (
  type: string,
  logicalId: string,
  identifier: { readonly [name: string]: string },
) => ({
  type,
  logicalId,
  identifier,
});
const BUCKET = toImport('AWS::S3::Bucket', 'Logs', { BucketName: 'logs-1' });
const SERVICES = [
  toImport('AWS::ECS::Cluster', 'Cluster', { ClusterName: 'main' }),
  toImport('AWS::ECS::TaskDefinition', 'Task', {
    TaskDefinitionArn: `${ECS}:task-definition/web:1`,
  }),
  toImport('AWS::ECS::Service', 'Web', { ServiceArn: `${ECS}:service/main/web`, Cluster: 'main' }),
];

type Target = Partial<StackTarget>;

async function deployResources(
  session: Session,
  name: string,
  resources: string,
  more: Target = {},
) {
  const deploying = createTestDeployContext(session);
  const runner = createRunner(createTestTransaction(session), {}, deploying.known, {});
  const target = { ...createStackTarget(name, `Resources:\n  ${resources}`), ...more };
  const [outcome] = await deployStacks(deploying, [target], [], runner);
  return outcome?.result;
}

/** Creates an account with resources retained from a deleted stack. */
async function setUpRetained(resources: string): Promise<Session> {
  const session = createSession();
  await deployResources(session, 'old', resources);
  const [stack] = Object.values(session.world.engine.stacks);
  assert(stack !== undefined);
  const runner = createRunner(createTestTransaction(session), {}, { hidden: {}, secrets: {} }, {});
  await runner.run(session, { type: 'delete', stack }, 1);
  return session;
}

test('C11: a retained resource can be imported into one stack only', async () => {
  const session = await setUpRetained(LOGS);
  assert.equal((await deployResources(session, 'new', TOPIC))?.status, 'CREATE_COMPLETE');
  const both = `${TOPIC}\n  ${LOGS}`;
  const result = await deployResources(session, 'new', both, { resourcesToImport: [BUCKET] });
  assert.deepEqual(
    [result?.operation, result?.status, result?.verdict, result?.changes],
    ['IMPORT', 'IMPORT_COMPLETE', 'stable', 1],
  );
  assert.equal((await deployResources(session, 'new', both))?.changes, 0);
  const again = await deployResources(session, 'third', LOGS, { resourcesToImport: [BUCKET] });
  assert.match(again?.failure?.reason ?? '', /^logs-1 already exists in stack arn:.+:stack\/new\//);
});

test('C11: an imported service keeps its tasks', async () => {
  const session = await setUpRetained(SERVICE.trim());
  const tasks = () => {
    const ecs = createEcs(createEcsContext(session.world, ENV_KEY));
    return ecs
      .listServices()
      .flatMap((arn) => ecs.describeService(arn)?.tasks.map((task) => task.taskId));
  };
  const before = tasks();
  assert.equal(before.length, 2);
  const result = await deployResources(session, 'new', SERVICE.trim(), {
    resourcesToImport: SERVICES,
  });
  assert.deepEqual([result?.status, result?.verdict], ['IMPORT_COMPLETE', 'stable']);
  assert.deepEqual(tasks(), before);
});

test('C11: importing a service under a different name fails and keeps the service', async () => {
  const session = await setUpRetained(SERVICE.trim());
  const renamed = SERVICE.replace('ServiceName: web', 'ServiceName: api').trim();
  const result = await deployResources(session, 'new', renamed, { resourcesToImport: SERVICES });
  assert.deepEqual([result?.status, result?.verdict], ['IMPORT_ROLLBACK_COMPLETE', 'failed']);
  assert.match(result?.failure?.reason ?? '', /is not updatable with parameters provided\.$/);
  assert.equal(createEcs(createEcsContext(session.world, ENV_KEY)).listServices().length, 1);
});

test('C11: buckets and SSM parameters can be imported only if they exist in the scenario', async () => {
  const world = { buckets: ['logs-1'], ssm: { '/a': '1' } };
  const files = { folder: '.', assets: {}, world };
  const parameter = toImport('AWS::SSM::Parameter', 'Setting', { Name: '/a' });
  const setting =
    'Setting: { Type: AWS::SSM::Parameter, DeletionPolicy: Retain, Properties: { Name: /a, Type: String, Value: b } }';
  const resourcesToImport = [BUCKET, parameter];
  const both = `${LOGS}\n  ${setting}`;
  const present = await deployResources(createSession(), 'new', both, { resourcesToImport, files });
  assert.equal(present?.status, 'IMPORT_COMPLETE');
  const missing = await deployResources(createSession(), 'new', both, { resourcesToImport });
  assert.equal(
    missing?.failure?.reason,
    "Resource of type 'AWS::S3::Bucket' with identifier 'logs-1' was not found.",
  );
});

interface Rejection {
  readonly what: string;
  readonly resources: string;
  readonly more: Target;
  readonly expected: string;
}

const QUEUE = 'Queue: { Type: AWS::SQS::Queue }';
const ONLY = { resourcesToImport: [BUCKET] };

const rejections: readonly Rejection[] = [
  {
    what: 'an empty list',
    resources: `${TOPIC}\n  ${LOGS}`,
    more: { resourcesToImport: [] },
    expected: 'Must Provide at least one resource to import',
  },
  {
    what: 'a resource that is listed twice',
    resources: `${TOPIC}\n  ${LOGS}`,
    more: { resourcesToImport: [BUCKET, BUCKET] },
    expected: 'Every resource to import must have unique LogicalResourceId',
  },
  {
    what: 'a resource that is not in the template',
    resources: `${TOPIC}\n  ${QUEUE}`,
    more: ONLY,
    expected:
      'The logical resource ids [Logs] provided in ResourceToImport do not exist in the template.',
  },
  {
    what: 'a type that cannot be imported',
    resources: `${TOPIC}\n  Logs: { Type: AWS::CloudFormation::WaitConditionHandle }`,
    more: {
      resourcesToImport: [
        toImport('AWS::CloudFormation::WaitConditionHandle', 'Logs', { Id: 'a' }),
      ],
    },
    expected:
      'The following resource types are not supported for resource import: AWS::CloudFormation::WaitConditionHandle',
  },
  {
    what: 'the wrong identifier key',
    resources: `${TOPIC}\n  ${LOGS}`,
    more: { resourcesToImport: [toImport('AWS::S3::Bucket', 'Logs', { Name: 'logs-1' })] },
    expected:
      'Invalid resource identifier for resource type AWS::S3::Bucket. Expected [BucketName]',
  },
  {
    what: 'a type that differs from the template',
    resources: `${TOPIC}\n  Logs: { Type: AWS::SQS::Queue }`,
    more: ONLY,
    expected:
      'Resource type of [Logs] passed in ResourceToImport does not match with resource type defined in the template. Resource type in ResourceToImport: AWS::S3::Bucket; Resource type in Template: AWS::SQS::Queue.',
  },
  {
    what: 'nothing new in the template',
    resources: TOPIC,
    more: { resourcesToImport: [toImport('AWS::SNS::Topic', 'Topic', { TopicArn: 'a' })] },
    expected: 'The template should contain at least one new resource to import.',
  },
  {
    what: 'a resource that is already in the stack',
    resources: `${TOPIC}\n  ${LOGS}`,
    more: { resourcesToImport: [BUCKET, toImport('AWS::SNS::Topic', 'Topic', { TopicArn: 'a' })] },
    expected:
      'Resources [Topic] passed in ResourceToImport are already in a stack and cannot be imported.',
  },
  {
    what: 'a new resource that is not listed',
    resources: `${TOPIC}\n  ${LOGS}\n  ${QUEUE}`,
    more: ONLY,
    expected: 'Resources [Queue] is missing from ResourceToImport list',
  },
  {
    what: 'a change to another resource',
    resources: `Topic: { Type: AWS::SNS::Topic, Properties: { DisplayName: a } }\n  ${LOGS}`,
    more: ONLY,
    expected:
      'You have modified resources [Topic] in your template that are not being imported. Update, create or delete operations cannot be executed during import operations.',
  },
  {
    what: 'no deletion policy',
    resources: `${TOPIC}\n  ${LOGS.replace('DeletionPolicy: Retain, ', '')}`,
    more: ONLY,
    expected:
      'The following resources to import [Logs] must have DeletionPolicy attribute specified in the template.',
  },
  {
    what: 'a new output',
    resources: `${TOPIC}\n  ${LOGS}\nOutputs: { A: { Value: a } }`,
    more: ONLY,
    expected: 'As part of the import operation, you cannot modify or add [Outputs]',
  },
  {
    what: 'new tags',
    resources: `${TOPIC}\n  ${LOGS}`,
    more: { ...ONLY, tags: { team: 'a' } },
    expected: 'As part of the import operation, you cannot modify or add [Tags]',
  },
];

for (const { what, resources, more, expected } of rejections) {
  test(`C11: rejects an import with ${what}`, async () => {
    const session = await setUpRetained(LOGS);
    await deployResources(session, 'web', TOPIC);
    const target = { ...createStackTarget('web', `Resources:\n  ${resources}`), ...more };
    const plan = () =>
      planDeploy(session.world, REGISTRY, target, { invent: false, capabilities: [] });
    assert.throws(plan, (error) => error instanceof UserError && error.message === expected);
  });
}
