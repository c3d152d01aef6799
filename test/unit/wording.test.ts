import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ReadError } from '../../src/base/sdk/index.ts';
import { ROOT } from '../support/root.ts';

const TEXT = String.raw`(title|hint|summary|assumption|([fF]ix|choice)\??\.reason)`;
const READS = [
  new RegExp(
    String.raw`\b${TEXT}\??\.(includes|startsWith|endsWith|match|matchAll|search|split)\(`,
  ),
  new RegExp(String.raw`\b${TEXT}( \?\? '')?\)?\??\.(toLowerCase\(\)\.includes|matchAll)\(`),
  new RegExp(String.raw`\.(test|exec|includes)\(([\w?]+\.)*${TEXT}\b`),
  new RegExp(String.raw`(?<!typeof \S*)\b${TEXT} [!=]== ['"\x60](?!['"\x60])`),
  // Two messages are compared, or one is part of a key.
  /\.(title|hint|summary) [!=]== [\w.?]+\.\1\b|\b(fault|before|a)\.text [!=]== (fault|now|b)\.text/,
  /JSON\.stringify\(\[[^\]]*\b(title|hint)\b/,
  /\b(notes|gaps|assumptions|reasons)\.\w+\(\s*\((\w+)\) =>\s*[!(]*(\2\.startsWith\(|\/.*\/\.test\(\2\))/,
];

/** The files that may search such a text, and why. */
const EXCEPTIONS: Record<string, string> = {
  'rules/task-lacks/failure/preconditions.ts': 'merges duplicates',
  'analysis/evidence/cli-table.ts': 'the title of a table that the AWS CLI prints',
  'base/findings/texts.ts': "the catalog's kind of title",
  'cdk/violations.ts': 'adds a remark to a hint that names an option',
  'cli/lsp/code-actions.ts': 'drops duplicates',
  'cli/run-stacks.ts': "CloudFormation's message",
  'deploy/pipeline/failure-locations.ts': "the catalog's kind of title",
  'deploy/prediction/late-check-failures.ts': 'the stop reasons of ECS',
  'features/check/conclude/merge-reports.ts': 'drops duplicates',
  'features/check/explain/causes/add-causes.ts': 'duplicates share a search',
  'features/explain/observed-losses.ts': 'merges duplicates',
  'features/explain/trail-evidence.ts': 'the notes in saved evidence',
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
  assert.deepEqual(
    Object.keys(EXCEPTIONS).filter((name) => !readers.includes(name)),
    [],
    'Remove the exception',
  );
});

test('each way to search such a text is recognized', () => {
  const lines = [
    "hint?.includes('a')",
    '/a/.test(one.title)',
    "(fault.hint ?? '').matchAll(A)",
    'fault.hint?.toLowerCase().includes(a)',
    "title === 'a'",
    'fix?.reason.split(A)',
    'one.title === other.title',
    'one.fault.text === fault.text',
    'before.text === now.text',
    'JSON.stringify([code, title])',
    'notes.flatMap((note) => (note.startsWith(QUOTE)',
    'reasons.filter((reason) => !/^a: /.test(reason))',
  ];
  assert.deepEqual(lines.filter(readsWording), lines);
});

test('a failed read starts with the words by which saved evidence records it', () => {
  const error = new ReadError('cloudtrail:LookupEvents', new Error('denied'));
  assert.match(error.describe('failed calls'), /^Cannot read /);
});
