// A project whose pipeline deploys a task definition file to the service of its template.

import type { Files } from './generated-project.ts';
import { createServiceResources } from './stack-folder.ts';

export const DEFINITION_FILE = 'deploy/taskdef.json';
export const DEPLOYERS = [
  'action',
  'render',
  'cli',
  'envsubst',
  'codedeploy',
  'configuration',
] as const;

export interface PipelineProject {
  readonly deployer?: (typeof DEPLOYERS)[number];
  /** Replaces members of the file, or its text. */
  readonly task?: object | ((text: string) => string);
  readonly container?: object;
  /** Replaces properties of the template's service. */
  readonly service?: object;
  readonly resources?: object;
  readonly files?: Files;
}

const ACCOUNT = '111122223333';
export const REGISTRY = `${ACCOUNT}.dkr.ecr.eu-west-1.amazonaws.com`;
export const SECRET = `arn:aws:secretsmanager:eu-west-1:${ACCOUNT}:secret:shop/database-AbCdEf`;

function createResources({ deployer, service, resources }: PipelineProject) {
  const allow = (Action: string, Resource: unknown) => ({ Effect: 'Allow', Action, Resource });
  const balancing = 'AWS::ElasticLoadBalancingV2';
  const own = createServiceResources({
    cluster: { ClusterName: 'shop' },
    task: { Family: 'shop' },
    container: { Image: 'public.ecr.aws/nginx/nginx:1', PortMappings: [{ ContainerPort: 80 }] },
    service: {
      ServiceName: 'shop',
      LoadBalancers: [
        { ContainerName: 'api', ContainerPort: 80, TargetGroupArn: { Ref: 'Targets' } },
      ],
      ...(deployer === 'codedeploy'
        ? { DeploymentController: { Type: 'CODE_DEPLOY' } }
        : {
            DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } },
          }),
      ...service,
    },
  });
  const Statement = [
    allow('secretsmanager:GetSecretValue', { Ref: 'Database' }),
    allow('ssm:GetParameters', {
      'Fn::Sub': `arn:aws:ssm:\${AWS::Region}:\${AWS::AccountId}:parameter/shop/*`,
    }),
  ];
  return {
    ...own,
    Service: { ...own.Service, DependsOn: 'Listener' },
    Targets: {
      Type: `${balancing}::TargetGroup`,
      Properties: { VpcId: 'vpc-0123abcd', Port: 80, Protocol: 'HTTP', TargetType: 'ip' },
    },
    Balancer: {
      Type: `${balancing}::LoadBalancer`,
      Properties: { Subnets: ['subnet-0123abcd', 'subnet-0123abce'] },
    },
    Listener: {
      Type: `${balancing}::Listener`,
      Properties: {
        LoadBalancerArn: { Ref: 'Balancer' },
        Port: 80,
        Protocol: 'HTTP',
        DefaultActions: [{ Type: 'forward', TargetGroupArn: { Ref: 'Targets' } }],
      },
    },
    Database: {
      Type: 'AWS::SecretsManager::Secret',
      Properties: {
        Name: 'shop/database',
        GenerateSecretString: { SecretStringTemplate: '{}', GenerateStringKey: 'password' },
      },
    },
    Logs: { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: '/ecs/shop' } },
    Role: {
      Type: 'AWS::IAM::Role',
      Properties: {
        RoleName: 'shop-execution',
        AssumeRolePolicyDocument: {
          Statement: [
            {
              Effect: 'Allow',
              Action: 'sts:AssumeRole',
              Principal: { Service: 'ecs-tasks.amazonaws.com' },
            },
          ],
        },
        ManagedPolicyArns: [
          'arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy',
        ],
        Policies: [{ PolicyName: 'read', PolicyDocument: { Statement } }],
      },
    },
    ...resources,
  };
}

export function formatWorkflow(...steps: readonly object[]): string {
  return JSON.stringify({ on: 'push', jobs: { deploy: { steps } } }, null, 1);
}

export function createDeployStep(inputs: object = {}) {
  return {
    uses: 'aws-actions/amazon-ecs-deploy-task-definition@v2',
    with: { 'task-definition': DEFINITION_FILE, cluster: 'shop', service: 'shop', ...inputs },
  };
}

function createPipeline(deployer: PipelineProject['deployer']): Files {
  const register = (file: string) =>
    `aws ecs register-task-definition --cli-input-json file://${file}\naws ecs update-service --cluster shop --service shop --task-definition shop\n`;
  const workflow = '.github/workflows/deploy.yml';
  switch (deployer) {
    case 'render': {
      const image = `\${{ steps.login.outputs.registry }}/shop:\${{ github.sha }}`;
      const variables = `STAGE=live\nRELEASE=\${{ github.sha }}`;
      const inputs = { 'container-name': 'api', image, 'environment-variables': variables };
      return {
        [workflow]: formatWorkflow(
          {
            id: 'render',
            uses: 'aws-actions/amazon-ecs-render-task-definition@v1',
            with: { 'task-definition': DEFINITION_FILE, ...inputs },
          },
          createDeployStep({ 'task-definition': `\${{ steps.render.outputs.task-definition }}` }),
        ),
      };
    }
    case 'cli':
      return { 'release.sh': register(DEFINITION_FILE) };
    case 'envsubst':
      return { 'release.sh': `envsubst < ${DEFINITION_FILE} > out.json\n${register('out.json')}` };
    case 'codedeploy':
      return {
        'deploy/appspec.yaml': `version: 0.0
Resources:
  - TargetService:
      Type: AWS::ECS::Service
      Properties:
        TaskDefinition: <TASK_DEFINITION>
        LoadBalancerInfo: { ContainerName: api, ContainerPort: 80 }
`,
      };
    case 'configuration':
      return {
        'overcast-cfn.yml': `taskDefinitions:\n  - { file: ${DEFINITION_FILE}, service: Service }\n`,
      };
    default:
      return { [workflow]: formatWorkflow(createDeployStep()) };
  }
}

export function createPipelineProject(options: PipelineProject = {}): Files {
  const { deployer, task = {}, container, files } = options;
  const logs = {
    'awslogs-group': '/ecs/shop',
    'awslogs-region': 'eu-west-1',
    'awslogs-stream-prefix': 'api',
  };
  const definition = {
    family: 'shop',
    requiresCompatibilities: ['FARGATE'],
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    executionRoleArn: `arn:aws:iam::${ACCOUNT}:role/shop-execution`,
    containerDefinitions: [
      {
        name: 'api',
        image: `${REGISTRY}/shop:latest`,
        portMappings: [{ containerPort: 80 }],
        secrets: [{ name: 'DB_PASSWORD', valueFrom: `${SECRET}:password::` }],
        logConfiguration: { logDriver: 'awslogs', options: logs },
        ...container,
      },
    ],
    ...(typeof task === 'object' && task),
  };
  const text = JSON.stringify(definition, null, 2);
  return {
    'shop.json': JSON.stringify({ Resources: createResources(options) }, null, 1),
    [DEFINITION_FILE]: typeof task === 'function' ? task(text) : text,
    ...createPipeline(deployer),
    ...files,
  };
}
