import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/common/index.ts';
import { describeRejection } from '../../../../src/deploy/documents/rejection.ts';
import { deploy, validate } from '../../../../src/features/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';
import { createTempDir } from '../../../support/command.ts';

/** Validates a template and lists its findings as `code line`, in order. */
async function validateText(t: Parameters<typeof createTempDir>[0], text: string) {
  const folder = createTempDir(t);
  const target = join(folder, 'stack.yml');
  writeFileSync(target, text);
  const { result } = await validate({ target, stateDir: join(folder, 'state'), invent: true });
  const found = result.diagnosis.map(({ code, where }) => `${code} ${where?.line}`);
  return { result, found };
}

const BALANCED = `
Resources:
  Group: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { Port: 80, Protocol: HTTP, VpcId: vpc-1 } }
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/app/a/1
      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }]
  Between: { Type: AWS::SNS::Topic, DependsOn: Listener }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions: [{ Name: app, Image: app:1, Memory: 64, PortMappings: [{ ContainerPort: 80 }] }]
  Web:
    Type: AWS::ECS::Service
    DependsOn: NOTHING
    Properties:
      TaskDefinition: !Ref Task
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }
      LoadBalancers:
        - { ContainerName: app, ContainerPort: 80, TargetGroupArn: !Ref Group }
`;

test('E8: warns if a service does not depend on the listener of its target group', async (t) => {
  const { result, found } = await validateText(t, BALANCED.replace('DependsOn: NOTHING', ''));
  assert.deepEqual(found, ['SERVICE-BEFORE-LISTENER 21']);
  assert.equal(
    result.diagnosis[0]?.hint,
    'ECS rejects a service whose target group has no load balancer. Add DependsOn: Listener to Web.',
  );
  assert.equal(result.verdict, 'stable', 'a race is a warning');
  for (const dependency of ['Listener', 'Between']) {
    const waiting = await validateText(t, BALANCED.replace('NOTHING', dependency));
    assert.deepEqual(waiting.found, [], dependency);
  }
});

const ROUTED = `
Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Route:
    Type: AWS::EC2::Route
    DependsOn: Attachment
    Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway }
  Nat:
    Type: AWS::EC2::NatGateway
    DependsOn: Attachment
    Properties: { SubnetId: !Ref Subnet, AllocationId: eipalloc-1 }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24 } }
`;

test('E8: warns if a route or NAT gateway does not depend on the gateway attachment', async (t) => {
  assert.deepEqual((await validateText(t, ROUTED)).found, []);
  const { result, found } = await validateText(
    t,
    ROUTED.replaceAll('    DependsOn: Attachment\n', ''),
  );
  assert.deepEqual(found, ['CREATED-TOO-EARLY 9', 'CREATED-TOO-EARLY 12']);
  assert.equal(
    result.diagnosis[0]?.hint,
    'EC2 rejects the request until the internet gateway is attached. Add DependsOn: Attachment to Route.',
  );
  assert.equal(result.verdict, 'stable', 'a race is a warning');
});

test("R20: each schema violation is a finding with its own line, and the failure reason lists a resource's violations", async (t) => {
  const { result, found } = await validateText(
    t,
    `Resources:
  Queue:
    Type: AWS::SQS::Queue
    Properties:
      QueueNmae: jobs
      Tags:
        - Value: one
  Rule:
    Type: AWS::Events::Rule
    Properties:
      State: 'ON'
      ScheduleExpression: rate(1 hour)
`,
  );
  assert.deepEqual(found, ['PROPERTY-UNKNOWN 5', 'PROPERTY-MISSING 7', 'PROPERTY-VALUE 11']);
  assert.equal(result.verdict, 'failed');
  const [failure] = result.stacks.map((stack) => stack.failure);
  assert.equal(failure?.logicalId, 'Queue');
  assert.match(failure?.reason ?? '', /^Properties validation failed for resource Queue with/);
  assert.match(failure?.reason ?? '', /\[QueueNmae\][\s\S]*\[Key\]/);
});

