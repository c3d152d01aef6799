// @slow
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { quoteShellWord } from '../../../../src/base/common/index.ts';
import type { Aws } from '../../../../src/base/sdk/index.ts';
import { writeGeneratedFiles } from '../../../../src/features/migrate/commands/write-files.ts';
import {
  formatRunbook,
  formatStepScript,
  listGates,
  listRollbackSteps,
  listSteps,
  type Migration,
  toPhaseId,
} from '../../../../src/features/migrate/index.ts';
import { createAlignStep } from '../../../../src/features/migrate/runbook/recovery.ts';
import { formatCode, formatShellBlock } from '../../../../src/features/migrate/runbook/shell.ts';
import { createTempDir } from '../../../support/command.ts';
import { createMigration, STAGED } from '../../../support/migration.ts';
import { supports } from '../../../support/platform.ts';

const OUT = "-re build's $HOME";
const ROOT = 'my `adopt`/infra';

/** Logs each call, and fails the one whose arguments match $FAIL. */
const STUBS = `
call() { echo "$*" >>calls; case "$*" in $FAIL) return 1 ;; esac; }
overcast-cfn() {
  call "$@" || return
  [ "$2" = scope ] || return 0
  mkdir -p "$WORK/scope"
  echo -target=a.b >"$WORK/scope/targets"
  [ "$3" = --out ] || [ -z "\${DRIFT:-}" ] || : >"$WORK/scope/$DRIFT"
}
aws() { call aws "$@"; echo /change/C1; }
sleep() { call sleep "$@"; }
tofu() {
  chdir=\${1#-chdir=}
  shift
  call tofu "$@"
  [ "$1" = plan ] || return 0
  : >"\${3#-out=}"
  [ ! -f "$chdir/\${DRIFT:-}" ] || call with override
}
`;

