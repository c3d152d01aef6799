import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Document, isMap } from 'yaml';
import { UserError } from '../../src/base/common/index.ts';
import { validate } from '../../src/index.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import { ROOT } from '../support/root.ts';
import { damagedText, plainBody, templateBody } from '../support/template-arbitraries.ts';

/**
 * Any template must parse as written and produce a verdict or a UserError. The cases are random
 * bodies, arbitrarily nested intrinsic functions, and corrupted text. A failure prints its seed,
 * its path and the smallest case. `npm run seeds` runs ten times as many.
 */
const RUNS = Number(process.env['SEEDS'] ?? 200);
const OPTIONS = { numRuns: RUNS, seed: Number(process.env['SEED'] ?? 1) };

const SAMPLES = readdirSync(join(ROOT, 'templates'))
  .filter((name) => name.endsWith('.yml'))
  .map((name) => readFileSync(join(ROOT, 'templates', name), 'utf8'));

test('a template round-trips through JSON and YAML', async () => {
  const styles = fc.record({
    lineWidth: fc.constantFrom(0, 30, 80),
    singleQuote: fc.constantFrom(true, false, null),
  });
  await fc.assert(
    fc.property(plainBody, fc.boolean(), styles, (body, flow, style) => {
      const json = JSON.stringify({ Body: body }, null, 2);
      assert.deepEqual(parseTemplate(json, 't.json').body, JSON.parse(json));
      const document = new Document(
        { Body: body },
        { version: '1.1', aliasDuplicateObjects: false },
      );
      const inner = document.get('Body', true);
      if (isMap(inner)) inner.flow = flow;
      assert.deepEqual(parseTemplate(document.toString(style), 't.yml').body, JSON.parse(json));
    }),
    OPTIONS,
  );
});

test('validation terminates for arbitrarily nested intrinsic functions', async () => {
  await fc.assert(
    fc.property(templateBody, (body) => assertResultOrUserError(JSON.stringify(body))),
    OPTIONS,
  );
});

test('a corrupted template gives a result or a UserError', async () => {
  await fc.assert(fc.property(damagedText(SAMPLES), assertResultOrUserError), OPTIONS);
});

/** Validates a template, and fails if it throws anything other than a UserError. */
async function assertResultOrUserError(standardInput: string): Promise<void> {
  try {
    const { result } = await validate({ target: '-', standardInput, invent: true });
    assert(result.stacks.length > 0);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
  }
}
