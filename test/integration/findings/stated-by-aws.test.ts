// What AWS accepts, refuses or says decides a result, whatever is beside it.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { predictsMessage } from '../../../src/features/explain/elimination/symptoms.ts';
import { splitCommandLine } from '../../../src/input/images/index.ts';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { writeFiles } from '../check/sample-project.ts';

const run = async (t: TestContext, files: Record<string, string>, ...args: string[]) =>
  (await overcastJson(args, writeFiles(createTempDir(t), files))).result;
const deploy = (t: TestContext, template: string) =>
  run(t, { 'a.yml': template }, 'deploy', 'a.yml', '--runtime', 'simulation', '--invent');
const explain = async (t: TestContext, text: string) =>
  (await run(t, { 'paste.txt': text }, 'explain', 'paste.txt', '--no-project')).diagnosis[0]?.code;
const TOPIC = 'Resources: { Topic: { Type: AWS::SNS::Topic } }';

test('a parameter can have any type inside Value<> or List<>, except a list of Value<>', async (t) => {
  for (const [type, verdict] of [
    ['AWS::SSM::Parameter::Value<Number>', 'stable'],
    ['AWS::SSM::Parameter::Value<AWS::IAM::Role::Arn>', 'stable'],
    ['List<AWS::EC2::RouteTable::Id>', 'stable'],
    ['List<AWS::SSM::Parameter::Value<String>>', 'invalid'],
    ['AWS::EC2::RouteTable::Id', 'invalid'],
  ]) {
    const template = `Parameters: { Given: { Type: '${type}', Default: /given } }\n${TOPIC}`;
    assert.equal((await deploy(t, template)).verdict, verdict, type);
  }
});

test('a cron expression has its numbers in the range of each field', async (t) => {
  for (const [fields, isValid] of [
    ['0 8 ? * 1-7 *', true],
    ['0/5 23 31 12 ? 2199', true],
    ['0 8 ? * 0 *', false],
    ['0 1,24 * * ? *', false],
  ] as const) {
    const rule = `{ Type: AWS::Events::Rule, Properties: { ScheduleExpression: 'cron(${fields})' } }`;
    const { verdict } = await deploy(t, `Resources: { Rule: ${rule} }`);
    assert.equal(verdict === 'stable', isValid, fields);
  }
});

test('an output is invented for an unknown stack, and not for a deployed one that lacks it', async (t) => {
  const read = (stack: string, output: string) =>
    `Resources: { Topic: { Type: AWS::SNS::Topic, Properties: { DisplayName: { Fn::GetStackOutput: { StackName: ${stack}, OutputName: ${output} } } } } }`;
  const directory = writeFiles(createTempDir(t), {
    'keys.yml': `${TOPIC}\nOutputs: { Name: { Value: key } }`,
    'sound.yml': read('keys', 'Name'),
    'outside.yml': read('other', 'Name'),
    'renamed.yml': read('keys', 'Label'),
  });
  const verdicts: string[] = [];
  for (const name of ['keys', 'sound', 'outside', 'renamed']) {
    const args = ['deploy', `${name}.yml`, '--runtime', 'simulation', '--invent'];
    verdicts.push((await overcastJson(args, directory)).result.verdict);
  }
  assert.deepEqual(
    verdicts.map((one) => one === 'stable'),
    [true, true, true, false],
  );
});

test('a pasted exit code of 0 counts, unless another container has another code', async (t) => {
  const ended = 'Essential container in task exited\n[report] Exit code: 0.\n';
  assert.equal(await explain(t, ended), 'ESSENTIAL-ENDED');
  assert.equal(await explain(t, `${ended}[web] Exit code: 2.\n`), 'CONTAINER-EXITED');
});

test('the error that ends a log outranks the message of the circuit breaker', async (t) => {
  const outcome =
    'Web CREATE_FAILED Resource handler returned message: "Error occurred during operation \'ECS Deployment Circuit Breaker was triggered\'."\n\n';
  assert.equal(await explain(t, `${outcome}panic: the pool has no size\n`), 'CONTAINER-EXITED');
  assert.equal(await explain(t, `${outcome}Listening on 8080\n`), 'SERVICE-NOT-STABLE');
});

test('a command line is split as a shell splits it', () => {
  assert.deepEqual(splitCommandLine('env NAME="two words" run', ['-v']).words, [
    'env',
    'NAME=two words',
    'run',
    '-v',
  ]);
  assert.deepEqual(splitCommandLine('migrate && serve', []).words, [
    'sh',
    '-c',
    'migrate && serve',
  ]);
});

test('a predicted message confirms a missing key of a secret only if AWS names that key', () => {
  const toFinding = (key: string, severity: string) => ({
    code: 'TASK-LACKS',
    severity,
    title: '',
    symptom: { error: 'did not contain json key' },
    evidence: [{ source: 'task', text: `retrieved secret did not contain json key ${key}` }],
  });
  const confirms = (key: string) =>
    predictsMessage(toFinding('url', 'warning'), toFinding(key, 'error'));
  assert.deepEqual([confirms('url'), confirms('token')], [true, false]);
});
