import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { readSource } from '../../src/features/migrate/commands/translate-source.ts';
import { overcast } from '../support/command.ts';
import { supports } from '../support/platform.ts';
import {
  ANSWERS,
  describeService,
  IMAGE,
  TEMPLATE,
  TEMPLATE_ANSWERS,
} from '../support/translation.ts';
import { createFolder, manifest, stack } from '../unit/input/assembly/support.ts';

function createProject(t: TestContext, files: { readonly [name: string]: unknown }) {
  const dir = mkdtempSync(join(tmpdir(), 'overcast-translate-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const path = (name: string) => join(dir, name);
  const write = (name: string, content: unknown) =>
    writeFileSync(path(name), typeof content === 'string' ? content : JSON.stringify(content));
  for (const [name, content] of Object.entries(files)) write(name, content);
  return {
    path,
    write,
    read: (name: string) => readFileSync(path(name), 'utf8'),
    translate: (...args: string[]) =>
      overcast(['migrate', 'translate', 'source', '--out', 'out', ...args], dir),
  };
}

const ISOLATED = `Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.2.0.0/16, EnableDnsHostnames: true } }
  Inner: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.2.1.0/24 } }
  Link: { Type: AWS::AppRunner::VpcConnector, Properties: { Subnets: [!Ref Inner] } }
  Address: { Type: AWS::SSM::Parameter, Properties: { Type: String, Value: !GetAtt Web.ServiceUrl } }
  Role:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary: !Sub arn:aws:iam::\${AWS::AccountId}:policy/fence
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Action: sts:AssumeRole, Principal: { Service: tasks.apprunner.amazonaws.com } }] }
  Web:
    Type: AWS::AppRunner::Service
    Properties:
      Tags: [{ Key: team, Value: sales }, { Key: home, Value: !Ref AWS::Region }]
      InstanceConfiguration: { InstanceRoleArn: !GetAtt Role.Arn }
      HealthCheckConfiguration: { Protocol: HTTP, HealthyThreshold: 2 }
      NetworkConfiguration: { EgressConfiguration: { EgressType: VPC, VpcConnectorArn: !Ref Link } }
      SourceConfiguration:
        ImageRepository:
          ImageIdentifier: public.ecr.aws/shop/web@${IMAGE.split('@')[1]}
          ImageRepositoryType: ECR_PUBLIC
          ImageConfiguration: { RuntimeEnvironmentVariables: [{ Name: SELF, Value: a1.eu-west-1.awsapprunner.com }] }`;

describe('migrate translate', () => {
  it('fails in a VPC without a route, and keeps or names the rest of its source stack', (t) => {
    const answers = { ...ANSWERS, env_sg: 'omit' };
    const { translate, read, write, path } = createProject(t, {
      source: ISOLATED,
      'decisions.yml': { ...answers, subnets: null },
    });
    const { code, stdout } = translate();
    assert.equal(code, 1, stdout);
    assert.match(stdout, /TASK-CANNOT-REACH.*assign_public_ip: true/s);

    write('decisions.yml', { ...answers, subnets: null, vpc_id: 'vpc-0123456789abcdef0' });
    assert.match(translate().stdout, /TASK-CANNOT-REACH/);
    assert.match(read('out/template.yml'), /VpcId: vpc-0123456789abcdef0/);

    write('decisions.yml', { ...answers, assign_public_ip: true });
    assert.equal(translate().code, 0);
    for (const kept of [/AssignPublicIp: ENABLED/, /AccountId\}:policy\/fence/, /Value: sales/])
      assert.match(read('out/template.yml'), kept);
    assert.match(read('out/REPORT.md'), /variable SELF.*ECS uses Role of.*: Address .*: tag home/s);

    const counts = [false, true].map((value) => {
      const line = `deploy template.yml --runtime simulation --invent --capabilities CAPABILITY_IAM --output json --parameter-overrides StartTasks=${value}`;
      const { code, stdout } = overcast(line.split(' '), path('out'));
      assert.equal(code, 0);
      return JSON.parse(stdout).stacks[0].services[0].desiredCount;
    });
    assert.deepEqual(counts, [0, 2]);
    assert.match(read('out/template.yml'), /DesiredCount:[^0]*AWS::NoValue/);
  });

  // Source: the Amazon VPC User Guide. A security group drops what no rule allows.
  it('keeps the network of a source whose database cannot be created, and connects its variables', (t) => {
    const withDatabase = (properties: string) =>
      `${ISOLATED.replace('a1.eu-west-1.awsapprunner.com', '!GetAtt Data.Endpoint.Address').replace('SELF', 'DB_HOST')}
  Other: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.2.3.0/24, AvailabilityZone: !Select [1, !GetAZs ''] } }
  Closed: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: data, VpcId: !Ref Vpc } }
  Subnets: { Type: AWS::RDS::DBSubnetGroup, Properties: { DBSubnetGroupDescription: data, SubnetIds: [!Ref Inner, !Ref Other] } }
  Data: { Type: AWS::RDS::DBCluster, Properties: { Engine: aurora-postgresql, MasterUsername: shop, MasterUserPassword: '{{resolve:secretsmanager:db}}', DBSubnetGroupName: !Ref Subnets, VpcSecurityGroupIds: [!Ref Closed]${properties} } }`;
    const translate = (properties: string) =>
      createProject(t, {
        source: withDatabase(properties),
        'decisions.yml': { ...ANSWERS, env_sg: 'omit', subnets: null },
      }).translate().stdout;
    assert.match(translate(', ScalingConfiguration: {}'), /TASK-CANNOT-REACH.*cannot create Data/s);
    // A source that exists can have what AWS has retired since.
    assert.match(translate(', EngineMode: serverless'), /CONNECTION-BLOCKED/);
    assert.match(translate(''), /CONNECTION-BLOCKED/);
    for (const password of ['{{resolve:secretsmanager:db}}', `\${Password}`]) {
      const url = `!Sub 'postgres://shop:${password}@\${Data.Endpoint.Address}/shop'`;
      const { translate, read } = createProject(t, {
        source: `Parameters: { Password: { Type: String, NoEcho: true } }
${withDatabase('').replace('!GetAtt Data.Endpoint.Address', () => url)}`,
        'decisions.yml': { ...ANSWERS, env_sg: 'omit', subnets: null },
      });
      const { stdout } = translate('--parameter-overrides', 'Password=tr0mbone-case');
      assert.match(stdout, /CONNECTION-BLOCKED/, password);
      assert.doesNotMatch(stdout + read('out/REPORT.md') + read('out/template.yml'), /tr0mbone/);
    }
  });

  // Source: the CloudFormation Template Reference, Fn::ImportValue.
  it('finds the users of the default URL in the other stacks of an assembly', (t) => {
    const Web = {
      Type: 'AWS::AppRunner::Service',
      Properties: {
        SourceConfiguration: {
          ImageRepository: { ImageIdentifier: IMAGE, ImageRepositoryType: 'ECR' },
        },
      },
    };
    const toOutput = (Name, attribute) => ({
      Value: { 'Fn::GetAtt': ['Web', attribute] },
      Export: { Name },
    });
    const toUser = (name) => ({
      Type: 'AWS::SSM::Parameter',
      Properties: { Type: 'String', Value: { 'Fn::ImportValue': name } },
    });
    const target = createFolder(t, {
      'manifest.json': manifest({
        Api: stack(),
        Edge: stack(['Api'], { properties: { templateFile: 'edge.json' } }),
      }),
      't.json': {
        Resources: { Web },
        Outputs: { Url: toOutput('url', 'ServiceUrl'), Arn: toOutput('arn', 'ServiceArn') },
      },
      'edge.json': { Resources: { Address: toUser('url'), Unrelated: toUser('arn') } },
    });
    const users = readSource({ target, related: [], stackName: 'Api' }).stack?.urlUsers.join('\n');
    assert.match(users, /Address of stack Edge/);
    assert.doesNotMatch(users, /Unrelated/);
  });

  it('keeps the name of a distribution on it, and the migration when the stack gets its name', (t) => {
    const source = `${ISOLATED.replace('      Tags:', '      ServiceName: !Sub $${AWS::StackName}-web\n$&')}
  Edge:
    Type: AWS::CloudFront::Distribution
    Properties:
      DistributionConfig:
        Enabled: true
        Aliases: [shop.example.com]
        Origins: [{ Id: web, DomainName: !GetAtt Web.ServiceUrl, CustomOriginConfig: { OriginProtocolPolicy: https-only } }]
        DefaultCacheBehavior: { TargetOriginId: web, ViewerProtocolPolicy: allow-all, CachePolicyId: 4135ea2d-6df8-44a3-9df3-4b5a84be39ad }`;
    const { translate, read, write } = createProject(t, { source });
    const report = (new_host: string, ...args: string[]) => {
      write('decisions.yml', {
        ...ANSWERS,
        env_sg: 'omit',
        assign_public_ip: true,
        custom_domain: null,
        new_host,
      });
      const { code, stdout } = translate(...args);
      assert.equal(code, 0, stdout);
      return read('out/REPORT.md').replaceAll('\\', '');
    };
    assert.match(report('shop.example.com'), /Do not point shop.example.com .* bypass Edge/);
    assert.match(
      report('origin.example.com', '--stack-name', 'shop'),
      /Change the origin web of Edge to origin.example.com/,
    );
  });

  it('passes in the routed VPC of its source, also with the IDs of the account', (t) => {
    const routes = `
  Outer: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.2.2.0/24 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Ip: { Type: AWS::EC2::EIP }
  Nat: { Type: AWS::EC2::NatGateway, DependsOn: Attachment, Properties: { SubnetId: !Ref Outer, AllocationId: !GetAtt Ip.AllocationId } }`;
    const tables = Object.entries({
      Inner: 'NatGatewayId: !Ref Nat',
      Outer: 'GatewayId: !Ref Gateway',
    }).map(
      ([id, target]) => `
  ${id}Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  ${id}Link: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref ${id}, RouteTableId: !Ref ${id}Table } }
  ${id}Route: { Type: AWS::EC2::Route, DependsOn: Attachment, Properties: { RouteTableId: !Ref ${id}Table, DestinationCidrBlock: 0.0.0.0/0, ${target} } }`,
    );
    const { translate } = createProject(t, {
      source: ISOLATED + routes + tables.join(''),
      'decisions.yml': {
        ...ANSWERS,
        env_sg: 'omit',
        subnets: null,
        vpc_id: 'vpc-0123456789abcdef0',
        alb_subnets: ['subnet-0123456789abcdef0', 'subnet-0123456789abcdef1'],
      },
    });
    const { code, stdout } = translate();
    assert.equal(code, 0, stdout);
    assert.doesNotMatch(stdout, /tasks were not checked|warning/);

    const undecided = createProject(t, {
      source: ISOLATED + routes + tables.join(''),
      'decisions.yml': { ...ANSWERS, env_sg: 'omit', subnets: null },
    }).translate();
    assert.equal(undecided.code, 1);
    assert.match(undecided.stdout, /public subnets in two Availability Zones/);
  });

  it('takes tags and a boundary from the output of the AWS CLI, or asks for it', (t) => {
    const tags = { team: 'sales', 'aws:cloudformation:stack-name': 'old', owner: 'R&D' };
    const PermissionsBoundary = {
      PermissionsBoundaryType: 'Policy',
      PermissionsBoundaryArn: 'arn:aws:iam::111122223333:policy/fence',
    };
    const { translate, read } = createProject(t, {
      source: describeService(),
      'decisions.yml': ANSWERS,
      tags: { Tags: Object.entries(tags).map(([Key, Value]) => ({ Key, Value })) },
      role: { Role: { RoleName: 'access', PermissionsBoundary, Tags: [] } },
    });
    translate();
    assert.match(read('out/REPORT.md'), /list-tags-for-resource.*get-role/s);
    assert.equal(translate('tags', 'role').code, 0);
    assert.match(read('out/template.yml'), /policy\/fence.*Value: sales/s);
    assert.doesNotMatch(read('out/template.yml'), /stack-name|R&D/);
    assert.match(read('out/REPORT.md'), /The tag owner is not carried over/);
    assert.doesNotMatch(read('out/REPORT.md'), /were not read/);
  });

  it('translates source code with a named image, unless its settings are in the repository', (t) => {
    for (const [ConfigurationSource, code] of Object.entries({ API: 0, REPOSITORY: 1 })) {
      const CodeConfiguration = { ConfigurationSource, CodeConfigurationValues: { Port: '5000' } };
      const { translate, read } = createProject(t, {
        source: describeService({ SourceConfiguration: { CodeRepository: { CodeConfiguration } } }),
        'decisions.yml': { ...ANSWERS, image_digest: IMAGE },
      });
      assert.equal(translate().code, code);
      assert.equal(read('out/REPORT.md').includes(`${IMAGE}, port 5000`), code === 0);
    }
  });

  it('names every missing decision, and keeps an edited decisions template', (t) => {
    const { translate, path, read, write } = createProject(t, { source: TEMPLATE });
    const first = translate('--output', 'json');
    const required = Object.keys(TEMPLATE_ANSWERS).filter((key) => TEMPLATE_ANSWERS[key] !== null);
    assert.deepEqual(
      [
        first.code,
        JSON.parse(first.stdout).missingDecisions.sort(),
        existsSync(path('out/template.yml')),
      ],
      [1, required.map((key) => key.replace('new_host', 'custom_domain')).sort(), false],
    );
    const file = 'out/decisions.template.yml';
    const edited = read(file).replace('# idle_timeout', 'idle_timeout');
    write(file, edited);
    const { stdout } = translate('--decisions', file);
    assert.deepEqual(
      [stdout.includes(' env_sg:'), stdout.includes(' idle_timeout:'), read(file)],
      [true, false, edited],
    );
  });

  it('turns the unknown values of a template into parameters, and simulates both sizes', (t) => {
    const { translate, path, read, write } = createProject(t, {
      source: TEMPLATE,
      'decisions.yml': TEMPLATE_ANSWERS,
    });
    const { code, stdout } = translate('--parameter-overrides', 'Stage=prod');
    assert.equal(code, 0, stdout);
    assert.match(stdout, /zero tasks: STABLE, 0\/0 running\n.*minimum size: STABLE, 3\/3 running/);
    assert.match(
      stdout,
      /VpcId, TaskSubnetIds, JoinedServiceSecurityGroupId, JoinedNetGroupId, LoadBalancerSubnetIds, CertificateArn, TaskRoleArn, VariableApiToken, VariableFlags, VariableBlank, SecretPasswordArn\n/,
    );
    const template = read('out/template.yml');
    assert.match(
      template,
      /Value: strict-mode.*ValueFrom: !Sub "\$\{SecretPasswordArn\}:password::"/s,
    );
    assert.doesNotMatch(template, /hunter2|\{\{resolve/);
    assert.doesNotMatch(stdout + read('out/REPORT.md'), /hunter2|strict-mode/);
    if (supports('fileModes')) assert.equal(statSync(path('out/template.yml')).mode & 0o777, 0o600);
    write('out/template.yml', '# mine');
    assert.deepEqual([translate().code, read('out/template.yml')], [1, '# mine']);
  });

  it('does not take the default Region for the real one', (t) => {
    const source = TEMPLATE.replace('!Ref Token', '!Ref "AWS::Region"');
    const { translate, read } = createProject(t, { source, 'decisions.yml': TEMPLATE_ANSWERS });
    assert.match(translate().stdout, /BLOCKED: 1 reason\n {2}region: /);
    assert.equal(translate('--region', 'eu-west-1').code, 0);
    assert.match(read('out/template.yml'), /Value: eu-west-1/);
  });

  it('blocks on a condition that reads an unknown SSM parameter, if the service uses it', (t) => {
    const source = TEMPLATE.replace(
      'Stage: { Type: String',
      'Stage: { Type: "AWS::SSM::Parameter::Value<String>"',
    );
    const { path, write } = createProject(t, {
      source,
      scenario: 'world: { ssm: { test: prod } }',
    });
    const listBlockers = (options = {}) =>
      readSource({ target: path('source'), related: [], ...options }).blockers.map(
        ({ message }) => message,
      );
    assert.match(listBlockers().join(), /depends on IsProd/);
    assert.deepEqual(listBlockers({ scenario: path('scenario') }), []);
    write('source', source.replace(/!If \[.*?\]/, 'fixed'));
    assert.deepEqual(listBlockers(), []);
  });

  it('asks for the deployed values of missing parameters instead of placeholders', (t) => {
    const Resources = { Service: { Type: 'AWS::AppRunner::Service', Properties: {} } };
    const { path } = createProject(t, {
      source: { Parameters: { Stage: { Type: 'String' } }, Resources },
    });
    assert.throws(() => readSource({ target: path('source'), related: [] }), {
      message: 'Parameters: [Stage] must have values',
      hint: /^Pass the deployed values with --parameter-overrides/,
    });
  });

  it('selects a stack of a cloud assembly without its dependencies', (t) => {
    const target = createFolder(t, {
      'manifest.json': manifest({ Api: stack(), Web: stack(['Api']) }),
      't.json': TEMPLATE,
    });
    assert.throws(() => readSource({ target, related: [] }), { hint: /--stack-name: Api, Web/ });
    assert.deepEqual(readSource({ target, related: [], stackName: 'Web' }).blockers, []);
  });

  it('fails at the minimum size if the tasks cannot start', (t) => {
    const scenario = { images: { [IMAGE]: { paths: { '/up': 404 } } } };
    const { translate } = createProject(t, {
      source: describeService(),
      'decisions.yml': ANSWERS,
      scenario,
    });
    assert.equal(translate().code, 0);
    const { code, stdout } = translate('--scenario', 'scenario');
    assert.notEqual(code, 0);
    assert.match(stdout, /zero tasks: STABLE.*minimum size: (FAILED|WOULD-HANG).*error /s);
  });
});
