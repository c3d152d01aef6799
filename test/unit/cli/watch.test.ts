import assert from 'node:assert/strict';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { reportInput } from '../../../src/base/common/index.ts';
import type { App } from '../../../src/cli/app.ts';
import { main } from '../../../src/cli/main.ts';
import { createChangeDetector } from '../../../src/cli/watch/change-detector.ts';
import { createSourceFilter } from '../../../src/cli/watch/source-filter.ts';
import { createStackFolder } from '../../support/stack-folder.ts';
import { HANG_LIMIT_MS } from '../../support/time-limits.ts';
import { STABLE } from '../output/render/documents.ts';
import { fakeApp, fakeTerminal, runMain } from './fakes.ts';

const QUEUE = { Resources: { Queue: { Type: 'AWS::SQS::Queue' } } };

function startWatch(t: TestContext, args: readonly string[], app?: App) {
  const terminal = fakeTerminal();
  const argv = ['deploy', ...args, '--watch', '--runtime', 'simulation', '--progress', 'none'];
  const exited = main(argv, terminal, app && (async () => app));
  const stop = () => {
    terminal.signal('SIGINT');
    return exited;
  };
  t.after(stop);
  return {
    stop,
    /** Waits until the watch is idle, and returns the output since the previous call. */
    async next(): Promise<string> {
      const { written } = terminal;
      const deadlineMs = Date.now() + HANG_LIMIT_MS;
      while (!written.stderr.includes('Watching for changes')) {
        assert.ok(Date.now() < deadlineMs, written.stderr);
        await sleep(10);
      }
      const text = written.stdout + written.stderr;
      Object.assign(written, { stdout: '', stderr: '' });
      return text;
    },
  };
}

test('a watch survives invalid files and follows nested templates', async (t) => {
  const { folder, write } = createStackFolder(t);
  const save = (name: string, content: string | object) =>
    renameSync(write('saving', content), join(folder, name));
  const parameters = write('parameters.json', '{');
  const target = write('web.yml', 'Resources: [');
  const watch = startWatch(t, [target, '--parameters-file', parameters]);
  assert.match(await watch.next(), /Invalid parameters file/);
  save('parameters.json', {});
  assert.match(await watch.next(), /^INVALID/m);
  const Child = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.yml' } };
  write('child.yml', 'Resources: [');
  save('web.yml', { Resources: { Child } });
  assert.match(await watch.next(), /^FAILED/m);
  save('child.yml', QUEUE);
  assert.match(await watch.next(), /^STABLE.*child\.yml changed/ms);
  assert.equal(await watch.stop(), 0);
});

test('a change interrupts a run, whose result is not reported', async (t) => {
  const { write } = createStackFolder(t);
  const target = write('web.yml', QUEUE);
  let runs = 0;
  const app = fakeApp({
    async deploy({ interruptible, ephemeral }) {
      assert.equal(ephemeral, true);
      reportInput(target);
      runs += 1;
      if (runs > 1) return { result: STABLE, interrupted: false };
      write('web.yml', 'changed');
      await new Promise<void>((done) => interruptible?.(done, 'stopping'));
      return { result: STABLE, interrupted: true };
    },
  });
  const output = await startWatch(t, [target], app).next();
  assert.deepEqual([runs, output.match(/^STABLE/gm)?.length], [2, 1]);
});

test('a new file in a build directory starts a run', async (t) => {
  const { folder, write } = createStackFolder(t);
  mkdirSync(join(folder, 'api'));
  const watch = startWatch(t, ['web.yml', '--build', `api:1=${join(folder, 'api')}`], fakeApp());
  await watch.next();
  write('api/server.js', 'code');
  assert.match(await watch.next(), /server\.js changed/);
});

test('a watch ends on errors that no file can correct', async () => {
  assert.match((await runMain('deploy - --watch')).stderr, /cannot watch standard input/);
  const terminal = fakeTerminal();
  assert.equal(await main(['deploy', 'web.yml', '--watch', '--no-execute'], terminal), 2);
});

test('changes are reported once, after they stop', (t) => {
  const { folder, write } = createStackFolder(t);
  const report = join(folder, 'report.json');
  const [input, missing] = [write('a.yml', 'a'), join(folder, 'b.yml')];
  const detector = createChangeDetector([report]);
  for (const file of [input, missing, report]) detector.add(file);
  writeFileSync(report, '{}');
  assert.deepEqual([detector.poll(), detector.poll()], [[], []]);
  rmSync(input);
  assert.deepEqual(detector.poll(), []);
  write('b.yml', 'b');
  assert.deepEqual([detector.poll(), detector.poll(), detector.poll()], [[], [input, missing], []]);
  const generated = write('app.js', 'compiled');
  for (const expected of [[generated], []]) {
    detector.touch(generated);
    assert.deepEqual([detector.poll(), detector.poll()], [[], expected]);
  }
});

test('a watch of an assembly says that edits need a new synthesis', async (t) => {
  const { folder, write } = createStackFolder(t);
  const target = write('Web.template.json', QUEUE);
  const properties = { templateFile: 'Web.template.json' };
  const artifacts = { Web: { type: 'aws:cloudformation:stack', properties } };
  write('manifest.json', { version: '36.0.0', artifacts });
  assert.match(await startWatch(t, [folder]).next(), /needs a new synthesis/);
  assert.doesNotMatch(await startWatch(t, [target]).next(), /synthesis/);
});

test('the watch settings of cdk.json select the sources', () => {
  const select = (settings: Parameters<typeof createSourceFilter>[1], files: readonly string[]) => {
    const { isIncluded, isExcluded } = createSourceFilter('.', settings, ['out', 'report.html']);
    return files.filter((file) => isIncluded(resolve(file)) && !isExcluded(resolve(file)));
  };
  const ignored = ['out/a.json', 'cdk.out/a', 'report.html', '.git/HEAD', 'a/node_modules/b.js'];
  const files = ['lib/a.ts', 'lib/a.js', 'test/a.ts', '../api/Dockerfile', ...ignored];
  assert.deepEqual(select(undefined, files), ['lib/a.ts', 'lib/a.js', 'test/a.ts']);
  assert.deepEqual(select({ include: ['**'], exclude: ['**/*.js', 'test'] }, files), ['lib/a.ts']);
  assert.deepEqual(select({ include: './test/' }, files), ['test/a.ts']);
  assert.deepEqual(select({ include: ['lib/*.ts', '../api'], exclude: 7 }, files), [
    'lib/a.ts',
    '../api/Dockerfile',
  ]);
});

for (const isTTY of [true, false]) {
  test(`check --watch ${isTTY ? 'clears a terminal' : 'keeps a log'} before it checks again`, async (t) => {
    const { folder, write } = createStackFolder(t);
    const target = write('web.yml', QUEUE);
    const terminal = fakeTerminal({ isTTY });
    let runs = 0;
    const app = fakeApp({
      async check() {
        reportInput(target);
        runs += 1;
        if (runs === 1) write('web.yml', 'changed');
        else terminal.signal('SIGINT');
        return { result: STABLE, interrupted: false };
      },
    });
    await main(['check', folder, '--watch'], terminal, async () => app);
    assert.match(terminal.written.stderr, /changed; checking again/);
    assert.equal(terminal.written.stderr.includes('\x1b[2J'), isTTY);
  });
}
