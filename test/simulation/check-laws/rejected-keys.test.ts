import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getFault, set } from '../../support/generated-application.ts';
import {
  checkProject,
  generateProject,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';

const NESTED = { link: 'nesting', cuts: ['access', 'service'] } as const;

const KEY_FAULTS: readonly (readonly [string, string | RegExp, string])[] = [
  ['an unknown section', '{', '{ "Owner": "shop",'],
  ['a wrong format version', '{', '{ "AWSTemplateFormatVersion": "2020-01-01",'],
  ['a misspelled section', '{', '{ "Mapings": { "A": { "B": { "C": "d" } } },'],
  [
    'a misspelled parameter key',
    '{',
    '{ "Parameters": { "A": { "Type": "String", "Defalt": "a" } },',
  ],
  ['an unknown resource attribute', /"AWS::CloudFormation::Stack",/g, '$& "Retries": 2,'],
];

for (const [name, from, to] of KEY_FAULTS) {
  test(`${name} does not hide a missing route`, (t) => {
    const files = generateProject({
      name: 'shop',
      layout: NESTED,
      edits: [getFault('no route').apply],
    });
    const root = String(files['shop/root.json']).replace(from, to);
    const { result } = checkProject(t, { ...files, 'shop/root.json': root });
    assert.deepEqual(listNewCodes(result), ['TASK-CANNOT-REACH', 'TEMPLATE-REFUSED']);
  });
}

test('what follows from a wrongly indented property is not reported', (t) => {
  const files = generateProject({
    name: 'shop',
    layout: ONE_TEMPLATE,
    edits: [set({ 'Task/Cpu': undefined })],
  });
  const moved = Object.entries(files).map(([path, text]) => [
    path,
    String(text).replace('"AWS::ECS::TaskDefinition",', '$& "Cpu": "256",'),
  ]);
  assert.deepEqual(listNewCodes(checkProject(t, Object.fromEntries(moved)).result), [
    'TEMPLATE-REFUSED',
  ]);
});
