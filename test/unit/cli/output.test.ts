import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { EpochMs, OperationId, StackId } from '../../../src/base/common/index.ts';
import type { StackEvent } from '../../../src/base/events/index.ts';
import { EXIT_CODES } from '../../../src/cli/exit-codes.ts';
import { repaint } from '../../../src/cli/live-tree.ts';
import { selectProgressMode } from '../../../src/cli/progress.ts';
import { openReports } from '../../../src/cli/report-files.ts';
import { detectColorLevel } from '../../../src/cli/terminal.ts';
import type { DeployRequest } from '../../../src/features/index.ts';
import { VERDICTS } from '../../../src/output/result/index.ts';
import { createTempDir } from '../../support/command.ts';
import { FAILING, STABLE } from '../output/render/documents.ts';
import { fakeApp, fakeTerminal, runMain } from './fakes.ts';

const started: StackEvent = {
  type: 'stack',
  atMs: 946_684_800_000 as EpochMs,
  eventId: 'e',
  stackId: 'arn' as StackId,
  stackName: 'demo',
  operationId: 'o' as OperationId,
  status: 'CREATE_IN_PROGRESS',
};
const failed: StackEvent = { ...started, status: 'ROLLBACK_IN_PROGRESS' };
const LINES = '00:00.0  CREATE_IN_PROGRESS  demo\n00:00.0  ROLLBACK_IN_PROGRESS  demo\n';

/** A deploy that emits two events and returns `result`. */
const telling = (result = FAILING) =>
  fakeApp({
    deploy: async (request: DeployRequest) => {
      request.note?.('runtime: simulation (no engine answers)');
      request.recorded?.([started, failed], false);
      request.view?.(() => ({
        elapsedMs: 500,
        stacks: [{ stackName: 'demo', status: 'CREATE_IN_PROGRESS', resources: [] }],
      }));
      return { result, interrupted: false };
    },
  });

test('text: the report on standard output, notes and events on standard error', async () => {
  const { exitCode, stdout, stderr } = await runMain('deploy x.yml', { app: telling() });
  assert.equal(exitCode, 1);
  assert.match(stdout, /^FAILED {2}demo {2}ROLLBACK_COMPLETE after 41.5 s/m);
  assert.equal(stderr, `runtime: simulation (no engine answers)\n${LINES}`);
});

test('json: the document alone on standard output', async () => {
  const { stdout, stderr } = await runMain('deploy x.yml --output json', { app: telling() });
  assert.deepEqual(JSON.parse(stdout), FAILING);
  assert.match(stderr, /CREATE_IN_PROGRESS {2}demo/);
});

test('jsonl: the record line by line, the result last', async () => {
  const { stdout } = await runMain('deploy x.yml --output jsonl', { app: telling() });
  const lines = stdout.trimEnd().split('\n');
  assert.deepEqual(
    lines.map((line) => JSON.parse(line)),
    [started, failed, FAILING],
  );
});

const progress: readonly [string, string][] = [
  ['events', LINES],
  ['errors', '00:00.0  ROLLBACK_IN_PROGRESS  demo\n'],
  ['none', ''],
  ['tree', LINES], // no terminal, so event lines
];
for (const [kind, shown] of progress) {
  test(`--progress ${kind}`, async () => {
    const { stderr } = await runMain(`deploy x.yml --progress ${kind}`, { app: telling() });
    assert.equal(stderr, `runtime: simulation (no engine answers)\n${shown}`);
  });
}

test('the progress tree is drawn on a terminal and erased before the result', async () => {
  const { stderr } = await runMain('deploy x.yml', {
    app: telling(),
    isTTY: true,
    env: { NO_COLOR: '1' },
  });
  const frame = '\x1b[?25l\r00:00.5  demo  CREATE_IN_PROGRESS\x1b[K\n';
  assert.equal(
    stderr,
    `runtime: simulation (no engine answers)\n\x1b[?2026h\x1b[?7l${frame}\x1b[?7h\x1b[?2026l\x1b[1A\x1b[J\x1b[?25h`,
  );
});

