import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layOutCode } from '../../../../src/output/render/code-layout.ts';
import { createPathShortener } from '../../../../src/output/render/constructs.ts';
import { COLUMNS, renderListing } from '../../../../src/output/render/index.ts';

test('breaks a long call at its brackets, but not inside a string', () => {
  const code = "group.configure({ path: '/a, (b', limits: [1, 2], interval: seconds(10) });";
  assert.deepEqual(layOutCode(code, code.length), [code]);
  assert.deepEqual(layOutCode(code, 30), [
    'group.configure({',
    "  path: '/a, (b',",
    '  limits: [1, 2],',
    '  interval: seconds(10),',
    '});',
  ]);
  assert.deepEqual(layOutCode('role.add(Policy.named("ReadOnly"))', 30), [
    'role.add(',
    '  Policy.named("ReadOnly")',
    ')',
  ]);
});

test("removes a stack's own path only from its constructs", () => {
  const shorten = createPathShortener('Prod-Web', ['Prod/Web/Api/Service', null]);
  assert.equal(
    shorten('Prod/Web/Api/Service reads Prod/Web/ApiKey, s3://Prod/Web/Api and Prod/Data/Api.'),
    'Api/Service reads Prod/Web/ApiKey, s3://Prod/Web/Api and Prod/Data/Api.',
  );
  assert.equal(createPathShortener('shop-live', ['Shop/Db'])('Open Shop/Db.'), 'Open Db.');
});

test('lists an item on several lines only if the table is wider than the terminal', () => {
  const service = {
    serviceName: 'n'.repeat(60),
    status: 'ACTIVE',
    desiredCount: 2,
    runningCount: 1,
  };
  const render = (width?: number) => renderListing([service], COLUMNS.services, 0, width);
  assert.match(render(), /^serviceName +status +desiredCount +runningCount\n/);
  assert.equal(render(80), `${'n'.repeat(60)}  ACTIVE\n  desiredCount: 2  runningCount: 1\n`);
});
