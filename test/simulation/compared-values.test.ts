// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Fn::Sub uses this syntax
// @slow
// An error rests on every value that its rule compared, and on no other.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { getAtPath, type JsonValue, type Path, toObject } from '../../src/base/common/index.ts';
import { checkProject } from '../support/generated-project.ts';
import { toFiles } from '../support/guessed-stacks.ts';
import { moveOutside, ROUTES, SOURCES } from '../support/outside-values.ts';
import { listSeeds } from '../support/seeds.ts';
import { createServiceResources, createStackFolder } from '../support/stack-folder.ts';

const createSubnet = (index: number, AvailabilityZone: string) => ({
  Type: 'AWS::EC2::Subnet',
  Properties: { VpcId: { Ref: 'Vpc' }, CidrBlock: `10.0.${index}.0/24`, AvailabilityZone },
});

const TEMPLATE = {
  Mappings: { Ports: { Media: { First: 65000 } } },
  Resources: {
    ...createServiceResources({
      task: {
        Volumes: [{ Name: 'data' }],
        ContainerDefinitions: [
          {
            Name: 'api',
            Image: 'example.com/api:1',
            PortMappings: [{ ContainerPort: 80 }],
            DependsOn: [{ ContainerName: 'proxy', Condition: 'START' }],
            MountPoints: [{ SourceVolume: 'data', ContainerPath: '/data' }],
          },
          { Name: 'proxy', Image: 'example.com/proxy:1' },
        ],
      },
      service: {
        LoadBalancers: [
          {
            ContainerName: 'api',
            ContainerPort: 80,
            TargetGroupArn:
              'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/shop/0123456789abcdef',
          },
        ],
      },
    }),
    Vpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } },
    // A placeholder follows the order of the subnets, so it is the zone of another one.
    First: createSubnet(0, 'us-east-1b'),
    Second: createSubnet(1, 'us-east-1c'),
    Third: createSubnet(2, 'us-east-1a'),
    Balancer: {
      Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
      Properties: {
        Scheme: 'internal',
        Subnets: [{ Ref: 'First' }, { Ref: 'Second' }, { Ref: 'Third' }],
      },
    },
    Databases: {
      Type: 'AWS::RDS::DBSubnetGroup',
      Properties: {
        DBSubnetGroupDescription: 'Shop',
        SubnetIds: [{ Ref: 'First' }, { Ref: 'Second' }],
      },
    },
    Group: {
      Type: 'AWS::EC2::SecurityGroup',
      Properties: {
        GroupDescription: 'Media',
        VpcId: { Ref: 'Vpc' },
        SecurityGroupIngress: [
          {
            IpProtocol: 'udp',
            FromPort: { 'Fn::FindInMap': ['Ports', 'Media', 'First'] },
            ToPort: 65010,
            CidrIp: '10.0.0.0/16',
          },
          { IpProtocol: 'tcp', FromPort: 80, ToPort: 80, CidrIp: '10.0.0.0/16' },
        ],
      },
    },
    Role: {
      Type: 'AWS::IAM::Role',
      Properties: {
        AssumeRolePolicyDocument: {
          Statement: [
            {
              Effect: 'Allow',
              Principal: { Service: 'ecs-tasks.amazonaws.com' },
              Action: 'sts:AssumeRole',
            },
          ],
        },
      },
    },
  },
};

const CONTAINERS = 'Task ContainerDefinitions';

/** A value that a rule compares with others, and a fault beside it that no such value cures. */
const CASES: readonly (readonly [moved: string, faulty: string, fault: JsonValue])[] = [
  [`${CONTAINERS} 0 Name`, 'Task Memory', '8192'],
  [`${CONTAINERS} 1 Name`, 'Task Cpu', '300'],
  [
    `${CONTAINERS} 0 DependsOn 0 ContainerName`,
    `${CONTAINERS} 0 MountPoints 0 SourceVolume`,
    'logs',
  ],
  ['Service LoadBalancers 0 ContainerName', 'Task Memory', '8192'],
  ['Task Volumes 0 Name', `${CONTAINERS} 0 DependsOn 0 ContainerName`, 'envoy'],
  ['Task Memory', 'Task Cpu', '300'],
  ['Group SecurityGroupIngress 0 ToPort', 'Group SecurityGroupIngress 1 ToPort', 79],
  ['First AvailabilityZone', 'Second AvailabilityZone', 'us-east-1a'],
  ['Second AvailabilityZone', 'First AvailabilityZone', 'us-east-1a'],
  ['Third AvailabilityZone', 'First AvailabilityZone', 'us-east-1c'],
  [
    'Role AssumeRolePolicyDocument Statement 0 Effect',
    'Role AssumeRolePolicyDocument Version',
    '2020-01-01',
  ],
];

