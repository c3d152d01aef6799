import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { explainEvidence } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';
import { listGuideErrors } from '../../../support/known-messages.ts';

const BREAKER = `Resource handler returned message: "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'." (RequestToken: 0a1b, HandlerErrorCode: GeneralServiceException)`;
const UNHEALTHY =
  '(service ink) (port 8000) is unhealthy in (target-group ink) due to (reason Health checks failed).';
const CRASH = "Traceback (most recent call last):\nModuleNotFoundError: No module named 'press'";
const YARN_CRASH = "yarn run v1.22.19\n$ node server.js\nError: Cannot find module 'press'";
const REDIRECT = '10.0.1.9 - - "GET / HTTP/1.1" 302 0 "-" "ELB-HealthChecker/2.0"';
const LOCAL = 'Running on http://127.0.0.1:8000';

const INCIDENTS: readonly (readonly [texts: string[], expected: RegExp])[] = [
  [[BREAKER], /^unknown .*describe-tasks/],
  [['STOPPED (Task failed to start)'], /^unknown .*describe-tasks/],
  [[UNHEALTHY.replace('8000', '32881')], /^unknown .*dynamic host ports.*logs tail/],
  [
    [
      'Service arn:aws:ecs:eu-west-1:1:service/ink did not stabilize.',
      'STOPPED (Task failed to start)',
    ],
    /^unknown .*describe-tasks/,
  ],
  [
    [UNHEALTHY.replace('failed', 'failed with these codes: [400]')],
    /^found .*fail: port 8000 returns 400/,
  ],
  [[BREAKER, CRASH], /^found .*load a module/],
  [[CRASH, BREAKER], /^found .*load a module/],
  [[UNHEALTHY, LOCAL], /^found .*only on localhost/],
  [[UNHEALTHY, `${LOCAL}\nRunning on http://10.0.1.7:8000`], /^unknown /],
  [[UNHEALTHY, 'Server running at http://localhost:8000'], /^unknown /],
  [[UNHEALTHY, 'Listening on port 3000'], /^found .*port 3000/],
  [
    [BREAKER, '10.0.1.9 - - "GET /up HTTP/1.1" 404 9 "-" "ELB-HealthChecker/2.0"'],
    /^found .*\/up returns 404/,
  ],
  [[BREAKER, REDIRECT], /^unknown /],
  [[UNHEALTHY, REDIRECT], /^found .*returns 302/],
  [[BREAKER, YARN_CRASH], /^found .*load a module/],
];
const HEADINGS = [
  'There was an error deploying ink',
  'Error: Process completed with exit code 1.',
  'Failed to load the metrics',
];
const STEPS = [
  'Run npm test\nError: connect ECONNREFUSED 127.0.0.1:5432',
  'TypeError: ink is not a function\n12 passed',
  '$ yarn test\nyarn run v1.22.19\n$ jest\nError: connect ECONNREFUSED 127.0.0.1:6379',
  '$ docker info\nCannot connect to the Docker daemon',
];

async function explainFiles(t: TestContext, ...texts: string[]) {
  const directory = createTempDir(t);
  const evidence = texts.map((text, index) => {
    const file = join(directory, `${index}.txt`);
    writeFileSync(file, text);
    return file;
  });
  return (await explainEvidence({ evidence, project: false })).result;
}

async function explain(t: TestContext, ...texts: string[]): Promise<string> {
  const {
    investigation,
    diagnosis: [first],
    fragment,
  } = await explainFiles(t, ...texts);
  return `${investigation?.cause} ${first?.title} ${first?.command ?? fragment?.command ?? first?.hint}`;
}

for (const [seed, [texts, expected]] of INCIDENTS.entries())
  test(`neither unrelated lines nor a split into files change the answer, seed ${seed}`, async (t) => {
    const whole = await explain(t, texts.join('\n'));
    assert.match(whole, expected);
    assert.equal(await explain(t, ...texts), whole);
    const noise = fc.tuple(
      fc.subarray(texts[0] === CRASH ? [] : STEPS),
      fc.subarray(HEADINGS),
      fc.subarray(HEADINGS),
    );
    for (const [steps, above, below] of await fc.sample(noise, { seed, numRuns: 4 }))
      assert.equal(await explain(t, [...steps, ...above, ...texts, ...below].join('\n')), whole);
  });

const AT = '2026-01-05T10:00:00Z';
const toStack = (ResourceStatusReason: string) => ({
  StackEvents: [
    {
      StackName: 'press',
      LogicalResourceId: 'Ink',
      ResourceType: 'AWS::ECS::Service',
      ResourceStatus: 'CREATE_FAILED',
      ResourceStatusReason,
      Timestamp: AT,
    },
  ],
});
const toService = (message: string) => ({
  services: [{ serviceName: 'ink', events: [{ id: '1', createdAt: AT, message }] }],
});
const toTasks = (stoppedReason: string) => ({
  tasks: [{ group: 'service:ink', lastStatus: 'STOPPED', createdAt: AT, stoppedReason }],
});
const toLog = (text: string) => ({
  events: text
    .split('\n')
    .map((message, index) => ({ timestamp: Date.parse(AT) + index, message })),
});
const SYMPTOMS: readonly (readonly [string, (text: string) => object])[] = [
  [BREAKER, toStack],
  [UNHEALTHY, toService],
  [UNHEALTHY.replace('failed', 'failed with these codes: [500]'), toService],
  [
    '(service ink) is unable to consistently start tasks successfully. For more information, see the Troubleshooting section.',
    toService,
  ],
  ['Task failed container health checks', toTasks],
];
const SPLIT_RULE = 'Rule ink should have exactly one target group serving traffic but found 2';
const UNKNOWN = 'Error: the press has no ink';
const DETAILS = [
  CRASH,
  YARN_CRASH,
  LOCAL,
  REDIRECT,
  UNKNOWN,
  'java.lang.OutOfMemoryError: Java heap space',
  SPLIT_RULE,
];

