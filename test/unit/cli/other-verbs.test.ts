import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as exitCodes from '../../../src/cli/exit-codes.ts';
import { translateForeignOptions } from '../../../src/cli/foreign-options.ts';
import { COMMANDS, formatMainHelp } from '../../../src/cli/main-help.ts';
import { describeOtherVerb, JOBS } from '../../../src/cli/other-verbs.ts';
import { overcast } from '../../support/command.ts';
import { ROOT } from '../../support/root.ts';

test("another tool's verb names a command that exists, and is none itself", () => {
  for (const { verbs, command } of JOBS) {
    assert.ok(command.split(' ')[0] in COMMANDS || command === '--version', command);
    for (const [tool, verb] of Object.entries(verbs).flatMap(([name, list]) =>
      list.map((one) => [name, one]),
    )) {
      assert.ok(!(verb in COMMANDS), verb);
      const prefixes =
        tool === 'aws logs' ? [[]] : [[], tool.split(' '), tool.split(' ').slice(-1)];
      for (const prefix of prefixes)
        assert.ok(describeOtherVerb([...prefix, verb])?.includes(`overcast-cfn ${command}"`), verb);
    }
  }
  assert.match(overcast(['compose', 'logs']).stderr, /"overcast-cfn logs"/);
  const { code, stderr } = overcast(['up', '-d']);
  assert.equal(code, 2);
  assert.match(stderr, /unknown command 'up'.*deploy <target> --runtime docker/s);
});

test('the page for users of other tools has the table of the hints', () => {
  const rows = JOBS.map(({ purpose, verbs, command }) => {
    const others = Object.entries(verbs).map(([tool, [first, ...rest]]) =>
      [`${tool} ${first}`, ...rest].map((one) => `\`${one}\``).join(', '),
    );
    return `| ${purpose[0].toUpperCase()}${purpose.slice(1)} | ${others.join('; ')} | \`${command}\` |\n`;
  });
  const file = join(ROOT, 'docs/reference/other-tools.md');
  const page = readFileSync(file, 'utf8');
  const expected = page.replace(/(?<=\| --- \|\n)(?:\|.*\n)*/, rows.join(''));
  if (process.env['UPDATE_GOLDEN']) writeFileSync(file, expected);
  else assert.equal(page, expected);
});

test('the help has every exit code', () => {
  const { EXIT_CODES, getExitCode, ...others } = exitCodes;
  for (const code of [...Object.values(EXIT_CODES), ...Object.values(others)])
    assert.match(formatMainHelp(), new RegExp(`^  ${code} `, 'm'));
});

test('--stack-name names the stack of a deletion, unless a dry run has a target', () => {
  const translate = (line: string) => translateForeignOptions(line.split(' '), () => {}).join(' ');
  assert.equal(translate('delete --stack-name jobs --dry-run'), 'delete jobs --dry-run');
  assert.equal(
    translate('delete --dry-run --stack-name=jobs --output json'),
    'delete --dry-run jobs --output json',
  );
  for (const line of [
    'delete web.yml --stack-name jobs --dry-run',
    'delete --dry-run --stack-name jobs web.yml',
  ])
    assert.equal(translate(line), line);
});
