// @slow
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { commitProject, git } from '../../integration/check/sample-repository.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { assertGoldenFile } from '../../support/golden.ts';
import { ROOT } from '../../support/root.ts';
import { findCodeBlocks, findLinks, listUserPages, type Page, replaceBlock } from './pages.ts';

const SAMPLE = 'templates/tutorial';

interface Session {
  readonly folder: string;
  readonly usesSample: boolean;
  code: number | null;
}

// A page's `console` blocks must match what the commands print. The page is its own golden file,
// which UPDATE_GOLDEN=1 rewrites. Its blocks run in order in one directory. That is a repository of
// the sample project if the page links to it, and otherwise contains `templates/`.
for (const page of listUserPages().filter((one) => one.text.includes('```console\n'))) {
  test(`${page.path} shows what the commands print`, (t) => {
    const folder = createTempDir(t);
    const usesSample = findLinks(page).some(({ path }) => path === SAMPLE);
    if (usesSample) {
      cpSync(join(ROOT, SAMPLE), folder, { recursive: true });
      git(commitProject(folder), 'branch', '-M', 'main');
    } else cpSync(join(ROOT, 'templates'), join(folder, 'templates'), { recursive: true });
    const printed = runPage(page, { folder, usesSample, code: 0 });
    assertGoldenFile(join(ROOT, page.path), page.text, printed);
  });
}

function runPage(page: Page, session: Session): string {
  let { text } = page;
  for (const block of findCodeBlocks(page)) {
    const { language, body } = block;
    if (language === 'console') {
      const from = block.from + text.length - page.text.length;
      text = replaceBlock(text, { ...block, from }, runBlock(body, session));
    }
    if (language === 'diff' && session.usesSample) applyEdit(join(session.folder, 'web.yml'), body);
  }
  return text;
}

/** Replaces the removed lines of a diff with its added lines. */
function applyEdit(file: string, diff: string): void {
  const before = diff.replace(/^\+.*\n|^./gm, '');
  const after = diff.replace(/^-.*\n|^./gm, '');
  const parts = readFileSync(file, 'utf8').split(before);
  assert.equal(parts.length, 2, `The sample must contain this text once: ${before}`);
  writeFileSync(file, parts.join(after));
}

/**
 * A line that begins with `$ ` is a command, and a trailing `\` continues it. The rest is output,
 * in which one line with only `…` can stand for any lines.
 */
function runBlock(body: string, session: Session): string {
  const typed = [...body.matchAll(/^\$ (?:.*\\\n)*.*\n/gm)].map(([line]) => line);
  const printed = typed.map((line) => line + runCommand(line.slice(2), session)).join('');
  const [start = '', end] = body.split(/^ *…\n/m);
  return end !== undefined && printed.startsWith(start) && printed.endsWith(end) ? body : printed;
}

function runCommand(typed: string, session: Session): string {
  const line = typed.replaceAll('\\\n', ' ').trim();
  if (line === 'echo $?') return `${session.code}\n`;
  const quiet = line.endsWith(' 2>/dev/null');
  const words = line.replace(/ 2>\/dev\/null$/, '').matchAll(/"([^"]*)"|\S+/g);
  const [program, ...args] = [...words].map(([word, quoted]) => quoted ?? word);
  if (program === 'git') {
    git(session.folder, ...args);
    return '';
  }
  assert.equal(program, 'overcast-cfn', `A console block runs another program: ${line}`);
  const { code, stdout, stderr } = overcast(args, session.folder);
  session.code = code;
  return (quiet ? '' : stderr) + stdout;
}
