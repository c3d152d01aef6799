import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getAtPath, nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { patchTemplateTree } from '../../../../src/features/migrate/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';
import { listSeeds } from '../../../support/seeds.ts';

async function patch(text: string) {
  const inputs = { baseUrl: undefined, notDeployed: [], findNested: () => undefined };
  const { templates, blockers } = await patchTemplateTree(parseTemplate(text, 'a.yml'), inputs);
  return { text: templates[0]?.text ?? '', keys: blockers.map(({ key }) => key) };
}

const BLOCK = '\n    DeletionPolicy: Retain\n    UpdateReplacePolicy: Retain';
const FLOW = 'DeletionPolicy: Retain, UpdateReplacePolicy: Retain';

/** `«before→after»` marks the only text that may change. `@` is the logical ID. */
const RESOURCES = [
  `  @:\n    Type: A::B::C # why«→${BLOCK}»\n    # note\n    Properties: {A: 010}`,
  `  "@":\n    Properties:\n      Text: |+\n        DeletionPolicy: Delete\n\n    Type: 'A::B::C'«→${BLOCK}»`,
  `  @:«→${BLOCK}»\n    Type: >-\n      A::B::C`,
  `  @: {Type: A::B::C, «→${FLOW}, »Properties: {A: é}}`,
  `  @: { «→${FLOW}, »Type: A::B::C }`,
  `  @:\n    DeletionPolicy: '«Snapshot→Retain»' # data\n    Type: A::B::C«→\n    UpdateReplacePolicy: Retain»`,
  `  @:\n    Type: A::B::C\n    DeletionPolicy: «!If [P, Retain, Delete]→Retain» # a\n    UpdateReplacePolicy: «!Ref P→Retain»`,
  `  @:\n    DeletionPolicy:«\n      Fn::If:\n        - P\n        - Retain\n        - Delete→ Retain»\n    UpdateReplacePolicy:«→ Retain»\n    Type: A::B::C`,
  `  @:\n    DeletionPolicy: &p@ «RetainExceptOnCreate→Retain»\n    UpdateReplacePolicy: «*p@→Retain»\n    Type: A::B::C`,
  `  @: &r@\n    Type: A::B::C«→${BLOCK}»\n  @Copy: *r@\n  @Merged:«→${BLOCK}»\n    <<: *r@`,
  `  @: «*shared→{ <<: *shared, ${FLOW} }»`,
  `  @:\n    Type: A::B::C${BLOCK}`,
  `  Fn::ForEach::@:\n    - X\n    - [a, b]\n    - @\${X}:\n        Type: A::B::C«→${BLOCK.replaceAll('\n', '\n    ')}»`,
];

function split(marked: string): [before: string, after: string] {
  const pattern = /«([^→]*)→([^»]*)»/g;
  return [marked.replace(pattern, '$1'), marked.replace(pattern, '$2')];
}

test('changes only the policies of any mix of YAML styles, and is idempotent', async () => {
  for (const seed of listSeeds(80)) {
    const random = seedRandom(String(seed));
    const pick = (items: readonly string[]) => items[nextInt(random, items.length)] ?? '';
    const resources = Array.from({ length: 1 + nextInt(random, 4) }, (_, index) =>
      pick(RESOURCES).replaceAll('@', `R${index}`),
    );
    const head = 'Metadata:\n  Shared: &shared {Type: A::B::C}\nResources:\n';
    const marked =
      head + resources.join(pick(['\n', '\n\n# next\n'])) + pick(['\n', '\nOutputs: {}']);
    const [before, after] = split(marked.replaceAll('\n', pick(['\n', '\r\n', '\r'])));
    assert.deepEqual(await patch(before), { text: after, keys: [] }, `SEED=${seed}`);
    assert.equal((await patch(after)).text, after, `SEED=${seed}`);
  }
});

test('keeps the layout of JSON', async () => {
  for (const marked of [
    '{"Resources":{"A":{"Type":"A::B::C",«→"DeletionPolicy": "Retain", "UpdateReplacePolicy": "Retain", »"Properties":{"N":1.50}}}}',
    '{\n\t"Resources": {\n\t\t"A": {\n\t\t\t"Type": "A::B::C",\n\t\t\t«→"UpdateReplacePolicy": "Retain",\n\t\t\t»"DeletionPolicy": «{ "Ref": "P" }→"Retain"»\n\t\t}\n\t}\n}',
  ]) {
    const [before, after] = split(marked);
    assert.deepEqual(await patch(before), { text: after, keys: [] });
  }
});

test('patches the last of duplicate resources, which is the one that counts', async () => {
  const { text } = await patch('Resources:\n  A: {Type: A::B::C}\n  A: {Type: D::E::F}');
  assert.equal(
    getAtPath(parseTemplate(text, '').body, ['Resources', 'A', 'DeletionPolicy']),
    'Retain',
  );
});

test('blocks if an anchor would carry the change into another section', async () => {
  const { keys } = await patch('Resources:\n  A: &a\n    Type: A::B::C\nMetadata: {Copy: *a}');
  assert.deepEqual(keys, ['not_patchable']);
});

test('blocks for each source of resources that the patch cannot reach', async () => {
  const { keys } = await patch(`
Transform: [AWS::Serverless-2016-10-31, MyMacro]
Resources:
  Fn::Transform: {Name: AWS::Include, Parameters: {Location: more.yml}}
  Plain: {Type: AWS::Serverless::Function}
  Canary: {Type: AWS::Serverless::Function, Properties: {DeploymentPreference: {Type: AllAtOnce}}}
  Kept: {Type: AWS::Serverless::LayerVersion, Properties: {RetentionPolicy: Retain}}
  Layer: {Type: AWS::Serverless::LayerVersion, Properties: {RetentionPolicy: Delete}}
  App: {Type: AWS::Serverless::Application, Properties: {Location: {ApplicationId: x}}}`);
  assert.deepEqual(keys, [...Array(4).fill('generated_resources'), 'nested_template']);
});
