import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled, getCompileError } from './compiled.ts';

const FORMAT = 'Template format error: ';
const TOPIC = 'Resources: {T: {Type: AWS::SNS::Topic}}';

const EXPORT =
  'The Name field of Export must not depend on any resources, imported values, or Fn::GetAZs.';

const REJECTED = [
  {
    rule: 'T2',
    yaml: `${TOPIC}\nResouces: {}\nOther: 1`,
    message: 'Invalid template property or properties [Resouces, Other]',
  },
  {
    rule: 'T3',
    yaml: `${TOPIC}\nAWSTemplateFormatVersion: 2010-09-10`,
    message: `${FORMAT}2010-09-10 is not a supported value forAWSTemplateFormatVersion.`,
  },
  {
    rule: 'T5',
    yaml: `${TOPIC}\nParameters: {T: {Type: String, Default: a}}`,
    message: `${FORMAT}The logical ID T is used by a parameter and by a resource`,
  },
  {
    rule: 'T17',
    yaml: 'Description: x',
    message: `${FORMAT}At least one Resources member must be defined.`,
  },
  {
    rule: 'T17',
    yaml: 'Resources: {}',
    message: `${FORMAT}At least one Resources member must be defined.`,
  },
  {
    rule: 'T18',
    yaml: 'Resources: {A: 1}',
    message: `${FORMAT}Any Resources member must be an object.`,
  },
  {
    rule: 'T19',
    yaml: 'Resources: {A: {Properties: {}}}',
    message: `${FORMAT}[/Resources/A] Every Resources object must contain a Type member.`,
  },
  {
    rule: 'T20',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, Propertys: {}}}',
    message: "Invalid template resource property 'Propertys'",
  },
  {
    rule: 'T7',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, Version: 1}}',
    message: "Invalid template resource property 'Version'",
  },
  {
    rule: 'T21',
    yaml: 'Resources: {my-topic: {Type: AWS::SNS::Topic}}',
    message: `${FORMAT}Resource name my-topic is non alphanumeric.`,
  },
  {
    rule: 'T22',
    yaml: `${TOPIC}\nParameters: {a_b: {Type: String}}`,
    message: `${FORMAT}Parameter name a_b is non alphanumeric.`,
  },
  {
    rule: 'T23',
    yaml: `${TOPIC}\nOutputs: {O: {Description: x}}`,
    message: `${FORMAT}Every Outputs member must contain a Value object`,
  },
  {
    rule: 'T24',
    yaml: `${TOPIC}\nOutputs: {O: {Value: ~}}`,
    message: "[/Outputs/O/Value] 'null' values are not allowed in templates",
  },
  {
    rule: 'T24',
    yaml: `${TOPIC}\nOutputs: {O: }`,
    message: "[/Outputs/O] 'null' values are not allowed in templates",
  },
  {
    rule: 'T25',
    yaml: `${TOPIC}\nMappings: {M: {a: 1}}`,
    message: `${FORMAT}Every Mappings member a must be a map`,
  },
  {
    rule: 'T26',
    yaml: `${TOPIC}\nMappings: {M: {a: {b: !Ref T}}}`,
    message: `${FORMAT}Every Mappings attribute must be a String or a List.`,
  },
  {
    rule: 'T6',
    yaml: `${TOPIC}\nMappings: {M: {a: {b-c: 1}}}`,
    message: `${FORMAT}Mappings attribute name 'b-c' must contain only alphanumeric characters.`,
  },
  {
    rule: 'T27',
    yaml: `Resources: {A: {Type: AWS::SNS::Topic, DependsOn: Bb, Properties: {V: [!Ref Cc, !Sub "\${Dd}"]}}}`,
    message: `${FORMAT}Unresolved resource dependencies [Bb, Cc, Dd] in the Resources block of the template`,
  },
  {
    rule: 'T28',
    yaml: `${TOPIC}\nOutputs: {O: {Value: !Ref Missing}}`,
    message: 'Unresolved resource dependencies [Missing] in the Outputs block of the template',
  },
  {
    rule: 'T30',
    yaml: `${TOPIC}\nConditions: {C: !Equals [!Ref T, a]}`,
    message: `${FORMAT}Unresolved dependencies [T]. Cannot reference resources in the Conditions block of the template`,
  },
  {
    rule: 'T32',
    yaml: 'Resources: {A: {Type: AWS::X::Unknown}, B: {Type: My::Own::Type}, C: {Type: "Custom::Any"}, D: {Type: My::X::Y::MODULE}}',
    message: `${FORMAT}Unrecognized resource types: [AWS::X::Unknown, My::Own::Type, My::X::Y::MODULE]`,
  },
  {
    rule: 'T34',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, Properties: {V: !If [Nope, a, b]}}}',
    message: 'Template error: unresolved condition dependency Nope in Fn::If',
  },
  {
    rule: 'T35',
    yaml: `${TOPIC}\nTransform: {Name: {Ref: X}}`,
    message: 'Key Name of transform definition must be a string.',
  },
  {
    rule: 'T38',
    yaml: 'Resources: {"Fn::ForEach::Loop": [a, [b], {}]}',
    message: `${FORMAT}[/Resources/Fn::ForEach::Loop] resource definition is malformed`,
  },
  {
    rule: 'T8',
    yaml: `${TOPIC}\nDescription: !Sub x`,
    message: `${FORMAT}Every Description member must be a string.`,
  },
  {
    rule: 'T24',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, Properties: {V: [{W: }]}}}',
    message: "[/Resources/A/Type/V/0/W] 'null' values are not allowed in templates",
  },
  {
    rule: 'T24',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, Properties: }}',
    message: "[/Resources/A/Properties] 'null' values are not allowed in templates",
  },
  {
    rule: 'T4',
    yaml: `${TOPIC}\nDescription: ${'x'.repeat(1_025)}`,
    message: `${FORMAT}'Description' length is greater than 1024.`,
  },
  {
    rule: 'T4',
    yaml: `${TOPIC}\nParameters: {P: {Type: String, Default: a, Description: ${'x'.repeat(4_001)}}}`,
    message: `${FORMAT}'Description' length is greater than 4000.`,
  },
  {
    rule: 'T4',
    yaml: `${TOPIC}\nParameters: {P: {Type: String, Default: ${'x'.repeat(4_097)}}}`,
    message: "Parameter 'P' must contain at most 4096 characters",
  },
  {
    rule: 'T4',
    yaml: `${TOPIC}\nMappings: {M: {K: {${Array.from({ length: 201 }, (_, index) => `a${index}: b`).join(', ')}}}}`,
    message: `${FORMAT}Number of attributes of K in mapping M, 201, is greater than maximum allowed, 200`,
  },
  {
    rule: 'A1',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, DependsOn: [!Ref B]}}',
    message: `${FORMAT}Every DependsOn value must be a string.`,
  },
  {
    rule: 'A2',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, Condition: {Ref: B}}}',
    message: `${FORMAT}Every Condition member must be a string.`,
  },
  {
    rule: 'A2',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, Condition: C}}',
    message: `${FORMAT}Unresolved condition dependencies [C] in the Resources block of the template`,
  },
  {
    rule: 'A3',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, DeletionPolicy: Keep}}',
    message: `${FORMAT}Unrecognized DeletionPolicy Keep for resource A`,
  },
  {
    rule: 'A3',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, DeletionPolicy: Snapshot}}',
    message:
      'Template error: resource type AWS::SNS::Topic does not support deletion policy Snapshot',
  },
  {
    rule: 'F41',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, DeletionPolicy: [Retain]}}',
    message: `${FORMAT}Every DeletionPolicy member must be a string.`,
  },
  {
    rule: 'F41',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, DeletionPolicy: !Split [a, b]}}',
    message: `${FORMAT}Every DeletionPolicy member must be a string.`,
  },
  {
    rule: 'F41',
    yaml: 'Resources: {A: {Type: AWS::SNS::Topic, UpdateReplacePolicy: !Sub Keep}}',
    message: `${FORMAT}Unrecognized UpdateReplacePolicy Keep for resource A`,
  },
  {
    rule: 'F30',
    yaml: `${TOPIC}\nOutputs: {O: {Value: [a]}}`,
    message: `${FORMAT}The Value field of every Outputs member must evaluate to a String.`,
  },
  {
    rule: 'C15',
    yaml: `${TOPIC}\nOutputs: {O: {Value: a, Export: {Name: !Ref T}}}`,
    message: `${FORMAT}Output O is malformed.  ${EXPORT}`,
  },
  {
    rule: 'C15',
    yaml: `${TOPIC}\nOutputs: {O: {Value: a, Export: {Name: !ImportValue x}}}`,
    message: `${FORMAT}Output O is malformed.  ${EXPORT}`,
  },
  {
    rule: 'F6',
    yaml: `${TOPIC}\nOutputs: {O: {Value: a, Export: {Name: !GetStackOutput {StackName: a, OutputName: b}}}}`,
    message: `${FORMAT}Output O is malformed.  ${EXPORT}`,
  },
  {
    rule: 'C15',
    yaml: `${TOPIC}\nOutputs: {O: {Value: a, Export: {Name: ''}}}`,
    message: `${FORMAT}Output O is malformed`,
  },
];