const WAITING = `Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - { Name: content, Image: content:1, Memory: 64 }
        - Name: web
          Image: web:1
          Memory: 64
          DependsOn:
            - { ContainerName: content, Condition: HEALTHY }
`;
const RUN = `  Web:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      DesiredCount: COUNT
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }
`;
for (const [what, text] of [
  ['no service runs it', WAITING],
  ['a service runs it', WAITING + RUN.replace('COUNT', '1')],
  ['its service has a desired count of 0', WAITING + RUN.replace('COUNT', '0')],
] as const) {
  test(`6.29: rejects a task definition with a HEALTHY dependency and no health check when ${what}`, async (t) => {
    const { result, found } = await validateText(t, text);
    assert.deepEqual(found, ['ECS-CONTAINER-DEPENDENCY 11']);
    assert.equal(result.verdict, 'failed');
  });
}

test('reports a parameter placeholder outside Fn::Sub, except in user data', async (t) => {
  const { found } = await validateText(
    t,
    `Parameters:
  Name: { Type: String, Default: a }
Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: \${Name}
      TopicName: !Sub \${Name}
  Other:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: \${Nobody} \${!Name}
  Build:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData: { UserData: { Fn::Base64: 'echo \${Name}' } }
`,
  );
  assert.deepEqual(found, ['SUB-MISSING 7']);
});

test('reports an intrinsic function that quotes or a space turn into a string', async (t) => {
  const { found } = await validateText(
    t,
    `Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: "!Ref Other"
  Second:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: ! GetAtt Other.TopicName
  Other:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: Ref your order
  Fourth:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: If Other is late
`,
  );
  assert.deepEqual(found, ['FUNCTION-IN-TEXT 5', 'FUNCTION-IN-TEXT 9']);
});

test('reports a pseudo parameter or attribute that lacks its Ref or Fn::GetAtt', async (t) => {
  const { found, result } = await validateText(
    t,
    `Resources:
  First:
    Type: AWS::SSM::Parameter
    Properties: { Type: String, Value: AWS::Region }
  Second:
    Type: AWS::SSM::Parameter
    Properties:
      Type: String
      Value: First.Value
      Description: !Join ["", [!Ref AWS::Region, !GetAtt First.Value, !Sub "\${AWS::Region}"]]
  Third:
    Type: AWS::SSM::Parameter
    Properties: { Type: String, Value: Other.Arn }
  Fourth:
    Type: AWS::SSM::Parameter
    Properties: { Type: String, Value: First.Arn }
`,
  );
  assert.deepEqual(found, ['FUNCTION-IN-TEXT 4', 'FUNCTION-IN-TEXT 16']);
  const hints = result.diagnosis.map(({ hint }) => hint);
  assert.deepEqual(hints, ['Use !Ref AWS::Region.', 'Use !GetAtt First.Arn.']);
});

test("reports a condition that compares a parameter's name instead of its value", async (t) => {
  const { found } = await validateText(
    t,
    `Parameters:
  Stage: { Type: String, Default: live }
Conditions:
  IsLive: !Equals [Stage, live]
  IsOther: !Not [!Equals [!Ref Stage, Stage]]
Resources:
  Topic:
    Type: AWS::SNS::Topic
`,
  );
  assert.deepEqual(found, ['FUNCTION-IN-TEXT 4']);
});

/** Type, properties with a misspelled name, and what is missing because of it. */
const MISSPELLED: readonly (readonly [string, string, RegExp])[] = [
  ['AWS::ECS::TaskDefinition', 'ContainerDefinitons: [{ Name: a, Image: a }]', /cannot be empty/],
  [
    'AWS::ECS::TaskDefinition',
    'ContainerDefinitions: [{ Name: a, Image: a, Memry: 64 }]',
    /one of 'memory' or/,
  ],
  [
    'AWS::EC2::Route',
    '{ RuteTableId: rtb-1, NatGatewayId: nat-1 }',
    /required key \[RouteTableId\] not found/,
  ],
];
for (const [type, properties, follows] of MISSPELLED) {
  test(`a misspelled property and the error that it causes are one finding: ${properties}`, async (t) => {
    const text = `Resources:\n  One:\n    Type: ${type}\n    Properties:\n      ${properties}\n`;
    const { result, found } = await validateText(t, text);
    assert.deepEqual(found, ['PROPERTY-UNKNOWN 5']);
    const [finding] = result.diagnosis;
    assert.equal(finding?.severity, 'error');
    assert.match(finding?.hint ?? '', /^Did you mean/);
    assert.match(finding?.evidence[0]?.text ?? '', follows);
    assert.match(result.stacks[0]?.failure?.reason ?? '', follows);
  });
}

