import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../support/root.ts';

const TEXT = String.raw`(title|hint|summary|assumption|([fF]ix|choice)\??\.reason)`;
const READS = [
  new RegExp(
    String.raw`\b${TEXT}\??\.(includes|startsWith|endsWith|match|matchAll|search|split)\(`,
  ),
  new RegExp(String.raw`\.(test|exec|includes)\(([\w?]+\.)*${TEXT}\b`),
  new RegExp(String.raw`(?<!typeof \S*)\b${TEXT} [!=]== ['"\x60](?!['"\x60])`),
];

/** The files that may search such a text, and why. */
const EXCEPTIONS: Record<string, string> = {
  'analysis/evidence/cli-table.ts': 'the title of a table that the AWS CLI prints',
  'cdk/violations.ts': 'adds a remark to a hint that names an option',
  'deploy/pipeline/failure-locations.ts': "the catalog's kind of title",
  'input/language/placeholders/alternatives.ts': "a parameter's name",
  'input/language/placeholders/ids.ts': "a parameter's name",
  'output/render/brief/findings.ts': 'omits text that is already printed',
  'output/render/finding-text.ts': 'omits text that is already printed',
  'output/render/fragment-text.ts': 'omits text that is already printed',
};

const readsWording = (text: string) => READS.some((pattern) => pattern.test(text));

test('no decision depends on the words of a title, a hint or a summary', () => {
  const source = join(ROOT, 'src');
  const readers = readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter(
      (name) => name.endsWith('.ts') && readsWording(readFileSync(join(source, name), 'utf8')),
    )
    .map((name) => name.replaceAll('\\', '/'));
  assert.deepEqual(
    readers.filter((name) => !Object.hasOwn(EXCEPTIONS, name)),
    [],
    'Give the finding a field, and test that instead',
  );
});

test('each way to search such a text is recognized', () => {
  const lines = [
    "hint?.includes('a')",
    '/a/.test(one.title)',
    "title === 'a'",
    'fix?.reason.split(A)',
  ];
  assert.deepEqual(lines.filter(readsWording), lines);
});
