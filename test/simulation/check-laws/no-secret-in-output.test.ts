// @slow
// Law: no output has the value of a NoEcho parameter, wherever it is written and whatever is broken.

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import { createRepository } from '../../integration/check/sample-repository.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { buildTemplate, MARK, SOURCES } from '../../support/secret-sources.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

type Files = Record<string, string>;
type Pick = <T>(items: readonly T[]) => T;

const FORMATS = ['json', 'markdown', 'sarif', 'junit', 'html', 'github'];
/** The last is too common to be masked anywhere but in its position. */
const VALUES = [`${MARK}-7`, `a<b&${MARK} c`, `${MARK}-${'x1'.repeat(150)}`, MARK];

const SLIPS: readonly ((line: string) => string)[] = [
  (line) => line.slice(1),
  (line) => line.slice(2),
  (line) => ` ${line}`,
  (line) => `\t${line}`,
  (line) => line.replace(/.$/, ''),
  (line) => line.replace(/: /, ' '),
  (line) => line.replace(/["']/, ''),
  (line) => `${line} }`,
  (line) => `${line}\n${line}`,
  (line) => line.replace('Default', 'Defualt'),
];

/** Breaks a line at or beside the secret. */
function breakFile(text: string, pick: Pick): string {
  const lines = text.split('\n');
  const at = lines.findIndex((line) => line.includes(MARK)) + pick([-1, 0, 0, 0, 1]);
  return lines.map((line, index) => (index === at ? pick(SLIPS)(line) : line)).join('\n');
}

function mapFiles(files: Files, change: (text: string) => string): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [path, change(text)]));
}

function createVersions(sound: Files, pick: Pick): readonly [base: Files, head: Files] {
  const broken = mapFiles(sound, (text) => (text.includes(MARK) ? breakFile(text, pick) : text));
  const resized = mapFiles(sound, (text) => text.replace('512', '513'));
  const unflag = (files: Files) =>
    mapFiles(files, (text) => text.replace(/(NoEcho"?): ?true/, '$1: false'));
  const unmark = (files: Files) => mapFiles(files, (text) => text.replaceAll(MARK, 'other'));
  return pick([
    [sound, broken],
    [sound, broken],
    [broken, resized],
    [sound, resized],
    [sound, unflag(broken)],
    [unflag(sound), broken],
    [sound, unmark(broken)],
    [unmark(sound), broken],
  ] as const);
}

/** Returns the text of both streams and of every report. */
function runCommand(t: TestContext, args: readonly string[], directory: string): Files {
  const folder = createTempDir(t);
  const reports = FORMATS.flatMap((format) => ['--report', `${format}=${join(folder, format)}`]);
  const { code, stdout, stderr } = overcast([...args, ...reports], directory);
  assert.doesNotMatch(stderr, /unknown option|^\s+at .*\.js:\d+/m, `exit code ${code}`);
  const written = FORMATS.filter((format) => existsSync(join(folder, format)));
  const texts = written.map((format) => [format, readFileSync(join(folder, format), 'utf8')]);
  return { stdout, stderr, ...Object.fromEntries(texts) };
}

describe('a marked secret', () => {
  const kinds = Object.entries(SOURCES);
  for (const seed of listSeeds(Math.ceil((SEEDS / 200) * kinds.length))) {
    const [kind, plant] = kinds[seed % kinds.length] ?? assert.fail();
    it(`in ${kind} is in no output (SEED=${seed})`, (t) => {
      const random = seedRandom(`secret ${seed}`);
      const pick: Pick = (items) => items[nextInt(random, items.length)] ?? assert.fail();
      const { args = [], ...source } = plant(pick(VALUES));
      const [base, head] = createVersions({ 'web.yml': buildTemplate(), ...source.files }, pick);
      const directory = createRepository(t, base, head);
      const values = source.parameters ? ['--parameters-file', source.parameters] : args;
      const single = [
        pick(source.commands ?? ['deploy', 'diff', 'validate']),
        'web.yml',
        ...values,
      ];
      const commands = [
        ['check', '--base', 'HEAD', ...pick([[], ['--verbose'], ['--output', 'brief']]), ...args],
        // Without the base, nothing says that the value of an ordinary parameter was a secret.
        ...(/NoEcho"?: ?false/.test(Object.values(head).join())
          ? []
          : [pick([['check', ...args], single])]),
      ];
      for (const command of commands) {
        for (const [format, text] of Object.entries(runCommand(t, command, directory))) {
          const leak = text.split('\n').find((line) => line.includes(MARK));
          assert.equal(leak, undefined, `${format} of ${command.join(' ')}: ${leak}`);
        }
      }
    });
  }
});
