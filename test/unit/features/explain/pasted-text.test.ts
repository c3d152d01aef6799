import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';
import { listSeeds, SEEDS } from '../../../support/seeds.ts';

const ARN = 'arn:aws:ecs:eu-north-1:111122223333:service/press/ink';
const GROUP = 'arn:aws:elasticloadbalancing:eu-north-1:111122223333:targetgroup/ink/0a1b';
const UNHEALTHY = `(service ink) (port 8080) is unhealthy in (target-group ${GROUP}) due to (reason Health checks failed with these codes: [404]).`;
const PULL =
  'CannotPullContainerError: pull image manifest has been retried 5 time(s): failed to resolve ref registry.example.com/press/ink:7: not found';
const MEMORY =
  '(service ink) was unable to place a task because no container instance met all of its requirements. The closest matching (container-instance 0a1b) has insufficient memory available.';
const BREAKER = `Resource handler returned message: "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'." (RequestToken: 0a1b, HandlerErrorCode: GeneralServiceException)`;
const TAKEN = `Resource handler returned message: "Resource of type 'AWS::Logs::LogGroup' with identifier 'ink' already exists." (RequestToken: 0a1b, HandlerErrorCode: AlreadyExists)`;

const DENIED =
  'ResourceInitializationError: unable to pull secrets or registry auth: execution resource retrieval failed: unable to retrieve secrets from ssm: service call has been retried 2 time(s): AccessDeniedException: User: arn:aws:sts::111122223333:assumed-role/ink/0a1b is not authorized to perform: ssm:GetParameters on resource: arn:aws:ssm:eu-north-1:111122223333:parameter/ink';
const TABLE = [
  `  ${'Reason'.padEnd(32)}Task Count  Sample Task IDs`,
  `  ${'------'.padEnd(32)}----------  ---------------`,
  ...[DENIED, 'Task failed container health checks'].flatMap((reason) =>
    (reason.match(/.{1,30}/g) ?? []).map(
      (part, index) => `  ${index === 0 ? `${part}  2           0a1b2c3d` : part}`,
    ),
  ),
].join('\n');

async function explain(standardInput: string) {
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  const cause = result.diagnosis.find(({ severity }) => severity === 'error');
  const report = [
    cause?.code,
    cause?.title,
    cause?.hint,
    ...(result.fragment?.messages ?? []),
    result.fragment?.command,
    ...result.assumptions,
  ].join('\n');
  return { verdict: result.verdict, code: cause?.code, report };
}

