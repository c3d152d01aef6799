import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findModelViolations } from '../../../../src/aws/models/index.ts';
import {
  compilePattern,
  type Shape,
  UNENFORCED_SHAPES,
} from '../../../../src/aws/models/shapes.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { readDataFile } from '../../../../src/base/data/index.ts';
import { validateRequestModel } from '../../../../src/cloudformation/resources/generic/request-models.ts';

const { entries } = readDataFile<{ entries: Record<string, Shape> }>('request-constraints.json');

const ELB = 'AWS::ElasticLoadBalancingV2';
const RUNNER = 'AWS::AppRunner::Service';
const DEFINITION = 'AWS::ECS::TaskDefinition';
const IMAGE = 'SourceConfiguration/ImageRepository/ImageConfiguration';
const withImage = (ImageConfiguration: JsonObject) => ({
  SourceConfiguration: { ImageRepository: { ImageConfiguration } },
});
const withBody = (MessageBody: string) => ({
  DefaultActions: [{ FixedResponseConfig: { MessageBody } }],
});
const withTag = (Value: string) => ({ Tags: [{ Key: 'team', Value }] });

const REJECTED: readonly (readonly [string, JsonObject, string, RegExp])[] = [
  [
    `${ELB}::ListenerRule`,
    { Priority: '50001' },
    'Priority',
    /^1 validation error detected: Value '50001' at 'priority' failed to satisfy constraint: Member must have value less than or equal to 50000$/,
  ],
  [
    `${ELB}::Listener`,
    withBody('x'.repeat(1025)),
    'DefaultActions/0/FixedResponseConfig/MessageBody',
    /Value at 'defaultActions.1.member.fixedResponseConfig.messageBody' .* length less than or equal to 1024$/,
  ],
  [
    `${ELB}::Listener`,
    { DefaultActions: [{ FixedResponseConfig: { StatusCode: 301 } }] },
    'DefaultActions/0/FixedResponseConfig/StatusCode',
    /regular expression pattern/,
  ],
  [`${ELB}::LoadBalancer`, withTag('web, api'), 'Tags/0/Value', /regular expression pattern/],
  [`${ELB}::LoadBalancer`, { Scheme: 'public' }, 'Scheme', /enum value set/],
  [
    `${ELB}::TargetGroup`,
    { TargetGroupAttributes: [{ Key: 'slow_start.a-b' }] },
    'TargetGroupAttributes/0/Key',
    /pattern/,
  ],
  [
    'AWS::ECS::TaskSet',
    { CapacityProviderStrategy: [{ Weight: 1001 }] },
    'CapacityProviderStrategy/0/Weight',
    /at most 1000/,
  ],
  ['AWS::ECS::Cluster', withTag('a&b'), 'Tags/0/Value', /^Some tags contain invalid characters/],
  [
    DEFINITION,
    { Volumes: [{ EFSVolumeConfiguration: { AuthorizationConfig: { IAM: 'ON' } } }] },
    'Volumes/0/EFSVolumeConfiguration/AuthorizationConfig/IAM',
    /one of \[ENABLED, DISABLED\]/,
  ],
  [RUNNER, withImage({ StartCommand: 'npm start\n' }), `${IMAGE}/StartCommand`, /pattern/],
  [
    RUNNER,
    withImage({ RuntimeEnvironmentSecrets: [{ Name: 'KEY', Value: '' }] }),
    `${IMAGE}/RuntimeEnvironmentSecrets/0/Value`,
    /at least 1 characters/,
  ],
];

for (const [type, properties, path, message] of REJECTED) {
  test(`1.200: the API model rejects ${path} of ${type}`, () => {
    const found = validateRequestModel(type, properties);
    assert.deepEqual(
      found.map((violation) => violation.path.join('/')),
      [path],
    );
    assert.match(found[0]?.message ?? '', message);
  });
}

const attributes = Array.from({ length: 21 }, (_, index) => ({ Key: `a.${index}` }));
const ACCEPTED: readonly (readonly [string, string, JsonObject])[] = [
  ['a value at its limit', `${ELB}::Listener`, withBody('🙂'.repeat(1024))],
  ['letters of any script in a tag', `${ELB}::TargetGroup`, withTag('Zürich 東京')],
  ['an empty list of tags', `${ELB}::TargetGroup`, { Tags: [] }],
  [
    'more attributes than one request takes',
    `${ELB}::LoadBalancer`,
    { LoadBalancerAttributes: attributes },
  ],
  ['a dynamic reference', `${ELB}::TargetGroup`, withTag('{{resolve:ssm:/team}}')],
  ['an unresolved function', `${ELB}::ListenerRule`, { Priority: { Ref: 'Priority' } }],
  ['an invented string', `${ELB}::LoadBalancer`, { Scheme: 'invented-scheme' }],
  ['an invented number', `${ELB}::ListenerRule`, { Priority: 0 }],
  [
    'an uppercase port protocol',
    DEFINITION,
    { ContainerDefinitions: [{ PortMappings: [{ Protocol: 'TCP' }] }] },
  ],
  ['an empty option of a service', 'AWS::ECS::Service', { PropagateTags: '' }],
];

for (const [what, type, properties] of ACCEPTED) {
  test(`1.200: the API model check accepts ${what}`, () => {
    assert.deepEqual(validateRequestModel(type, properties, ['invented-scheme', '0']), []);
  });
}

test('an enum value in the wrong case gets a correction', () => {
  const [violation] = validateRequestModel(DEFINITION, { NetworkMode: 'AWSVPC' });
  assert.deepEqual([violation?.right, violation?.hint], ['awsvpc', 'Did you mean "awsvpc"?']);
});

test('a property that a more specific rule rejects is left to that rule', () => {
  assert.deepEqual(validateRequestModel(DEFINITION, withTag('x'.repeat(257))), []);
});

test('a violation in a map of variables contains neither the name nor the value', () => {
  const request = withImage({ RuntimeEnvironmentVariables: { PRIVATE_NAME: 'hunter2\n' } });
  const found = findModelViolations('apprunner', 'CreateService', request);
  assert.equal(found.length, 1);
  assert.doesNotMatch(JSON.stringify(found), /hunter2|PRIVATE_NAME/);
});

test('every pattern compiles, and rejects long text that ends in a line break and a null', () => {
  for (const [name, { pattern, max = 50_000 }] of Object.entries(entries)) {
    if (pattern === undefined) continue;
    for (const start of ['', 'public.ecr.aws/', 'arn:aws']) {
      const text = `${start}${'a-a/'.repeat(max)}`.slice(0, max);
      assert.equal(compilePattern(pattern).test(`${text}\n\0`), false, name);
    }
  }
});

test('every unenforced shape is in the API models', () => {
  assert.deepEqual(
    Object.keys(UNENFORCED_SHAPES).filter((name) => !(name in entries)),
    [],
  );
});
