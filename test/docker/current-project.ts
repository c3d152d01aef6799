/** A project whose page shows its code and each of its values, and a model of what the page should be. */
import { stringify } from 'yaml';
import { BASE } from './started-project.ts';
import { toBalancerResources } from './started-project-files.ts';

export interface Inputs {
  readonly code: string;
  /** In the task definition. */
  readonly variable: string;
  /** In the stack `settings`, which `deploy` adds by itself. */
  readonly setting: string;
  /** In the secrets file. */
  readonly secret: string | undefined;
}

export type Controller = 'ECS' | 'CODE_DEPLOY';

export const FIRST: Inputs = { code: 'c0', variable: 'v0', setting: 's0', secret: undefined };
/** Nothing else relates the Dockerfile to the container. */
export const DOCKERFILE = '--dockerfile web=images/one/Dockerfile';

const SERVER = `import os, signal, sys
from http.server import *
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_): pass
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(' '.join([CODE, *map(os.environ.get, ['VARIABLE', 'SETTING', 'SECRET'])]).encode())
        if self.path == '/send':
            import boto3
            boto3.client('sqs').send_message(QueueUrl=os.environ['VARIABLE'], MessageBody='job')
        if self.path in ['/crash', '/send']:
            print("KeyError: 'customer'", file=sys.stderr, flush=True)
            os._exit(1)
        if self.path == '/stop': os._exit(0)
HTTPServer(('', 8080), Handler).serve_forever()
`;

export function toPage({ code, variable, setting, secret }: Inputs): string {
  return [code, variable, setting, secret ?? 'overcastplaceholder0000000000000'].join(' ');
}

export function generateFiles(
  inputs: Inputs,
  controller: Controller,
  container: object = {},
): Record<string, string> {
  const program =
    inputs.code === 'broken' ? 'raise KeyError("customer")' : `CODE = '${inputs.code}'`;
  const settings = {
    Resources: {
      Setting: {
        Type: 'AWS::SSM::Parameter',
        Properties: { Type: 'String', Value: inputs.setting },
      },
    },
    Outputs: { Setting: { Value: { Ref: 'Setting' }, Export: { Name: 'setting' } } },
  };
  return {
    'images/one/Dockerfile': 'FROM postgres:15\nCOPY app.py /\nENTRYPOINT ["python3", "/app.py"]\n',
    'images/one/app.py': `${program}\n${SERVER}`,
    'images/two/Dockerfile': 'FROM postgres:15\nENTRYPOINT ["false"]\n',
    'secrets.json': JSON.stringify(inputs.secret ? { '/shop/key': inputs.secret } : {}),
    'settings.yml': stringify(settings),
    'web.yml': stringify(toWebTemplate(inputs, controller, container), {
      aliasDuplicateObjects: false,
    }),
  };
}

function toWebTemplate({ variable }: Inputs, controller: Controller, container: object) {
  const Task = {
    Type: 'AWS::ECS::TaskDefinition',
    Properties: {
      Family: 'web',
      RequiresCompatibilities: ['FARGATE'],
      NetworkMode: 'awsvpc',
      Cpu: '1024',
      Memory: '2048',
      ExecutionRoleArn: { 'Fn::Sub': `arn:aws:iam::\${AWS::AccountId}:role/execution` },
      ContainerDefinitions: [
        {
          Name: 'web',
          Image: {
            'Fn::Sub': `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com/storefront:latest`,
          },
          PortMappings: [{ ContainerPort: 8080 }],
          Environment: [{ Name: 'VARIABLE', Value: variable }],
          Secrets: [
            { Name: 'SETTING', ValueFrom: { 'Fn::ImportValue': 'setting' } },
            { Name: 'SECRET', ValueFrom: '/shop/key' },
          ],
          ...container,
        },
      ],
    },
  };
  const Web = {
    Type: 'AWS::ECS::Service',
    DependsOn: ['WebListener', 'Task'],
    Properties: {
      Cluster: { Ref: 'Cluster' },
      LaunchType: 'FARGATE',
      DeploymentController: { Type: controller },
      // As the CDK does, because CloudFormation cannot give such a service another revision.
      TaskDefinition: controller === 'ECS' ? { Ref: 'Task' } : 'web',
      NetworkConfiguration: {
        AwsvpcConfiguration: { AssignPublicIp: 'ENABLED', Subnets: ['subnet-0123456789abcdef0'] },
      },
      HealthCheckGracePeriodSeconds: 60,
      LoadBalancers: [
        { ContainerName: 'web', ContainerPort: 8080, TargetGroupArn: { Ref: 'WebGroup' } },
      ],
    },
  };
  return {
    Resources: {
      ...toBalancerResources('Web', BASE),
      Cluster: { Type: 'AWS::ECS::Cluster' },
      Task,
      Web,
    },
  };
}