const kinds: readonly [
  Parameters<typeof selectProgressMode>[0],
  boolean,
  Record<string, string>,
  string,
][] = [
  [{ progress: 'auto', output: 'text' }, true, {}, 'tree'],
  [{ progress: 'auto', output: 'text' }, false, {}, 'events'],
  [{ progress: 'auto', output: 'text' }, true, { TERM: 'dumb' }, 'events'],
  [{ progress: 'auto', output: 'text' }, true, { CI: 'true' }, 'events'],
  [{ progress: 'auto', output: 'json' }, true, {}, 'tree'],
  [{ progress: 'auto', output: 'jsonl' }, true, {}, 'none'],
  [{ progress: 'auto', output: 'jsonl' }, false, {}, 'events'],
  [{ progress: 'tree', output: 'text' }, false, {}, 'events'],
  [{ progress: 'errors', output: 'text' }, true, {}, 'errors'],
];
for (const [flags, isTTY, env, kind] of kinds) {
  test(`progress ${JSON.stringify([flags, isTTY, env])}: ${kind}`, () => {
    assert.equal(selectProgressMode(flags, fakeTerminal({ isTTY, env })), kind);
  });
}

const repaints: readonly [string[], string[], string][] = [
  [[], ['a'], '\ra\x1b[K\n'],
  [['a', 'b'], ['a', 'c'], '\x1b[2A\n\rc\x1b[K\n'],
  [['a', 'b'], ['a'], '\x1b[2A\n\x1b[J'],
  [['a'], ['a', 'b'], '\x1b[1A\n\rb\x1b[K\n'],
];
for (const [painted, next, text] of repaints) {
  test(`repaint of ${painted.join()} as ${next.join()}`, () => {
    assert.equal(repaint(painted, next), text);
  });
}

const colors: readonly [boolean, Record<string, string>, number][] = [
  [true, {}, 1],
  [false, {}, 0],
  [true, { NO_COLOR: '1' }, 0],
  [true, { NO_COLOR: '' }, 1],
  [true, { TERM: 'dumb' }, 0],
  [false, { FORCE_COLOR: '1' }, 1],
  [true, { FORCE_COLOR: '0' }, 0],
  [false, { FORCE_COLOR: '3', NO_COLOR: '1' }, 3],
];
for (const [isTTY, env, level] of colors) {
  test(`color ${JSON.stringify([isTTY, env])}: ${level}`, () => {
    const terminal = fakeTerminal({ isTTY, env });
    assert.equal(detectColorLevel(terminal.stdout, terminal.env), level);
  });
}

for (const verdict of VERDICTS) {
  test(`exit code of ${verdict}`, async () => {
    const app = telling({ ...STABLE, verdict });
    assert.equal((await runMain('deploy x.yml', { app })).exitCode, EXIT_CODES[verdict]);
  });
}

