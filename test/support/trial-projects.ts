// Pull requests whose fault only a conditional trial finds.

import { getAtt, ref } from './generated-application.ts';
import type { Files } from './generated-project.ts';

export const TRIALS = ['new default', 'next deployment', 'new rival', 'guessed link'] as const;

export const ENVIRONMENTS = ['dev', 'prod'] as const;

export interface TrialProject {
  readonly trial: (typeof TRIALS)[number];
  /** Puts the service in a nested stack. Only a new default and a guessed link reach one. */
  readonly isNested?: boolean;
  /** The one of two environments that has the service. Without it, there is no `overcast-cfn.yml`. */
  readonly environment?: (typeof ENVIRONMENTS)[number] | undefined;
}

export const TRIAL_CODES = {
  'new default': 'ECS-TASK-SIZE',
  'next deployment': 'ECS-LOAD-BALANCER',
  'new rival': 'MAY-BE-REJECTED',
  'guessed link': 'TASK-CANNOT-REACH',
} as const;

const create = (type: string, Properties: object = {}) => ({ Type: `AWS::${type}`, Properties });
const toJson = (value: object) => JSON.stringify(value, null, 2);

const NETWORK = {
  Resources: {
    Vpc: create('EC2::VPC', { CidrBlock: '10.4.0.0/16' }),
    Subnet: create('EC2::Subnet', { VpcId: ref('Vpc'), CidrBlock: '10.4.1.0/24' }),
    Routes: create('EC2::RouteTable', { VpcId: ref('Vpc') }),
    Link: create('EC2::SubnetRouteTableAssociation', {
      SubnetId: ref('Subnet'),
      RouteTableId: ref('Routes'),
    }),
    Route: create('EC2::Route', {
      RouteTableId: ref('Routes'),
      GatewayId: 'igw-0aa1',
      DestinationCidrBlock: '0.0.0.0/0',
    }),
  },
  Outputs: { SubnetId: { Value: ref('Subnet') } },
};

const CLUSTER = {
  Resources: { Cluster: create('ECS::Cluster') },
  Outputs: { Cluster: { Value: getAtt('Cluster'), Export: { Name: 'shared-cluster' } } },
};

function createTask(properties: object = {}, Name = 'web') {
  return create('ECS::TaskDefinition', {
    RequiresCompatibilities: ['FARGATE'],
    NetworkMode: 'awsvpc',
    Cpu: '256',
    Memory: '512',
    ContainerDefinitions: [{ Name, Image: 'nginx:1.27', PortMappings: [{ ContainerPort: 80 }] }],
    ...properties,
  });
}

function createService(properties: object = {}, network: object = {}) {
  return create('ECS::Service', {
    LaunchType: 'FARGATE',
    TaskDefinition: ref('Task'),
    NetworkConfiguration: {
      AwsvpcConfiguration: { Subnets: ['subnet-0aa1'], AssignPublicIp: 'ENABLED', ...network },
    },
    ...properties,
  });
}

/** A stack that shares nothing with those of a trial. Another name loses the queue's messages. */
export function createWorker(QueueName: string, Memory = '512'): Files {
  const Jobs = create('SQS::Queue', { QueueName });
  const Resources = { Jobs, Task: createTask({ Memory }), Service: createService() };
  return { 'worker.json': toJson({ Resources }) };
}

interface Parts {
  readonly Parameters?: object;
  readonly Resources: Record<string, object>;
  readonly others?: Record<string, object>;
}

function createParts(trial: TrialProject['trial'], isChanged: boolean): Parts {
  if (trial === 'new default')
    return {
      Parameters: { Memory: { Type: 'String', Default: isChanged ? '4096' : '512' } },
      Resources: { Task: createTask({ Memory: ref('Memory') }), Service: createService() },
    };
  if (trial === 'guessed link') {
    const network = {
      Subnets: [ref('SubnetId')],
      AssignPublicIp: isChanged ? 'DISABLED' : 'ENABLED',
    };
    return {
      Parameters: { SubnetId: { Type: 'AWS::EC2::Subnet::Id' } },
      Resources: { Task: createTask(), Service: createService({}, network) },
      others: { network: NETWORK },
    };
  }
  if (trial === 'next deployment') {
    const TargetGroupArn =
      'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0123456789abcdef';
    const LoadBalancers = [{ ContainerName: 'web', ContainerPort: 80, TargetGroupArn }];
    const Task = createTask({ Family: 'blog' }, isChanged ? 'other' : 'web');
    return {
      Resources: { Service: createService({ TaskDefinition: 'blog', LoadBalancers }) },
      others: { task: { Resources: { Task } } },
    };
  }
  const toResources = (ServiceName: string) => ({
    Task: createTask(),
    Service: createService({ ServiceName, Cluster: { 'Fn::ImportValue': 'shared-cluster' } }),
  });
  return {
    Resources: toResources(isChanged ? 'api' : 'web'),
    others: { cluster: CLUSTER, api: { Resources: toResources('api') } },
  };
}

/** Returns the files of the base, or those of the change. */
export function createTrialProject(
  { trial, isNested, environment }: TrialProject,
  isChanged: boolean,
): Files {
  const { Resources, others = {}, ...own } = createParts(trial, isChanged);
  const Parameters = { ...own.Parameters, ...(environment && { Enabled: { Type: 'String' } }) };
  const conditional = Object.entries(Resources).map(([id, one]) => [
    id,
    { ...one, Condition: 'IsEnabled' },
  ]);
  const service = environment
    ? {
        Parameters,
        Conditions: { IsEnabled: { 'Fn::Equals': [ref('Enabled'), 'yes'] } },
        Resources: { ...Object.fromEntries(conditional), Topic: create('SNS::Topic') },
      }
    : { Parameters, Resources };
  const passed = Object.fromEntries(Object.keys(Parameters).map((name) => [name, ref(name)]));
  const App = create('CloudFormation::Stack', { TemplateURL: 'app.json', Parameters: passed });
  const templates = isNested
    ? { app: service, web: { Parameters, Resources: { App } } }
    : { web: service };
  const environments = ENVIRONMENTS.map((name) => [
    name,
    { parameters: { Enabled: name === environment ? 'yes' : 'no' } },
  ]);
  return {
    ...Object.fromEntries(
      Object.entries({ ...templates, ...others }).map(([name, body]) => [
        `${name}.json`,
        toJson(body),
      ]),
    ),
    ...(environment && {
      'overcast-cfn.yml': toJson({ environments: Object.fromEntries(environments) }),
    }),
  };
}

export const TRIAL_PROJECTS: readonly TrialProject[] = TRIALS.flatMap((trial) => [
  { trial },
  ...ENVIRONMENTS.map((environment) => ({ trial, environment })),
  ...(trial === 'new default' || trial === 'guessed link'
    ? [{ trial, isNested: true }, { trial, isNested: true, environment: 'prod' } as const]
    : []),
]);

export function describeTrialProject({ trial, isNested, environment }: TrialProject): string {
  return `a ${trial}${isNested ? ' in a nested stack' : ''}${environment ? ` in ${environment}` : ''}`;
}
