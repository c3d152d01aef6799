import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { check } from '../../../src/index.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const ref = (Ref: string) => ({ Ref });
const declare = (type: string, Properties = {}) => ({ Type: `AWS::EC2::${type}`, Properties });
const INTERNET_ROUTE = {
  Gateway: declare('InternetGateway'),
  Attachment: declare('VPCGatewayAttachment', {
    VpcId: ref('Vpc'),
    InternetGatewayId: ref('Gateway'),
  }),
  Table: declare('RouteTable', { VpcId: ref('Vpc') }),
  Route: {
    ...declare('Route', {
      RouteTableId: ref('Table'),
      DestinationCidrBlock: '0.0.0.0/0',
      GatewayId: ref('Gateway'),
    }),
    DependsOn: 'Attachment',
  },
  Association: declare('SubnetRouteTableAssociation', {
    RouteTableId: ref('Table'),
    SubnetId: ref('Subnet'),
  }),
};

async function listFixes(t: TestContext, routing: object) {
  const network = {
    Resources: {
      Vpc: declare('VPC', { CidrBlock: '10.0.0.0/16' }),
      Subnet: declare('Subnet', { VpcId: ref('Vpc'), CidrBlock: '10.0.0.0/24' }),
      ...routing,
    },
    Outputs: { Subnet: { Value: ref('Subnet'), Export: { Name: 'task-subnet' } } },
  };
  const AwsvpcConfiguration = { Subnets: [{ 'Fn::ImportValue': 'task-subnet' }] };
  const service = { NetworkConfiguration: { AwsvpcConfiguration } };
  const directory = writeProjectFolder(t, {
    'network.json': JSON.stringify(network, null, 1),
    'web.json': JSON.stringify({ Resources: createServiceResources({ service }) }, null, 1),
  });
  const { result } = await check({ directory });
  assert.ok(result.diagnosis.some(({ code }) => code === 'TASK-CANNOT-REACH'));
  return result.diagnosis.flatMap(({ fix, suggestedFix }) => (fix ?? suggestedFix)?.summary ?? []);
}

test('a fix that fails with the exports of another stack is not offered', async (t) => {
  assert.deepEqual(await listFixes(t, {}), []);
});

test('a fix that works with the exports of another stack is offered', async (t) => {
  assert.deepEqual(await listFixes(t, INTERNET_ROUTE), [
    'Assign a public IP to each task, which helps in a public subnet',
  ]);
});

test('a parameter that is declared under Resources gets a hint to move it', async (t) => {
  const Resources = { ...createServiceResources({}), Size: { Type: 'String' } };
  const directory = writeProjectFolder(t, { 'web.json': JSON.stringify({ Resources }) });
  const { result } = await check({ directory });
  assert.match(result.diagnosis[0]?.hint ?? '', /Move the declaration from Resources/);
});

test('a failure that only AWS timing shows decides the verdict, and that of a fix', async (t) => {
  const template = JSON.stringify({ Resources: createServiceResources() }, null, 1);
  const run = async (text: string) => {
    const directory = writeProjectFolder(t, {
      'web.json': text,
      'late-exit.yml': "images: { '*': { exits: { after: 15s, code: 1 } } }",
      'overcast-cfn.yml': 'scenario: late-exit.yml',
    });
    return (await check({ directory })).result;
  };
  const { verdict, localVerdict } = await run(template);
  assert.deepEqual([verdict, localVerdict], ['would-hang', 'stable']);
  const { diagnosis } = await run(template.replace('512', '4096'));
  const size = diagnosis.find(({ code }) => code === 'ECS-TASK-SIZE');
  assert(size);
  assert.deepEqual([size.fix, size.suggestedFix], [undefined, undefined]);
});
