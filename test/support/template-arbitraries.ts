import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';

/** Strings that YAML parsers easily misinterpret. */
const TRICKY = [
  '',
  ' ',
  '-',
  '- a',
  '? a',
  ': a',
  'a: b',
  'a #b',
  '#a',
  '~',
  'null',
  'yes',
  'NO',
  'On',
  'y',
  '1.10',
  '012',
  '0x1F',
  '1e3',
  '1:30',
  '1_000',
  '+5',
  '.5',
  '.inf',
  '2010-09-09',
  '---',
  '...',
  '&a',
  '*a',
  '!Ref a',
  '!!str',
  '|',
  '>',
  '%a',
  '@a',
  '`a',
  '{a',
  '[a]',
  'a,b',
  "it's",
  '"a"',
  'a\nb',
  'a\n\n b\n',
  '\ta',
  'a ',
  'a\\nb',
  'é',
  '🙂',
  '__proto__',
  'constructor',
];

const text = fc.oneof(fc.constantFrom(...TRICKY), fc.string(), fc.string({ unit: 'grapheme' }));
const scalar: Arbitrary<JsonValue> = fc.oneof(
  text,
  fc.boolean(),
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((number) => number + 0), // no -0
);

/** Any combination of objects, arrays and scalars, except null. */
export const plainBody: Arbitrary<JsonObject> = fc.letrec<{ value: JsonValue; map: JsonObject }>(
  (tie) => ({
    map: fc.dictionary(text, tie('value'), { maxKeys: 5 }),
    value: fc.oneof(
      { maxDepth: 5, withCrossShrink: true },
      scalar,
      fc.array(tie('value'), { maxLength: 4 }),
      tie('map'),
    ),
  }),
).map;

const NAMES = [
  'Name',
  'Size',
  'Zones',
  'Cluster',
  'Web',
  'Task',
  'IsProd',
  'AWS::Region',
  'Nobody',
];
const name = fc.constantFrom(...NAMES, 'AWS::NoValue', 'AWS::StackId', 'M');

/** A value with intrinsic functions, some of them malformed. */
const value = fc.letrec<{ any: JsonValue; call: JsonValue }>((tie) => {
  const any = tie('any');
  const of = (fn: string, ...items: readonly Arbitrary<JsonValue>[]) =>
    fc.tuple(...items).map((argument): JsonValue => ({ [fn]: argument }));
  const around = (fn: string) => any.map((argument): JsonValue => ({ [fn]: argument }));
  const subText = fc.array(
    fc.oneof(
      name.map((variable) => `\${${variable}}`),
      text,
    ),
    { maxLength: 4 },
  );
  return {
    any: fc.oneof(
      { maxDepth: 6, withCrossShrink: true },
      fc.oneof(name, scalar),
      tie('call'),
      fc.array(any, { maxLength: 3 }),
      fc.dictionary(fc.oneof(name, text), any, { maxKeys: 3 }),
    ),
    call: fc.oneof(
      name.map((Ref): JsonValue => ({ Ref })),
      of('Fn::GetAtt', name, fc.oneof(fc.constantFrom('Arn', 'Name'), any)),
      of('Fn::If', fc.constantFrom('IsProd', 'IsAlso', 'Missing'), any, any),
      of('Fn::Join', fc.oneof(text, any), fc.oneof(fc.array(any, { maxLength: 3 }), any)),
      of('Fn::Select', fc.oneof(fc.nat(3), any), fc.oneof(fc.array(any, { maxLength: 3 }), any)),
      of('Fn::Split', fc.constantFrom(',', '', 'a'), any),
      of('Fn::FindInMap', fc.constantFrom('M', 'N'), name, name),
      of('Fn::Cidr', fc.constantFrom('10.0.0.0/16', '::/0', 'x'), fc.nat(300), fc.nat(200)),
      subText.map((parts): JsonValue => ({ 'Fn::Sub': parts.join('') })),
      of(
        'Fn::Sub',
        subText.map((parts) => parts.join('')),
        fc.dictionary(name, any, { maxKeys: 2 }),
      ),
      around('Fn::Base64'),
      around('Fn::GetAZs'),
      around('Fn::ImportValue'),
      around('Fn::Transform'),
      around('Fn::Nothing'),
    ),
  };
}).any;

