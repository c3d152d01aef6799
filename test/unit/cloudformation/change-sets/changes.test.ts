import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  type ChangeDetail,
  computeChanges,
  countChanges,
  isDefiniteChange,
  type ResourceChange,
  type StackBaseline,
} from '../../../../src/cloudformation/change-sets/index.ts';
import { REGISTRY } from '../../../support/world.ts';
import { compiled } from '../../input/language/compiled.ts';

interface Side {
  readonly text: string;
  readonly parameters?: { readonly [name: string]: string };
  readonly tags?: { readonly [key: string]: string };
}

/** Computes the changes to a fully deployed stack. */
function changes(from: Side, to: Side): readonly ResourceChange[] {
  const { model } = compile(from);
  const baseline: StackBaseline = {
    model,
    tags: from.tags ?? {},
    late: {
      ref: (id) => `${id}-1`,
      getAtt: (id, attribute) => `${id}-1.${attribute}`,
      isPlaceholder: () => false,
    },
    findPhysicalId: (id) => (model.resources[id] === undefined ? undefined : `${id}-1`),
  };
  return computeChanges(baseline, { ...compile(to), tags: to.tags ?? {} }, REGISTRY);
}

function compile({ text, parameters = {} }: Side) {
  const names = Object.keys(parameters).map((name) => `  ${name}: { Type: String }\n`);
  const section = names.length === 0 ? '' : `Parameters:\n${names.join('')}`;
  return compiled(`${section}Resources:\n${text}`, { inputs: { parameters } });
}

/** `Path source(entity) evaluation recreation`, the last only where it is not Never. */
function formatDetail({ Target, ChangeSource, CausingEntity, Evaluation }: ChangeDetail): string {
  const { Path, Attribute, RequiresRecreation: recreation } = Target;
  const cause = CausingEntity === undefined ? ChangeSource : `${ChangeSource}(${CausingEntity})`;
  return [
    Path ?? Attribute,
    cause,
    Evaluation,
    ...(recreation === 'Never' ? [] : [recreation]),
  ].join(' ');
}

function summarizeChange({
  Action,
  LogicalResourceId,
  Replacement,
  PolicyAction,
  ...change
}: ResourceChange) {
  const head = [Action, LogicalResourceId, Replacement, PolicyAction].filter(Boolean).join(' ');
  return [head, ...change.Details.map(formatDetail)];
}

const topic = (id: string, properties: string, more = '') =>
  `  ${id}: { Type: AWS::SNS::Topic, Properties: { ${properties} }${more} }\n`;
const task = (properties: string) =>
  `  Task: { Type: AWS::ECS::TaskDefinition, Properties: { Family: web, ${properties} } }\n`;
const service = '  Web: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }\n';
const container = (image: string, mode = 'a') =>
  `ContainerDefinitions: [{ Name: app, Image: '${image}', Environment: [{ Name: MODE, Value: ${mode} }] }]`;
const conditional = (type: string) =>
  `  Host: { Type: AWS::EC2::Instance, Properties: { InstanceType: ${type} } }
  Ip: { Type: AWS::EC2::EIPAssociation, Properties: { InstanceId: !Ref Host } }\n`;

