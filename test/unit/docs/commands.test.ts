import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { overcast } from '../../support/command.ts';
import { ROOT } from '../../support/root.ts';
import {
  findAnchors,
  findCode,
  findLinks,
  listPages,
  listUserPages,
  type Page,
  readPage,
} from './pages.ts';

const MAIN_HELP = overcast(['--help']).stdout;
const COMMANDS = [...MAIN_HELP.matchAll(/^ {2}([a-z-]+) .*$/gm)].map(([, name = '']) => name);
const MIGRATE_HELP = overcast(['migrate', '--help']).stdout;
const SUBCOMMANDS = [...MIGRATE_HELP.matchAll(/^ {2}([a-z-]+) \[options\]/gm)].map(
  ([, name]) => `migrate ${name}`,
);
const HELPS = [...COMMANDS, ...SUBCOMMANDS].map(
  (command) => overcast([...command.split(' '), '--help']).stdout,
);
const OPTIONS = new Set(
  [MAIN_HELP, ...HELPS].flatMap((help) =>
    [...help.matchAll(/^ {2}(?:-\w, )?(--[a-z-]+)/gm)].map(([, option = '']) => option),
  ),
);

test('the help names the commands', () => {
  for (const command of ['deploy', 'validate', 'services', 'doctor']) {
    assert(COMMANDS.includes(command), command);
  }
  assert(OPTIONS.has('--stack-name') && OPTIONS.has('--retain-resources'));
});

for (const page of listUserPages()) {
  test(`${page.path} names commands and options that exist`, () => {
    const commands = ownCode(page).flatMap((code) =>
      [...code.matchAll(/overcast-cfn(?:\.js)? ([a-z][a-z-]*)/g)].map(([, name = '']) => name),
    );
    const options = ownCode(page).flatMap((code) => code.match(/(?<![\w-])--[a-z][a-z-]+/g) ?? []);
    assert.deepEqual(
      commands.filter((name) => !COMMANDS.includes(name)),
      [],
    );
    assert.deepEqual(
      options.filter((option) => !OPTIONS.has(option)),
      [],
    );
  });
}

/** Code without the commands of other programs. */
function ownCode(page: Page): readonly string[] {
  return findCode({ ...page, text: page.text.replace(/\/cfn-signal (.*\\\n)*.*/g, '') })
    .flatMap((code) => code.replace(/^diff --git .*|^[-+](?=aws )/gm, '').split(' && '))
    .filter((code) => !/^\s*- git /.test(code))
    .filter(
      (code) =>
        !/^(\$ |eval "\$\()?(p?npm|npx|aws|cdk|code --|sam|git|docker|ecspresso|kubectl|node --) ?/.test(
          code,
        ),
    );
}

for (const page of listPages()) {
  test(`the links of ${page.path} resolve`, () => {
    const broken = findLinks(page).filter(({ path, anchor }) => {
      if (!existsSync(join(ROOT, path))) return true;
      return anchor !== '' && !findAnchors(readPage(path)).includes(anchor);
    });
    assert.deepEqual(broken, []);
  });
}
