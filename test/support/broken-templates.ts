import { createServiceResources } from './stack-folder.ts';

export interface BrokenTemplate {
  readonly template: object;
  /** Other files by name, such as nested templates and the scenario. */
  readonly files?: { readonly [name: string]: object };
  /** Text on the source line that the first error must point at. */
  readonly line: string;
  /** Matches the title and the hint of the first error, separated by a newline. */
  readonly text: RegExp;
}

const createQueue = (Properties: object = {}) => ({ Type: 'AWS::SQS::Queue', Properties });
const tagWith = (Value: unknown) => createQueue({ Tags: [{ Key: 'of', Value }] });
const createService = (overrides: Parameters<typeof createServiceResources>[0], others = {}) => ({
  Resources: { ...createServiceResources(overrides), ...others },
});

const createNested = (Parameters?: object) => ({
  Type: 'AWS::CloudFormation::Stack',
  Properties: { TemplateURL: 'child.yml', ...(Parameters && { Parameters }) },
});
const CHILD = {
  'child.yml': {
    Parameters: { Stage: { Type: 'String', Default: 'a' }, Size: { Type: 'String', Default: 'b' } },
    Resources: { Queue: createQueue() },
    Outputs: { Url: { Value: { Ref: 'Queue' } }, Role: { Value: 'role' } },
  },
};
const SECRET = {
  Type: 'AWS::SecretsManager::Secret',
  Properties: { Name: 'db', SecretString: '{"username":"admin","password":"hunter2-value"}' },
};
const HTTP_PORT = { PortMappings: [{ Name: 'http', ContainerPort: 8080 }] };
const GROUP =
  'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0123456789abcdef';
const REGISTRY = 'arn:aws:servicediscovery:us-east-1:000000000000:service/srv-0123456789abcdef';
const ROLE = 'arn:aws:iam::000000000000:role/execution';