test('a misspelled property is a separate finding if the correct property is also present', async (t) => {
  const { found } = await validateText(
    t,
    `Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Memry: 64
      Memory: 300
      Cpu: 256
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      ContainerDefinitions: [{ Name: a, Image: a }]
`,
  );
  assert.deepEqual(found, ['PROPERTY-UNKNOWN 5', 'ECS-TASK-SIZE 6']);
});

test('an error in the body of Fn::ForEach is reported once for all copies', async (t) => {
  const { result, found } = await validateText(
    t,
    `Transform: AWS::LanguageExtensions
Resources:
  Fn::ForEach::Queues:
    - Name
    - [A, B, C]
    - Queue\${Name}: { Type: AWS::SQS::Queue, Properties: { QueueNmae: a, DelaySeconds: soon } }
`,
  );
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  assert.equal(found.length, 3, 'including the missing capability');
  assert.deepEqual(
    errors.map(({ code, logicalId, evidence }) => [code, logicalId, evidence[0]?.text]),
    [
      ['PROPERTY-UNKNOWN', 'QueueA', 'Also applies to QueueB, QueueC'],
      ['PROPERTY-TYPE', 'QueueA', 'Also applies to QueueB, QueueC'],
    ],
  );
});

const BALANCER = `
Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24 } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Uses: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Subnet, RouteTableId: !Ref Table } }
  Out: { Type: AWS::EC2::Route, Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, NatGatewayId: nat-0aa10bb2 } }
  Balancer:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Properties: { Type: network, Subnets: [!Ref Subnet] }
`;

const PRIVATE = ['BALANCER-UNREACHABLE 10'];
const balancers: readonly [what: string, from: string, to: string, found: string[]][] = [
  ['that is internet-facing in a subnet behind NAT', '', '', PRIVATE],
  [
    'that is internal in a subnet behind NAT',
    'Type: network',
    'Type: network, Scheme: internal',
    [],
  ],
  ['in a public subnet', 'NatGatewayId: nat-', 'GatewayId: igw-', []],
  ['in a subnet with unknown routes', 'SubnetId: !Ref Subnet', 'SubnetId: subnet-1', []],
  ['that also has an unknown subnet', '[!Ref Subnet]', '[!Ref Subnet, subnet-0aa10bb2]', []],
];
for (const [what, from, to, expected] of balancers) {
  test(`${expected.length > 0 ? 'reports' : 'accepts'} a load balancer ${what}`, async (t) => {
    const { found } = await validateText(t, BALANCER.replace(from, to));
    assert.deepEqual(found, expected);
  });
}

const NAMES = `
Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Names: { Type: AWS::ServiceDiscovery::PrivateDnsNamespace, Properties: { Name: shop.local, Vpc: !Ref Vpc } }
  Api:
    Type: AWS::ServiceDiscovery::Service
    Properties: { NamespaceId: !Ref Names, DnsConfig: { DnsRecords: [{ Type: A, TTL: '10' }] } }
`;
const namespaces: readonly [what: string, from: string, to: string, found: string[]][] = [
  ['in a VPC without DNS hostnames', '', '', ['NAMES-UNRESOLVED 3']],
  ['in a VPC with DNS hostnames', '/16', '/16, EnableDnsHostnames: true', []],
  ['in an external VPC', '!Ref Vpc', 'vpc-0aa10bb2', []],
  [
    'whose service has no DNS records',
    ', DnsConfig: { DnsRecords: ',
    ', Type: HTTP, Description: x } # ',
    [],
  ],
];
for (const [what, from, to, expected] of namespaces) {
  test(`${expected.length > 0 ? 'reports' : 'accepts'} a private DNS namespace ${what}`, async (t) => {
    const { found } = await validateText(t, NAMES.replace(from, to));
    assert.deepEqual(found, expected);
  });
}