function readBlocks(markdown: string): Map<string, string> {
  const steps = markdown.matchAll(/^### ([\w-]+): .*?^(`{3,})bash\n(.*?)\n\2$/gms);
  return new Map([...steps].map(([, id = '', , script = '']) => [id, script]));
}

function createRunbook(t: TestContext, changes: Partial<Migration> = {}) {
  const cwd = createTempDir(t);
  const files = formatRunbook(createMigration({ adoptedRoot: ROOT, ...changes }), OUT);
  const patches = ['cutover-1', 'cutover-2', 'cutover-2-rollback', 'worker-on'].flatMap((id) =>
    ['domain.tf', `${id}.tf`].map((name) => ({ name: `infra-patches/${id}/${name}`, content: id })),
  );
  const others = ['manifest.json', 'infra-rebuild/main.tf'].map((name) => ({ name, content: '' }));
  writeGeneratedFiles(join(cwd, OUT), [...files, ...patches, ...others]);
  writeGeneratedFiles(join(cwd, dirname(ROOT)), [{ name: 'infra/domain.tf', content: 'simple' }]);
  mkdirSync(join(cwd, ROOT, '.terraform'));
  const blocks = readBlocks(files[0]?.content ?? '');
  const read = (...path: string[]) =>
    existsSync(join(cwd, ...path)) ? readFileSync(join(cwd, ...path), 'utf8') : undefined;
  const run = (id: string, variables = {}) => {
    writeFileSync(join(cwd, 'calls'), '');
    const env = { PATH: process.env['PATH'], TERRAFORM: 'tofu', FAIL: 'none', ...variables };
    const { status, stderr } = spawnSync('bash', ['--norc', '-c', STUBS + blocks.get(id)], {
      cwd,
      env,
    });
    return { status, stderr: String(stderr), calls: read('calls') ?? '' };
  };
  return { cwd, read, run };
}

const hostile = fc
  .array(fc.constantFrom(...'\'"`$\\ \n\t!#&;|<>(){}*?~=-aé', '```', '$(echo x)', `\${HOME}`))
  .map((parts) => parts.join(''));

test('every step has one block, and every applied phase has a gate', () => {
  const { domain, work: _, ...plain } = createMigration();
  assert.ok(domain);
  const switched = createMigration({ domain: { ...domain, cutover: 'switch' } });
  for (const migration of [createMigration(), switched, plain]) {
    const steps = [...listSteps(migration), ...listRollbackSteps(migration)];
    const blocks = readBlocks(formatRunbook(migration, 'rebuild')[0]?.content ?? '');
    assert.deepEqual(
      [...blocks.keys()],
      [...steps.map(({ id }) => id), ...('work' in migration ? ['stop-tasks'] : [])],
    );
    const gates = listGates(migration, STAGED);
    const phases = steps
      .filter(({ id }) => id !== 'hand-over-rollback')
      .flatMap(({ actions }) => actions)
      .flatMap((action) => (action.kind === 'apply' ? toPhaseId(action.phase) : []));
    assert.deepEqual(
      phases.filter((id) => !gates[id]),
      [],
    );
  }
});

if (supports('posixShell')) {
  test('values stay literal in a real shell and in Markdown', async () => {
    const values = await fc.sample(hostile, { seed: 27, numRuns: 300 });
    const block = formatShellBlock(
      values.map((value) => `printf '%s\\0' ${quoteShellWord(value)}`),
    );
    const script = readBlocks(`### a: b\n${block}`).get('a') ?? '';
    const output = execFileSync('sh', ['-c', script.replace(' -euo pipefail', ' -eu')]);
    assert.deepEqual(String(output).split('\0').slice(0, -1), values);
    for (const value of values.filter((text) => text.trim() !== '')) {
      // CommonMark ends a span at the first run of the same length, and removes one pair of spaces.
      const [, , text = '', rest] = /^(`+)(?!`)(.*?[^`])\1(?!`)(.*)$/.exec(formatCode(value)) ?? [];
      assert.deepEqual([text.replace(/^ (.*) $/, '$1'), rest], [value.replace(/\n+/g, ' '), '']);
    }
  });

  test('a step verifies, patches, checks, and applies the checked plan', (t) => {
    const { cwd, run, read } = createRunbook(t);
    const { status, stderr, calls } = run('cutover-1', { MIGRATE_RESOLVER: '127.0.0.1:5 3' });
    assert.deepEqual([status, stderr], [0, '']);
    assert.match(
      calls,
      /^sleep 60\n.*--step shift .*--weights 100,0 --resolver=127.0.0.1:5 3 .*\ntofu plan .*\ntofu show .*\nmigrate check .* --phase cutover --step 1 .*\ntofu apply .*work\/plan\n$/,
    );
    assert.equal(statSync(join(cwd, OUT, 'work/cutover-1.json')).mode & 0o777, 0o600);
    assert.equal(run('cutover-2').status, 0);
    assert.equal(read(ROOT, 'domain.tf'), 'cutover-2');
    assert.equal(read(OUT, 'work/applied'), 'cutover-1\ncutover-2\n');
  });

  for (const FAIL of ['*verify-cutover*', 'tofu plan*', 'migrate check*']) {
    test(`a failure of ${FAIL} applies nothing and leaves no patch`, (t) => {
      const { run, read } = createRunbook(t);
      const { status, calls } = run('cutover-1', { FAIL });
      assert.equal(status, 1);
      assert.doesNotMatch(calls, /apply/);
      assert.deepEqual(
        [read(ROOT, 'domain.tf'), read(ROOT, 'cutover-1.tf')],
        ['simple', undefined],
      );
    });
  }

  test('a failed apply keeps the checked patch, and is not logged as applied', (t) => {
    const { run, read } = createRunbook(t);
    assert.equal(run('cutover-1', { FAIL: 'tofu apply*' }).status, 1);
    assert.deepEqual(
      [read(ROOT, 'domain.tf'), read(OUT, 'work/applied')],
      ['cutover-1', undefined],
    );
  });

  test('a patch does not replace an edited file', (t) => {
    const { cwd, run, read } = createRunbook(t);
    writeFileSync(join(cwd, ROOT, 'domain.tf'), 'mine');
    const { status, stderr, calls } = run('cutover-1');
    assert.equal(status, 1);
    assert.match(stderr, /domain.tf was edited/);
    assert.doesNotMatch(calls, /tofu/);
    assert.deepEqual([read(ROOT, 'domain.tf'), read(ROOT, 'cutover-1.tf')], ['mine', undefined]);
  });

  test('a repeated step that stops keeps the files of its earlier run', (t) => {
    const { cwd, run, read } = createRunbook(t);
    run('cutover-1');
    writeFileSync(join(cwd, ROOT, 'cutover-1.tf'), 'mine');
    assert.equal(run('cutover-1').status, 1);
    assert.equal(read(ROOT, 'domain.tf'), 'cutover-1');
  });

  test('the DNS batch follows a state backup and its check, and waits for the change', (t) => {
    const { run } = createRunbook(t);
    assert.match(
      run('convert-dns').calls,
      /state pull\n.*--dns-batch.*\naws route53 change.*\naws route53 wait .*C1\n$/,
    );
    assert.doesNotMatch(run('convert-dns', { FAIL: '*--dns-batch*' }).calls, /aws/);
  });

  test('work starts on ECS only after the idle check or the confirmation of the lock', (t) => {
    const work = createMigration().work;
    assert.ok(work);
    const guard = (kind: 'lock' | 'idle_check', text: string) =>
      createRunbook(t, { work: { ...work, guard: { kind, text } } });
    const idle = guard('idle_check', `echo 'idle $1 \`\`\`' >>calls\n[ -z "$BUSY" ]`);
    assert.match(
      idle.run('worker-on').calls,
      /^idle \$1 ```\n.*worker-off.*--confirm-idle.*\nidle /,
    );
    assert.doesNotMatch(idle.run('worker-on', { BUSY: '1' }).calls, /migrate|tofu/);
    const lock = guard('lock', '$(touch x)');
    assert.deepEqual([lock.run('worker-on').calls, lock.read('x')], ['', undefined]);
    assert.match(lock.run('worker-on', { CONFIRM_LOCK: 'yes' }).calls, /tofu apply/);
  });

  test('a rollback step plans its targets, and has an override only while it plans', (t) => {
    const { run, read } = createRunbook(t);
    const override = 'zz_rollback_override.tf';
    const { status, calls } = run('cutover-2-rollback', { DRIFT: override });
    assert.equal(status, 0);
    assert.match(
      calls,
      /tofu plan .* -target=a\.b\n.*\n.*scope .*\ntofu plan .* -target=a\.b\nwith override\n.*\nmigrate check /,
    );
    assert.equal(read(ROOT, override), undefined);
    assert.equal(run('cutover-2-rollback').calls.match(/tofu plan/g)?.length, 1);
  });

  test('the tasks stop only after traffic has returned', (t) => {
    const { run } = createRunbook(t);
    assert.match(
      run('stop-tasks').calls,
      /drained.*\nsleep 60\n.*drained.*\n.*--max-capacity 0\n.*--desired-count 0\n$/,
    );
    assert.doesNotMatch(run('stop-tasks', { FAIL: '*drained*' }).calls, /^aws/m);
  });

  test('the runbook starts with one AWS CLI command that keeps every value literal', () => {
    const { domain, zone, ...plain } = createMigration();
    assert.ok(domain);
    const value = 'it\'s $(a) `b` "c"\n```';
    const run = (cutover: 'weighted' | 'switch', albDnsName?: string) => {
      const record = { ...domain.record, value };
      const migration = {
        ...plain,
        host: 'api.example.com',
        zone,
        domain: { ...domain, record, cutover },
      };
      const [runbook] = formatRunbook(migration, OUT, albDnsName);
      const [, , script] =
        /^# .*\n\n## Emergency.*\n\n.*\n\n(`{3,})sh\n(.*)\n\1\n/.exec(runbook?.content ?? '') ?? [];
      const withRead = (read: string, domains = 'echo API.example.com=active') => [
        '-c',
        `aws() { if [ "$2" = describe-service ]; then ${read}; elif [ "$1" = apprunner ]; then ${domains}; else printf '%s\\0' "$@"; fi; }\n${script}`,
      ];
      for (const read of ['echo PAUSED', 'echo DELETED', 'echo OPERATION_IN_PROGRESS', 'false']) {
        const { status, stdout, stderr } = spawnSync('sh', withRead(read));
        assert.deepEqual([status, String(stdout)], [1, '']);
        assert.match(
          String(stderr),
          new RegExp(`App Runner is ${read.slice(5) || 'not readable'}`),
        );
      }
      for (const [domains, exitCode, message] of [
        ['true', 1, /reports none/],
        ['echo www.api.example.com=active; echo api.example.com=deleting', 1, /=deleting/],
        ['echo Throttled >&2; false', 1, /Throttled/],
        ['echo other=creating; echo api.example.com=ACTIVE', 0, /^$/],
        ['echo AccessDeniedException >&2; false', 0, /was not checked/],
      ] as const) {
        const { status, stdout, stderr } = spawnSync('sh', withRead('echo RUNNING', domains));
        assert.deepEqual([status, stdout.length > 0], [exitCode, exitCode === 0]);
        assert.match(String(stderr), message);
      }
      const output = execFileSync('sh', withRead('echo RUNNING'));
      const [batch = '', ...words] = String(output).split('\0').slice(0, -1).reverse();
      assert.equal(
        words.reverse().join(' '),
        `route53 change-resource-record-sets --hosted-zone-id ${zone.id} --change-batch`,
      );
      const changes: { Action: string; ResourceRecordSet: Aws.ResourceRecordSet }[] =
        JSON.parse(batch).Changes;
      return changes.map(({ Action, ResourceRecordSet: set }) => [
        Action,
        set.Weight,
        set.ResourceRecords?.[0]?.Value,
      ]);
    };
    assert.deepEqual(run('weighted', 'alb'), [
      ['UPSERT', 100, value],
      ['UPSERT', 0, 'alb'],
    ]);
    assert.deepEqual(run('weighted'), [
      ['UPSERT', 100, value],
      ['UPSERT', 0, value],
    ]);
    assert.deepEqual(run('switch', 'alb'), [['UPSERT', undefined, value]]);
    const [runbook] = formatRunbook({ ...plain, zone }, OUT);
    assert.match(runbook?.content ?? '', /^# .*\n\n## Emergency.*\n\n.*Point the clients back to/);
  });

  test('the align step copies a patch without a plan, unless the file was edited', (t) => {
    const { cwd, read } = createRunbook(t);
    const name = 'ecs_worker_override.tf';
    writeGeneratedFiles(join(cwd, OUT), [
      { name: `infra-patches/worker-off/${name}`, content: 'off' },
    ]);
    const step = createAlignStep([{ subject: 'appRunner', phase: 'worker-off' }], true);
    const script = formatStepScript(step, createMigration(), OUT);
    const run = () => spawnSync('bash', ['--norc', '-c', script], { cwd }).status;
    assert.deepEqual(
      [run(), read(ROOT, name), read(OUT, 'work/applied')],
      [0, 'off', 'worker-off\nalign-rollback\n'],
    );
    writeFileSync(join(cwd, ROOT, name), 'mine');
    assert.deepEqual([run(), read(ROOT, name)], [1, 'mine']);
  });
}
