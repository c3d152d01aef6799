// @slow

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readObjects, readResponses } from '../../../../src/analysis/evidence/index.ts';
import {
  isObject,
  type JsonObject,
  type JsonValue,
  nextInt,
  seedRandom,
} from '../../../../src/base/common/index.ts';
import { parseEvidence } from '../../../../src/deploy/targets/evidence-files.ts';
import { explainResponses } from '../../../../src/features/explain/explain-responses.ts';
import { deploy } from '../../../../src/features/index.ts';
import { omitFaults, type ResultDocument } from '../../../../src/output/result/index.ts';
import { createAwsResponses, GROUP, SERVICE } from '../../../support/aws-responses.ts';
import { createTempDir } from '../../../support/command.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';
import { getFindingText } from '../../../support/finding-text.ts';
import { toDescribeResponses } from '../../../support/simulated-evidence.ts';

const IMAGE = 'registry.example.com/press/ink:7';
const PULL_ERROR = `CannotPullContainerError: pull image manifest has been retried 5 time(s): failed to resolve ref ${IMAGE}: not found`;
const PULL_EVENT = `(service ink) was unable to place a task. Reason: ${PULL_ERROR}.`;
const BREAKER = `Resource handler returned message: "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'."`;
const CRASH = createAwsResponses({
  task: {
    stopCode: 'EssentialContainerExited',
    stoppedReason: 'Essential container in task exited',
  },
  containers: [{ name: 'ink', image: IMAGE, exitCode: 3 }],
});
const TASKS = readObjects(CRASH.tasks, 'tasks');
const EVENTS = [...readObjects(CRASH.stackEvents, 'StackEvents')];
const STACK_ID = String(EVENTS[0]?.['StackId']);
const TEMPLATE = `Parameters:
  Size: { Type: Number, Default: 512 }
Resources:
  Hall: { Type: AWS::ECS::Cluster }
  Plate:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: 256
      Memory: !Ref Size
      ContainerDefinitions:
        - { Name: ink, Image: '${IMAGE}', Environment: [{ Name: TOKEN, Value: hunter2-hunter2 }] }
  Printer:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Hall
      LaunchType: FARGATE
      TaskDefinition: !Ref Plate
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa11], AssignPublicIp: ENABLED } }
`;

async function explainText(standardInput: string) {
  return (await explainEvidence({ evidence: ['-'], standardInput })).result;
}

async function explain(...responses: JsonValue[]) {
  return (await explainResponses({ responses }, {})).result;
}

function findCause({ diagnosis }: ResultDocument) {
  return diagnosis.find(({ severity }) => severity === 'error');
}

/** Renames every key and converts every scalar. */
function transform(
  value: JsonValue,
  rename: (key: string) => string,
  convert = (item: JsonValue) => item,
): JsonValue {
  if (Array.isArray(value)) return value.map((item) => transform(item, rename, convert));
  if (!isObject(value)) return convert(value);
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [rename(key), transform(item, rename, convert)]),
  );
}

const json = (...values: unknown[]) => values.map((value) => JSON.stringify(value)).join('\n');
const toSnakeCase = (key: string) => key.replace(/(?<=.)[A-Z]/g, '_$&').toLowerCase();
const toPascalCase = (key: string) => key.replace(/^./, (letter) => letter.toUpperCase());