test('reports an Fn::Sub variable whose attribute is an object', async (t) => {
  const text = (attribute: string) => `
Resources:
  Database:
    Type: AWS::RDS::DBInstance
    Properties: { DBInstanceClass: db.t4g.micro, Engine: postgres, AllocatedStorage: '20', MasterUsername: app, ManageMasterUserPassword: true }
  Url:
    Type: AWS::SSM::Parameter
    Properties: { Type: String, Value: !Sub 'postgres://\${Database.${attribute}}/app' }
`;
  const { result, found } = await validateText(t, text('Endpoint'));
  assert.deepEqual(found, ['PROPERTY-TYPE 8']);
  assert.equal(
    result.diagnosis[0]?.hint,
    `The attribute consists of Address, Port, HostedZoneId. Use \${Database.Endpoint.Address}.`,
  );
  for (const attribute of ['Endpoint.Address', 'DBInstanceArn']) {
    assert.deepEqual((await validateText(t, text(attribute))).found, [], attribute);
  }
});

const NAMESPACE = `
Resources:
  Names: { Type: AWS::ServiceDiscovery::HttpNamespace, Properties: { Name: shop } }
  Cluster: { Type: AWS::ECS::Cluster, Properties: { ServiceConnectDefaults: { Namespace: shop } } }
`;
const clusters: readonly [what: string, from: string, to: string, found: string[]][] = [
  ['a literal namespace name without DependsOn', '', '', ['CREATED-TOO-EARLY 4']],
  ['a reference to the namespace', 'Namespace: shop', 'Namespace: !GetAtt Names.Arn', []],
  [
    'a literal namespace name and DependsOn',
    'Cluster, Prop',
    'Cluster, DependsOn: Names, Prop',
    [],
  ],
  ['an external namespace', 'Namespace: shop', 'Namespace: store', []],
];
for (const [what, from, to, expected] of clusters) {
  test(`${expected.length > 0 ? 'reports' : 'accepts'} a cluster with ${what}`, async (t) => {
    const { found } = await validateText(t, NAMESPACE.replace(from, to));
    assert.deepEqual(found, expected);
  });
}

const WITH_ROLE = `
Resources:
  Role: { Type: AWS::IAM::Role, Properties: { AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs.amazonaws.com } }] } } }
  Policy: { Type: AWS::IAM::Policy, Properties: { PolicyName: own, Roles: [!Ref Role], PolicyDocument: { Statement: [{ Effect: Allow, Action: 'elasticloadbalancing:*', Resource: '*' }] } } }
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, Memory: 64, Image: 'app:1', PortMappings: [{ ContainerPort: 80, HostPort: 80 }] }] } }
  Web: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task, Role: !Ref Role, DesiredCount: 0, LoadBalancers: [{ LoadBalancerName: old, ContainerName: app, ContainerPort: 80 }] } }
`;
const policies: readonly [what: string, from: string, to: string, found: string[]][] = [
  ['that it does not depend on', '', '', ['CREATED-TOO-EARLY 6']],
  ['that it depends on', 'ECS::Service,', 'ECS::Service, DependsOn: Policy,', []],
  ['that depends on the service', 'IAM::Policy,', 'IAM::Policy, DependsOn: Web,', []],
  ['of another role', 'Roles: [!Ref Role]', 'Roles: [other]', []],
];
for (const [what, from, to, expected] of policies) {
  test(`${expected.length > 0 ? 'reports' : 'accepts'} a service with a role and a policy ${what}`, async (t) => {
    const { found } = await validateText(t, WITH_ROLE.replace(from, to));
    assert.deepEqual(
      found.filter((one) => one.startsWith('CREATED')),
      expected,
    );
  });
}

const EXITING = `
Resources:
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, Memory: 64, Image: 'ubuntu:24.04' }] } }
  Web: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task, DesiredCount: 0 } }
`;
const images: readonly [what: string, from: string, to: string, found: string[]][] = [
  ['a base image without a command', '', '', ['IMAGE-ENDS 3']],
  [
    'the hello-world image',
    'ubuntu:24.04',
    'public.ecr.aws/docker/library/hello-world',
    ['IMAGE-ENDS 3'],
  ],
  ['a base image with a command', 'Memory: 64', 'Memory: 64, Command: [sleep, infinity]', []],
  ['a server', 'ubuntu:24.04', 'ubuntu/nginx', []],
  ['a base image in a nonessential container', 'Memory: 64', 'Memory: 64, Essential: false', []],
];
test('reports an image that exits if the service refers to its task definition by family', async (t) => {
  const named = EXITING.replace('!Ref Task', 'web').replace(
    '{ Container',
    '{ Family: web, Container',
  );
  const { found } = await validateText(t, named);
  assert.ok(found.includes('IMAGE-ENDS 3'));
});