const CAUSES: readonly (readonly [what: string, text: string, expected: RegExp])[] = [
  ['the middle of JSON', `"id": "1",\n"message": "${UNHEALTHY}"\n},\n{`, /port 8080 returns 404/],
  [
    'a task that is cut short',
    '"exitCode": 3,\n"name": "ink"}],\n"stoppedReason": "Essential container in task exited",\n"ta',
    /^CONTAINER-EXITED\n.*3/,
  ],
  [
    'a console event with links',
    'service [ink](https://example.com/a) port 80 is unhealthy in target-group [web](https://example.com/b) due to (reason Health checks failed with these codes: [302]).',
    /port 80 returns 302/,
  ],
  ['an event without its start', MEMORY.slice(18), /memory/],
  ['the last sentence of an event', MEMORY.slice(MEMORY.indexOf('The closest')), /memory/],
  ['an event in two paragraphs', MEMORY.replace(' The closest', '\n\nThe closest'), /memory/],
  ['an event with a masked name', MEMORY.replace('ink', '***'), /memory/],
  [
    'the console spelling of an error',
    `Stopped: ${PULL.replace('PullContainerE', 'pullcontainere')}`,
    /^IMAGE/,
  ],
  [
    'an error of Terraform',
    `╷\n│ Error: creating ECS Service (ink): InvalidParameterException: The target group with\n│ targetGroupArn ${GROUP} does not\n│ have an associated load balancer.\n╵`,
    /must be attached to a load balancer/,
  ],
  [
    'the output of Serverless',
    `Error:\nCREATE_FAILED: Logs (AWS::Logs::LogGroup)\n${TAKEN}`,
    /\bLogs\b.*already/,
  ],
  [
    'a Markdown table',
    `| 2026-01-05 10:00:00 UTC | Logs | CREATE_FAILED | ${TAKEN} |`,
    /\bLogs\b.*already/,
  ],
  [
    'the output of Copilot',
    `  - An ECS service to run and maintain your tasks  [update in progress]  [90.1s]\n    ✘ Latest 1 stopped task\n      - [0a1b2c3d]: ${PULL}`,
    /^IMAGE/,
  ],
  [
    'the log of App Runner',
    "01-05-2026 07:58:27 PM [AppRunner] Health check failed on port '3000'. Check your configured port number.",
    /^TARGET-UNHEALTHY\n.*port 3000/,
  ],
  [
    'a row of the CDK CLI that the terminal wrapped',
    `2:49:55 PM | CREATE_FAILED           | AWS::Logs::LogGroup                   | InkLogs0A1B2C3D\n${TAKEN}`.replace(
      /.{81}/g,
      '$&\n',
    ),
    /InkLogs0A1B2C3D.*already/,
  ],
  [
    'the last line of the CDK CLI',
    'Error: The stack named Press failed to deploy: UPDATE_ROLLBACK_COMPLETE: The quota of presses is used up',
    /^RESOURCE-FAILED\n.*quota of presses/,
  ],
  [
    'an App Runner event',
    'Deployment with ID : 0a1b failed. Failure reason : Failed to copy the image from ECR',
    /^IMAGE/,
  ],
  [
    'a selection that starts after the indentation of a wrapped event',
    UNHEALTHY.replace('ink', 'ink'.repeat(12)).replace(/.{67}/g, '$&\n      '),
    /port 8080 returns 404/,
  ],
  ['a stop reason that quotes a retried call', `Stopped reason\n${DENIED}`, /^TASK-NOT-ALLOWED/],
  [
    'a stop reason in lower case',
    `> ${DENIED.replace(/^\w+/, (name) => name.toLowerCase())}`,
    /^TASK-NOT-ALLOWED/,
  ],
  ['a table with wrapped cells', TABLE, /^TASK-NOT-ALLOWED/],
  [
    'an exception in logfmt',
    'level=error msg="Cannot register task definition" error="ClientException: Too many presses.\\n\\tstatus code: 400, request id: 0a1b" family=ink',
    /^RESOURCE-FAILED\n.*Too many presses$/m,
  ],
  [
    'an exception of boto3',
    'botocore.errorfactory.ClusterNotFoundException: An error occurred (ClusterNotFoundException) when calling the ListTasks operation: Cluster not found.',
    /^RESOURCE-FAILED\n.*Cluster not found/,
  ],
  [
    'an exception of the SDK for Java',
    'com.amazonaws.services.ecs.model.InvalidParameterException: Too many presses. (Service: AmazonECS; Status Code: 400)',
    /^RESOURCE-FAILED\n.*Too many presses/,
  ],
  ['a line of a container', 'exec /srv/ink: exec format error', /^WRONG-PLATFORM/],
  [
    'a line of a container with its time',
    '2026-01-05T10:00:00.123Z standard_init_linux.go:228: exec user process caused: exec format error',
    /^WRONG-PLATFORM/,
  ],
  [
    'a row with a time and no date',
    `10:00:00 UTC+0100   CREATE_FAILED   AWS::Logs::LogGroup   InkLogs ${TAKEN}`,
    /InkLogs.*already/,
  ],
  [
    'members of the event of a nested stack',
    '"LogicalResourceId": "Outer",\n"A": "",\n"B": "",\n"C": "",\n"ResourceStatus": "CREATE_FAILED",\n"ResourceStatusReason": "Embedded stack Inner was not successfully created: The following resource(s) failed to create: [Ink].",',
    /^RESOURCE-FAILED\nOuter /,
  ],
  [
    'the middle of a long log',
    `${'a line of a build\n'.repeat(3_000)}> ${PULL}\n\n${'a line of a test\n'.repeat(3_000)}`,
    /^IMAGE/,
  ],
  [
    'a line of a container below a stop reason',
    'Stopped reason: Essential container in task exited\n\nexec /srv/ink: exec format error',
    /^WRONG-PLATFORM/,
  ],
  [
    'an error of a GitHub action',
    'Error: Failed to register task definition in ECS: Too many presses.',
    /^RESOURCE-FAILED\n.*Too many presses/,
  ],
  ['one long line', `${'lorem ipsum '.repeat(2_000)}${UNHEALTHY} dolor`, /returns 404/],
];
for (const [what, text, expected] of CAUSES) {
  test(`the cause is found in ${what}`, async () => {
    assert.match((await explain(text)).report, expected);
  });
}

