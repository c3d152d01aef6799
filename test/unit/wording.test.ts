import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { joinQuotedValues } from '../../src/base/findings/index.ts';
import { ReadError } from '../../src/base/sdk/index.ts';
import { measureMention } from '../../src/features/check/explain/causes/search.ts';
import { supportByName } from '../../src/features/explain/files/named-faults.ts';
import { toFindingResult } from '../../src/output/result/index.ts';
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
  /\b(title|hint) [!=]== (\w+\.)?(title|hint|[A-Z_]+)\b/,
  // A message becomes an index, or is joined with the evidence.
  /\?\.\[(\w+\.)?title\]|\[(\w+\.)?title, (hint, )?\.\.\.(\w+\.)?evidence/,
  /\b(notes|gaps|assumptions|reasons)\.\w+\(\s*\((\w+)\) =>\s*[!(]*(\2\.startsWith\(|\/.*\/\.test\(\2\))/,
];

/** The files that may search such a text, and why. */
const EXCEPTIONS: Record<string, string> = {
  'rules/task-lacks/failure/preconditions.ts': 'merges duplicates',
  'analysis/evidence/cli-table.ts': 'the title of a table that the AWS CLI prints',
  'base/common/help.ts': 'chooses between a space and a line break',
  'base/findings/texts.ts': "the catalog's kind of title",
  'cdk/violations.ts': 'adds a remark to a hint that names an option',
  'cli/lsp/code-actions.ts': 'drops duplicates',
  'cli/run-stacks.ts': "CloudFormation's message",
  'deploy/outcomes/deduplicate.ts': 'merges duplicates',
  'deploy/pipeline/failure-locations.ts': "the catalog's kind of title",
  'deploy/pipeline/shared-causes.ts': 'merges duplicates',
  'deploy/prediction/late-check-failures.ts': 'the stop reasons of ECS',
  'features/check/conclude/merge-reports.ts': 'drops duplicates',
  'features/explain/last-lines.ts': 'omits text that is already printed',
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
    'one.title !== title',
    'hint === ROWS_HINT',
    'rejections?.[title]',
    '[finding.title, ...finding.evidence.map(toText)]',
    'notes.flatMap((note) => (note.startsWith(QUOTE)',
    'reasons.filter((reason) => !/^a: /.test(reason))',
  ];
  assert.deepEqual(lines.filter(readsWording), lines);
});

test('a failed read starts with the words by which saved evidence records it', () => {
  const error = new ReadError('cloudtrail:LookupEvents', new Error('denied'));
  assert.match(error.describe('failed calls'), /^Cannot read /);
});

test('no rewording of a finding changes the lines and edits that it is connected with', async () => {
  const lines = ['sh: 1: serve.sh: not found', 'sh: 1: psql: not found'];
  const edits = ['serve.sh', 'psql'].map((word) => ({ before: word, after: '' }));
  const decide = (wording) => {
    const fault = {
      code: 'PROGRAM-MISSING',
      severity: 'warning',
      stackName: 'shop',
      logicalId: 'Web',
      where: null,
      evidence: [],
      key: '/app/serve.sh',
      symptom: { names: ['/app/serve.sh'] },
      ...wording,
    };
    return {
      named: lines.map((line) => !!supportByName({ fault }, [line], { template: { body: {} } })),
      shares: edits.map((edit) => measureMention(edit, toFindingResult(fault))),
      quoted: ['serve.sh', 'psql'].map((word) => joinQuotedValues(fault).includes(word)),
    };
  };
  const words = fc.constantFrom('psql', 'serve.sh', '/app/other.sh', 'is', 'missing');
  const text = fc.array(words).map((parts) => parts.join(' '));
  await fc.assert(
    fc.property(fc.record({ title: text, hint: text }), (wording) =>
      assert.deepEqual(decide(wording), {
        named: [true, false],
        shares: [1, 0],
        quoted: [true, false],
      }),
    ),
    { seed: 1 },
  );
});
