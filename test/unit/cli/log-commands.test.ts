import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import fc from 'fast-check';
import { escapeLogCommands } from '../../../src/base/common/index.ts';
import { main } from '../../../src/cli/main.ts';
import { ROOT } from '../../support/root.ts';
import { createStackFolder } from '../../support/stack-folder.ts';
import { fakeTerminal } from './fakes.ts';

/** Finds the lines that a runner would parse as commands, whichever separators it honors. */
function findCommands(log: string): readonly string[] {
  return log
    .replaceAll('\u200b', '')
    .split(/[\n\r\v\f\u0085\u2028\u2029]/)
    .filter((line) => /^\s*::.*::|##(vso)?\[/.test(line) || line.includes('\x1b[0K'));
}

const SEPARATORS = ['\n', '\r', '\r\n', '\v', '\f', '\u0085', '\u2028', '\u2029', '\x1b[0K'];
const PIECES = [...SEPARATORS, '::', ':', '#', '##', '[', 'vso', 'error', ' ', '\u200b', '\\', '"'];

test('no text contains a CI command once it is escaped, and JSON keeps its value', () => {
  const texts = fc.array(fc.constantFrom(...PIECES), { maxLength: 12 }).map((all) => all.join(''));
  fc.assert(
    fc.property(texts, (text) => {
      assert.deepEqual(findCommands(escapeLogCommands(text)), []);
      assert.deepEqual(findCommands(escapeLogCommands(text, 'markup')), []);
      assert.equal(JSON.parse(escapeLogCommands(JSON.stringify(text))), text);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

test('resource types, IPv6 ranges, headings and colors are not escaped', () => {
  const text = 'AWS::ECS::Service\n  ::/0 is open\n## [title]\n\x1b[31mred\x1b[39m\tend\n';
  assert.equal(escapeLogCommands(text), text);
});

test('container output cannot forge a command in the log or in a report', async (t) => {
  const { folder, write } = createStackFolder(t);
  const output = [
    ...SEPARATORS.map((separator) => `loading${separator}::notice::forged`),
    'fatal: ##[error]forged ##vso[task.complete]forged\r::notice::last',
  ];
  const scenario = write('scenario.json', {
    images: { '*': { exits: { after: '2s', code: 1 }, output } },
  });
  const formats = ['markdown', 'html', 'junit', 'sarif', 'json'];
  const terminal = fakeTerminal();
  await main(
    [
      ...['deploy', join(ROOT, 'templates/crash-loop.yml'), '--scenario', scenario, '--verbose'],
      ...['--state-dir', join(folder, 'state'), '--runtime', 'simulation', '--report', 'github'],
      ...formats.map((format) => `${format}=${join(folder, format)}`),
    ],
    terminal,
  );
  const { stdout, stderr } = terminal.written;
  for (const text of [stdout, ...formats.map((name) => readFileSync(join(folder, name), 'utf8'))]) {
    assert.match(text, /fatal: ##.*error]forged/);
    assert.deepEqual(findCommands(text), []);
  }
  for (const line of stdout.split('\n').filter((entry) => entry.includes('notice::'))) {
    assert.match(line, /^ +(Container output at|app \|) /);
  }
  const commands = findCommands(stderr);
  assert.notEqual(commands.length, 0);
  for (const line of commands) assert.match(line, /^::\w+ file=[^#]*(##[^[]*)?$/);
});