const FORMS: readonly (readonly [name: string, text: string, code: string, title: RegExp])[] = [
  ['JSON Lines', json(...TASKS), 'CONTAINER-EXITED', /exit code 3 after 5 s \(2 tasks\)/],
  [
    'a query for a few members',
    json([{ stoppedReason: PULL_ERROR }]),
    'IMAGE-NOT-PULLED',
    /image \S+ink:7 /,
  ],
  [
    'a query for containers',
    json([[{ name: 'ink', exitCode: '3' }]]),
    'CONTAINER-EXITED',
    /ink stops with exit code 3 \(/,
  ],
  ['a query for messages', json([PULL_EVENT]), 'IMAGE-NOT-PULLED', /ink:7/],
  [
    'a query with renamed members',
    json([{ Id: 'Queue', State: 'CREATE_FAILED', Why: 'Access denied' }]),
    'RESOURCE-FAILED',
    /^Queue failed/,
  ],
  [
    'concatenated YAML pages',
    `tasks: []\nnextToken: a\ntasks:\n- stoppedReason: '${PULL_ERROR}'\n`,
    'IMAGE-NOT-PULLED',
    /ink:7/,
  ],
  ['a stop reason by itself', PULL_ERROR, 'IMAGE-NOT-PULLED', /ink:7/],
  [
    'a failed container health check',
    'Task failed container health checks',
    'CHECK-FAILS',
    /fails its HealthCheck/,
  ],
  [
    'the EventBridge events of a task',
    json(
      ...[
        { ...TASKS[0], version: 5 },
        { taskArn: TASKS[0]?.['taskArn'], lastStatus: 'RUNNING', version: 3 },
      ].map((detail) => ({ 'detail-type': 'ECS Task State Change', detail })),
    ),
    'CONTAINER-EXITED',
    /\(1 task\)/,
  ],
  [
    'an EventBridge placement failure',
    json({
      'detail-type': 'ECS Service Action',
      resources: [SERVICE],
      detail: { eventName: 'SERVICE_TASK_PLACEMENT_FAILURE', reason: 'RESOURCE:MEMORY' },
    }),
    'NO-ROOM',
    /enough memory/,
  ],
  [
    'the ECS console',
    'Started at\tMessage\nMarch 4, 2026 at 10:01 (UTC+1:00)\nservice ink port 80 is unhealthy in target-group desk due to (reason Health checks failed with these codes: [404]).\n',
    'TARGET-UNHEALTHY',
    /^desk health checks fail: port 80 returns 404/,
  ],
  [
    'the CloudFormation console',
    `2026-03-04 10:09:00 UTC+0100\npress\nROLLBACK_IN_PROGRESS\n-\nThe following resource(s) failed to create: [Printer].\n2026-03-04 10:09:00 UTC+0100\nPrinter\nCREATE_FAILED\nLikely root cause\n-\n${BREAKER}\n`,
    'SERVICE-NOT-STABLE',
    /^Printer \(AWS::ECS::Service\)/,
  ],
  [
    'the CDK CLI',
    `press | 3/7 | 10:01:02 AM | \u001b[31mCREATE_FAILED\u001b[39m        | AWS::ECS::Service | Api/Service (ApiService1A2B) ${BREAKER}`,
    'SERVICE-NOT-STABLE',
    /^ApiService1A2B /,
  ],
  [
    '--output text',
    `STACKEVENTS\tQueue-CREATE_FAILED-2026-03-04T10:00:00.000Z\tQueue\t\t{"A": "b c"}\tCREATE_FAILED\tAccess denied\tAWS::SQS::Queue\t${STACK_ID}\tpress\t2026-03-04T10:00:00+00:00`,
    'RESOURCE-FAILED',
    /^Queue \(AWS::SQS::Queue\) failed/,
  ],
  [
    '--output table',
    `-------------------------
|     DescribeTasks     |
+-----------------------+
||        tasks        ||
|+------------+--------+|
||  group     |  service:ink ||
||  stopCode  |  EssentialContainerExited ||
|+------------+--------+|
|||     containers    |||
||+----------+--------+||
||| exitCode |  name  |||
||+----------+--------+||
|||  3       |  ink   |||
||+----------+--------+||`,
    'CONTAINER-EXITED',
    /ink stops with exit code 3/,
  ],
];
for (const [name, text, code, title] of FORMS) {
  test(`evidence from ${name} is explained without a template`, async () => {
    const cause = findCause(await explainText(text));
    assert.equal(cause?.code, code);
    assert.match(cause?.title ?? '', title);
    assert.equal(cause?.where, null);
  });
}

const EFS = 'failed to invoke EFS utils commands to set up EFS volumes: stderr:';
const START_ERRORS = [
  [`${EFS} Connection to the mount target timed out`, 'TASK-CANNOT-REACH'],
  [`${EFS} b'mount.nfs4: access denied by server while mounting 127.0.0.1:/'`, 'TASK-NOT-ALLOWED'],
  [`${EFS} Failed to resolve "fs-1.efs.eu-central-1.amazonaws.com"`, 'TASK-LACKS'],
  [`${EFS} reason given by server: No such file or directory`, 'TASK-LACKS'],
  ['failed to download env files: NoSuchBucket: The specified bucket does not exist', 'TASK-LACKS'],
  ['KMS.DisabledException: key is disabled.', 'TASK-LACKS'],
  ['failed to normalize image reference "https://a"', 'TASK-LACKS'],
  ['dial tcp localhost:5000: connect: connection refused', 'TASK-LACKS'],
  [
    "ECS was unable to assume the configured ECS Infrastructure Role 'arn:aws:iam::1:role/a'",
    'TASK-NOT-ALLOWED',
  ],
];
test('each start error has the finding code that the simulation gives it', async () => {
  for (const [error, code] of START_ERRORS) {
    const cause = findCause(await explain(`ResourceInitializationError: ${error}`));
    assert.equal(cause?.code, code, error);
  }
});

test('key casing, numbers in strings and page breaks do not change the diagnosis', async () => {
  const expected = await explain(CRASH.stackEvents, CRASH.services, CRASH.tasks);
  assert.equal(expected.verdict, 'would-hang');
  const random = seedRandom('casing');
  for (let run = 0; run < 12; run += 1) {
    const cut = 1 + nextInt(random, EVENTS.length - 1);
    const pages = [
      { StackEvents: EVENTS.slice(0, cut), NextToken: 'a' },
      { StackEvents: EVENTS.slice(cut) },
    ];
    const rename = [toSnakeCase, toPascalCase, String][run % 3] ?? String;
    const convert = (item: JsonValue) =>
      run % 2 === 0 && typeof item === 'number' ? `${item}` : item;
    const documents = [...pages, CRASH.services, ...TASKS].map((item) =>
      transform(item, rename, convert),
    );
    const shift = nextInt(random, documents.length);
    const actual = await explainText(json(...documents.slice(shift), ...documents.slice(0, shift)));
    assert.deepEqual(
      [actual.diagnosis, actual.stacks],
      [expected.diagnosis.map(omitFaults), expected.stacks],
      `run ${run}`,
    );
  }
});

test('damaged evidence is read or rejected, and never crashes the reader', () => {
  const random = seedRandom('damage');
  let accepted = 0;
  for (let run = 0; run < 300; run += 1) {
    const text = FORMS[run % FORMS.length]?.[1] ?? '';
    const from = nextInt(random, text.length);
    const parsed = parseEvidence(text.slice(0, from) + text.slice(from + 1 + nextInt(random, 12)));
    if ('problem' in parsed) assert.doesNotMatch(parsed.problem, /registry\.example/);
    else if (readResponses([[...parsed.documents]]).gaps.length === 0) accepted += 1;
  }
  assert(accepted > 50);
});

test('a truncated second document is reported with its line, and the first is read', async () => {
  const result = await explainText(`${json(CRASH.tasks)}\n{"tasks": [`);
  assert.equal(findCause(result)?.code, 'CONTAINER-EXITED');
  assert.match(result.assumptions.join('\n'), /standard input: malformed JSON at line 2/);
});

const finish = (id: string, type: string, physicalId: string): JsonObject => ({
  ...EVENTS[0],
  EventId: `${id}-done`,
  LogicalResourceId: id,
  PhysicalResourceId: physicalId,
  ResourceType: type,
  ResourceStatus: 'CREATE_COMPLETE',
});
const COMPLETE = [
  finish('press', 'AWS::CloudFormation::Stack', STACK_ID),
  finish('Printer', 'AWS::ECS::Service', SERVICE),
  ...EVENTS,
];
const RUNNING = {
  serviceArn: SERVICE,
  desiredCount: 1,
  runningCount: 1,
  deployments: [{ rolloutState: 'COMPLETED' }],
};
const SOUND = [{ StackEvents: COMPLETE }, { services: [RUNNING] }];

test('complete evidence of a running service is stable', async () => {
  assert.equal((await explain(...SOUND)).verdict, 'stable');
});

const INCOMPLETE: readonly (readonly [name: string, responses: JsonValue[], named: RegExp])[] = [
  [
    'no start event',
    [{ StackEvents: COMPLETE.slice(0, 2), NextToken: 'a' }, { services: [RUNNING] }],
    /NextToken/,
  ],
  [
    'no end event',
    [
      { StackEvents: EVENTS },
      { services: [RUNNING] },
      { Stacks: [{ StackName: 'press', StackStatus: 'CREATE_COMPLETE' }] },
    ],
    /its events end in CREATE_IN_PROGRESS/,
  ],
  ['no service', [{ StackEvents: COMPLETE }], /state of service Printer is unknown/],
  [
    'too few tasks',
    [{ StackEvents: COMPLETE }, { services: [{ ...RUNNING, desiredCount: 2 }] }],
    /runs 1 of 2 tasks/,
  ],
  [
    'a list of failures',
    [...SOUND, { tasks: [], failures: [{ arn: 'a', reason: 'MISSING' }] }],
    /did not find a: MISSING/,
  ],
  [
    'another page of tasks',
    [...SOUND, { taskArns: [], nextToken: 'a' }],
    /taskArns ends with a NextToken/,
  ],
  ['a gap', [...SOUND, { EvidenceGaps: ['Cannot read the tasks'] }], /Cannot read the tasks/],
];
for (const [name, responses, named] of INCOMPLETE) {
  test(`evidence with ${name} is undetermined and says why`, async () => {
    const { verdict, assumptions } = await explain(...responses);
    assert.equal(verdict, 'undetermined');
    assert.match(assumptions.join('\n'), named);
  });
}

test('a service that is down after the stack completed fails', async () => {
  const result = await explain({ StackEvents: COMPLETE }, CRASH.services, CRASH.tasks);
  assert.deepEqual([result.verdict, findCause(result)?.code], ['failed', 'CONTAINER-EXITED']);
});

test('failures before the operation, or before a steady state, are not a hang', async () => {
  const events = [{ createdAt: '2026-01-01T00:00:00Z', message: PULL_EVENT }];
  const earlier = await explain(CRASH.stackEvents, { serviceArn: SERVICE, events });
  const recovered = await explainText(`(service ink) has reached a steady state.\n${PULL_EVENT}`);
  for (const result of [earlier, recovered])
    assert.deepEqual([result.verdict, findCause(result)], ['undetermined', undefined]);
});

test('the deployed template, parameters and timeout are used, and environment values stay hidden', async () => {
  const logs = `2026-02-03T10:04:00.000000+00:00 app/ink/${String(TASKS[0]?.['taskArn']).slice(-32)} fatal: bad token hunter2-hunter2`;
  const Parameters = [{ ParameterKey: 'Size', ParameterValue: '1024' }];
  const containers = [{ name: 'ink', exitCode: 137, reason: 'OutOfMemoryError: Container killed' }];
  const result = await explain(
    {
      Stacks: [
        { StackId: STACK_ID, StackStatus: 'CREATE_IN_PROGRESS', TimeoutInMinutes: 20, Parameters },
      ],
    },
    { TemplateBody: TEMPLATE },
    CRASH.stackEvents,
    CRASH.services,
    TASKS.map((task) => ({ ...task, containers })),
    logs,
  );
  const cause = findCause(result);
  assert.match(getFindingText(cause), /limit of 1024 MiB.*fatal: bad token \*\*\*\*/s);
  assert.deepEqual(
    [cause?.where?.file, cause?.suggestedFix?.parameters],
    ['deployed-template', { Size: '2048' }],
  );
  assert.match(
    getFindingText(result.diagnosis.find(({ code }) => code === 'STACK-WAITS')),
    /until 2026-02-03 10:20 UTC/,
  );
  assert.doesNotMatch(JSON.stringify(result), /hunter2/);
});

test('a task definition and a target group take the place of the template', async () => {
  const { services } = createAwsResponses({
    task: {},
    containers: [],
    loadBalancers: [{ targetGroupArn: GROUP, containerPort: 81 }],
  });
  const TargetHealth = {
    State: 'unhealthy',
    Description: 'Health checks failed with these codes: [503]',
  };
  const result = await explain(
    services,
    {
      TargetGroups: [{ TargetGroupArn: GROUP, TargetGroupName: 'desk', HealthCheckPath: '/ready' }],
    },
    {
      TargetGroupArn: GROUP,
      TargetHealthDescriptions: [{ Target: { Port: 32768 }, TargetHealth }],
    },
  );
  assert.equal(
    findCause(result)?.title,
    'desk health checks fail: /ready on port 32768 returns 503',
  );
  const definition = {
    taskDefinition: { memory: '2048', containerDefinitions: [{ name: 'ink' }] },
  };
  const memory = await explain(
    definition,
    'OutOfMemoryError: Container killed due to memory usage',
  );
  assert.match(findCause(memory)?.title ?? '', /ink exceeds its memory limit of 2048 MiB/);
});

test('a directory with a template, UTF-16 and an unrelated file', async (t) => {
  const folder = createTempDir(t);
  mkdirSync(join(folder, 'older'));
  writeFileSync(join(folder, 'press.yml'), TEMPLATE);
  writeFileSync(join(folder, 'tasks.json'), Buffer.from(`\ufeff${json(CRASH.tasks)}`, 'utf16le'));
  writeFileSync(join(folder, 'notes.txt'), 'call Ann');
  const { result } = await explainEvidence({ evidence: [folder] });
  assert.equal(findCause(result)?.where?.line, 13);
  assert.match(result.assumptions[0] ?? '', /^Skipped .+notes.txt: it is not the output/);
});

test('the cause in a nested stack is found as in the simulation, with or without templates', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'root.yml');
  writeFileSync(join(folder, 'press.yml'), TEMPLATE);
  writeFileSync(
    target,
    'Resources:\n  Press: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: press.yml } }\n',
  );
  const scenario = join(folder, 'scenario.yml');
  writeFileSync(scenario, `images: { '${IMAGE}': { memory: 700MiB } }`);
  const simulated = await deploy({
    target,
    scenario,
    runtime: 'simulation',
    timing: 'aws',
    stateDir: folder,
  });
  const responses = toDescribeResponses(simulated.result);
  for (const options of [{ template: target }, {}]) {
    const { result } = await explainResponses({ responses }, options);
    const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
    assert.deepEqual(
      errors.map(({ code }) => code),
      ['OUT-OF-MEMORY'],
    );
    assert.equal(errors[0]?.suggestedFix !== undefined, 'template' in options);
    assert.deepEqual(
      result.stacks.map(({ parent }) => parent),
      [null, result.stacks[0]?.stackId],
    );
    assert.equal(result.verdict, simulated.result.verdict);
  }
});

