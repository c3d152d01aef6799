import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findInventoryBlockers,
  formatInventoryReport,
  type Inventory,
  listFates,
  resolveProperties,
  type StackResource,
} from '../../../../src/features/migrate/index.ts';
import {
  createInventory,
  createRebuildInventory,
  createResource,
  createStack,
} from '../../../support/inventory.ts';
import { LOCATION, ROLE_ARN, toArn } from '../../../support/migration.ts';

const ADDONS = 'shop-test-api-AddonsStack';

function addResources(name: string, ...added: readonly StackResource[]): Inventory {
  const stacks = createInventory().stacks.map((stack) =>
    stack.name === name ? { ...stack, resources: [...stack.resources, ...added] } : stack,
  );
  return createInventory({ stacks });
}

const listHandedOff = (inventory: Inventory) =>
  listFates(inventory).flatMap(({ stack, isHandedOff }) => (isHandedOff ? stack.name : []));

test('an unsupported type keeps its stack, the parent, the environment and the application', () => {
  for (const type of ['AWS::Kendra::Index', 'Custom::SeedFunction']) {
    const inventory = addResources(ADDONS, createResource('Extra', type, 'extra'));
    assert.deepEqual(listHandedOff(inventory), []);
    const fates = listFates(inventory);
    assert.deepEqual(
      new Set(fates.flatMap(({ resources }) => resources.map(({ fate }) => fate))),
      new Set(['retain-under-existing-owner', 'blocked']),
    );
    assert.match(fates.at(-1)?.reasons.join() ?? '', /Stack shop-test is kept/);
    assert.equal(findInventoryBlockers(inventory)[0]?.key, 'resource_blocked');
  }
});

test('another kept workload keeps the environment, but not this workload', () => {
  const web = createStack('shop-test-web', 'workload', [], { status: 'UPDATE_IN_PROGRESS' });
  const inventory = createInventory({ stacks: [...createInventory().stacks, web] });
  assert.deepEqual(listHandedOff(inventory), ['shop-test-api', ADDONS]);
  assert.deepEqual(findInventoryBlockers(inventory), []);
  assert.match(formatInventoryReport(inventory), /shop-test is kept, which prevents a rebuild/);
});

test('an imported resource cannot depend on what the manual cleanup deletes', () => {
  const isKept = (stack: string, Role: StackResource['properties'][string]) => {
    const user = createResource('User', 'AWS::Lambda::Function', 'user', { Role });
    return listHandedOff(addResources(stack, user)).length === 0;
  };
  const role = 'arn:aws:iam::123456789012:role/path/shop-test-api-EnvControllerRole';
  assert.ok(isKept('shop-test-api', { 'Fn::GetAtt': ['EnvControllerRole', 'Arn'] }));
  assert.ok(isKept(ADDONS, role));
  assert.ok(isKept(ADDONS, toArn('lambda', 'function:shop-test-api-Controller:1')));
  assert.ok(!isKept(ADDONS, `${role}2`));
  assert.ok(!isKept('shop-test-api', { 'Fn::GetAtt': ['EnvControllerAction', 'EndpointId'] }));
});

test('properties are resolved as far as the deployed values determine them', () => {
  const text = `Parameters:
  Password: {Type: String, NoEcho: true, MinLength: 20}
  Subnets: {Type: 'List<AWS::EC2::Subnet::Id>'}
Resources:
  Child: {Type: AWS::CloudFormation::Stack}
  Thing:
    Type: Acme::New::Thing
    Properties:
      Password: !Ref Password
      Subnets: !Ref Subnets
      Name: !Sub '\${AWS::StackName}-\${Child.Outputs.Name}'
      Missing: !ImportValue missing
      Unknown: !GetAtt Child.Outputs.Other`;
  const properties = resolveProperties({
    environmentOutputs: {},
    ...{ ...LOCATION, name: 'web', id: 'id', text, exports: {} },
    parameters: { Password: '****', Subnets: 'a,b' },
    resources: [createResource('Child', 'AWS::CloudFormation::Stack', 'child')],
    outputs: { child: { Name: 'orders' } },
  });
  assert.deepEqual(properties.get('Thing'), {
    ...{ Password: null, Subnets: ['a', 'b'], Name: 'web-orders', Missing: null },
    Unknown: { 'Fn::GetAtt': ['Child', 'Outputs.Other'] },
  });
});

test('the report names the users of the URL and the role, without values or markup', () => {
  const Value = 'https://user:hunter2@abcdefghij.us-east-1.awsapprunner.com';
  const Environment = [
    { Name: '<b>\n# [API](x)', Value },
    { Name: 'OTHER', Value: 'x' },
  ];
  const createKey = (name: string, AWS: string) =>
    createResource(name, 'AWS::KMS::Key', name, { KeyPolicy: { Principal: { AWS } } });
  const report = formatInventoryReport(
    addResources(
      'shop-test',
      createResource('Task', 'AWS::ECS::TaskDefinition', 'task', {
        ContainerDefinitions: [{ Environment }],
      }),
      createKey('Ours', ROLE_ARN),
      createKey('Theirs', `${ROLE_ARN}2`),
    ),
  );
  assert.ok(report.includes('- Variable \\<b> # \\[API](x) of shop-test contains abcdefghij'));
  assert.match(report, /instance role\n\n- Ours \(AWS::KMS::Key\) of shop-test\n- Only/);
  assert.doesNotMatch(report, /hunter2|hello|OTHER/);
});

test("the report names the service's own variable with its default URL", () => {
  const inventory = createInventory();
  const { SourceConfiguration, ServiceUrl } = inventory.services[0].Service;
  Object.assign(SourceConfiguration?.ImageRepository?.ImageConfiguration ?? {}, {
    RuntimeEnvironmentVariables: { CALLBACK: `https://${ServiceUrl}/login` },
  });
  assert.match(formatInventoryReport(inventory), /Variable CALLBACK of shop-test-api contains/);
});

test('the report of a rebuild ends with its costs and the way back', () => {
  const last = formatInventoryReport(createRebuildInventory()).split('\n## ').at(-1);
  assert.match(last ?? '', /^Cutover.*cost money.*way back.*Automatic rollback/s);
});

test('the report of a rebuild shows the effect of each security group, and the topics', () => {
  const report = formatInventoryReport(createRebuildInventory());
  assert.match(report, /With omit, .* give to sg-02: all traffic to sg-02\./);
  assert.match(report, /With join, sg-02 admits to the tasks: all traffic from sg-01 and sg-02\./);
  assert.match(report, /SNS topics: \S+:orders\./);
  assert.match(report, /Required decisions\n\n- env_sg: /);
});
