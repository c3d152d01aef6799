import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled, getCompileError, getResource } from './compiled.ts';

const CHAIN = `Parameters: {On: {Type: String, Default: n}}
Conditions: {IsOn: !Equals [!Ref On, y]}
Resources:
  A: {Type: AWS::SNS::Topic}
  B: {Type: AWS::SNS::Topic}
  C: {Type: AWS::SNS::Topic, Condition: IsOn}
  D:
    Type: AWS::SNS::Topic
    DependsOn: [B]
    Metadata: {aws:cdk:path: App/D, Own: !Ref D, Note: !Ref A}
    Properties:
      First: !If [IsOn, !Ref C, !GetAtt E.Arn]
      Second: !Sub "\${E} \${B.Arn}"
  E: {Type: AWS::SNS::Topic}
`;

test('F3 dependencies list DependsOn first, then references in order, without duplicates or the resource itself', () => {
  const resource = getResource(compiled(CHAIN), 'D');
  assert.deepEqual(resource.dependsOn, ['B', 'E', 'A']);
  assert.equal(resource.constructPath, 'App/D');
  assert.equal(resource.source.line, 7);
});

test('A2 resources whose condition is false are left out; order is the template’s', () => {
  assert.deepEqual(Object.keys(compiled(CHAIN).model.resources), ['A', 'B', 'D', 'E']);
  const all = compiled(CHAIN, { inputs: { parameters: { On: 'y' } } });
  assert.deepEqual(Object.keys(all.model.resources), ['A', 'B', 'C', 'D', 'E']);
  assert.deepEqual(getResource(all, 'D').dependsOn, ['B', 'C', 'E', 'A']);
});

const ABSENT =
  'Conditions: {Never: !Equals [a, b]}\nResources:\n  A: {Type: AWS::SNS::Topic, Condition: Never}\n  B: {Type: AWS::SNS::Topic';

test('T29 references to a resource that its condition leaves out', () => {
  const { message, hint } = getCompileError(`${ABSENT}, Properties: {V: !Ref A}}`);
  assert.equal(
    message,
    'Template format error: Unresolved resource dependencies [A] in the Resources block of the template',
  );
  assert.match(hint, /A is not created because condition Never is false/);
  assert.match(
    getCompileError(`${ABSENT}, Properties: {V: !GetAtt A.Arn}}`).message,
    /dependencies \[A\] in the Resources/,
  );
  const after = getCompileError(`${ABSENT}, DependsOn: A}`);
  assert.equal(after.message, message);
  assert.match(
    after.hint,
    /A is not created because condition Never is false\. Remove it from DependsOn/,
  );
  const output = getCompileError(`${ABSENT}}\nOutputs: {O: {Value: !Sub "\${A}"}}`);
  assert.equal(
    output.message,
    'Unresolved resource dependencies [A] in the Outputs block of the template',
  );
});

test('T27 suggests corrections for shell variables and invalid references', () => {
  const user = (text: string) =>
    getCompileError(
      `Resources: {Host: {Type: AWS::EC2::Instance}, Twin: {Type: AWS::EC2::Instance, Properties: {UserData: ${text}}}}`,
    );
  assert.equal(user(`!Sub "echo \${HOME}"`).hint, `Use \${!HOME} to pass \${HOME} to the shell.`);
  assert.equal(user('!Ref HOSTS').hint, 'Did you mean "Host"?');
  assert.equal(user('!Ref AWS::AccountID').hint, 'Did you mean "AWS::AccountId"?');
  assert.equal(user('!Ref Host.Arn').hint, 'Use !GetAtt Host.Arn to reference an attribute.');
});

test('T27 reports all undeclared names in one error, with the line and hint of each', () => {
  const error = getCompileError(`Parameters: {Subnet: {Type: String, Default: a}}
Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties:
      A: !Ref First
      B: !Ref Subnte
      C: !Ref Another`);
  assert.match(error.message, /dependencies \[First, Subnte, Another\] in the Resources/);
  assert.equal(
    error.hint,
    'Declare First (line 6), Another (line 8) under Parameters or Resources. Declared names: Subnet. Subnte (line 7): Did you mean "Subnet"?',
  );
});