for (const [what, from, to, expected] of images) {
  test(`${expected.length > 0 ? 'reports' : 'accepts'} a service that runs ${what}`, async (t) => {
    const { found } = await validateText(t, EXITING.replace(from, to));
    assert.deepEqual(
      found.filter((one) => one.startsWith('IMAGE')),
      expected,
    );
  });
}

const RECYCLED = `
Resources:
  Targets: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { VpcId: vpc-0a1b2c3d, Port: 80, Protocol: HTTP } }
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, Memory: 64, Image: nginx, PortMappings: [{ ContainerPort: 80 }] }] } }
  Web: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task, LoadBalancers: [{ ContainerName: app, ContainerPort: 80, TargetGroupArn: !Ref Targets }] } }
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      MinSize: '1'
      MaxSize: '1'
      HealthCheckType: ELB
      TargetGroupARNs: [!Ref Targets]
`;
const recycled: readonly [what: string, from: string, to: string, found: string[]][] = [
  ['dynamic host ports', '', '', ['INSTANCES-RECYCLED 12']],
  [
    'a host port that matches the target group',
    'ContainerPort: 80 }] }]',
    'ContainerPort: 80, HostPort: 80 }] }]',
    [],
  ],
  ['only EC2 health checks', 'HealthCheckType: ELB', 'HealthCheckType: EC2', []],
  [
    'a separate health check port',
    'Port: 80, Protocol',
    'HealthCheckPort: 51678, Port: 80, Protocol',
    [],
  ],
];
for (const [what, from, to, expected] of recycled) {
  test(`${expected.length > 0 ? 'reports' : 'accepts'} an Auto Scaling group in a service's target group with ${what}`, async (t) => {
    const { found } = await validateText(t, RECYCLED.replace(from, to));
    assert.deepEqual(
      found.filter((one) => one.startsWith('INSTANCES')),
      expected,
    );
  });
}

const MOUNTING = `
Resources:
  Files: { Type: AWS::EFS::FileSystem }
  Target: { Type: AWS::EFS::MountTarget, Properties: { FileSystemId: !Ref Files, SubnetId: subnet-0aa10bb2, SecurityGroups: [sg-0aa10bb2] } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Volumes: [{ Name: data, EFSVolumeConfiguration: { FilesystemId: !Ref Files } }]
      ContainerDefinitions: [{ Name: app, Image: 'app:1', Memory: 64 }]
  Web:
    Type: AWS::ECS::Service
    DependsOn: []
    Properties:
      TaskDefinition: !Ref Task
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }
`;
const mounts: readonly [what: string, from: string, to: string, found: string[]][] = [
  ['that it does not depend on', '', '', ['CREATED-TOO-EARLY 8']],
  ['that it depends on', 'DependsOn: []', 'DependsOn: [Target]', []],
  [
    'that it does not depend on, without a circuit breaker',
    'Enable: true',
    'Enable: false',
    ['ECS-NO-CIRCUIT-BREAKER 15'],
  ],
  ['of another file system', '{ FileSystemId: !Ref Files', '{ FileSystemId: fs-0aa10bb2', []],
];
for (const [what, from, to, expected] of mounts) {
  test(`reports ${expected[0] ?? 'nothing'} for a service with an EFS volume and a mount target ${what}`, async (t) => {
    const { found } = await validateText(t, MOUNTING.replace(from, to));
    assert.deepEqual(found, expected);
  });
}

const ATTACHING = `
Resources:
  Secret: { Type: AWS::SecretsManager::Secret, Properties: { GenerateSecretString: {} } }
  Database: { Type: AWS::RDS::DBCluster, Properties: { Engine: aurora-mysql, ManageMasterUserPassword: true, MasterUsername: app } }
  Attached:
    Type: AWS::SecretsManager::SecretTargetAttachment
    Properties: { SecretId: !Ref Secret, TargetId: !Ref Database, TargetType: AWS::RDS::DBCluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ExecutionRoleArn: arn:aws:iam::000000000000:role/tasks
      ContainerDefinitions:
        - Name: app
          Image: app:1
          Memory: 64
          Secrets: [{ Name: HOST, ValueFrom: VALUE }]
  Web:
    Type: AWS::ECS::Service
    DependsOn: []
    Properties:
      TaskDefinition: !Ref Task
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }
`;