const condition = fc.letrec<{ any: JsonValue }>((tie) => ({
  any: fc.oneof(
    { maxDepth: 4 },
    fc.tuple(value, value).map((pair): JsonValue => ({ 'Fn::Equals': pair })),
    fc.constantFrom('IsProd', 'IsAlso', 'Missing').map((Condition): JsonValue => ({ Condition })),
    fc.array(tie('any'), { maxLength: 3 }).map((items): JsonValue => ({ 'Fn::And': items })),
    fc.array(tie('any'), { maxLength: 3 }).map((items): JsonValue => ({ 'Fn::Or': items })),
    fc.tuple(tie('any')).map((items): JsonValue => ({ 'Fn::Not': items })),
    value,
  ),
})).any;

/** A template with intrinsic functions and the sections that they refer to. */
export const templateBody: Arbitrary<JsonObject> = fc
  .record({
    web: value,
    tags: value,
    task: value,
    output: value,
    isProd: condition,
    isAlso: condition,
  })
  .map(({ web, tags, task, output, isProd, isAlso }) => ({
    Parameters: {
      Name: { Type: 'String', Default: 'a,b' },
      Size: { Type: 'Number', Default: 1 },
      Zones: { Type: 'CommaDelimitedList', Default: 'a,b', NoEcho: true },
    },
    Mappings: { M: { Name: { Size: 'x', Web: ['y'] } } },
    Conditions: { IsProd: isProd, IsAlso: isAlso },
    Resources: {
      Cluster: { Type: 'AWS::ECS::Cluster', Condition: 'IsProd', Properties: { Tags: tags } },
      Task: { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions: task } },
      Web: { Type: 'AWS::ECS::Service', Properties: { DesiredCount: web, LoadBalancers: [web] } },
    },
    Outputs: { Web: { Value: output } },
  }));

const PIECES = [
  'a: b',
  '- ',
  '  ',
  ' ',
  '\n',
  '\n\n',
  '\n    ',
  '#',
  ' # c',
  ': ',
  ':',
  '|',
  '|-',
  '|+',
  '>',
  '"',
  "'",
  '{',
  '}',
  '[',
  ']',
  ',',
  '{a: b}',
  '[a, b]',
  '!Ref ',
  '!If',
  '!Sub |',
  '!GetAtt a.b',
  'yes',
  '012',
  '1.10',
  '~',
  '---',
  '...',
  '?',
  '&a ',
  '*a',
  '\\',
  '<<: ',
  '%',
  '- - ',
  '\t',
  '\r',
  '\r\n',
  '\0',
  '\u00a0',
  'é',
  '\ufeff',
  'null',
  '""',
  '`',
];

/** An excerpt of a sample, with random insertions and deletions. */
export function damagedText(samples: readonly string[]): Arbitrary<string> {
  const damage = fc.record({
    at: fc.double({ min: 0, max: 1, noNaN: true }),
    piece: fc.oneof(fc.constantFrom(...PIECES), fc.constant('')),
    gone: fc.constantFrom(0, 0, 0, 1, 5, 40),
  });
  const lines = fc.tuple(fc.constantFrom(...samples), fc.nat(200), fc.integer({ min: 1, max: 40 }));
  return fc
    .tuple(lines, fc.array(damage, { maxLength: 4 }))
    .map(([[sample, from, count], damages]) => {
      const all = sample.split('\n');
      const taken = all.slice(from % all.length, (from % all.length) + count);
      const margin = Math.min(...taken.filter((line) => line.trim() !== '').map(getIndent), 99);
      const start = taken.map((line) => line.slice(margin)).join('\n');
      return damages.reduce((text, { at, piece, gone: deleted }) => {
        const offset = Math.floor(at * text.length);
        return text.slice(0, offset) + piece + text.slice(offset + deleted);
      }, start);
    });
}

function getIndent(line: string): number {
  return line.length - line.trimStart().length;
}
