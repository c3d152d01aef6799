import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { explainFindingCode, FINDING_CODES } from '../../src/base/findings/index.ts';
import { formatBrief, type ResultDocument, toBriefResult } from '../../src/index.ts';
import { overcast, overcastJson } from '../support/command.ts';
import { writeProjectFolder } from '../support/project-folder.ts';
import {
  addSidecarFix,
  SIDECAR_TEMPLATE as FAULTY,
  SIDECAR_SCENARIO,
} from '../support/sidecar-template.ts';

const HEALTHY = addSidecarFix(FAULTY);
const WARNED = HEALTHY.replace('Image: app:1', '$&\n          Command: [node server.js]');

function createProject(t: TestContext, files: { readonly [path: string]: string }) {
  const root = writeProjectFolder(t, { ...files, 'scenario.yml': SIDECAR_SCENARIO });
  const run = (...argv: string[]) => overcast([...argv, '--scenario', 'scenario.yml'], root);
  const check = () => overcastJson(['check', '--scenario', 'scenario.yml'], root).result;
  return { root, run, check };
}

test('four stacks with one fault take under 4 KB, with the verdict first', (t) => {
  const { run, check } = createProject(t, {
    'a.yml': HEALTHY,
    'b.yml': HEALTHY,
    'c.yml': FAULTY,
    'd.yml': HEALTHY,
  });
  const { stdout, code } = run('check', '--output', 'brief');
  assert.equal(code, run('check').code);
  assert.ok(Buffer.byteLength(stdout) < 4000, stdout);
  assert.match(stdout, /^WOULD HANG {2}4 stacks: 1 would hang, 3 stable.*\n\* WOULD HANG {2}c /);
  assert.match(stdout, /^error ESSENTIAL-ENDED c\.yml:\d+ \w+ \(stack c\)$/m);
  assert.match(stdout, /^ {2}Verified fix: .*\ndiff --git .*\n--- a\/c\.yml\n/m);
  assert.match(stdout, /^Not checked:\n(.*\n)*\* assumed: Subnet subnet-0aa1/m);
  const result = check();
  assert.equal(formatBrief(result), stdout);
  assert.ok(JSON.stringify(toBriefResult(result)).length < 4000);
});

test('hundreds of long findings stay bounded, and the rest is counted', (t) => {
  const result = createProject(t, { 'web.yml': FAULTY }).check();
  const [finding, stack] = [result.diagnosis[0], result.stacks[0]];
  assert.ok(finding?.fix && stack);
  const { fix } = finding;
  const many = <T>(create: (index: number) => T) =>
    Array.from({ length: 300 }, (_, index) => create(index));
  const large: ResultDocument = {
    ...result,
    stacks: many((index) => ({ ...stack, stackName: `web${index}` })),
    skippedStacks: many((index) => ({ stackName: `late${index}`, reason: 'aborted' })),
    inventions: many((index) => ({ kind: 'parameter', name: `P${index}`, value: 'x' })),
    diagnosis: many((index) => ({
      ...finding,
      hint: 'long '.repeat(1000),
      fix: { ...fix, diff: `${fix.diff}${`+${index}\n`.repeat(1000)}` },
    })),
  };
  const text = formatBrief(large);
  assert.ok(text.length < 25_000, `${text.length} characters`);
  assert.match(text, /^WOULD HANG {2}600 stacks: 300 would hang, 300 skipped/);
  assert.match(text, /The change is too long to show/);
  assert.match(
    text,
    /^Not shown: 290 errors \(ESSENTIAL-ENDED\); 294 stacks; 294 unchecked inputs; 294 placeholders\. .*--verbose/m,
  );
  assert.deepEqual(toBriefResult(large, { verbose: true }).omitted, []);
});

test('guesses, unread files and unverified fixes are named', (t) => {
  const result = createProject(t, { 'web.yml': FAULTY }).check();
  const { fix, ...finding } = result.diagnosis[0] ?? assert.fail();
  const given = ['A', 'B', 'C', 'D'].map(
    (name) => ({ kind: 'given', input: 'parameter', name }) as const,
  );
  const text = formatBrief({
    ...result,
    project: {
      directory: '.',
      choices: [{ kind: 'file', subject: 'db.yml', chosen: null, reason: 'too large' }],
    },
    diagnosis: [
      {
        ...finding,
        title: 'Forged\n--- a/other.yml',
        restsOn: [...given, { kind: 'invented', input: 'parameter', name: 'Size', value: '1' }],
        suggestedFix: {
          ...(fix ?? assert.fail()),
          reason: 'it is a guess',
          parameters: { Size: '2 GB' },
        },
      },
    ],
  });
  assert.match(text, /Rests on: invented parameter Size = 1;/);
  assert.match(
    text,
    /Suggested fix: .*Not verified: it is a guess\.\n {2}Pass --parameter-overrides 'Size=2 GB'/,
  );
  assert.match(text, /^Not checked:\n\* file db\.yml: not read \(too large\)/m);
  assert.doesNotMatch(text, /^--- a\/other/m);
});

test('a CDK finding shows the line of the app and its change, and no diff of the assembly', (t) => {
  const result = createProject(t, { 'web.yml': FAULTY }).check();
  const constructPath = 'Web/Task/Resource';
  const diagnosis = result.diagnosis.map((finding) => ({
    ...finding,
    constructPath,
    appSource: { file: 'lib/web.ts', line: 7, column: 3 },
    cdkFix: [
      {
        kind: 'properties',
        constructPath,
        summary: 'In setup',
        code: 'essential: false,',
      } as const,
    ],
  }));
  const text = formatBrief({ ...result, diagnosis });
  assert.match(text, /^error ESSENTIAL-ENDED lib\/web\.ts:7 Web\/Task\/Resource /m);
  assert.match(text, /Not verified: .*\n {4}\/\/ In setup\n {4}essential: false,/);
  assert.doesNotMatch(text, /git apply|@@/);
});