const SYMPTOMS: readonly (readonly [text: string, command: string])[] = [
  [BREAKER, 'aws ecs describe-tasks --cluster <cluster> --tasks $(aws ecs list-tasks'],
  [
    `Service ${ARN} did not stabilize.`,
    'aws ecs describe-services --cluster press --services ink --region eu-north-1',
  ],
  [
    `│ Error: waiting for ECS Service (${ARN}) update: timeout`,
    'aws ecs describe-services --cluster press --services ink',
  ],
  ['##[error]Resource is not in the state servicesStable', 'aws ecs describe-services'],
  [
    `Error: error waiting for service (${ARN}) to reach a steady state: ResourceNotReady`,
    '--cluster press --services ink',
  ],
  [
    "aws:ecs:Service (ink):\n  error: timeout while waiting for state to become 'tfSTABLE'",
    'aws ecs describe-services',
  ],
  [
    '+ aws ecs wait services-stable --cluster press --services ink --region eu-north-1\n\nWaiter ServicesStable failed: Max attempts exceeded',
    '--cluster press --services ink --region eu-north-1',
  ],
  [
    'with:\n  task-definition: /builds/press/definitions/ink-definition.json\n  service: ink\n  cluster: press\nError: Resource is not in the state servicesStable',
    '--cluster press --services ink',
  ],
  [
    `{"services": [{"serviceArn": "${ARN}", "desiredCount": 1, "runningCount": 1, "deployments": [{"status": "PRIMARY", "desiredCount": 1, "runningCount": 0, "cre`,
    '--cluster press --services ink',
  ],
  [
    `services:\n- serviceArn: ${ARN}\n  desiredCount: 2\n  runningCount: 1\n  deployments:\n  - status: PRIMARY\n    createdAt: '2026-`,
    '--cluster press --services ink',
  ],
  [`Why is ${ARN} so slow?`, ARN],
  ['My AWS::ECS::Service hangs', 'AWS::ECS::Service'],
  ['> (service ink) has reached a steady state.', '--services ink'],
  ['12:00 (service ink) was unable to pl', '--services ink'],
  [
    'Error: The stack named Press failed to deploy: UPDATE_ROLLBACK_COMPLETE',
    'aws cloudformation describe-stack-events --stack-name Press',
  ],
  ['[AppRunner] Failed to deploy your application image.', 'aws logs tail /aws/apprunner/'],
];
for (const [text, command] of SYMPTOMS) {
  test(`a command is printed in place of a cause for: ${text.slice(0, 60)}`, async () => {
    const { verdict, code = 'SERVICE-NOT-STABLE', report } = await explain(text);
    assert.notEqual(verdict, 'stable');
    assert.equal(code, 'SERVICE-NOT-STABLE');
    assert(report.includes(command), report);
  });
}

test('the reason of a health check that is cut short is not guessed', async () => {
  const { code, report } = await explain(UNHEALTHY.slice(0, -30));
  assert.equal(code, 'TARGET-UNHEALTHY');
  assert.doesNotMatch(report, /does not respond|returns/);
  assert.match(report, /--services ink --region eu-north-1/);
});

test('a status reason that is cut short gets the command that reads all of it', async () => {
  const { report } = await explain(`${TAKEN.slice(0, 48)}...`);
  assert.match(report, /cut short.*\naws cloudformation describe-stack-events/);
});

test('the command that frees a stack has the region in the text', async () => {
  const standardInput =
    'Stack:arn:aws:cloudformation:eu-north-1:111122223333:stack/Press/0a1b is in ROLLBACK_COMPLETE state and can not be updated.';
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  assert.match(result.diagnosis[0]?.command ?? '', /--stack-name Press --region eu-north-1$/);
});

test('a stack frame below a status reason is not a part of it', async () => {
  const reason = 'Resource timed out waiting for completion (RequestToken: 0a1b)';
  const standardInput = `Press | 3/9 | 7:13:42 PM | CREATE_FAILED | AWS::ECS::Service | Ink ${reason}\n    /srv/lib/press.js:10:5`;
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  assert.equal(result.stacks[0]?.failure?.reason, reason);
});

test('the exit code of a CI job is not that of a container', async () => {
  const text = 'Reason: Essential container in task exited\nProcess completed with exit code 1.';
  assert.equal((await explain(text)).code, 'SERVICE-NOT-STABLE');
});

test('text of other programs is not read as a message of ECS', async () => {
  for (const text of [
    'java.lang.OutOfMemoryError: Java heap space',
    'the service nginx has crashed with CannotConnectError: refused',
    'InvalidParameterException: The password is too short',
    '#7 0.31 exec /bin/sh: exec format error',
    'sqlalchemy InternalError: transaction aborted',
  ])
    assert.doesNotMatch(
      (await explain(text)).report,
      /^(?:SERVICE-NOT|RESOURCE|WRONG)|memory limit/,
      text,
    );
});

type Disguise = (text: string, width: number) => string;
const mapLines = (text: string, change: (line: string) => string) =>
  text.split('\n').map(change).join('\n');
