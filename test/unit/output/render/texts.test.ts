import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  COLUMNS,
  renderDetails,
  renderDoctorChecks,
  renderError,
  renderListing,
  renderLogs,
} from '../../../../src/output/render/index.ts';
import { wrapText } from '../../../../src/output/render/text.ts';
import {
  formatElapsed,
  formatIsoDuration,
  formatShortDuration,
} from '../../../../src/output/render/time-text.ts';

test('an error shows its message, its location with a caret, and its hint', () => {
  const span = { file: 'stack.yml', line: 31, column: 9, lineText: '\t\t      Image: web:2' };
  assert.equal(
    renderError(
      { message: 'Ref to "Webb"\nwhich nothing declares', hint: 'Did you mean "Web"?', span },
      0,
    ),
    `error: Ref to "Webb"
       which nothing declares
  stack.yml:31:9
  31 |         Image: web:2
     |         ^
 hint: Did you mean "Web"?
`,
  );
});

test('a long line is shown around the caret', () => {
  const lineText = `${'a'.repeat(200)}X${'b'.repeat(200)}`;
  const span = { file: 'one-line.json', line: 1, column: 201, lineText };
  const [, , line = '', caret = ''] = renderError({ message: 'm', hint: '', span }, 0).split('\n');
  assert.equal(line[caret.indexOf('^')], 'X');
  assert.ok(line.length < 120);
});

test('a table aligns its columns, right-aligns numbers and omits empty columns', () => {
  const services = [
    {
      serviceName: 'web',
      status: 'ACTIVE',
      desiredCount: 10,
      runningCount: 9,
      pendingCount: 1,
      taskDefinition: 'arn:aws:ecs:us-east-1:000000000000:task-definition/web:12',
      deployments: [
        { status: 'ACTIVE', rolloutState: 'FAILED' },
        { status: 'PRIMARY', rolloutState: 'IN_PROGRESS' },
      ],
    },
    {
      serviceName: 'a-longer-name',
      status: 'DRAINING',
      desiredCount: 0,
      runningCount: 0,
      pendingCount: 0,
    },
  ];
  assert.equal(
    renderListing(services, COLUMNS.services, 0),
    `serviceName    status    desiredCount  runningCount  pendingCount  rolloutState  taskDefinition
web            ACTIVE              10             9             1  IN_PROGRESS   web:12
a-longer-name  DRAINING             0             0             0
`,
  );
});

test('tasks show why they stopped', () => {
  const tasks = [
    {
      taskArn: 'arn:aws:ecs:us-east-1:000000000000:task/default/1a2b',
      lastStatus: 'STOPPED',
      stopCode: 'EssentialContainerExited',
      stoppedReason: 'Essential container in task exited',
      containers: [{ name: 'app', exitCode: 137 }, { name: 'proxy' }],
    },
  ];
  assert.equal(
    renderListing(tasks, COLUMNS.tasks, 0),
    `task  lastStatus  stopCode                  exitCodes  stoppedReason
1a2b  STOPPED     EssentialContainerExited  app 137    Essential container in task exited
`,
  );
});

test('tasks show their port bindings', () => {
  const binding = { bindIP: '127.0.0.1', containerPort: 80, hostPort: 32_781, protocol: 'tcp' };
  const task = {
    taskArn: 'arn:aws:ecs:us-east-1:000000000000:task/default/1a2b',
    lastStatus: 'RUNNING',
    containers: [{ name: 'app', networkBindings: [binding, { ...binding, protocol: 'udp' }] }],
  };
  assert.equal(
    renderListing([task], COLUMNS.tasks, 0),
    `task  lastStatus  ports
1a2b  RUNNING     127.0.0.1:32781->80, 127.0.0.1:32781->80/udp
`,
  );
});

test('details indent nested values and omit empty ones', () => {
  const stack = {
    StackName: 'web',
    StackStatus: 'CREATE_COMPLETE',
    Parameters: [{ ParameterKey: 'Image', ParameterValue: 'web:1' }],
    Capabilities: ['CAPABILITY_IAM'],
    Tags: [],
    RoleARN: null,
  };
  assert.equal(
    renderDetails(stack),
    `StackName    web
StackStatus  CREATE_COMPLETE
Parameters
  - ParameterKey    Image
    ParameterValue  web:1
Capabilities
  - CAPABILITY_IAM
`,
  );
});

test('log lines get a task and container prefix only if there are several containers', () => {
  const one = { taskArn: 'arn:aws:ecs:r:a:task/c/1a2b3c4d5e', container: 'app', text: 'a\nb\n' };
  assert.equal(renderLogs([one], 0), 'a\nb\n');
  assert.equal(
    renderLogs([one, { ...one, container: 'proxy', text: 'c' }], 0),
    '1a2b3c4d app | a\n1a2b3c4d app | b\n1a2b3c4d proxy | c\n',
  );
});

test('doctor prints one check per line, with a hint under a failed one', () => {
  const checks = [
    { check: 'Node', ok: true, detail: '20.19.0' },
    { check: 'Docker', ok: false, detail: 'no engine answers', hint: 'start one' },
  ];
  assert.equal(
    renderDoctorChecks(checks, 0),
    '✓ Node    20.19.0\n✗ Docker  no engine answers\n          → start one\n',
  );
});

const times: readonly [number, string, string][] = [
  [0, '00:00.0', '0 s'],
  [12_549, '00:12.5', '12.5 s'],
  [59_960, '00:59.9', '1 min'],
  [125_000, '02:05.0', '2 min 5 s'],
  [3_599_900, '59:59.9', '1 h'],
  [3_600_000, '1:00:00', '1 h'],
  [129_600_000, '36:00:00', '36 h'],
  [130_000_000, '36:06:40', '36 h 7 min'],
];
test('a time before the operation is negative', () => {
  assert.equal(formatElapsed(-5_500), '-00:05.5');
});

for (const [ms, elapsed, duration] of times) {
  test(`${ms} ms is ${elapsed} as elapsed time and ${duration} as a duration`, () => {
    assert.equal(formatElapsed(ms), elapsed);
    assert.equal(formatShortDuration(ms), duration);
  });
}

test('an ISO 8601 duration is formatted, and other text is unchanged', () => {
  assert.equal(formatIsoDuration('PT41.5S'), '41.5 s');
  assert.equal(formatIsoDuration('later'), 'later');
});

test('a CDK image asset is abbreviated to the start of its hash', () => {
  const digest = '0123456789ab'.padEnd(64, 'c');
  const name = `111122223333.dkr.ecr.eu-west-1.amazonaws.com/cdk-hnb659fds-container-assets-111122223333-eu-west-1:${digest}`;
  assert.deepEqual(wrapText(`image ${name} starts`, 0, undefined), [
    'image asset 0123456789ab starts',
  ]);
  assert.deepEqual(wrapText('111122223333.dkr.ecr.eu-west-1.amazonaws.com/web:1', 0, undefined), [
    '111122223333.dkr.ecr.eu-west-1.amazonaws.com/web:1',
  ]);
});
