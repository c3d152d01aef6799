import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { escapeLogCommands } from '../../../src/base/common/index.ts';
import { main } from '../../../src/cli/main.ts';
import { createPaint } from '../../../src/output/render/paint.ts';
import { supports } from '../../support/platform.ts';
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

test('no text contains a CI command once it is escaped, and JSON keeps its value', async () => {
  const texts = fc.array(fc.constantFrom(...PIECES), { maxLength: 12 }).map((all) => all.join(''));
  await fc.assert(
    fc.property(texts, (text) => {
      assert.deepEqual(findCommands(escapeLogCommands(text)), []);
      assert.deepEqual(findCommands(escapeLogCommands(text, 'markup')), []);
      assert.equal(JSON.parse(escapeLogCommands(JSON.stringify(text))), text);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

test('resource types, IPv6 ranges, headings and tabs are not escaped', () => {
  const text = 'AWS::ECS::Service\n  ::/0 is open\n## [title]\nred\tend\n';
  assert.equal(escapeLogCommands(text), text);
});

test('only our own colors reach the terminal, also if they are nested', () => {
  const { bad, good, strong } = createPaint(1);
  assert.equal(
    escapeLogCommands(`\x1b[31m${strong(bad(`a${good('b')}\x1b[39m`))}`),
    '\\u001b[31m\x1b[1m\x1b[31ma\x1b[32mb\x1b[39m\x1b[31m\\u001b[39m\x1b[39m\x1b[22m',
  );
});

for (const color of ['0', '1']) {
  test(`a file name controls neither the terminal nor a report (FORCE_COLOR=${color})`, async (t) => {
    const { folder } = createStackFolder(t);
    const escapes = supports('anyFileName') ? '\x1b[8m\x1b[32mX\x1b]0;title\x07' : '';
    const file = join(folder, `web${escapes}\x9b2J\u202e.yml`);
    copyFileSync(join(ROOT, 'templates/crash-loop.yml'), file);
    const formats = ['markdown', 'html', 'junit', 'sarif'];
    const terminal = { ...fakeTerminal(), env: { FORCE_COLOR: color } };
    const options = ['--stack-name', 'web', '--ephemeral', '--runtime', 'simulation', '--verbose'];
    const reports = formats.map((format) => `${format}=${join(folder, format)}`);
    await main(['deploy', file, ...options, '--report', 'github', ...reports], terminal);
    await main(['deploy', `${file}.missing`, ...options], terminal);
    const { stdout, stderr } = terminal.written;
    assert.equal(stdout.includes('\x1b[1m'), color === '1');
    const files = formats.map((name) => readFileSync(join(folder, name), 'utf8'));
    const decoded: string[] = [];
    JSON.parse(files.at(-1) ?? '', (_, value) => decoded.push(String(value)));
    for (const text of [stdout, stderr, ...files, ...decoded]) {
      for (const part of ['\x1b[8m', '\x1b[32mX', '\x1b]', '\x07', '\x9b', '\u202e', '&#155;'])
        assert.ok(!text.includes(part), `${JSON.stringify(part)} in ${JSON.stringify(text)}`);
      assert.doesNotMatch(text, /\[\d{4};/);
    }
  });
}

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
