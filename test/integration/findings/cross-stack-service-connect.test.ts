import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../src/index.ts';
import { createFolder, manifest, stack } from '../../unit/input/assembly/support.ts';

const BASE = `
Resources:
  Names: { Type: AWS::ServiceDiscovery::HttpNamespace, Properties: { Name: shop } }
`;

const toTemplate = (container: string, connect: string, isSlow: boolean) => `
Resources:
  Delay: { Type: ${isSlow ? 'AWS::EFS::FileSystem' : 'AWS::CloudFormation::WaitConditionHandle'} }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions: [{ Name: app, Memory: 64, Image: 'app:1', ${container} }]
  Service:
    Type: AWS::ECS::Service
    DependsOn: Delay
    Properties:
      TaskDefinition: !Ref Task
      ServiceConnectConfiguration: { Enabled: true, Namespace: shop, ${connect} }
`;

const rows = [
  { order: ['Client', 'Server'], expected: ['Client'] },
  { order: ['Server', 'Client'], expected: [] },
];

for (const { order, expected } of rows) {
  test(`a Service Connect name is ${expected.length > 0 ? 'missing' : 'found'} if cdk deploy creates ${order.join(' before ')}, whichever is faster`, async (t) => {
    const toStack = (name: string, after: string[]) =>
      stack(after, { properties: { templateFile: `${name}.yml` } });
    const folder = createFolder(t, {
      'manifest.json': manifest({
        Base: toStack('Base', []),
        ...Object.fromEntries(order.map((name) => [name, toStack(name, ['Base'])])),
      }),
      'Base.yml': BASE,
      'Client.yml': toTemplate(
        "Environment: [{ Name: STOCK_URL, Value: 'http://stock:8080' }]",
        '',
        order[0] === 'Client',
      ),
      'Server.yml': toTemplate(
        'PortMappings: [{ Name: http, ContainerPort: 8080 }]',
        'Services: [{ PortName: http, ClientAliases: [{ DnsName: stock, Port: 8080 }] }]',
        order[0] === 'Server',
      ),
    });
    const stateDir = join(folder, 'state');
    const { result } = await deploy({
      target: folder,
      stateDir,
      stacks: [],
      runtime: 'simulation',
    });
    assert.equal(result.verdict, 'stable');
    const blocked = result.diagnosis.filter(({ code }) => code === 'CONNECTION-BLOCKED');
    assert.deepEqual(
      blocked.map(({ stackName }) => stackName),
      expected,
    );
  });
}
