// @slow

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { listCatalogSamples } from '../../../support/catalog-messages.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';
import { listSeeds, SEEDS } from '../../../support/seeds.ts';

const PREFIXES = [
  '',
  '      ',
  '\t',
  '> ',
  '  │ ',
  '2026-01-05T10:00:00.1234567Z ',
  'web-1  | ',
  'copilot/ink/0a1b2c3d ',
  'Jan  5 10:00:00 host ink[7]: ',
  'deploy\tRun\t2026-01-05T10:00:00Z ',
  '[10:00:00] ',
];

async function findCause(standardInput: string) {
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  const { code, hint = '' } = result.diagnosis.find(({ severity }) => severity === 'error') ?? {};
  // A break inside a name can change how it is quoted.
  return `${code} ${hint.replace(/\s/g, '')}`;
}

test('each message of the catalog has one cause with any line breaks, indentation and log prefixes', async () => {
  const entries = listCatalogSamples().map(({ frame, samples }) =>
    samples.map((text) => frame.replace('%', () => text)),
  );
  const failures: string[] = [];
  for (const seed of listSeeds(Math.ceil((entries.length * SEEDS) / 200))) {
    const random = seedRandom(`catalog-${seed}`);
    const pick = (list: readonly string[] = []) => list[nextInt(random, list.length)] ?? '';
    const message = pick(entries[seed % entries.length]);
    const prefix = pick(PREFIXES);
    const lines: string[] = [];
    for (let at = 0; at < message.length; at += lines.at(-1)?.length ?? 0) {
      let end = at + 1 + nextInt(random, Math.min(60, message.length));
      // A line that ends inside a number is a complete message with another number.
      while (/^\d\d/.test(message.slice(end - 1))) end += 1;
      lines.push(message.slice(at, end));
    }
    const text = lines
      .filter((line) => line.trim())
      .map((line) => prefix + pick(['', '  ', '    ']) + line.trim())
      .join(pick(['\n', '\r\n']));
    const [expected, actual] = [await findCause(message), await findCause(text)];
    if (actual !== expected)
      failures.push(
        `SEED=${seed} ${JSON.stringify(text)}: ${actual.slice(0, 40)}, not ${expected.slice(0, 40)}`,
      );
  }
  assert.equal(failures.length, 0, failures.join('\n'));
});
