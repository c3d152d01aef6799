// @slow
import assert from 'node:assert/strict';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResponses } from '../../../../src/analysis/evidence/index.ts';
import { MAX_INPUT_BYTES } from '../../../../src/base/common/index.ts';
import { parseEvidence, readEvidenceFiles } from '../../../../src/deploy/targets/evidence-files.ts';
import { createTempDir } from '../../../support/command.ts';
import { supports } from '../../../support/platform.ts';

function writeSparseFile(file: string, bytes: number) {
  writeFileSync(file, '');
  truncateSync(file, bytes);
  return file;
}

test('a file over the input limit is refused before any file is parsed', (t) => {
  const directory = createTempDir(t);
  const empty = writeSparseFile(join(directory, 'empty.json'), 0);
  const large = writeSparseFile(join(directory, 'large.json'), MAX_INPUT_BYTES + 1);
  assert.throws(
    () => readEvidenceFiles({ evidence: [empty, large] }),
    /large\.json exceeds the input limit of 32 MB/,
  );
});

test('the limit applies to the files of a directory and standard input together', (t) => {
  const directory = createTempDir(t);
  for (const name of ['a.json', 'b.json'])
    writeSparseFile(join(directory, name), MAX_INPUT_BYTES / 2);
  assert.throws(
    () => readEvidenceFiles({ evidence: [directory, '-'], standardInput: '{}' }),
    /exceeds the input limit/,
  );
});

if (supports('specialFiles')) {
  test('reading stops at the limit if a file has no size', () => {
    assert.throws(() => readEvidenceFiles({ evidence: ['/dev/zero'] }), /exceeds the input limit/);
  });
}

test('large YAML is read, and an error in it has a line number', () => {
  const lines = Array.from(
    { length: 8_000 },
    (_, at) => `- timestamp: ${at + 1}\n  message: turn ${at}`,
  );
  const parsed = parseEvidence(['events:', ...lines].join('\n'));
  assert('documents' in parsed);
  assert.equal(readResponses(parsed.documents).logs.at(-1)?.['message'], 'turn 7999');
  const broken = parseEvidence(['events:', ...lines, '- *missing'].join('\n'));
  assert.match(JSON.stringify(broken), /malformed YAML at line 16002/);
});

test('a row of --output text is read although one of its cells is very long', () => {
  const parsed = parseEvidence(
    `STACKEVENTS\tevent\tQueue\t{${'a '.repeat(50_000)}}\tCREATE_FAILED\tNo access`,
  );
  assert('documents' in parsed);
  assert.equal(readResponses(parsed.documents).stackEvents[0]?.['ResourceStatus'], 'CREATE_FAILED');
});