const valuesOfSecrets: readonly [what: string, value: string, after: string, found: string[]][] = [
  [
    'the host key before the secret is attached',
    `!Sub '\${Secret}:host::'`,
    '[]',
    ['CREATED-TOO-EARLY 16'],
  ],
  [
    'the host key through Fn::Join, as the CDK writes it',
    "!Join ['', [!Ref Secret, ':host::']]",
    '[]',
    ['CREATED-TOO-EARLY 16'],
  ],
  ['the host key through the attachment', `!Sub '\${Attached}:host::'`, '[]', []],
  ['the password key', `!Sub '\${Secret}:password::'`, '[]', []],
  ['the host key and depend on the attachment', `!Sub '\${Secret}:host::'`, 'Attached', []],
  ['the host key and depend on the database', `!Sub '\${Secret}:host::'`, '[Secret, Database]', []],
];
for (const [what, value, after, expected] of valuesOfSecrets) {
  test(`${expected.length > 0 ? 'reports' : 'accepts'} tasks that read ${what}`, async (t) => {
    const text = ATTACHING.replace('VALUE', () => value).replace(
      'DependsOn: []',
      `DependsOn: ${after}`,
    );
    assert.deepEqual((await validateText(t, text)).found, expected);
  });
}

const KEYED = `
Resources:
  Key:
    Type: AWS::KMS::Key
    DependsOn: []
    Properties:
      KeyPolicy:
        Statement:
          - { Effect: Allow, Principal: { AWS: !Sub 'arn:aws:iam::\${AWS::AccountId}:root' }, Action: 'kms:*', Resource: '*' }
          - { Effect: Allow, Principal: { AWS: !Sub 'arn:aws:iam::\${AWS::AccountId}:role/app' }, Action: 'kms:Decrypt', Resource: '*' }
  App:
    Type: AWS::IAM::Role
    Properties:
      RoleName: app
      Description: DESCRIPTION
      AssumeRolePolicyDocument:
        Statement: { Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: 'sts:AssumeRole' }
`;

test('reports a key policy that names a role of the stack without depending on it', async (t) => {
  const race = await validateText(t, KEYED);
  assert.ok(race.found.includes('CREATED-TOO-EARLY 10'));
  assert.match(race.result.diagnosis.map(({ hint }) => hint).join(), /add DependsOn: App to Key/);
  const cycle = await validateText(t, KEYED.replace('DESCRIPTION', '!Ref Key'));
  assert.match(
    cycle.result.diagnosis.map(({ title }) => title).join(),
    /Key is created before App/,
  );
  for (const [from, to] of [
    ['DependsOn: []', 'DependsOn: App'],
    ['role/app', 'role/other'],
  ] as const) {
    const { found } = await validateText(t, KEYED.replace(from, to));
    assert.ok(!found.some((one) => one.startsWith('CREATED-TOO-EARLY')), to);
  }
});

test('F30: an output whose value is a list is reported at its line', async (t) => {
  const zoned = (value: string) => `
Resources:
  Zone: { Type: AWS::Route53::HostedZone, Properties: { Name: example.org } }
Outputs:
  Servers:
    Value: ${value}
`;
  const { result, found } = await validateText(t, zoned('!GetAtt Zone.NameServers'));
  assert.deepEqual(found, ['STACK-FAILED 6']);
  assert.equal(result.diagnosis[0]?.hint, 'Use !Join [",", !GetAtt Zone.NameServers].');
  for (const value of ['!Join [",", !GetAtt Zone.NameServers]', '!GetAtt Zone.Id']) {
    assert.deepEqual((await validateText(t, zoned(value))).found, [], value);
  }
});

test('suggests the closest name for an unknown resource or parameter type', async (t) => {
  const { result } = await validateText(
    t,
    `Parameters: { Count: { Type: Numbr } }
Resources: { One: { Type: AWS::ECS::Clster }, Other: { Type: Some::Nothing } }
`,
  );
  assert.deepEqual(
    result.diagnosis.map(({ hint }) => hint),
    [
      'Did you mean "Number"?',
      'Did you mean "AWS::ECS::Cluster"?',
      'Check the spelling of the resource type. Its format is Organization::Service::Resource.',
    ],
  );
});