for (const [seed, [symptom, toResponse]] of SYMPTOMS.entries())
  test(`a response gives the same cause as its text, seed ${seed}`, async (t) => {
    const response = JSON.stringify(toResponse(symptom));
    const summarize = async (...texts: string[]) => {
      const { investigation, diagnosis, ...rest } = await explainFiles(t, ...texts);
      return [
        investigation?.cause,
        diagnosis[0]?.code,
        JSON.stringify([diagnosis, rest]).includes(UNKNOWN),
      ];
    };
    const details = fc.shuffledSubarray(DETAILS, { minLength: 5 });
    for (const detail of (await fc.sample(details, { seed, numRuns: 1 })).flat()) {
      const whole = await summarize(`${symptom}\n${detail}`);
      const forms = detail === SPLIT_RULE ? [detail] : [detail, JSON.stringify(toLog(detail))];
      for (const first of [symptom, response])
        for (const second of forms)
          assert.deepEqual(await summarize(first, second), whole, first + second);
    }
  });

test('another step of a job changes nothing beside a response', async (t) => {
  const response = JSON.stringify(toStack(BREAKER));
  const alone = await explain(t, response);
  for (const step of STEPS) assert.equal(await explain(t, step, response), alone, step);
  assert.match(await explain(t, response, CRASH, '✅  Network'), /^found .*load a module/);
});

test('a variable with the loopback address does not hide where the server listens', async (t) => {
  const environment = [{ name: 'HOST', value: '127.0.0.1' }];
  const taskDefinition = { family: 'ink', containerDefinitions: [{ name: 'ink', environment }] };
  const responses = [toService(UNHEALTHY), { taskDefinition }].map((one) => JSON.stringify(one));
  for (const log of [LOCAL, JSON.stringify(toLog(LOCAL))])
    assert.match(await explain(t, ...responses, log), /^found .*only on localhost/);
});

test('a known cause counts beside a stack that is still in progress', async (t) => {
  const stacks = JSON.stringify({
    Stacks: [{ StackName: 'press', StackStatus: 'UPDATE_IN_PROGRESS' }],
  });
  assert.match(await explain(t, stacks, SPLIT_RULE), /^found .*exactly one target group/);
});

test('a known cause in one file does not quote the environment value of another', async (t) => {
  const environment = [{ name: 'INK', value: 'zqzq47zq' }];
  const taskDefinition = { family: 'ink', containerDefinitions: [{ name: 'ink', environment }] };
  const responses = [toService(UNHEALTHY), { taskDefinition }].map((one) => JSON.stringify(one));
  for (const line of [
    "Error: Cannot find module 'zqzq47zq'",
    'Error: the press rejects zqzq47zq',
  ]) {
    const text = JSON.stringify(await explainFiles(t, ...responses, `${BREAKER}\n${line}`));
    assert.match(text, /Error: .{17,21}\*{4}/);
    assert.doesNotMatch(text, /zq/);
  }
});

test('each error of the ECS guide gets specific advice, or the command that finds its cause', async (t) => {
  for (const line of listGuideErrors()) {
    const answer = await explain(t, line);
    assert.match(answer, /^found |aws ecs describe-|Set Target/, line);
    assert.doesNotMatch(answer, /Correct what the message names, and/, line);
  }
});

test('beside a response, the error of a tool is quoted and is not the cause', async (t) => {
  const error = 'Cannot connect to the Docker daemon at unix:///var/run/docker.sock';
  const toStacks = (StackStatus: string) => ({ Stacks: [{ StackName: 'press', StackStatus }] });
  const taskDefinition = { family: 'ink', containerDefinitions: [{ name: 'ink' }] };
  const stacks = ['UPDATE_COMPLETE', 'UPDATE_IN_PROGRESS'].map(toStacks);
  for (const response of [...stacks, toStack(BREAKER), { taskDefinition }]) {
    const result = await explainFiles(t, JSON.stringify(response), error);
    assert.ok(JSON.stringify(result).includes(error));
    assert.ok(result.diagnosis.every(({ title }) => !title.startsWith('Docker')));
  }
});

const REFUSALS = [
  [
    'The specified backup retention period exceeds the maximum available to free tier customers. To remove all limitations, upgrade your account plan.',
    /BackupRetentionPeriod to 1/,
  ],
  ["This instance size isn't available with free plan accounts.", /db\.t4g\.micro/],
  [
    'To use Aurora clusters with free plan accounts you need to set WithExpressConfiguration.',
    /paid plan/,
  ],
  ['The specified instance type is not eligible for Free Tier.', /free-tier-eligible/],
  [
    'This AWS account currently does not support creating load balancers. For more information, please contact AWS Support.',
    /AWS Support/,
  ],
  [
    "Access denied for operation 'AWS::CloudFront::Distribution': Your account must be verified before you can add new CloudFront resources.",
    /No change to the template or to a policy/,
  ],
] as const;

for (const [message, advice] of REFUSALS)
  test(`a refusal of a new account is known: ${message.slice(0, 50)}`, async (t) => {
    const event = `Part | CREATE_FAILED | Resource handler returned message: "${message} (Status Code: 400)" (RequestToken: 0a1b, HandlerErrorCode: InvalidRequest)`;
    for (const text of [message, event]) assert.match(await explain(t, text), advice, text);
  });
