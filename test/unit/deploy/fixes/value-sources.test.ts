import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toPointer } from '../../../../src/base/common/index.ts';
import { listChangeVariants } from '../../../../src/deploy/fixes/value-sources.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';

// A fix edits the source of a value that an intrinsic function looks up.

const template = parseTemplate(
  `Parameters:
  Size: { Type: String, Default: small }
  Memory: { Type: Number, Default: 512 }
  Secret: { Type: String, NoEcho: true }
  Stored: { Type: 'AWS::SSM::Parameter::Value<String>', Default: /size }
Mappings:
  Sizes: { small: { Memory: 512 }, large: { Memory: 1024 } }
Resources:
  Task:
    Literal: 512
    Own: !Ref Memory
    Hidden: !Ref Secret
    Looked: !Ref Stored
    Mapped: !FindInMap [Sizes, !Ref Size, Memory]
    Chosen: !If [IsLarge, 1024, !Ref Memory]
    Made: !GetAtt Other.Size
`,
  't.yml',
);
const TASK = '/Resources/Task';

const rows: readonly {
  what: string;
  properties: readonly string[];
  parameters?: { readonly [name: string]: string };
  sourceEdits: readonly string[];
}[] = [
  { what: 'a literal value', properties: ['Literal'], sourceEdits: [] },
  {
    what: 'a parameter with its default',
    properties: ['Own'],
    sourceEdits: ['/Parameters/Memory/Default'],
  },
  {
    what: 'an overridden parameter',
    properties: ['Own'],
    parameters: { Memory: '512' },
    sourceEdits: ['Memory=2048'],
  },
  { what: 'a NoEcho parameter', properties: ['Hidden'], sourceEdits: [] },
  { what: 'an SSM parameter', properties: ['Looked'], sourceEdits: [] },
  { what: 'a mapping', properties: ['Mapped'], sourceEdits: ['/Mappings/Sizes/small/Memory'] },
  {
    what: 'a mapping with an overridden key',
    properties: ['Mapped'],
    parameters: { Size: 'large' },
    sourceEdits: ['/Mappings/Sizes/large/Memory'],
  },
  {
    what: 'a condition',
    properties: ['Chosen'],
    sourceEdits: [`${TASK}/Chosen/Fn::If/1`, '/Parameters/Memory/Default'],
  },
  { what: 'an attribute', properties: ['Made'], sourceEdits: [] },
  {
    what: 'a parameter and a literal value',
    properties: ['Own', 'Literal'],
    sourceEdits: [`/Parameters/Memory/Default ${TASK}/Literal`],
  },
];

for (const { what, properties, parameters = {}, sourceEdits } of rows) {
  test(`a fix for ${what} tries any editable source first, and the property itself last`, () => {
    const edits = properties.map((name) => ({ path: ['Resources', 'Task', name], value: 2048 }));
    const variants = listChangeVariants({ template, parameters }, edits).map((change) =>
      [
        ...change.edits.map(({ path }) => toPointer(path)),
        ...Object.entries(change.parameters).map(([name, value]) => `${name}=${value}`),
      ].join(' '),
    );
    assert.deepEqual(variants, [
      ...sourceEdits,
      properties.map((name) => `${TASK}/${name}`).join(' '),
    ]);
  });
}

test('edits that need two values for one parameter are tried only inline', () => {
  const edits = [1, 2].map((value) => ({ path: ['Resources', 'Task', 'Own'], value }));
  assert.equal(listChangeVariants({ template, parameters: {} }, edits).length, 1);
});
