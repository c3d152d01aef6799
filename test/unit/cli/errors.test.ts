import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { UserError } from '../../../src/base/common/index.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { fakeApp, runMain } from './fakes.ts';

const refused: readonly [string, RegExp][] = [
  ['', /Usage: overcast-cfn/],
  ['deplo', /unknown command 'deplo'\n\(Did you mean deploy\?\)/],
  ['deploy stack.yml --apply X --watch', /Cannot use --apply with --watch/],
  ['deploy --change-set c --environment dev', /Cannot use --change-set with --environment/],
  ['deploy --change-set c', /--change-set requires --stack-name/],
  [
    'deploy stack.yml --change-set c',
    /--change-set executes a stored change set and does not take a target/,
  ],
  ['deploy stack.yml --regin x', /unknown option '--regin'\n\(Did you mean --region\?\)/],
  ['deploy stack.yml --region Frankfurt', /--region: "Frankfurt" is not a valid region name/],
  [
    'deploy stack.yml --account 123',
    /--account: "123" is not a valid account ID\n hint: Specify an account ID with 12 digits/,
  ],
  ['deploy stack.yml --lock-timeout soon', /--lock-timeout: "soon" is not a valid duration/],
  ['deploy stack.yml --stabilize-timeout 5', /--stabilize-timeout: "5" is not a valid duration/],
  ['deploy stack.yml --seed -1', /--seed: "-1" is not a valid whole number/],
  ['deploy stack.yml --timeout-in-minutes 0', /whole number of at least 1/],
  ['deploy stack.yml --runtime moon', /Allowed choices are auto, simulation, docker/],
  ['deploy stack.yml --output yaml', /Allowed choices are text, brief, json, jsonl/],
  ['deploy --capabilities stack.yml', /--capabilities: "stack.yml" is not a valid capability/],
  ['deploy --capabilities CAPABILITY_IAN x.yml', /Did you mean CAPABILITY_IAM\?/],
  ['deploy --parameter-overrides stack.yml', /pass a file with --parameters-file/],
  ['deploy stack.yml --parameter-overrides', /argument missing/],
  ['deploy stack.yml --tags team', /--tags: "team" is not a valid tag/],
  ['deploy stack.yml --image web', /--image: "web" is not a valid image override/],
  ['deploy stack.yml --report pdf=a', /--report: "pdf=a" is not a valid report format/],
  ['deploy stack.yml --report json', /--report: "json" is missing a file name/],
  ['delete', /missing required argument 'stacks'/],
  ['delete --retain-resources Bucket web', /missing required argument 'stacks'/],
  ['delete web --retain-resources a/b', /--retain-resources: "a\/b" is not a valid logical ID/],
  [
    'continue-rollback web --resources-to-skip a/b',
    /--resources-to-skip: "a\/b" is not a valid logical/,
  ],
  ['validate', /validate command requires a target\n hint: Specify a template file/],
  ['delete', /missing required argument 'stacks'/],
  ['list web', /too many arguments/],
  ['init web', /unknown command 'init'/],
];
test('L26: --on-failure and --disable-rollback exclude each other', async () => {
  const { exitCode, stderr } = await runMain(
    'deploy stack.yml --on-failure DELETE --disable-rollback',
  );
  assert.equal(exitCode, 2);
  assert.match(stderr, /cannot be used together/);
});

test('a report that cannot be written is refused before the command runs', async (t) => {
  const report = `json=${join(writeProjectFolder(t, { file: '' }), 'file/r.json')}`;
  const { exitCode, stdout, stderr, app } = await runMain(['deploy', 'a.yml', '--report', report]);
  assert.deepEqual([exitCode, stdout, app.calls], [2, '', []]);
  assert.match(stderr, /--report: cannot write/);
});

for (const [line, text] of refused) {
  test(`exits with 2: ${line || '(nothing)'}`, async () => {
    const { exitCode, stdout, stderr, app } = await runMain(line);
    assert.equal(exitCode, 2);
    assert.match(stderr, text);
    assert.equal(stdout, '');
    assert.deepEqual(app.calls, []);
  });
}

test('a user error exits with 2 and shows its message, location and hint in every format', async () => {
  const span = { file: 'stack.yml', line: 3, column: 5, lineText: '    Webb: 1' };
  const app = fakeApp({
    deploy: async () => {
      throw new UserError('InvalidTarget', 'not a template', { hint: 'look at it', span });
    },
  });
  for (const output of ['text', 'json', 'jsonl']) {
    const { exitCode, stdout, stderr } = await runMain(`deploy x.yml --output ${output}`, { app });
    assert.equal(exitCode, 2);
    assert.equal(stdout, '');
    assert.equal(
      stderr,
      `error: not a template
  stack.yml:3:5
  3 |     Webb: 1
    |     ^
 hint: look at it
`,
    );
  }
});

test('a defect exits with 70, and prints its stack trace and how to report it', async () => {
  const app = fakeApp({
    listStacks: () => {
      throw new Error('defect: a stack has a name');
    },
  });
  const { exitCode, stderr } = await runMain('list', { app });
  assert.equal(exitCode, 70);
  assert.match(stderr, /^Error: defect: a stack has a name\n {4}at /);
  assert.match(stderr, /This is a bug in overcast-cfn, not in your template\. Please report it/);
});

for (const option of ['--stack-name web', '--parameter-overrides A=1', '--fail']) {
  test(`delete ${option} is rejected without --dry-run`, async () => {
    const { exitCode, stderr } = await runMain(`delete web ${option}`);
    assert.equal(exitCode, 2);
    assert.match(stderr, /require --dry-run/);
  });
}