for (const { rule, yaml, message } of REJECTED) {
  test(`${rule} ${message}`, () => assert.equal(getCompileError(yaml).message, message));
}

test('T1: every section except Resources is optional', () => {
  const { model } = compiled(`AWSTemplateFormatVersion: 2010-09-09
Description: All of them
Metadata: {Anything: [goes, here]}
Parameters: {P: {Type: String, Default: a}}
Mappings: {M: {a: {b: c}}}
Rules: {R: {Assertions: [{Assert: !Equals [a, a]}]}}
Conditions: {C: !Equals [a, b]}
${TOPIC}
Outputs: {O: {Value: x}}`);
  assert.deepEqual(Object.keys(model.resources), ['T']);
  assert.deepEqual(Object.keys(compiled(TOPIC).model.resources), ['T']);
});

test('F27: suggests a condition for an AWS::NoValue output', () => {
  const { hint } = getCompileError(`${TOPIC}\nOutputs: {O: {Value: !Ref AWS::NoValue}}`);
  assert.equal(hint, 'An output cannot be AWS::NoValue. Add a Condition to omit it.');
});

test('F25: suggests quoting a condition name that parses as a boolean', () => {
  const properties = '{DisplayName: !If [Yes, a, b]}';
  const { hint } = getCompileError(
    `Resources: {T: {Type: AWS::SNS::Topic, Properties: ${properties}}}`,
  );
  assert.match(hint, /Enclose it in quotes\.$/);
});

test('T16 to T32: an error has a location and suggests a similar name', () => {
  const yaml =
    'Resources:\n  Cluster:\n    Type: AWS::ECS::Cluster\n  Web:\n    Type: AWS::ECS::Service\n    Properties:\n      Cluster: !Ref Clutser';
  const { line, hint } = getCompileError(yaml);
  assert.equal(line, 7);
  assert.equal(hint, 'Did you mean "Cluster"?');
});