test('validate lists no runtime assumptions, and names the stack even if its file is missing', async (t) => {
  const { result } = await validateText(t, WAITING + RUN.replace('COUNT', '0'));
  assert.deepEqual(result.assumptions, []);
  const target = join(createTempDir(t), 'web.stack.yml');
  const missing = await validate({ target });
  assert.equal(missing.result.stacks[0]?.stackName, 'web-stack');
});

const VOLUME = `Resources:
  Disk:
    Type: AWS::EC2::Volume
    Properties:
      AvailabilityZone: !Select [0, !GetAZs '']
      Size: 8
      VolumeType: gp2
      Iops: 300
`;

test('0.6: a request that a service rejects is reported at its line, even if the template is also invalid', async (t) => {
  const { result, found } = await validateText(t, VOLUME);
  assert.deepEqual(found, ['SERVICE-REQUEST 8']);
  assert.equal(result.verdict, 'failed');
  const message = 'The parameter iops is not supported for gp2 volumes.';
  assert.equal(result.stacks[0]?.failure?.reason, message);
  const withTemplateError = await validateText(t, `${VOLUME}    DependsOn: Nobody\n`);
  assert.deepEqual(withTemplateError.found, ['TEMPLATE-REFUSED 9', 'SERVICE-REQUEST 8']);
});

test('a template error comes before the property errors of the same template', async (t) => {
  const { result, found } = await validateText(
    t,
    `Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: !Ref Nobody
      TopicNmae: a
  Maybe:
    Type: AWS::SNS::Topic
    Condition: Never
    Properties: { TopicNmae: a }
Conditions:
  Never: !Equals [a, b]
`,
  );
  assert.equal(result.verdict, 'invalid');
  assert.deepEqual(found, ['TEMPLATE-REFUSED 5', 'PROPERTY-UNKNOWN 6']);
  const [rejection] = result.diagnosis;
  assert.deepEqual([rejection?.logicalId, rejection?.where?.path], ['Topic', 'Resources/Topic']);
});

test('each error of a rejected template is a separate finding', () => {
  const template = parseTemplate(
    `Resources:
  A:
    Type: AWS::SNS::Topic
    Metadata: { aws:cdk:path: App/A/Resource }
    DependsOn: C
  B: { Type: AWS::SNS::Topic, DependsOn: D }
Outputs:
  Out: { Value: !Ref E }
`,
    'stack.yml',
  );
  const createError = (name: string, ...path: string[]) =>
    new UserError('ValidationError', name, { hint: '', span: template.locate(path) });
  const others = [
    createError('D', 'Resources', 'B', 'DependsOn'),
    createError('E', 'Outputs', 'Out'),
  ];
  const span = template.locate(['Resources', 'A', 'DependsOn']);
  const error = new UserError('ValidationError', 'C', { hint: 'declare it', span, others });
  const { failure, findings } = describeRejection(error, 'stack', template);
  assert.equal(failure.reason, 'C');
  assert.deepEqual(
    findings.map(({ title, logicalId, constructPath, where }) => [
      ...[title, logicalId, constructPath, where?.line, where?.path.join('/')],
    ]),
    [
      ['C', 'A', 'App/A/Resource', 5, 'Resources/A'],
      ['D', 'B', undefined, 6, 'Resources/B'],
      ['E', null, undefined, 8, 'Outputs'],
    ],
  );
});

