import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled } from '../../../../input/language/compiled.ts';
import { lintWith } from '../../lint-with.ts';

const MESH = `
Resources:
  Topic: { Type: AWS::SNS::Topic }
  Mesh: { Type: AWS::AppMesh::Mesh }
  Router: { Type: AWS::AppMesh::VirtualRouter }
  Ledger: { Type: AWS::QLDB::Ledger }`;

test('a discontinued AWS service is reported once, at its first resource', () => {
  const stack = compiled(MESH);
  const found = lintWith('cloudformation/end-of-support', stack);
  assert.deepEqual(found.map(({ logicalId, where }) => [logicalId, where?.line]).toSorted(), [
    ['Ledger', 6],
    ['Mesh', 4],
  ]);
});
