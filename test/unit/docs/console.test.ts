// @slow
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { git } from '../../integration/check/sample-repository.ts';
import { overcast } from '../../support/command.ts';
import { assertGoldenFile } from '../../support/golden.ts';
import { GUIDE_TESTS, matchesShown, splitCommand } from '../../support/guides.ts';
import { ROOT } from '../../support/root.ts';
import { createSample, runWithAccount, type Sample } from './console-samples.ts';
import { findCodeBlocks, listUserPages, type Page, readPage, replaceBlock } from './pages.ts';

interface Session extends Sample {
  readonly t: TestContext;
  code: number | null;
}

// A page's `console` blocks must match what the commands print. The page is its own golden file,
// which UPDATE_GOLDEN=1 rewrites. Its blocks run in order in one directory.
for (const page of listUserPages().filter((one) => one.text.includes('```console\n'))) {
  if (Object.keys(GUIDE_TESTS).some((name) => page.path === `docs/guides/${name}.md`)) continue;
  test(`${page.path} shows what the commands print`, async (t) => {
    const printed = await runPage(page, { ...createSample(t, page), t, code: 0 });
    assertGoldenFile(join(ROOT, page.path), page.text, printed);
  });
}

async function runPage(page: Page, session: Session): Promise<string> {
  let { text } = page;
  for (const block of findCodeBlocks(page)) {
    const { language, body } = block;
    if (language === 'console') {
      const from = block.from + text.length - page.text.length;
      text = replaceBlock(text, { ...block, from }, await runBlock(body, session));
    }
    if (language === 'yaml' && body.startsWith('Transform:'))
      writeFileSync(join(session.folder, 'template.yaml'), body);
    if (language === 'diff') session.edit?.(body);
    if (language === 'yaml' && body.includes('scenario.schema.json'))
      writeFileSync(join(session.folder, 'scenario.yml'), body);
  }
  return text;
}

/** A line that begins with `$ ` is a command, and a trailing `\` continues it. The rest is output. */
async function runBlock(body: string, session: Session): Promise<string> {
  const typed = [...body.matchAll(/^\$ (?:.*\\\n)*.*\n/gm)].map(([line]) => line);
  let printed = '';
  for (const line of typed) printed += line + (await runCommand(line.slice(2), session));
  return matchesShown(body, printed) ? body : printed;
}

async function runCommand(typed: string, session: Session): Promise<string> {
  const line = typed.replaceAll('\\\n', ' ').trim();
  if (line === 'echo $?') return `${session.code}\n`;
  const quiet = line.endsWith(' 2>/dev/null');
  const [program, ...args] = splitCommand(line.replace(/^npx --no -- | 2>\/dev\/null$/g, ''));
  if (program === 'git') {
    git(session.folder, ...args);
    return '';
  }
  assert.equal(program, 'overcast-cfn', `A console block runs another program: ${line}`);
  const { code, stdout, stderr } = args.includes('--from-aws')
    ? await runWithAccount(session.t, args, session.folder)
    : overcast(args, session.folder);
  session.code = code;
  return (quiet ? '' : stderr) + stdout;
}

test('the README shows what its first command prints', () => {
  const [command, shown] = findCodeBlocks(readPage('README.md'));
  const args = splitCommand(command.body.split('overcast-cfn.js ')[1]);
  const { stdout } = overcast([...args, '--ephemeral'], ROOT);
  assert.ok(matchesShown(shown.body, stdout), stdout);
});
