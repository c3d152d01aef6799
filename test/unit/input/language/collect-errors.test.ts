import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/common/index.ts';
import { runValidation, tryOrCollect } from '../../../../src/input/language/collect-errors.ts';
import { listErrors } from './compiled.ts';

test('V2: reports errors from all sections together', () => {
  const errors = listErrors(`Parameters:
  Size: {Type: Strin}
Mappings:
  Zones: 1
Conditions:
  IsBig: !Equals [!Ref Size]
Resources:
  Queue: {Type: AWS::SQS::Queue, Propertys: {}}
  Topic:
    Type: AWS::SNS::Topic
    Properties:
      TopicName: !Join ['-', !Ref Name]
      DisplayName: !Sub '\${Nam}'
Outputs:
  Url: {}
  Name: {Value: !Ref Topik}`);
  assert.deepEqual(errors, [
    '2 Template format error: Unrecognized parameter type: Strin',
    '4 Template format error: Every Mappings member Zones must be a map',
    "8 Invalid template resource property 'Propertys'",
    '15 Template format error: Every Outputs member must contain a Value object',
    '6 Template error: every Fn::Equals object requires a list of 2 string parameters.',
    '12 Template format error: Unresolved resource dependencies [Name, Nam] in the Resources block of the template',
    '16 Unresolved resource dependencies [Topik] in the Outputs block of the template',
  ]);
});

test('V2: references to an invalid declaration cause no further errors', () => {
  const errors = listErrors(`Parameters:
  Size: {Typ: String}
Mappings:
  Zones: {a: 1}
Resources:
  Queue: {Typ: AWS::SQS::Queue}
  Topic:
    Type: AWS::SNS::Topic
    Properties:
      TopicName: !Sub '\${Size}-\${Queue.QueueName}'
      DisplayName: !FindInMap [Zones, a, b]`);
  assert.deepEqual(
    errors.map((error) => Number(error.split(' ')[0])),
    [2, 4, 6],
  );
});

test('V2: reports an undeclared name once, however often it is used', () => {
  const errors = listErrors(`Resources:
  One: {Type: AWS::SNS::Topic, Properties: {A: !GetAtt Gone.Arn, B: !Ref Gone, C: !Ref Lost}}
  Two: {Type: AWS::SNS::Topic, Properties: {A: !Sub '\${Gone.Arn}'}}
Outputs: {Name: {Value: !Ref Lost}}`);
  assert.deepEqual(errors, [
    '2 Template error: instance of Fn::GetAtt references undefined resource Gone',
    '2 Template format error: Unresolved resource dependencies [Lost] in the Resources block of the template',
  ]);
});

test('T24: reports each null once, along with other errors', () => {
  const errors = listErrors(`Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties: {TopicName: , DisplayName: !Ref Nam, Tags: [{Key: a, Value: }]}
Outputs:
  Url: {Value: }`);
  assert.deepEqual(errors, [
    "4 [/Resources/Topic/Type/TopicName] 'null' values are not allowed in templates",
    "4 [/Resources/Topic/Type/Tags/0/Value] 'null' values are not allowed in templates",
    "6 [/Outputs/Url/Value] 'null' values are not allowed in templates",
    '4 Template format error: Unresolved resource dependencies [Nam] in the Resources block of the template',
  ]);
});

test('T31: reports unconditional cycles along with other errors', () => {
  const errors = listErrors(`Conditions:
  Open: !Equals [a, b]
Resources:
  A: {Type: AWS::SNS::Topic, Properties: {V: !Ref B}}
  B: {Type: AWS::SNS::Topic, DependsOn: A, Properties: {V: !Ref Missing}}
  C: {Type: AWS::SNS::Topic, Properties: {V: !If [Open, !Ref C, '']}}
  D: {Type: AWS::SNS::Topic, Condition: Open, Properties: {V: !Ref D}}`);
  assert.deepEqual(errors, [
    '5 Template format error: Unresolved resource dependencies [Missing] in the Resources block of the template',
    '4 Circular dependency between resources: [A, B]',
  ]);
});

test('T31: an invalid reference in Fn::FindInMap can form a cycle', () => {
  const errors = listErrors(`Mappings:
  Sizes: {a: {b: c}}
Resources:
  A:
    Type: AWS::SNS::Topic
    Properties: {V: !FindInMap [Sizes, a, !GetAtt A.TopicName]}`);
  assert.deepEqual(errors, [
    '6 Template error: every Fn::FindInMap object requires three parameters, the map name, map key and the attribute for return value',
    '4 Circular dependency between resources: [A]',
  ]);
});

test('F23: locates a comparison with a list, along with other errors', () => {
  const errors = listErrors(`Parameters:
  Subnets: {Type: CommaDelimitedList, Default: ''}
Conditions:
  HasSubnets: !Not [!Equals [!Ref Subnets, '']]
Resources:
  A: {Type: AWS::SNS::Topic, DependsOn: B}`);
  assert.deepEqual(errors, [
    '4 Template error: every Fn::Equals object requires a list of 2 string parameters.',
    '6 Template format error: Unresolved resource dependencies [B] in the Resources block of the template',
  ]);
});

test('P7: reports an invalid default on its own line', () => {
  const text = `Parameters:
  Size:
    Type: String
    AllowedValues: [small]
    Default: large
Resources: {A: {Type: AWS::SNS::Topic}}`;
  assert.deepEqual(listErrors(text), ["5 Parameter 'Size' must be one of AllowedValues"]);
});

test('V2: locates each unknown type and lists all of them in the first error', () => {
  const errors = listErrors(`Resources:
  A: {Type: AWS::SNS::Topik::Unknown}
  B: {Type: AWS::SNS::Topic}
  C: {Type: Foo}`);
  assert.deepEqual(errors, [
    '2 Template format error: Unrecognized resource types: [AWS::SNS::Topik::Unknown, Foo]',
    '4 Template format error: Unrecognized resource types: [Foo]',
  ]);
});

test('P5 to P9: reports every invalid parameter', () => {
  const body = {
    Parameters: {
      A: { Type: 'Number', Default: 'x' },
      B: { Type: 'String', Default: 'x', AllowedValues: ['y'] },
    },
  };
  assert.deepEqual(
    listErrors(body).map((error) => error.replace(/^\d+ /, '')),
    ["Parameter 'A' must be a number.", "Parameter 'B' must be one of AllowedValues"],
  );
});

test('rethrows unexpected errors', () => {
  const defect = new TypeError('defect');
  const work = () => {
    throw defect;
  };
  assert.throws(() => tryOrCollect([], work), defect);
  assert.throws(() => runValidation(work), defect);
});

test('lists a thrown error after the collected ones', () => {
  const createError = (message: string) =>
    new UserError('ValidationError', message, { hint: 'Fix it.' });
  const work = () =>
    runValidation((errors) => {
      errors.push(createError('first'));
      throw createError('second');
    });
  assert.throws(work, (error: UserError) => {
    assert.deepEqual(
      [error, ...error.others].map(({ message }) => message),
      ['first', 'second'],
    );
    return true;
  });
});