function toPath(text: string): Path {
  return text.split(' ').map((step) => (/^\d$/.test(step) ? Number(step) : step));
}

function withValue(original: object, at: string, value: JsonValue): object {
  const template: JsonValue & object = JSON.parse(JSON.stringify(original));
  const [logicalId = '', ...property] = toPath(at);
  const owner = getAtPath(template, [
    'Resources',
    logicalId,
    'Properties',
    ...property.slice(0, -1),
  ]);
  Object.assign(owner ?? {}, { [String(property.at(-1))]: value });
  return template;
}

// The lengths of the three lists have no common divisor, so the seeds reach every combination.
for (const seed of listSeeds(Number(process.env['SEEDS'] ?? 13))) {
  const [moved, faulty, fault] = CASES[seed % CASES.length] ?? ['', '', ''];
  const source = SOURCES[seed % SOURCES.length] ?? 'parameter';
  const route = ROUTES[seed % ROUTES.length] ?? 'direct';
  describe(`SEED=${seed}: ${moved} from ${source}, route ${route}`, () => {
    for (const [title, template, expected] of [
      ['does not fail', TEMPLATE, /^(stable|undetermined)$/],
      [`hides no fault in ${faulty}`, withValue(TEMPLATE, faulty, fault), /^(failed|invalid)$/],
    ] as const) {
      test(title, async (t) => {
        const folder = createStackFolder(t);
        const { root, files } = moveOutside(template, toPath(moved), source, route);
        for (const [name, body] of Object.entries(files)) folder.write(name, body);
        const { verdict, diagnosis } = await folder.deploy(root, { invent: true });
        const titles = diagnosis.flatMap((one) => (one.severity === 'note' ? [] : one.title));
        assert.match(verdict, expected, `${verdict}: ${titles.join(' | ')}`);
      });
    }
  });
}

test('check separates the errors that rest on a guess from those beside one', (t) => {
  const stacks = (
    [
      [4, 'parameter'],
      [8, 'import'],
      [1, 'custom-resource'],
    ] as const
  ).flatMap(([index, source]) => {
    const [moved, faulty, fault] = CASES[index] ?? ['', '', ''];
    const move = (template: object) => moveOutside(template, toPath(moved), source, 'direct').root;
    return [
      [`sound${index}.json`, move(TEMPLATE)],
      [`faulty${index}.json`, move(withValue(TEMPLATE, faulty, fault))],
    ] as const;
  });
  const { result } = checkProject(t, toFiles(Object.fromEntries(stacks)));
  assert.equal(result.stacks.length, stacks.length);
  for (const { stackName, verdict } of result.stacks)
    assert.match(`${stackName} ${verdict}`, /^(sound\d (stable|undetermined)|faulty\d failed)$/);
});

test('a forbidden character beside the attribute of a custom resource is an error', async (t) => {
  const { root } = moveOutside(TEMPLATE, toPath('Task Family'), 'custom-resource', 'direct');
  const template = withValue(root, 'Task Family', { 'Fn::Sub': '${Outside.Setting}!web' });
  assert.equal((await createStackFolder(t).deploy(template)).verdict, 'failed');
});

test('an attribute that the function has returned is no guess', async (t) => {
  const { root } = moveOutside(
    TEMPLATE,
    toPath(`${CONTAINERS} 1 Name`),
    'custom-resource',
    'direct',
  );
  const Lookup = {
    Type: 'AWS::Lambda::Function',
    Properties: {
      Runtime: 'nodejs22.x',
      Handler: 'index.handler',
      Role: 'arn:aws:iam::000000000000:role/lookup',
      Code: {
        ZipFile: `exports.handler = (event, context) => {
          require('cfn-response').send(event, context, 'SUCCESS', { Setting: 'envoy' });
        };`,
      },
    },
  };
  const template = withValue(
    { ...root, Resources: { ...toObject(root['Resources']), Lookup } },
    'Outside ServiceToken',
    { 'Fn::GetAtt': ['Lookup', 'Arn'] },
  );
  const { verdict, diagnosis } = await createStackFolder(t).deploy(template, {
    runFunctions: true,
  });
  assert.equal(verdict, 'failed');
  assert.equal(diagnosis[0]?.logicalId, 'Task');
});