/** Templates with one wrong reference or value each, by the mistake. */
export const BROKEN_TEMPLATES: { readonly [mistake: string]: BrokenTemplate } = {
  'an output that a nested stack lacks': {
    template: {
      Resources: {
        Child: createNested(),
        Jobs: tagWith({ 'Fn::GetAtt': 'Child.Outputs.Role.Arn' }),
      },
    },
    files: CHILD,
    line: '"Value"',
    text: /Child has no output Role\.Arn\n.*Outputs of Child: Role, Url\./,
  },
  'an output that references a missing nested output': {
    template: {
      Resources: { Child: createNested() },
      Outputs: { Address: { Value: { 'Fn::GetAtt': 'Child.Outputs.Uri' } } },
    },
    files: CHILD,
    line: '"Value"',
    text: /Child has no output Uri\nDid you mean "Url"\?/,
  },
  'a parameter that a nested stack lacks': {
    template: { Resources: { Child: createNested({ StageName: 'x' }) } },
    files: CHILD,
    line: '"StageName"',
    text: /Stage, Size/,
  },
  'an unknown attribute': {
    template: { Resources: { A: createQueue(), B: tagWith({ 'Fn::GetAtt': 'A.QueueAddress' }) } },
    line: 'QueueAddress',
    text: /Valid attributes are .*QueueUrl/,
  },
  'an undeclared resource': {
    template: { Resources: { Jobs: createQueue(), B: tagWith({ 'Fn::GetAtt': 'JobsQueue.Arn' }) } },
    line: 'Fn::GetAtt',
    text: /Declared resources: Jobs\./,
  },
  'an undeclared name': {
    template: { Resources: { B: tagWith({ Ref: 'JobsQueue' }), Jobs: createQueue() } },
    line: '"Ref"',
    text: /Declared names: Jobs\./,
  },
  'an undeclared condition': {
    template: {
      Conditions: { IsProd: { 'Fn::Equals': ['a', 'b'] } },
      Resources: { B: tagWith({ 'Fn::If': ['IsProduction', 'a', 'b'] }) },
    },
    line: 'IsProduction',
    text: /Declared conditions: IsProd/,
  },
  'an unknown export': {
    template: { Resources: { B: tagWith({ 'Fn::ImportValue': 'network-Vpc' }) } },
    files: { 'scenario.yml': { world: { exports: { other: 'a', 'network-VpcId': 'b' } } } },
    line: 'Fn::ImportValue',
    text: /Known exports: network-VpcId, other/,
  },
  'an export name used twice': {
    template: {
      Resources: { A: createQueue() },
      Outputs: Object.fromEntries(
        ['One', 'Two'].map((name) => [name, { Value: name, Export: { Name: 'same' } }]),
      ),
    },
    line: '"Name"',
    text: /same.*\n.*unique/,
  },
  'an unknown mapping key': {
    template: {
      Mappings: { Sizes: { dev: { Cpu: '1' }, production: { Cpu: '2' } } },
      Resources: { B: tagWith({ 'Fn::FindInMap': ['Sizes', 'prod', 'Cpu'] }) },
    },
    line: 'Fn::FindInMap',
    text: /Available keys in Sizes: production, dev/,
  },
  'a missing key in a dynamic reference': {
    template: {
      Resources: {
        Secret: SECRET,
        B: { ...tagWith('{{resolve:secretsmanager:db:SecretString:pass}}'), DependsOn: 'Secret' },
      },
    },
    line: '{{resolve:',
    text: /Secret db has no key pass\n.*Keys of the secret: password, username/,
  },
  'a missing secret in a dynamic reference': {
    template: { Resources: { B: tagWith('{{resolve:secretsmanager:gone}}') } },
    files: { 'scenario.yml': { world: { missing: { secrets: ['gone'] } } } },
    line: '{{resolve:',
    text: /Secret gone does not exist/,
  },
  'a missing SSM parameter in a dynamic reference': {
    template: { Resources: { B: tagWith('{{resolve:ssm:/app/ur}}') } },
    files: { 'scenario.yml': { world: { ssm: { '/app/url': 'a' } } } },
    line: '{{resolve:',
    text: /Known parameters: \/app\/url\./,
  },
  'a secure reference in an unsupported property': {
    template: { Resources: { B: createQueue({ QueueName: '{{resolve:ssm-secure:/name}}' }) } },
    line: '{{resolve:',
    text: /Use a Secrets Manager secret/,
  },
  'a missing key in a container secret': {
    template: createService(
      {
        task: { ExecutionRoleArn: ROLE },
        container: { Secrets: [{ Name: 'PASS', ValueFrom: { 'Fn::Sub': `\${Secret}:pass::` } }] },
      },
      { Secret: SECRET },
    ),
    line: '"ValueFrom"',
    text: /password, username/,
  },
  'an unknown container of a load balancer': {
    template: createService({
      container: HTTP_PORT,
      service: {
        LoadBalancers: [{ TargetGroupArn: GROUP, ContainerName: 'web', ContainerPort: 8080 }],
      },
    }),
    line: '"ContainerName"',
    text: /\n.*api/,
  },
  'an unknown port of a load balancer': {
    template: createService({
      container: HTTP_PORT,
      service: {
        LoadBalancers: [{ TargetGroupArn: GROUP, ContainerName: 'api', ContainerPort: 81 }],
      },
    }),
    line: '"ContainerPort": 81',
    text: /\n.*8080/,
  },
  'an unknown container of a service registry': {
    template: createService({
      container: HTTP_PORT,
      service: {
        ServiceRegistries: [{ RegistryArn: REGISTRY, ContainerName: 'web', ContainerPort: 8080 }],
      },
    }),
    line: '"ContainerName"',
    text: /\n.*api/,
  },
  'an unknown volume': {
    template: createService({
      task: { Volumes: [{ Name: 'cache' }, { Name: 'data' }] },
      container: { MountPoints: [{ SourceVolume: 'database', ContainerPath: '/d' }] },
    }),
    line: '"SourceVolume"',
    text: /\n.*data, cache/,
  },
  'an unknown container dependency': {
    template: createService({
      task: {
        ContainerDefinitions: [
          {
            Name: 'api',
            Image: 'a:1',
            DependsOn: [{ ContainerName: 'setup', Condition: 'START' }],
          },
          { Name: 'init', Image: 'b:1' },
        ],
      },
    }),
    line: '"ContainerName"',
    text: /\n.*init/,
  },
  'an unknown Service Connect port name': {
    template: createService({
      container: HTTP_PORT,
      service: {
        ServiceConnectConfiguration: {
          Enabled: true,
          Namespace: 'local',
          Services: [{ PortName: 'web' }],
        },
      },
    }),
    line: '"PortName"',
    text: /\n.*http/,
  },
  'a capacity provider that the cluster lacks': {
    template: createService({
      cluster: { CapacityProviders: ['FARGATE'] },
      service: {
        LaunchType: undefined,
        CapacityProviderStrategy: [{ CapacityProvider: 'FARGATE-SPOT', Weight: 1 }],
      },
    }),
    line: 'CapacityProvider',
    text: /\n.*FARGATE\b/,
  },
  'a reserved capacity provider name': {
    template: {
      Resources: {
        Provider: {
          Type: 'AWS::ECS::CapacityProvider',
          Properties: { Name: 'ecs-a', AutoScalingGroupProvider: { AutoScalingGroupArn: 'group' } },
        },
      },
    },
    line: '"Name"',
    text: /\nSet Name/,
  },
  'registry credentials that are denied': {
    template: createService(
      {
        task: { ExecutionRoleArn: ROLE },
        container: { RepositoryCredentials: { CredentialsParameter: { Ref: 'Secret' } } },
      },
      { Secret: SECRET },
    ),
    files: { 'scenario.yml': { images: { 'example.com/api:1': { pull: 'denied' } } } },
    line: '"RepositoryCredentials"',
    text: /with its registry credentials.*\nStore a valid username/,
  },
  'a value outside an enum': {
    template: createService({ service: { LaunchType: 'Fargate' } }),
    line: '"LaunchType"',
    text: /not an allowed value\nUse one of FARGATE, /,
  },
  'a value of the wrong type that is known only during deployment': {
    template: { Resources: { A: createQueue(), B: createQueue({ DelaySeconds: { Ref: 'A' } }) } },
    line: '"DelaySeconds"',
    text: /\nUse an integer/,
  },
  'a list index that is out of range only during deployment': {
    template: {
      Resources: {
        A: createQueue(),
        B: tagWith({ 'Fn::Select': [40, { 'Fn::Split': ['/', { Ref: 'A' }] }] }),
      },
    },
    line: '"Value"',
    text: /Fn::Select.*\n.*index/,
  },
};