test('deploy, explain, validate and delete print brief output, and list does not accept it', (t) => {
  const { run } = createProject(t, { 'web.yml': FAULTY });
  const brief = (...argv: string[]) => run(...argv, '--output', 'brief');
  assert.match(
    brief('deploy', 'web.yml', '--runtime', 'simulation').stdout,
    /^WOULD HANG {2}1 stack/,
  );
  assert.match(brief('explain', 'web').stdout, /^\+ +Essential: false$/m);
  assert.match(brief('validate', 'web.yml').stdout, /static checks only/);
  assert.match(brief('delete', 'web').stdout, /DELETE_COMPLETE/);
  assert.equal(brief('list').code, 2);
});

test('pasted text that names no stack gets no placeholder name', (t) => {
  const { run } = createProject(t, {
    'paste.txt':
      '(service web) was unable to place a task. Reason: CannotPullContainerError: pull image manifest has been retried 5 time(s): failed to resolve ref example.com/web:1: not found.',
  });
  const { stdout } = run('explain', '--evidence', 'paste.txt', '--output', 'brief');
  assert.match(
    stdout,
    /^UNDETERMINED {2}From pasted text; cause found\n.*^error IMAGE-NOT-PULLED web$/ms,
  );
});

test('--quiet prints nothing for a stable result, and keeps problems, documents and exit codes', (t) => {
  const { run } = createProject(t, { 'good.yml': HEALTHY, 'bad.yml': FAULTY, 'odd.yml': WARNED });
  const deploy = (...argv: string[]) =>
    run('deploy', ...argv, '--ephemeral', '--runtime', 'simulation', '-q');
  assert.deepEqual(deploy('good.yml'), { code: 0, stdout: '', stderr: '' });
  assert.deepEqual(run('validate', 'good.yml', '--tags', 'a=b', '-q'), {
    code: 0,
    stdout: '',
    stderr: '',
  });
  assert.equal(JSON.parse(deploy('good.yml', '--output', 'json').stdout).verdict, 'stable');
  assert.equal(deploy('odd.yml', '--fail-on', 'warning').code, 6);
  const { code, stdout, stderr } = run('check', '--quiet');
  assert.deepEqual([code, stderr], [run('check').code, '']);
  assert.match(stdout, /^error\[ESSENTIAL-ENDED.*PROGRAM-MISSING.*\nWOULD HANG {2}3 stacks/s);
  assert.doesNotMatch(stdout, /good|assumed/);
  assert.equal(run('check', '--quiet', '--verbose').code, 2);
});

test('the printed Metadata suppresses a warning, and is mentioned once', (t) => {
  const { root, run } = createProject(t, { 'a.yml': WARNED, 'b.yml': WARNED });
  for (const output of ['text', 'brief'])
    assert.equal(run('check', '--output', output).stdout.match(/To accept/g)?.length, 1);
  const [, id, code] = /Metadata of (\w+) in a\.yml: +(.*)/.exec(run('check').stdout) ?? [];
  writeFileSync(
    join(root, 'a.yml'),
    WARNED.replace(`\n  ${id}:\n`, `$&    Metadata:\n      ${code}\n`),
  );
  const { stdout } = run('validate', 'a.yml');
  assert.match(stdout, /1 suppressed/);
  assert.doesNotMatch(stdout, /To accept/);
});

test('Metadata is not mentioned for a warning on which it has no effect', (t) => {
  const disabled = `${HEALTHY.replace('  Web:\n', '$&    Condition: Never\n')}Conditions: { Never: !Equals [a, b] }\n`;
  const { run } = createProject(t, { 'web.yml': disabled });
  for (const output of ['text', 'brief']) {
    const { stdout } = run('check', '--output', output);
    assert.match(stdout, /add --ignore SERVICE-NOT-CHECKED/);
    assert.doesNotMatch(stdout, /Metadata/);
  }
  const result = createProject(t, { 'web.yml': WARNED }).check();
  const stacks = result.stacks.map((stack) => ({ ...stack, verdict: 'undetermined' as const }));
  const runtime = { ...result.runtime, kind: 'aws' as const };
  assert.match(formatBrief(result), /Metadata/);
  for (const change of [{ stacks }, { runtime }])
    assert.doesNotMatch(formatBrief({ ...result, ...change }), /Metadata/);
});

test('explain --code prints the explanation, and suggests a code for a misspelling', () => {
  const explain = (...argv: string[]) => overcast(['explain', '--code', ...argv]);
  assert.match(explain('essential-ended').stdout, /^ESSENTIAL-ENDED\n\nAn essential container/);
  assert.deepEqual(JSON.parse(explain('DOWNTIME', '--output', 'json').stdout), {
    schemaVersion: 1,
    code: 'DOWNTIME',
    explanation: explainFindingCode('DOWNTIME'),
  });
  assert.match(explain('ESENTIAL-ENDED').stderr, /Did you mean ESSENTIAL-ENDED\?/);
  for (const argv of [['NOPE'], [''], ['DOWNTIME', 'web'], ['DOWNTIME', '--from-aws']])
    assert.equal(explain(...argv).code, 2);
  for (const code of FINDING_CODES) assert.doesNotMatch(explainFindingCode(code), /\]\((?!http)/);
});
