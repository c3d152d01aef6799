import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { findUnknownScenarioNames } from '../../../../src/deploy/seeding/unknown-names.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';
import { createTempDir } from '../../../support/command.ts';

const RESOURCES = `Resources:
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer }
  Cluster: { Type: AWS::ECS::Cluster }
  Alarm: { Type: AWS::CloudWatch::Alarm, Properties: { AlarmName: alarms } }
`;

const NONE: readonly RegExp[] = [];
const rows: {
  what: string;
  world?: string;
  images?: string;
  template?: string;
  chosen?: string[];
  expected: readonly RegExp[];
}[] = [
  { what: 'known names', world: 'create_times: { Balancer: 4m }', expected: NONE },
  {
    what: 'a misspelled logical ID',
    world: 'create_times: { Balncer: 4m }',
    expected: [
      /:2:19: world\.create_times refers to "Balncer", which is not .* mean "Balancer"\?$/,
    ],
  },
  {
    what: 'an unknown logical ID in a list',
    world: 'not_empty: [Assets]',
    expected: [/:2:15: world\.not_empty refers to "Assets", .*\. The entry has no effect\.$/],
  },
  ...['not_empty: [Cluster]', 'pauses: { Cluster: {} }', 'signals: { Cluster: 1 }'].map(
    (world) => ({
      what: `the wrong type of resource in ${world}`,
      world,
      expected: [/:2:\d+: world\.\w+ does not apply to the AWS::ECS::Cluster "Cluster"/],
    }),
  ),
  {
    what: 'a creation time for a service',
    world: 'create_times: { Web: 4m }\n  pauses: { Web: {} }',
    template: `${RESOURCES}  Web: { Type: AWS::ECS::Service }\n`,
    expected: [/world\.create_times does not apply to the AWS::ECS::Service "Web"/],
  },
  {
    what: 'a misspelled parameter',
    world: '{}\nparameters: { Size: 1, Cuont: 2 }',
    template: `Parameters: { Size: {}, Count: {} }\n${RESOURCES}`,
    expected: [/:3:\d+: parameters refers to "Cuont", .* Did you mean "Count"\?$/],
  },
  {
    what: 'a misspelled cluster',
    world: 'running_tasks: [{ cluster: Clster, task_definition: job }]',
    expected: [/world\.running_tasks refers to "Clster", .* Did you mean "Cluster"\?$/],
  },
  {
    what: 'a container of a misspelled service',
    images: 'web:1: { containers: { app: , Clster/app: } }',
    expected: [/:4:\d+: images refers to "Clster", .* Did you mean "Cluster"\?$/],
  },
  {
    what: 'clusters that may be outside the template',
    world: 'instances: [{ cluster: default }, { cluster: shared }]',
    expected: NONE,
  },
  { what: 'an alarm by its AlarmName', world: 'alarms: { alarms: [] }', expected: NONE },
  {
    what: 'resources that a nested stack may have',
    world: 'signals: { Handle: 1 }',
    template: `${RESOURCES}  Nested: { Type: AWS::CloudFormation::Stack }\n`,
    expected: NONE,
  },
  {
    what: 'resources that a transform may generate',
    world: 'signals: { Handle: 1 }',
    template: `Transform: AWS::LanguageExtensions\n${RESOURCES}`,
    expected: NONE,
  },
  {
    what: 'resources of unselected stacks',
    world: 'signals: { Handle: 1 }',
    chosen: ['web'],
    expected: NONE,
  },
];
for (const { what, world = '', images = '', template = RESOURCES, chosen = [], expected } of rows) {
  test(`${expected.length === 0 ? 'accepts' : 'warns about'} a scenario with ${what}`, (t) => {
    const folder = createTempDir(t);
    const file = join(folder, 'scenario.yml');
    writeFileSync(file, `world:\n  ${world}\nimages:\n  ${images}\n`);
    const stack = { template: parseTemplate(template, 'stack.yml'), parameters: {} };
    const warnings = findUnknownScenarioNames(file, [stack], chosen);
    assert.equal(warnings.length, expected.length, warnings.join('\n'));
    for (const [index, pattern] of expected.entries()) assert.match(warnings[index] ?? '', pattern);
  });
}