test('--report <format>=<file> writes each format and creates the directory', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'overcast-cfn-'));
  try {
    const fileOf = (format: string) => join(folder, 'reports', `r.${format}`);
    const begins = { junit: '<?xml', sarif: '{', markdown: '# ', html: '<!doctype html>' };
    const formats = ['json', ...Object.keys(begins)];
    const words = formats.map((format) => `${format}=${fileOf(format)}`);
    const { stderr } = await runMain(['deploy', 'x.yml', '--report', ...words], { app: telling() });
    assert.doesNotMatch(stderr, /no effect/);
    assert.deepEqual(JSON.parse(readFileSync(fileOf('json'), 'utf8')), FAILING);
    for (const [format, begin] of Object.entries(begins)) {
      assert(readFileSync(fileOf(format), 'utf8').startsWith(begin), format);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('--report github prints annotations and writes the job summary', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'overcast-cfn-'));
  try {
    const summary = join(folder, 'summary.md');
    writeFileSync(summary, 'of a step before\n');
    const line = 'deploy x.yml --output json --report github';
    const outputs = join(folder, 'outputs');
    const env = { GITHUB_STEP_SUMMARY: summary, GITHUB_OUTPUT: outputs };
    const { stdout, stderr } = await runMain(line, { app: telling(), env });
    assert.deepEqual(JSON.parse(stdout), FAILING);
    assert.match(stderr, /^::error file=stack\.yml,line=9,col=18/m);
    assert.match(readFileSync(summary, 'utf8'), /^of a step before\n# ❌ demo: failed/);
    assert.equal(readFileSync(outputs, 'utf8'), 'verdict=failed\n');
    assert.match((await runMain(line, { app: telling() })).stderr, /^::error /m);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('--report github sets the verdict of a diff', (t) => {
  const outputs = join(createTempDir(t), 'outputs');
  const changes = { schemaVersion: 1, stacks: [], diagnosis: [] } as const;
  const terminal = { ...fakeTerminal(), env: { GITHUB_OUTPUT: outputs } };
  openReports({ report: [{ format: 'github', file: null }] }, terminal).writeChanges(
    changes,
    'x.yml',
  );
  assert.equal(readFileSync(outputs, 'utf8'), 'verdict=stable\n');
});

test('the first Ctrl-C interrupts the run, the second ends the process with 130', async () => {
  let interrupts = 0;
  const terminal = fakeTerminal();
  const { main } = await import('../../../src/cli/main.ts');
  const app = fakeApp({
    deploy: async (request: DeployRequest) => {
      request.interruptible?.(() => {
        interrupts += 1;
      }, 'it ends');
      terminal.signal('SIGINT');
      assert.deepEqual([interrupts, terminal.exits], [1, []]);
      terminal.signal('SIGINT');
      assert.deepEqual([interrupts, terminal.exits], [1, [130]]);
      return { result: FAILING, interrupted: true };
    },
  });
  assert.equal(await main(['deploy', 'x.yml'], terminal, async () => app), 130);
  assert.match(terminal.written.stderr, /Ctrl-C again to exit immediately/);
  terminal.signal('SIGINT');
  assert.deepEqual(terminal.exits, [130]); // the signal handlers are removed after the run
});

test('a listing is printed as a table or as a JSON document', async () => {
  const item = { StackName: 'web', StackStatus: 'CREATE_COMPLETE' };
  assert.equal(
    (await runMain('list')).stdout,
    'StackName  StackStatus\nweb        CREATE_COMPLETE\n',
  );
  const json = (await runMain('list --output json')).stdout;
  assert.deepEqual(JSON.parse(json), { schemaVersion: 1, items: [item] });
  const jsonl = (await runMain('list --output jsonl')).stdout;
  assert.equal(jsonl, `${JSON.stringify({ schemaVersion: 1, items: [item] })}\n`);
});

test('an empty listing says so on standard error', async () => {
  const app = fakeApp({ listStacks: () => ({ items: [] }) });
  const { exitCode, stdout, stderr } = await runMain('list', { app });
  assert.deepEqual([exitCode, stdout, stderr], [0, '', 'No results\n']);
});

test('doctor names the lock holder that it waits for', async () => {
  const app = fakeApp({
    doctor: async ({ note }) => {
      note?.('waiting for deploy web.yml (process 7) to finish');
      return [];
    },
  });
  const { stderr } = await runMain('doctor --clean', { app });
  assert.match(stderr, /^note: waiting for deploy web\.yml \(process 7\) to finish\n/);
});

test('doctor exits with 1 when a check fails', async () => {
  const check = { check: 'Docker', ok: false, detail: 'no engine answers' };
  const app = fakeApp({ doctor: async () => [check] });
  assert.equal((await runMain('doctor', { app })).exitCode, 1);
  const { exitCode, stdout } = await runMain('doctor');
  assert.deepEqual([exitCode, stdout], [0, '✓ Node  20.19.0\n']);
});
