import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { getMedian, measureInTurns, readOptions } from '../../../scripts/bench/harness.ts';
import { createTempDir } from '../../support/command.ts';
import { supports } from '../../support/platform.ts';

const HARNESS = new URL('../../../scripts/bench/harness.js', import.meta.url).href;

/** Writes scripts that have the harness as `bench`, and runs the one named `main`. */
function runScripts(t: TestContext, scripts: Record<string, string>) {
  const cwd = createTempDir(t);
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  for (const [name, code] of Object.entries(scripts))
    writeFileSync(join(cwd, `${name}.js`), `import * as bench from "${HARNESS}";\n${code}`);
  return spawnSync(process.execPath, ['main.js'], { cwd, encoding: 'utf8' });
}

test('getMedian sorts by number, and takes the upper value of an even count', () => {
  assert.deepEqual([[100, 9, 20], [4, 1, 3, 2], []].map(getMedian), [20, 3, Number.NaN]);
});

test('readOptions reads a name, its argument and options, and rejects invalid runs', () => {
  const options = readOptions(['editor', '0', '--runs', '3', '--baseline', resolve('old')]);
  assert.deepEqual(options, { name: 'editor', argument: '0', runs: '3', baseline: resolve('old') });
  for (const runs of ['0', '1.5', 'many'])
    assert.throws(() => readOptions(['--runs', runs]), /positive integer/);
});

test('measureInTurns alternates the cases, and drops the warm-up rounds', async (t) => {
  t.mock.method(console, 'log', () => undefined);
  const calls: string[] = [];
  const toCase = (title: string, times: number[]) => (round: number) => {
    calls.push(`${title}${round}`);
    return { cpuMs: times[round] ?? 1000 };
  };
  const cases = { a: toCase('a', [30, 10, 20]), b: toCase('b', [1, 2, 3]) };
  const { median, max } = await measureInTurns(3, cases, 1);
  assert.equal(calls.join(' '), 'a-1 b-1 a0 b0 a1 b1 a2 b2');
  assert.deepEqual([median('a', 'cpuMs'), max('a', 'cpuMs'), median('b', 'cpuMs')], [20, 30, 2]);
  assert.throws(() => median('c', 'cpuMs'), /No case: c/);
});

test('runBenchmarks goes on after a missed limit or an error, and names each in its summary', (t) => {
  const { stdout } = runScripts(t, {
    slow: `const cases = { a: () => ({ wallMs: 30 }), b: () => ({ wallMs: 10 }) };
      const { compare } = await bench.measureInTurns(1, cases);
      compare('a', 'b', 'wallMs', 2);
      compare('a', 'b', 'cpuMs', 9);`,
    broken: `console.log('in', bench.createDirectory()); throw new Error('broken');`,
    sound: `bench.report('at the limit', 2, 'ms', 2);
      bench.reportRatio('a', 'b', 'wallMs', 2.1, 2);`,
    large: `bench.report('memory', 2.1, 'GB', 2);`,
    main: `console.log(await bench.runBenchmarks(['slow.js', 'broken.js', 'sound.js', 'large.js'], []));`,
  });
  const summary = stdout.slice(stdout.indexOf('Summary')).replace(/ +\d+ s +/g, ' ');
  assert.deepEqual(summary.trimEnd().split('\n'), [
    'Summary',
    'slow MISSED',
    '  a / b: 3 ×, at most 2.2 ×, goal 2 ×',
    '  a / b, CPU: no value, at most 9.9 ×, goal 9 ×',
    'broken FAILED',
    'sound passed',
    '  a / b: 2.1 ×, at most 2.2 ×, goal 2 × (narrow)',
    'large MISSED',
    '  memory: 2.1 GB, at most 2 GB',
    'false',
  ]);
  assert(!existsSync(/^in (.+)$/m.exec(stdout)?.[1] ?? assert.fail(stdout)));
});

if (supports('posixShell')) {
  test('runCommand returns the output and usage, and throws on an unexpected exit code', (t) => {
    const { stdout, stderr } = runScripts(t, {
      main: `const code = 'console.log("out"); console.error("err"); process.exitCode = 3';
        const command = [process.execPath, '-e', code];
        console.log(JSON.stringify(bench.runCommand(command, { exitCodes: [3] })));
        bench.runCommand(command);`,
    });
    const result = JSON.parse(stdout);
    assert.equal(result.stdout, 'out\n');
    for (const figure of ['wallMs', 'cpuMs', 'ownCpuMs', 'megabytes'])
      assert(result.sample[figure] > 0, figure);
    assert.match(stderr, /exited with 3\nout\nerr\n/);
  });
}