for (const use of [
  'Properties: {V: !Ref GroupX}',
  'Properties: {V: !GetAtt GroupX.Id}',
  'DependsOn: GroupX',
]) {
  test(`T27 suggests no name that would form a cycle for ${use}`, () => {
    const getHint = (other: string) =>
      getCompileError(`Resources:
  GroupA: {Type: AWS::SNS::Topic, ${use}}
  Between: {Type: AWS::SNS::Topic, Properties: {V: !Sub '\${GroupA.Arn}'}}
  GroupB: {Type: AWS::SNS::Topic, ${other}}`).hint ?? '';
    assert.equal(getHint('Properties: {}'), 'Did you mean "GroupB"?');
    assert.doesNotMatch(getHint('DependsOn: Between'), /Group[AB]/);
  });
}

test('T29 ignores references from disabled outputs and resources', () => {
  const { model } = compiled(
    `${ABSENT}}\n  C: {Type: AWS::SNS::Topic, Condition: Never, DependsOn: A, Properties: {V: !Ref A}}\nOutputs: {O: {Condition: Never, Value: !Ref A}}`,
  );
  assert.deepEqual(Object.keys(model.resources), ['B']);
  assert.deepEqual(model.outputs, {});
});

test('T31 lists the resources and references of a cycle', () => {
  const yaml = `Resources:
  Alone: {Type: AWS::SNS::Topic, Properties: {V: !Ref One}}
  One: {Type: AWS::SNS::Topic, Properties: {Alarms: [!Ref Two]}}
  Two: {Type: AWS::SNS::Topic, Properties: {Dimensions: [{Name: ServiceName, Value: !GetAtt One.Name}]}}
`;
  const { message, hint, line } = getCompileError(yaml);
  assert.equal(message, 'Circular dependency between resources: [One, Two]');
  assert.match(
    hint,
    /^One depends on Two \(Alarms\[0\], line 3\); Two depends on One \(Dimensions\[0 ServiceName\]\.Value, line 4\)/,
  );
  assert.equal(line, 3);
});

test('T31 a resource whose properties refer to itself', () => {
  const { message } = getCompileError(
    'Resources: {A: {Type: AWS::SNS::Topic, Properties: {V: !Ref A}}}',
  );
  assert.equal(message, 'Circular dependency between resources: [A]');
});

test('T31 a long chain is not a cycle', () => {
  const resources = Array.from({ length: 500 }, (_, index) => {
    const properties = index === 0 ? {} : { Properties: { V: { Ref: `R${index - 1}` } } };
    return [`R${index}`, { Type: 'AWS::SNS::Topic', ...properties }];
  });
  const { model } = compiled({ Resources: Object.fromEntries(resources) });
  assert.equal(Object.keys(model.resources).length, 500);
});

test('F27 omits an attribute that evaluates to AWS::NoValue', () => {
  const yaml =
    'Conditions: {Never: !Equals [a, b]}\nResources: {A: {Type: AWS::SNS::Topic, UpdatePolicy: !If [Never, {a: 1}, !Ref AWS::NoValue], CreationPolicy: {b: 2}}}';
  const resource = getResource(compiled(yaml), 'A');
  assert.equal(resource.updatePolicy, undefined);
  assert.deepEqual(resource.creationPolicy, { b: 2 });
});

const POLICIES = [
  { type: 'AWS::SNS::Topic', given: '', deletion: 'Delete' },
  {
    type: 'AWS::SNS::Topic',
    given: ', DeletionPolicy: RetainExceptOnCreate, UpdateReplacePolicy: Retain',
    deletion: 'RetainExceptOnCreate',
    replace: 'Retain',
  },
  { type: 'AWS::RDS::DBCluster', given: '', deletion: 'Snapshot' },
  { type: 'AWS::RDS::DBInstance', given: '', deletion: 'Snapshot' },
  {
    type: 'AWS::RDS::DBInstance',
    given: ', Properties: {DBClusterIdentifier: x}',
    deletion: 'Delete',
  },
];

for (const { type, given, deletion, replace } of POLICIES) {
  test(`A3, A6 ${type}${given}`, () => {
    const resource = getResource(compiled(`Resources: {A: {Type: "${type}"${given}}}`), 'A');
    assert.equal(resource.deletionPolicy, deletion);
    assert.equal(resource.updateReplacePolicy, replace);
  });
}

