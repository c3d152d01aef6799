import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  createUnifiedDiff,
  matchesDiff,
  parseTemplate,
} from '../../../../src/input/template/index.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';

const createDiff = (before: string, after: string) =>
  createUnifiedDiff(parseTemplate(before, 'a.yml'), parseTemplate(after, 'a.yml'), {
    path: 'a.yml',
    mark: '',
  });

function applyWithGit(t: TestContext, text: string, diffs: readonly string[]): string {
  const cwd = writeProjectFolder(t, { 'a.yml': text });
  execFileSync('git', ['init', '-q'], { cwd });
  for (const input of diffs)
    execFileSync('git', ['-c', 'core.autocrlf=false', 'apply'], { cwd, input });
  return readFileSync(join(cwd, 'a.yml'), 'utf8');
}

test('after another fix has moved the lines, a diff still changes its own resource', async (t) => {
  const queue = (name: string, delay: number) =>
    `  ${name}:\n    Type: AWS::SQS::Queue\n    Properties:\n      FifoQueue: true\n      DelaySeconds: ${delay}\n      VisibilityTimeout: 30\n      MaximumMessageSize: 1024\n`;
  const build = (added: string, delay: number) =>
    `Resources:\n${added}${queue('First', 1)}${queue('Second', delay)}`;
  const added =
    '  Topic:\n    Type: AWS::SNS::Topic\n    Properties:\n      FifoTopic: true\n      TopicName: a.fifo\n';
  const before = build('', 1);
  const diffs = [await createDiff(before, build(added, 1)), await createDiff(before, build('', 2))];
  assert.equal(applyWithGit(t, before, diffs), build(added, 2));
  assert.equal(applyWithGit(t, before, diffs.toReversed()), build(added, 2));
});

const SECRET =
  '  Key:\n    Type: String\n    NoEcho: true\n    Default: |\n      hunter2\n\n      hunter3\n';
const RESOURCES = 'Resources:\n  Topic: { Type: AWS::SNS::Topic }\n';

test('a NoEcho default is left out of the context, and the diff still applies', async (t) => {
  const build = (size: number) =>
    `Parameters:\n${SECRET}  Size:\n    Default: ${size}\n    Type: Number\n${RESOURCES}`;
  const diff = await createDiff(build(1), build(2));
  assert.doesNotMatch(diff, /hunter/);
  assert.equal(applyWithGit(t, build(1), [diff]), build(2));
});

test('a change directly before a NoEcho default has no file headers, because Git needs the next line', async () => {
  const build = (size: number) =>
    `Parameters:\n  Size: { Type: Number, Default: ${size} }\n  Key: { Type: String, NoEcho: true, Default: hunter2 }\n${RESOURCES}`;
  const diff = await createDiff(build(1), build(2));
  assert.doesNotMatch(diff, /hunter|^diff/);
  assert.ok(matchesDiff(build(1), diff, 'before') && !matchesDiff(build(2), diff, 'before'));
});

test('a stored diff without file headers still matches its template', () => {
  const diff = '@@ -1,2 +1,2 @@\n Resources:\n-  Topic: { Type: AWS::SNS::Topic }\n+  Queue: {}';
  assert.ok(matchesDiff(RESOURCES.replaceAll('\n', '\r\n'), diff, 'before'));
  assert.ok(!matchesDiff(RESOURCES, diff, 'after'));
});
