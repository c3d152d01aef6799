import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createServiceResources,
  createStackFolder,
  summarizeResult,
} from '../../support/stack-folder.ts';

const WEB = createServiceResources();
const TOPIC = { Type: 'AWS::SNS::Topic' };
const createStackSet = (Resources: object) => ({
  Type: 'AWS::CloudFormation::StackSet',
  Properties: {
    StackSetName: 'audit',
    PermissionModel: 'SELF_MANAGED',
    TemplateBody: JSON.stringify({ Resources }),
  },
});
const Extra = createStackSet({ Topic: TOPIC });
const ADDON = { Type: 'AWS::EKS::Addon', Properties: { AddonName: 'coredns', ClusterName: 'a' } };
const Child = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.json' } };
const after = (DependsOn: string, resource: object) => ({ ...resource, DependsOn });
const container = { Environment: [{ Name: 'SET', Value: { Ref: 'Extra' } }] };

type Row = readonly [title: string, resources: object, nested?: object];

const ASSUMED: readonly Row[] = [
  ['a stack set beside a service', { ...WEB, Extra }],
  ['a stack set without a service', { Extra }],
  ['a stack set that waits for the service', { ...WEB, Extra: after('Service', Extra) }],
  ['an add-on that only a topic needs', { ...WEB, Extra: ADDON, Topic: after('Extra', TOPIC) }],
  ['a stack set in an unrelated nested stack', { ...WEB, Child }, { Extra }],
  [
    'a stack set before a nested topic',
    { ...WEB, Extra, Child: after('Extra', Child) },
    { Topic: TOPIC },
  ],
];

const OPEN: readonly Row[] = [
  [
    'a stack set that the service waits for',
    { ...WEB, Extra, Service: after('Extra', WEB.Service) },
  ],
  ['a stack set that the task refers to', { ...createServiceResources({ container }), Extra }],
  ['a stack set that contains a service', { ...WEB, Extra: createStackSet(WEB) }],
  ['a type that may not exist', { ...WEB, Extra: { Type: 'AWS::Wormholes::Portal' } }],
  ['a stack set before a nested service', { Extra, Child: after('Extra', Child) }, WEB],
  [
    'a nested stack set before a service',
    { ...WEB, Child, Service: after('Child', WEB.Service) },
    { Extra },
  ],
];

for (const [rows, expected] of [
  [ASSUMED, ['stable']],
  [OPEN, ['undetermined', 'warning NOT-SIMULATED']],
] as const) {
  for (const [title, Resources, nested] of rows) {
    test(`${title} is ${expected[0]}, also when it is deployed again`, async (t) => {
      const { deploy, write } = createStackFolder(t);
      if (nested) write('child.json', { Resources: nested });
      for (const run of ['first', 'second']) {
        const result = await deploy({ Resources });
        assert.deepEqual(summarizeResult(result), expected, run);
        assert.match(result.assumptions.join('\n'), /Extra \(AWS::/, run);
      }
    });
  }
}