test('the template shows why a load balancer cannot reach the tasks', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'press.yml');
  const service = TEMPLATE.replace(
    'Environment:',
    'PortMappings: [{ ContainerPort: 81 }], Environment:',
  ).replace('AssignPublicIp:', 'SecurityGroups: [!Ref Closed], AssignPublicIp:');
  writeFileSync(
    target,
    `${service}      LoadBalancers: [{ ContainerName: ink, ContainerPort: 81, TargetGroupArn: !Ref Desk }]
    DependsOn: Bell
  Closed: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: closed, VpcId: vpc-0aa11bb2 } }
  Desk:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Properties: { VpcId: vpc-0aa11bb2, TargetType: ip, Protocol: HTTP, Port: 81 }
  Door:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Properties: { Subnets: [subnet-0aa11, subnet-0aa22] }
  Bell:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: !Ref Door
      Protocol: HTTP
      Port: 80
      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Desk }]
`,
  );
  const simulated = await deploy({
    target,
    runtime: 'simulation',
    timing: 'aws',
    stateDir: folder,
  });
  const { result } = await explainResponses(
    { responses: toDescribeResponses(simulated.result) },
    { template: target },
  );
  assert.deepEqual(
    [simulated.result, result].map((item) => findCause(item)?.code),
    ['TASK-CANNOT-REACH', 'TASK-CANNOT-REACH'],
  );
});

test('unrelated stacks need --stack-name', async () => {
  const responses = [
    CRASH.stackEvents,
    { ...EVENTS[0], EventId: 'a', StackId: STACK_ID.replace('press', 'mill') },
  ];
  await assert.rejects(explain(...responses), /2 unrelated stacks/);
  const { result } = await explainResponses({ responses }, { stackName: 'mill' });
  assert.deepEqual(
    result.stacks.map(({ stackName }) => stackName),
    ['mill'],
  );
});