const BY_STAGE = `Parameters: {Stage: {Type: String, Default: prod}}
Mappings: {Kept: {prod: {How: Snapshot}}}
Conditions: {IsProd: !Equals [!Ref Stage, prod]}
Resources:
  A:
    Type: AWS::SNS::Topic
    DeletionPolicy: !If [IsProd, Retain, Delete]
    UpdateReplacePolicy: !FindInMap [Kept, !Ref Stage, How]
  B: {Type: AWS::RDS::DBCluster, DeletionPolicy: !If [IsProd, !Ref AWS::NoValue, Delete]}`;

test('F41 policies accept functions without a transform', () => {
  const result = compiled(BY_STAGE);
  const policies = (name: string) => {
    const { deletionPolicy, updateReplacePolicy } = getResource(result, name);
    return [deletionPolicy, updateReplacePolicy];
  };
  assert.deepEqual(policies('A'), ['Retain', 'Snapshot']);
  assert.deepEqual(policies('B'), ['Snapshot', undefined]);
});

test('A9 metadata are kept, with their functions resolved', () => {
  const yaml = `Resources: {A: {Type: AWS::SNS::Topic, Metadata: {Of: !Sub "\${AWS::StackName}", More: [1]}}}`;
  assert.deepEqual(getResource(compiled(yaml), 'A').metadata, { Of: 'demo', More: [1] });
});

test('F34 !Condition names a condition in logic; on a resource a condition is plain text', () => {
  const { model } = compiled(`Conditions:
  Is: !Equals [a, a]
  IsNot: !Not [!Condition Is]
Resources:
  A: {Type: AWS::SNS::Topic, Condition: Is}
  B: {Type: AWS::SNS::Topic, Condition: IsNot}`);
  assert.deepEqual(model.conditions, { Is: true, IsNot: false });
  assert.deepEqual(Object.keys(model.resources), ['A']);
});

test('F30 output values are text; exports and descriptions are kept', () => {
  const yaml = `Resources: {A: {Type: AWS::SNS::Topic}}
Outputs:
  Flag: {Value: true}
  Count: {Value: 3, Description: How many, Export: {Name: !Sub "\${AWS::StackName}-count"}}
  Topic: {Value: !Ref A}
`;
  assert.deepEqual(compiled(yaml).model.outputs, {
    Flag: { value: 'true' },
    Count: { value: '3', exportName: 'demo-count', description: 'How many' },
    Topic: { value: { Ref: 'A' } },
  });
});

const CAPABILITIES = [
  { resources: '{A: {Type: AWS::SNS::Topic}}', required: [] },
  { resources: '{A: {Type: AWS::IAM::Role}}', required: ['CAPABILITY_IAM'] },
  {
    resources: '{A: {Type: AWS::IAM::Policy, Properties: {PolicyName: x}}}',
    required: ['CAPABILITY_IAM'],
  },
  {
    resources: '{A: {Type: AWS::IAM::Role, Properties: {RoleName: x}}}',
    required: ['CAPABILITY_NAMED_IAM'],
  },
  {
    resources: '{A: {Type: AWS::IAM::Role, Properties: {RoleName: !Ref AWS::NoValue}}}',
    required: ['CAPABILITY_IAM'],
  },
];

for (const { resources, required } of CAPABILITIES) {
  test(`T44 ${resources} requires [${required.join()}]`, () => {
    assert.deepEqual(compiled(`Resources: ${resources}`).model.capabilities, required);
  });
}

test('names from Object.prototype are ordinary logical IDs', () => {
  const yaml =
    'Resources: {constructor: {Type: AWS::SNS::Topic, Properties: {V: !Ref toString}}, toString: {Type: AWS::SNS::Topic}}';
  assert.deepEqual(getResource(compiled(yaml), 'constructor').dependsOn, ['toString']);
  assert.match(
    getCompileError('Resources: {A: {Type: AWS::SNS::Topic, Properties: {V: !Ref valueOf}}}')
      .message,
    /\[valueOf\]/,
  );
});

test('records a duplicate key as an assumption', () => {
  const { assumptions } = compiled(
    'Resources: {A: {Type: AWS::SNS::Topic, Type: AWS::SQS::Queue}}',
  );
  assert.equal(assumptions.length, 1);
  assert.match(assumptions[0] ?? '', /Duplicate key Type/);
});
