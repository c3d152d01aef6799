import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseArchive } from '../support/archive.ts';
import { createTempDir, overcast } from '../support/command.ts';
import { assertGoldenFile } from '../support/golden.ts';
import { ROOT } from '../support/root.ts';
import { spawnCli } from '../support/spawn-cli.ts';

// Golden text and Markdown reports of failures and successes. Review their wording and layout.

const STORIES = [
  'simulation/alarm-fails-the-create',
  'simulation/balancer-that-does-not-reach-its-tasks',
  'simulation/container-check-fails',
  'simulation/crash-loop-as-aws-times-it',
  'simulation/no-container-instances',
  'simulation/no-room-for-the-second-task',
  'simulation/secret-without-the-key',
  'image-missing',
  'simulation/daemon',
  'healthy-create',
];

for (const story of STORIES) {
  test(`the text and Markdown reports of ${story} match the golden file`, (t) => {
    const { files } = parseArchive(readFileSync(join(ROOT, `test/stories/${story}.txtar`), 'utf8'));
    const folder = createTempDir(t);
    const given = files.filter(([name]) => /^(template|scenario)\.yml$/.test(name));
    for (const [name, text] of given) writeFileSync(join(folder, name), text);
    const scenario = given.length > 1 ? ['--scenario', 'scenario.yml'] : [];
    const options = ['--invent', '--runtime', 'simulation', '--report', 'markdown=result.md'];
    const ran = overcast(['deploy', 'template.yml', ...scenario, ...options], folder);
    const markdown = readFileSync(join(folder, 'result.md'), 'utf8');
    const golden = join(ROOT, 'test/e2e/golden/reports', `${story.split('/').at(-1)}.txt`);
    const before = existsSync(golden) ? readFileSync(golden, 'utf8') : '';
    assertGoldenFile(golden, before, `${ran.stdout}--- markdown\n${markdown}`);
  });
}

test('P17: a NoEcho value appears in no report format, event line or file', (t) => {
  const folder = createTempDir(t);
  const SECRET = 'kanarienvogel-4711';
  writeFileSync(
    join(folder, 'web.yml'),
    `Parameters:
  Key: { Type: String, NoEcho: true }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - { Name: app, Image: 'app:1', Memory: 64, Command: [run, !Ref Key], Environment: [{ Name: KEY, Value: !Ref Key }] }
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, DesiredCount: 1 }
`,
  );
  const image = `{ exits: { after: 2s, code: 1 }, output: the key is refused }`;
  writeFileSync(join(folder, 's.yml'), `images: { 'app:1': ${image} }`);
  const formats = ['json', 'junit', 'sarif', 'markdown', 'html'];
  const env = { GITHUB_STEP_SUMMARY: join(folder, 'summary.md') };
  for (const output of ['text', 'json']) {
    const argv = [
      'deploy',
      'web.yml',
      '--parameter-overrides',
      `Key=${SECRET}`,
      '--scenario',
      's.yml',
    ];
    const reports = [...formats.map((format) => `${format}=report.${format}`), 'github'];
    const more = ['--verbose', '--stack-name', output, '--output', output, '--report', ...reports];
    const { stdout, stderr, code } = spawnCli([...argv, ...more], folder, env);
    assert.equal(code, 3, stderr);
    assert.match(stdout, /is refused/);
    assert.doesNotMatch(stdout + stderr, new RegExp(SECRET));
  }
  const written = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== 's.yml')
    .map((entry) => join(entry.parentPath, entry.name));
  assert(written.length > formats.length);
  for (const file of written) assert(!readFileSync(file, 'utf8').includes(SECRET), file);
});
