import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createServiceDownFinding } from '../../../../../src/analysis/diagnosis/index.ts';
import type { ServiceView, TaskView } from '../../../../../src/base/events/index.ts';

function task(lastStatus: TaskView['lastStatus'], more: Partial<TaskView> = {}): TaskView {
  const hasStopped = lastStatus === 'STOPPED' || lastStatus === 'DEPROVISIONING';
  return {
    taskId: 'task',
    taskArn: 'arn',
    deployment: null,
    lastStatus,
    alike: 1,
    stopCode: hasStopped ? 'EssentialContainerExited' : null,
    stoppedReason: hasStopped ? 'Essential container in task exited' : null,
    createdAtMs: 0,
    startedAtMs: 0,
    stoppingAtMs: hasStopped ? 2_000 : null,
    stoppedAtMs: lastStatus === 'STOPPED' ? 3_000 : null,
    containers: [
      {
        name: 'app',
        image: 'web:1',
        reason: null,
        logTail: hasStopped ? ['no such table'] : [],
        ...(hasStopped
          ? { lastStatus: 'STOPPED' as const, exitCode: 1 }
          : { lastStatus: 'RUNNING' as const, exitCode: null }),
      },
    ],
    ...more,
  } as TaskView;
}

const EXITED = 'EssentialContainerExited · Essential container in task exited · app: exit code 1';

const cases: readonly (readonly [string, readonly TaskView[], readonly string[]])[] = [
  ['omits running tasks', [task('RUNNING')], []],
  [
    'counts stopped tasks beyond the listed sample',
    [task('STOPPED', { alike: 9 }), task('STOPPED', { alike: 9 })],
    [`9 tasks stopped: ${EXITED}`, 'no such table'],
  ],
  [
    'includes stopping tasks whose containers have exited',
    [task('DEPROVISIONING'), task('DEPROVISIONING')],
    [`2 tasks stopped: ${EXITED}`, 'no such table'],
  ],
  [
    'counts stopping and stopped tasks together',
    [task('DEPROVISIONING'), task('STOPPED', { alike: 4 })],
    [`5 tasks stopped: ${EXITED}`, 'no such table'],
  ],
  [
    'omits tasks that the scheduler stopped',
    [task('STOPPED', { stopCode: 'ServiceSchedulerInitiated' })],
    [],
  ],
];

for (const [name, tasks, expected] of cases) {
  test(`task evidence ${name}`, () => {
    const { evidence } = createServiceDownFinding({
      logicalId: 'Web',
      atMs: 5_000,
      source: undefined,
      cause: { reason: 'it is down', source: 'handler' },
      view: { tasks } as unknown as ServiceView,
    } as Parameters<typeof createServiceDownFinding>[0]);
    assert.deepEqual(
      evidence.slice(1).map(({ text }) => text),
      expected,
    );
  });
}
