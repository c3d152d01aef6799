import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stringify } from 'yaml';
import {
  getAtPath,
  type JsonValue,
  nextInt,
  type RandomState,
  seedRandom,
} from '../../../../src/base/common/index.ts';
import { editTemplate, parseTemplate, readPatch } from '../../../../src/input/template/index.ts';
import { listSeeds, SEEDS } from '../../../support/seeds.ts';

const pick = <Item>(random: RandomState, items: readonly Item[]) =>
  items[nextInt(random, items.length)] as Item;

function createValue(random: RandomState, depth: number): JsonValue {
  if (depth === 0) return pick<JsonValue>(random, [null, 1, 'text', [], {}]);
  const create = () => createValue(random, nextInt(random, depth));
  return nextInt(random, 2) === 0 ? [create(), create()] : { A: create(), 0: create() };
}

for (const format of ['yaml', 'json']) {
  test(`edit: a random patch is applied or declined, and never throws: ${format}`, async () => {
    const seeds = listSeeds(SEEDS);
    let declined = 0;
    for (const seed of seeds) {
      const random = seedRandom(`patch ${seed}`);
      const body = { Root: createValue(random, 3), Other: 'kept' };
      const text = format === 'json' ? JSON.stringify(body, null, 2) : stringify(body);
      const template = parseTemplate(text, 't');
      const createPath = () =>
        Array.from({ length: nextInt(random, 3) }, () => pick(random, ['/A', '/0', '/-'])).join('');
      const last = createPath().replaceAll('-', '1');
      const patch = [
        { path: `/Root${createPath()}`, value: createValue(random, 2) },
        { path: `/Root${last}`, value: 'last' },
      ];
      const edited = await editTemplate(template, readPatch(template, patch)).catch((error) =>
        assert.fail(`SEED=${seed}: ${error}`),
      );
      if (edited === undefined) {
        declined += 1;
        continue;
      }
      const { Root, Other } = parseTemplate(edited, 't').body;
      const actual = [getAtPath(Root, last.split('/').slice(1)), Other];
      assert.deepEqual(actual, ['last', 'kept'], `SEED=${seed}`);
    }
    assert.ok(declined <= Math.ceil(0.8 * seeds.length), `${declined} patches were declined`);
  });
}