const CASES: readonly {
  readonly when: string;
  readonly from: Side;
  readonly to: Side;
  readonly then: readonly (readonly string[])[];
}[] = [
  {
    when: 'C8: a literal is edited',
    from: { text: topic('A', 'DisplayName: one') },
    to: { text: topic('A', 'DisplayName: two') },
    then: [['Modify A False', '/Properties/DisplayName DirectModification Static']],
  },
  {
    when: 'C8: a parameter has another value',
    from: { text: topic('A', 'DisplayName: !Join ["-", [a, !Ref P]]'), parameters: { P: 'one' } },
    to: { text: topic('A', 'DisplayName: !Join ["-", [a, !Ref P]]'), parameters: { P: 'two' } },
    then: [
      [
        'Modify A False',
        '/Properties/DisplayName ParameterReference(P) Static',
        '/Properties/DisplayName DirectModification Dynamic',
      ],
    ],
  },
  {
    when: 'C8: a parameter and a literal change within one property',
    from: { text: task(container('web:1', '!Ref P')), parameters: { P: 'a' } },
    to: { text: task(container('web:2', '!Ref P')), parameters: { P: 'b' } },
    then: [
      [
        'Modify Task True ReplaceAndDelete',
        '/Properties/ContainerDefinitions/0/Image DirectModification Static Always',
        '/Properties/ContainerDefinitions/0/Environment/0/Value ParameterReference(P) Static Always',
        '/Properties/ContainerDefinitions/0/Environment/0/Value DirectModification Dynamic Always',
      ],
    ],
  },
  {
    when: 'C7, C8: a referenced resource is replaced',
    from: { text: task(container('web:1')) + service },
    to: { text: task(container('web:2')) + service },
    then: [
      [
        'Modify Task True ReplaceAndDelete',
        '/Properties/ContainerDefinitions/0/Image DirectModification Static Always',
      ],
      ['Modify Web False', '/Properties/TaskDefinition ResourceReference(Task) Static'],
    ],
  },
  {
    when: 'I5: only the tags of a task definition change',
    from: { text: task(container('web:1')) + service },
    to: { text: task(`${container('web:1')}, Tags: [{ Key: a, Value: b }]`) + service },
    then: [['Modify Task False', '/Properties/Tags DirectModification Static']],
  },
  {
    when: 'C8: a referenced attribute changes in place',
    from: { text: topic('A', 'DisplayName: a') + topic('B', 'DisplayName: !GetAtt A.DisplayName') },
    to: { text: topic('A', 'DisplayName: b') + topic('B', 'DisplayName: !GetAtt A.DisplayName') },
    then: [['Modify A False', '/Properties/DisplayName DirectModification Static']],
  },
  {
    when: 'C7: conditional replacement propagates through references',
    from: { text: conditional('t3.micro') },
    to: { text: conditional('t3.small') },
    then: [
      [
        'Modify Host Conditional',
        '/Properties/InstanceType DirectModification Static Conditionally',
      ],
      [
        'Modify Ip Conditional',
        '/Properties/InstanceId ResourceReference(Host) Dynamic Always',
        '/Properties/InstanceId DirectModification Dynamic Always',
      ],
    ],
  },
  {
    when: 'C5: resources are added and removed',
    from: {
      text:
        topic('Old', 'DisplayName: a') +
        topic('Kept', 'DisplayName: a', ', DeletionPolicy: Retain'),
    },
    to: { text: topic('New', 'DisplayName: a') },
    then: [['Add New'], ['Remove Old Delete'], ['Remove Kept Retain']],
  },
  {
    when: 'C5: the previous UpdateReplacePolicy applies',
    from: { text: topic('A', 'TopicName: a', ', UpdateReplacePolicy: Retain') },
    to: { text: topic('A', 'TopicName: b', ', UpdateReplacePolicy: Retain') },
    then: [
      ['Modify A True ReplaceAndRetain', '/Properties/TopicName DirectModification Static Always'],
    ],
  },
  {
    when: 'C6: resource attributes are compared as a whole',
    from: { text: topic('A', '', ', Metadata: { a: 1, b: 2 }') },
    to: { text: topic('A', '', ', Metadata: { a: 2, b: 3 }') },
    then: [['Modify A False', '/Metadata DirectModification Static']],
  },
  {
    when: 'C5: resources inherit the tags of the stack',
    from: { text: topic('A', '') },
    to: { text: topic('A', ''), tags: { team: 'web' } },
    then: [['Modify A False', 'Tags DirectModification Static']],
  },
  {
    when: 'C6: a number is the same as its text',
    from: { text: '  Q: { Type: AWS::SQS::Queue, Properties: { DelaySeconds: 5 } }\n' },
    to: { text: "  Q: { Type: AWS::SQS::Queue, Properties: { DelaySeconds: '5' } }\n" },
    then: [],
  },
];

for (const { when, from, to, then } of CASES) {
  test(`${when}: ${then.map(([head]) => head).join(', ') || 'no change'}`, () => {
    assert.deepEqual(changes(from, to).map(summarizeChange), then);
  });
}

test('C9: includes before and after values, and marks unknown ones', () => {
  const web = (image: string) => ({ text: task(container(image)) + service });
  const [, change] = changes(web('web:1'), web('web:2'));
  assert.deepEqual(change?.Details[0]?.Target, {
    Attribute: 'Properties',
    Name: 'TaskDefinition',
    RequiresRecreation: 'Never',
    Path: '/Properties/TaskDefinition',
    BeforeValue: 'Task-1',
    AfterValue: '{{changeSet:KNOWN_AFTER_APPLY}}',
    AttributeChangeType: 'Modify',
  });
  const context = (TaskDefinition: string) => ({ Properties: { TaskDefinition } }) as JsonObject;
  assert.deepEqual(JSON.parse(change.BeforeContext ?? ''), context('Task-1'));
  assert.deepEqual(
    JSON.parse(change.AfterContext ?? ''),
    context('{{changeSet:KNOWN_AFTER_APPLY}}'),
  );
});

for (const policy of ['DeletionPolicy: Retain', 'UpdateReplacePolicy: Delete']) {
  test(`T42: adding ${policy} is a change`, () => {
    const from = { text: topic('A', '') };
    const [change, ...more] = changes(from, { text: topic('A', '', `, ${policy}`) });
    assert.deepEqual([change?.Scope, more], [[policy.split(':')[0]], []]);
    assert.deepEqual([change?.Replacement, change && isDefiniteChange(change)], ['False', true]);
  });
}

test('C8: counts transitive readers of a property that changes in place', () => {
  const chain = (name: string) => ({
    text:
      topic('C', 'DisplayName: !GetAtt B.DisplayName') +
      topic('B', 'DisplayName: !Join ["-", [b, !GetAtt A.DisplayName]]') +
      topic('A', `DisplayName: ${name}`) +
      topic('Other', 'DisplayName: !GetAtt A.TopicName'),
  });
  const listed = changes(chain('one'), chain('two'));
  assert.deepEqual(
    listed.map(({ LogicalResourceId }) => LogicalResourceId),
    ['A'],
  );
  assert.equal(countChanges(listed, compile(chain('two')).model), 3);
});
