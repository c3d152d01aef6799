import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { DEFAULTS } from '../../src/deploy/requests/index.ts';
import { openApp } from '../../src/deploy/targets/open-app.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { observeStarts } from '../../src/features/stacks/index.ts';
import { BACKENDS } from '../../src/runtime/backends/backends.ts';
import { setEnvironment } from '../support/environment.ts';
import { createExpressResource, createExpressTemplate } from '../support/express.ts';
import { writeProjectFolder } from '../support/project-folder.ts';
import { image } from './docker-cli.ts';
import { DOCKER_CLI } from './stand-ins.ts';

const SERVER = `test -n "$PAGE" || { echo 'Error: PAGE is empty'; exit 3; }
mkdir /tmp/www; echo ok > /tmp/www/$PAGE
trap 'exit 0' TERM; httpd -f -p 8080 -h /tmp/www & wait`;

function createAppRunner(page: string) {
  const ImageRepository = {
    ImageIdentifier: 'public.ecr.aws/shop/web:1',
    ImageRepositoryType: 'ECR_PUBLIC',
    ImageConfiguration: { RuntimeEnvironmentVariables: [{ Name: 'PAGE', Value: page }] },
  };
  return {
    Type: 'AWS::AppRunner::Service',
    Properties: {
      HealthCheckConfiguration: { Protocol: 'HTTP', Path: '/health' },
      SourceConfiguration: { ImageRepository },
    },
  };
}

function createExpress(Image: string) {
  const Environment = [{ Name: 'PAGE', Value: 'health' }];
  return createExpressResource({ PrimaryContainer: { Image, ContainerPort: 8080, Environment } });
}

function createCodeDeploy(id: string, page: string) {
  const container = {
    Name: 'app',
    Image: 'web:1',
    PortMappings: [{ ContainerPort: 8080 }],
    Environment: [{ Name: 'PAGE', Value: page }],
  };
  const TargetGroupArn = { Ref: `${id}Group` };
  return {
    [`${id}Task`]: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        NetworkMode: 'awsvpc',
        Cpu: 256,
        Memory: 512,
        ContainerDefinitions: [container],
      },
    },
    [`${id}Group`]: {
      Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
      Properties: {
        VpcId: 'vpc-0aa1',
        Protocol: 'HTTP',
        Port: 8080,
        TargetType: 'ip',
        HealthCheckPath: '/health',
        HealthCheckIntervalSeconds: 5,
        HealthCheckTimeoutSeconds: 4,
        UnhealthyThresholdCount: 2,
      },
    },
    [`${id}Listener`]: {
      Type: 'AWS::ElasticLoadBalancingV2::Listener',
      Properties: {
        LoadBalancerArn: { Ref: 'Balancer' },
        Protocol: 'HTTP',
        Port: 80 + page.length,
        DefaultActions: [{ Type: 'forward', TargetGroupArn }],
      },
    },
    [id]: {
      Type: 'AWS::ECS::Service',
      DependsOn: `${id}Listener`,
      Properties: {
        DeploymentController: { Type: 'CODE_DEPLOY' },
        TaskDefinition: { Ref: `${id}Task` },
        LaunchType: 'FARGATE',
        DesiredCount: 2,
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
        LoadBalancers: [{ ContainerName: 'app', ContainerPort: 8080, TargetGroupArn }],
      },
    },
  };
}

test('services behind a health check start one task, and a build fails only for its own', async (t) => {
  setEnvironment(t, { CDK_DOCKER: DOCKER_CLI });
  const server = await image(t, SERVER);
  const services = {
    Web: createExpress('web:1'),
    Unbuilt: createExpress('broken:1'),
    Runner: createAppRunner('health'),
    CrashingRunner: createAppRunner(''),
  };
  const { Resources } = createExpressTemplate(
    {},
    {
      ...services,
      Unselected: createExpress('unselected:1'),
      Balancer: {
        Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
        Properties: { Subnets: ['subnet-0aa1', 'subnet-0aa2'] },
      },
      ...createCodeDeploy('Shifted', 'health'),
      ...createCodeDeploy('Moved', 'other'),
    },
  );
  const folder = writeProjectFolder(t, {
    'shop.json': JSON.stringify({ Resources }),
    'web/Dockerfile': `FROM ${server}\n`,
    'broken/Dockerfile': `FROM ${server}\nCOPY missing /\n`,
    'unselected/Dockerfile': `FROM ${server}\nLABEL unselected=1\n`,
  });
  const notes: string[] = [];
  const request = {
    ...DEFAULTS.deploy,
    target: join(folder, 'shop.json'),
    runtime: 'docker',
    capabilities: ['CAPABILITY_IAM'],
    predict: false,
    images: { 'public.ecr.aws/shop/web:1': server },
    builds: Object.fromEntries(
      ['web', 'broken', 'unselected'].map((name) => [`${name}:1`, join(folder, name)]),
    ),
    note: (text: string) => void notes.push(text),
  } as const;
  const { starts } = await observeStarts(
    createWorkspace({ backends: BACKENDS }),
    request,
    { ...(await openApp(request, undefined)), scenario: undefined },
    [...Object.keys(services), 'Shifted', 'Moved'].map((logicalId) => ({
      stackName: 'shop',
      nestedPath: [],
      logicalId,
    })),
  );
  assert.deepEqual(
    starts.map(({ service, outcome, failure, obstacle, findings }) =>
      [
        service.logicalId,
        obstacle?.reason ?? failure?.kind ?? outcome,
        ...findings.map(({ code }) => code),
      ].join(' '),
    ),
    [
      'Web healthy',
      'Unbuilt build IMAGE-BUILD-FAILED',
      'Runner healthy',
      'CrashingRunner exit CONTAINER-EXITED',
      'Shifted healthy',
      'Moved target-health TARGET-UNHEALTHY',
    ],
  );
  assert.deepEqual(starts[3]?.failure?.output, ['Error: PAGE is empty']);
  assert.match(notes.join('\n'), /web:1/);
  assert.doesNotMatch(notes.join('\n'), /unselected/i);
});
