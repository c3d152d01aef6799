import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  toPythonArgument,
  toPythonCalls,
  toPythonExpression,
  toSnakeCase,
} from '../../../../src/analysis/cdk-advice/python.ts';
import { toLiteral } from '../../../../src/analysis/cdk-advice/source-code.ts';

const STATEMENTS = [
  [
    'myDb.connections.allowFromAnyIpv4(ec2.Port.tcpRange(80, 90))',
    'my_db.connections.allow_from_any_ipv4(ec2.Port.tcp_range(80, 90))',
  ],
  [
    "hosts.addCapacity('More', { instanceType: new ec2.InstanceType('t3.small') })",
    'hosts.add_capacity("More", instance_type=ec2.InstanceType("t3.small"))',
  ],
  [
    "(task.node.defaultChild as cdk.CfnResource).addPropertyOverride('A.0', { isOn: true, 'a-b': null })",
    'task.node.default_child.add_property_override("A.0", {"isOn": True, "a-b": None})',
  ],
  ['lambda.secret!.grantRead(global)', 'my_lambda.secret.grant_read(my_global)'],
];

for (const [code = '', expected] of STATEMENTS) {
  test(`converts ${code} to Python`, () => assert.equal(toPythonExpression(code), expected));
}

const ARGUMENTS = [
  ['memoryLimitMiB', '512', 'FargateTaskDefinition', 'memory_limit_mib=512'],
  ['healthCheck', 'undefined', 'ContainerDefinition', 'health_check=None'],
  [
    'portMappings',
    '[{ containerPort: 80, protocol: ecs.Protocol.UDP }]',
    'ContainerDefinition',
    'port_mappings=[ecs.PortMapping(container_port=80, protocol=ecs.Protocol.UDP)]',
  ],
  [
    'taskImageOptions',
    "{ environment: { logLevel: 'true' } }",
    'NetworkMultipleTargetGroupsFargateService',
    'task_image_options=ecs_patterns.NetworkLoadBalancedTaskImageProps(environment={"logLevel": "true"})',
  ],
  [
    'runtimePlatform',
    "{ cpuArchitecture: 'ARM64' }",
    '',
    'runtime_platform={"cpuArchitecture": "ARM64"}',
  ],
];

for (const [property = '', code = '', className = '', expected] of ARGUMENTS) {
  test(`converts ${property} of ${className || 'a Cfn construct'} to a keyword argument`, () => {
    assert.equal(toPythonArgument(property, code, className), expected);
  });
}

test('keeps the text of a string', () => {
  for (const text of ['it\'s "new"', 'a\\', "\\'", 'line\nbreak', "'); undefined camelCase"]) {
    assert.equal(JSON.parse(toPythonExpression(toLiteral(text))), text);
  }
});

test('names members as jsii does', () => {
  assert.deepEqual(['ephemeralStorageGiB', 'amazonLinux2023'].map(toSnakeCase), [
    'ephemeral_storage_gib',
    'amazon_linux2023',
  ]);
  assert.equal(
    toPythonCalls('Call db.allowFrom(x) for myApp.'),
    'Call db.allow_from(x) for myApp.',
  );
});
