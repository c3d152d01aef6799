/** Compiles each template twice: as SAM, and as the output of aws-sam-translator. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseTemplate } from '../../src/input/template/index.ts';
import { INVALID_SAM } from '../support/invalid-sam.ts';
import { ROOT } from '../support/root.ts';
import { compiled } from '../unit/input/language/compiled.ts';
import { summarize, translate } from './oracle.ts';

const DIRECTORY = join(ROOT, 'test/fixtures/sam');
const parse = (yaml: string) => parseTemplate(yaml, 't.yml').body;

for (const name of readdirSync(DIRECTORY)) {
  test(`${name} expands as with aws-sam-translator`, () => {
    const yaml = readFileSync(join(DIRECTORY, name), 'utf8');
    const [expected] = translate([parse(yaml)]);
    assert.ok(expected?.template, expected?.error);
    const actual = compiled(yaml);
    assert.equal(actual.preflightFailure, undefined);
    assert.deepEqual(summarize(actual.model), summarize(compiled(expected.template).model));
  });
}

test('invalid templates fail with the message of aws-sam-translator', () => {
  const expected = translate(INVALID_SAM.map(({ yaml }) => parse(yaml)));
  assert.deepEqual(
    INVALID_SAM.map(({ yaml }) => compiled(yaml).preflightFailure),
    expected.map(({ error }) => `Transform AWS::Serverless-2016-10-31 failed with: ${error}`),
  );
});
