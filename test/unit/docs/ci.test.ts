import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { ROOT } from '../../support/root.ts';
import { runMain } from '../cli/fakes.ts';
import { readPage, splitSections } from './pages.ts';

const PAGES = [
  'guides/ci',
  'guides/deploy',
  'reference/github-action',
  'reference/result-document',
].map((name) => readPage(`docs/${name}.md`));
const PAGE = { ...PAGES[0], text: PAGES.map(({ text }) => text).join('\n') };

test('the CLI accepts the commands in the manual', async () => {
  const commands = [...PAGE.text.matchAll(/(?:^\| `|\.bin\/)overcast-cfn ([^`\n]+)/gm)];
  assert.equal(commands.length, 6);
  for (const [, line = ''] of commands) await runCommandLine(line);
});

test('the manual lists the inputs and outputs of the action', () => {
  const { inputs, outputs } = parse(readFileSync(join(ROOT, 'action.yml'), 'utf8'));
  assert.deepEqual(listRowNames('Inputs and outputs'), [inputs, outputs].flatMap(Object.keys));
});

test('every report format in the manual exists', async () => {
  const reports = listRowNames('Reports');
  assert.equal(reports.length, 6);
  for (const report of reports) await runCommandLine(`validate stack.yml --report ${report}`);
});

function listRowNames(section: string): readonly string[] {
  const text = splitSections(PAGE, 2).get(section) ?? '';
  return [...text.matchAll(/^\| `([^`]+)` /gm)].map(([, name = '']) => name);
}

/** Runs a command line against fake commands, with its files in a temporary directory. */
async function runCommandLine(line: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'overcast-cfn-'));
  try {
    const words = line
      .split(' ')
      .map((word) => word.replace(/=(\w+\.\w+)/, (_, name) => `=${join(folder, name)}`));
    const { exitCode, stderr } = await runMain(words);
    assert.deepEqual([exitCode, stderr], [0, ''], line);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
