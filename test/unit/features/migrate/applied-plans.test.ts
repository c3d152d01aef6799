import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import {
  checkPlan,
  listGates,
  parsePlan,
  scopeGate,
} from '../../../../src/features/migrate/index.ts';
import { ROOT } from '../../../support/root.ts';

const RUNS = {
  weighted: ['convert', 'convert-rollback', 'taskdef-off', 'rollback-rebuild'],
  switch: ['adopt-validation', 'switch', 'switch-rollback'],
  'new-host': ['prepare', 'rebuild', 'new-host', 'rollback-rebuild'],
};

for (const [name, phases] of Object.entries(RUNS)) {
  test(`the applied plans of the ${name} run pass only their own gates`, () => {
    const bytes = readFileSync(join(ROOT, `test/fixtures/plans/${name}.json.br`));
    const { migration, staged, plans } = JSON.parse(`${brotliDecompressSync(bytes)}`);
    const gates = listGates(migration, staged);
    for (const id of phases) {
      const plan = parsePlan(JSON.stringify(plans[id]), id);
      const passed = phases.filter(
        (other) =>
          checkPlan(plan, scopeGate(other, gates[other] ?? assert.fail(other))).length === 0,
      );
      assert.deepEqual(passed, [id]);
    }
  });
}
