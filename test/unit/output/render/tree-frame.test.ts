import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  DeploymentId,
  EpochMs,
  ServiceArn,
  TaskDefinitionArn,
  TaskId,
} from '../../../../src/base/common/index.ts';
import type { ServiceView, TaskView } from '../../../../src/base/events/index.ts';
import { renderTreeFrame } from '../../../../src/output/render/index.ts';

const AT = Date.UTC(2000, 0, 1) as EpochMs;
const DEPLOYMENT = 'ecs-svc/1' as DeploymentId;

function task(id: string, lastStatus: TaskView['lastStatus']): TaskView {
  const hasStopped = lastStatus === 'STOPPED';
  return {
    taskId: id as TaskId,
    taskArn: `arn:task/${id}`,
    deployment: DEPLOYMENT,
    lastStatus,
    stopCode: hasStopped ? 'EssentialContainerExited' : null,
    stoppedReason: hasStopped ? 'Essential container in task exited' : null,
    alike: hasStopped ? 3 : 1,
    createdAtMs: AT,
    startedAtMs: AT,
    stoppingAtMs: null,
    stoppedAtMs: null,
    containers: [
      {
        name: 'app',
        image: 'web:1',
        lastStatus: hasStopped ? 'STOPPED' : 'RUNNING',
        exitCode: hasStopped ? 1 : null,
        reason: null,
        logTail: [],
      },
    ],
  };
}

const service: ServiceView = {
  serviceArn: 'arn:service/default/web' as ServiceArn,
  serviceName: 'web',
  atMs: AT,
  desiredCount: 2,
  runningCount: 1,
  pendingCount: 0,
  deployments: [
    {
      id: DEPLOYMENT,
      status: 'PRIMARY',
      taskDefinition: 'arn:task-definition/web:1' as TaskDefinitionArn,
      rolloutState: 'IN_PROGRESS',
      rolloutStateReason: null,
      desiredCount: 2,
      runningCount: 1,
      pendingCount: 0,
      failedTasks: 3,
      createdAtMs: AT,
    },
  ],
  tasks: [task('1a2b3c4d5e', 'RUNNING'), task('2a2b3c4d5e', 'STOPPED')],
  tasksOmitted: 0,
  definitions: {},
};

const view = {
  elapsedMs: 12_500,
  stacks: [
    {
      stackName: 'demo',
      status: 'CREATE_IN_PROGRESS',
      resources: [
        ...['Cluster', 'Logs', 'Role'].map((logicalId) => ({
          logicalId,
          type: `AWS::X::${logicalId}`,
          status: 'CREATE_COMPLETE',
          statusReason: null,
          sinceMs: 10_000,
        })),
        {
          logicalId: 'Service',
          type: 'AWS::ECS::Service',
          status: 'CREATE_IN_PROGRESS',
          statusReason: null,
          sinceMs: 7_500,
          service,
        },
        {
          logicalId: 'Bucket',
          type: 'AWS::S3::Bucket',
          status: 'CREATE_FAILED',
          statusReason: 'bucket exists',
          failure: 'bucket exists',
          sinceMs: 0,
        },
      ],
    },
  ],
};

const FAILING_LINES = [
  '00:12.5  demo  CREATE_IN_PROGRESS',
  '  ✗ Service CREATE_IN_PROGRESS 7.5 s',
  '      web:1 PRIMARY IN_PROGRESS  1/2 running, 3 failed',
  '        1a2b3c4d RUNNING  app RUNNING',
  '        3 stopped: Essential container in task exited, app exit code 1',
  '  ✗ Bucket  CREATE_FAILED AWS::S3::Bucket',
  '      bucket exists',
];

test('failing resources come first, and a service shows its deployments and tasks', () => {
  assert.deepEqual(renderTreeFrame(view, { width: 80, height: 20, color: 0 }), [
    ...FAILING_LINES,
    '  ✓ Cluster CREATE_COMPLETE AWS::X::Cluster',
    '  ✓ Logs    CREATE_COMPLETE AWS::X::Logs',
    '  ✓ Role    CREATE_COMPLETE AWS::X::Role',
  ]);
});

test('a short terminal drops completed resources first and failing resources last', () => {
  const render = (height: number) => renderTreeFrame(view, { width: 80, height, color: 0 });
  const [heading, failingService, , , , bucket] = FAILING_LINES;
  assert.deepEqual(render(8), [...FAILING_LINES, '… 3 more lines']);
  assert.deepEqual(render(4), [heading, failingService, bucket, '… 7 more lines']);
  assert.deepEqual(render(2), [failingService, bucket]);
  assert.deepEqual(render(1), ['✗ 2 more failing resources']);
});

test('the failing stack comes first during its rollback, and the rest is folded by construct', () => {
  const create = (path: string, status: string) => ({
    logicalId: `${path.replaceAll('/', '')}1A2B3C4D`,
    constructPath: `Shop/${path}/Resource`,
    type: 'AWS::X::Y',
    status,
    statusReason: null,
    sinceMs: 1_000,
  });
  const subnets = (status: string) =>
    Array.from({ length: 30 }, (_, index) => create(`Vpc/Subnet${index}`, status));
  const resources = [
    ...subnets('DELETE_IN_PROGRESS'),
    create('Vpc', 'CREATE_COMPLETE'),
    create('Db', 'CREATE_COMPLETE'),
    { ...create('Api/Rule', 'DELETE_COMPLETE'), failure: 'Priority is in use' },
  ];
  const stacks = [
    { stackName: 'Net', status: 'CREATE_COMPLETE', resources: [create('Zone', 'CREATE_COMPLETE')] },
    { stackName: 'Shop', status: 'ROLLBACK_IN_PROGRESS', resources },
  ];
  assert.deepEqual(renderTreeFrame({ elapsedMs: 0, stacks }, { width: 80, height: 23, color: 0 }), [
    '00:00.0  Shop  ROLLBACK_IN_PROGRESS',
    '  ✗ Api/Rule DELETE_COMPLETE AWS::X::Y',
    '      Priority is in use',
    '  ● Vpc/*    DELETE_IN_PROGRESS 30 of 31 resources',
    '  ✓ Db       CREATE_COMPLETE AWS::X::Y',
    '00:00.0  Net  CREATE_COMPLETE',
    '  ✓ Zone CREATE_COMPLETE AWS::X::Y',
  ]);
});

test("a frame never exceeds the terminal's rows or columns", () => {
  for (let height = 1; height <= 10; height += 1) {
    const lines = renderTreeFrame(view, { width: 20, height, color: 0 });
    assert.ok(lines.length <= height);
    for (const line of lines) assert.ok([...line].length <= 20);
  }
});