const WRAPS: readonly Disguise[] = [
  (text) => text,
  (text, width) => text.replace(new RegExp(`.{${width}}`, 'g'), '$&\n'),
  (text, width) => text.replace(new RegExp(`(.{1,${width}}|\\S+)(?: |$)`, 'g'), '$1\n'),
];
const FRAMES: readonly Disguise[] = [
  (text) => mapLines(text, (line) => `> ${line}`),
  (text) => mapLines(text, (line) => `│ ${line}`),
  (text) => mapLines(text, (line) => `2026-01-05T10:00:00.1234567Z ${line}`),
  (text) => mapLines(text, (line) => `\u001b[31m    ${line}\u001b[0m`),
  (text) => `It fails with:\n\n\`\`\`\n${text}\n\`\`\`\n\nAny idea?`,
];
const ENCODINGS: readonly Disguise[] = [
  (text) => text,
  (text) => text.replaceAll('\n', '\r\n'),
  (text) => JSON.stringify({ output: text }),
  (text) => text.replaceAll('>', '&gt;').replaceAll('"', '&quot;').replaceAll("'", '&#39;'),
];

test('wraps, frames and encodings do not change the cause', async () => {
  const messages = [UNHEALTHY, PULL, MEMORY, BREAKER, TAKEN];
  const expected = await Promise.all(messages.map(explain));
  const failures: string[] = [];
  for (const seed of listSeeds(SEEDS / 4)) {
    const random = seedRandom(`paste-${seed}`);
    const width = 50 + nextInt(random, 40);
    const text = [WRAPS, FRAMES, ENCODINGS].reduce(
      (result, forms) => forms[nextInt(random, forms.length)]?.(result, width) ?? '',
      messages[seed % messages.length] ?? '',
    );
    const { code, verdict } = await explain(text);
    if (verdict === 'stable' || code !== expected[seed % messages.length]?.code)
      failures.push(`SEED=${seed}: ${code}\n${text}`);
  }
  assert.deepEqual(failures, []);
});

test('a message that is cut anywhere has its own cause or none', async () => {
  for (const message of [UNHEALTHY, MEMORY, PULL]) {
    const { code } = await explain(message);
    for (let length = 30; length < message.length; length += 13) {
      const cut = await explain(`> ${message.slice(0, length)}`);
      assert([code, 'SERVICE-NOT-STABLE', undefined].includes(cut.code), cut.report);
      assert.notEqual(cut.verdict, 'stable');
    }
  }
});

for (const [what, text] of [
  ['a variable on the next line', `${PULL}\nDB_PASSWORD=sesame-4711`],
  ['an exported variable', `${PULL}\nexport API_TOKEN=sesame-4711`],
  ['a variable of a workflow', `${PULL}\n  DB_PASSWORD: sesame-4711`],
  ['a password in a URL', PULL.replace('ref ', 'ref https://ink:sesame-4711@')],
  ['a password in a message', `${PULL} (password=sesame-4711)`],
  ['a quoted password in a message', `${PULL} DB_PASS="open sesame"`],
  ['a key in JSON in a message', `${PULL} {"apiKey": "sesame"}`],
  ['a token after a colon', `${PULL}, token: sesame-4711`],
  ['a bearer token', `${PULL} Authorization: Bearer sesame-4711`],
  [
    'the value of a secret variable in a stop reason',
    JSON.stringify({
      tasks: [
        {
          taskArn: 'arn:aws:ecs:eu-north-1:111122223333:task/press/0a1b',
          lastStatus: 'STOPPED',
          stoppedReason: `${PULL} with sesame-4711`,
          overrides: {
            containerOverrides: [{ environment: [{ name: 'API_KEY', value: 'sesame-4711' }] }],
          },
        },
      ],
    }),
  ],
] as const) {
  test(`${what} is not repeated`, async () => {
    const { result } = await explainEvidence({ evidence: ['-'], standardInput: text });
    assert.equal(result.diagnosis[0]?.code, 'IMAGE-NOT-PULLED');
    assert.doesNotMatch(JSON.stringify(result), /sesame/);
  });
}

for (const text of [
  'RequestToken: 0a1b2c3d',
  'secret: press/db-1',
  'DB_SECRET=arn:aws:secretsmanager:eu-north-1:111122223333:secret:ink-0a1b',
  'invalid token: expired',
  'Bearer authentication failed',
]) {
  test(`"${text}" is not masked as a secret`, async () => {
    const { result } = await explainEvidence({
      evidence: ['-'],
      standardInput: `${PULL}, ${text}`,
    });
    assert.ok(JSON.stringify(result).includes(text));
  });
}