test('every stack of an assembly is validated, even if another one is invalid', async (t) => {
  const folder = join(createTempDir(t), 'cdk.out');
  mkdirSync(folder);
  const artifact = (name: string) => ({
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile: `${name}.json`, stackName: name },
  });
  const write = (name: string, content: object) =>
    writeFileSync(join(folder, `${name}.json`), JSON.stringify(content, null, 1));
  write('manifest', {
    version: '36.0.0',
    artifacts: { One: artifact('One'), Two: artifact('Two') },
  });
  const metadata = { 'aws:cdk:path': 'One/Topic/Resource' };
  write('One', {
    Resources: {
      Topic: { Type: 'AWS::SNS::Topic', DependsOn: 'Nobody', Metadata: metadata },
    },
    Outputs: { Arn: { Value: 'a', Export: { Name: 'One:Arn' } } },
  });
  write('Two', {
    Resources: {
      Queue: {
        Type: 'AWS::SQS::Queue',
        Properties: { QueueName: { 'Fn::ImportValue': 'One:Arn' }, DelaySeconds: 'soon' },
        Metadata: { 'aws:cdk:path': 'Two/Queue/Resource' },
      },
    },
  });
  const { result } = await validate({ target: folder, stateDir: join(folder, 'state') });
  assert.deepEqual(
    result.stacks.map(({ stackName, verdict }) => `${stackName} ${verdict}`),
    ['One invalid', 'Two failed'],
  );
  assert.deepEqual(
    result.diagnosis.map(({ code, constructPath }) => `${code} ${constructPath}`),
    ['TEMPLATE-REFUSED One/Topic/Resource', 'PROPERTY-TYPE Two/Queue/Resource'],
  );
});

test('C14: missing exports are one finding, and the properties that import them are not validated', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'stack.yml');
  const list =
    '[!ImportValue a, !ImportValue b, !GetStackOutput { StackName: net, OutputName: c }]';
  const type = 'AWS::ElasticLoadBalancingV2::LoadBalancer';
  const text = `Resources: { Lb: { Type: ${type}, Properties: { Subnets: ${list} } } }`;
  writeFileSync(target, text);
  const { result } = await validate({ target, stateDir: join(folder, 'state') });
  const [missing, ...others] = result.diagnosis;
  assert.deepEqual([missing?.title, others], ['No export named a found', []]);
  assert.match(missing?.hint ?? '', /use --invent/);
});

test('1.116: percentages that AWS rejects for a new service are an error only until the service exists', async (t) => {
  const folder = createTempDir(t);
  const given = { target: join(folder, 'full.yml'), stateDir: join(folder, 'state') };
  writeFileSync(
    given.target,
    `Resources:
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, Image: app:1, Memory: 64 }] } }
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, DesiredCount: 1, DeploymentConfiguration: { MaximumPercent: 100, MinimumHealthyPercent: 100 } }
`,
  );
  assert.equal((await validate(given)).result.verdict, 'failed');
  await deploy({ ...given, predict: false });
  assert.equal((await validate(given)).result.verdict, 'stable');
});

test('F18: --invent picks a region and account from the mappings, unless they are specified', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'stack.yml');
  writeFileSync(
    target,
    `Mappings: { Accounts: { '111122223333': { Name: own } }, Regions: { eu-west-1: { Name: ireland } } }
Resources:
  A: { Type: AWS::SNS::Topic, Properties: { DisplayName: !FindInMap [Accounts, !Ref AWS::AccountId, Name] } }
  B: { Type: AWS::SNS::Topic, Properties: { DisplayName: !FindInMap [Regions, !Ref AWS::Region, Name] } }
`,
  );
  const given = { target, stateDir: join(folder, 'state'), invent: true };
  const { result } = await validate(given);
  assert.equal(result.verdict, 'stable');
  assert.deepEqual(result.inventions, [
    { kind: 'parameter', name: 'AWS::Region', value: 'eu-west-1' },
    { kind: 'parameter', name: 'AWS::AccountId', value: '111122223333' },
  ]);
  const elsewhere = await validate({ ...given, region: 'eu-north-1' });
  assert.match(elsewhere.result.diagnosis[0]?.title ?? '', /Regions::eu-north-1::Name$/);
});

for (const [tag, expected] of [
  [`Key: k, Value: ${'v'.repeat(257)}`, 'PROPERTY-VALUE 1'],
  ["Key: 'aws:team', Value: v", 'ECS-REQUEST 1'],
]) {
  test(`9.5: an invalid tag is reported once, as ${expected}`, async (t) => {
    const properties = `ContainerDefinitions: [{ Name: a, Image: a, Memory: 64 }], Tags: [{ ${tag} }]`;
    const { found } = await validateText(
      t,
      `Resources: { Task: { Type: AWS::ECS::TaskDefinition, Properties: { ${properties} } } }`,
    );
    assert.deepEqual(found, [expected]);
  });
}
