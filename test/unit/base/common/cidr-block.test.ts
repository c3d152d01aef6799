import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined, containsBlock, parseCidrBlock } from '../../../../src/base/common/index.ts';

const rows: readonly (readonly [outer: string, inner: string, contains: boolean])[] = [
  ['0.0.0.0/0', '10.0.0.0/16', true],
  ['10.0.0.0/16', '10.0.255.0/24', true],
  ['10.0.0.0/16', '10.0.0.0/16', true],
  ['10.0.0.0/16', '10.1.0.0/24', false],
  ['10.0.0.0/24', '10.0.0.0/16', false],
  ['10.0.0.7/24', '10.0.0.128/32', true], // Host bits are ignored.
  ['::/0', '10.0.0.0/16', false],
  ['2001:db8::/32', '2001:db8:1:2::/64', true],
];

for (const [outer, inner, contains] of rows) {
  test(`${outer} ${contains ? 'has' : 'lacks'} the addresses of ${inner}`, () => {
    const [outerBlock, innerBlock] = [outer, inner].map((text) =>
      assertDefined(parseCidrBlock(text), text),
    );
    assert.equal(
      containsBlock(assertDefined(outerBlock, outer), assertDefined(innerBlock, inner)),
      contains,
    );
  });
}

test('rejects invalid CIDR blocks', () => {
  for (const text of ['10.0.0.0', '10.0.0/16', '10.0.0.256/32', '10.0.0.0/33', '1::2::3/64', '']) {
    assert.equal(parseCidrBlock(text), undefined, text);
  }
});
