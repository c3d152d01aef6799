import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inferImageBehavior } from '../../../../src/analysis/evidence/index.ts';
import type { EpochMs, TaskId } from '../../../../src/base/common/index.ts';
import type { ContainerView, TaskView } from '../../../../src/base/events/index.ts';

function createFailedTask(...containers: readonly Partial<ContainerView>[]): TaskView {
  return {
    taskId: 'a'.repeat(32) as TaskId,
    taskArn: 'arn',
    deployment: null,
    alike: 1,
    lastStatus: 'STOPPED',
    stopCode: 'TaskFailedToStart',
    stoppedReason: null,
    createdAtMs: 0 as EpochMs,
    startedAtMs: null,
    stoppingAtMs: null,
    stoppedAtMs: null,
    containers: containers.map((container) => ({
      name: 'db',
      image: 'db:1',
      lastStatus: 'STOPPED',
      exitCode: null,
      reason: null,
      logTail: [],
      ...container,
    })),
  };
}

const db = { name: 'db', memoryMebibytes: undefined, isEssential: true, endedTask: () => false };

test('6.20: a health check that exceeds StartTimeout is assumed to fail', () => {
  const reason =
    'CannotStartContainerError: dependency graph: container ordering dependency [db] for target [web] has timed out.';
  const late = createFailedTask({ healthStatus: 'UNKNOWN' }, { name: 'web', reason });
  assert.deepEqual(inferImageBehavior([late], db), { output: [], healthcheck: 'fail' });
  const other = createFailedTask({ healthStatus: 'UNKNOWN' }, { name: 'web' });
  assert.deepEqual(inferImageBehavior([other], db), { output: [] });
});

test('6.20: a job that exceeds StartTimeout is assumed never to finish', () => {
  const reason =
    'CannotStartContainerError: dependency graph: container ordering dependency [db] for target [web] has timed out.';
  const late = createFailedTask({ exitCode: 0 }, { name: 'web', reason });
  const job = { ...db, isEssential: false };
  assert.deepEqual(inferImageBehavior([late], job), {
    output: [],
    exits: { afterMs: 86_400_000, code: 0 },
  });
});

test('a healthy sidecar is assumed to run until it is stopped', () => {
  const sidecar = { ...db, isEssential: false };
  const stopped = (more: Partial<ContainerView>) => createFailedTask({ exitCode: 0, ...more });
  assert.deepEqual(inferImageBehavior([stopped({ healthStatus: 'HEALTHY' })], sidecar), {
    output: [],
    healthcheck: 'pass',
  });
  assert.deepEqual(inferImageBehavior([stopped({})], sidecar), {
    output: [],
    exits: { afterMs: 0, code: 0 },
  });
});

test('6.87: estimates the memory requirement of a container killed at its limit', () => {
  const reason = 'OutOfMemoryError: Container killed due to memory usage';
  const killed = createFailedTask({ reason, exitCode: 137 });
  assert.deepEqual(inferImageBehavior([killed], { ...db, memoryMebibytes: 64 }), {
    output: [],
    memory: { mebibytes: 96, afterMs: 0, isGuessed: true },
  });
});

test('6.30: a malformed health check command is not attributed to the image', () => {
  const message = (program: string) =>
    `OCI runtime exec failed: exec: "${program}": stat ${program}`;
  const failed = (healthOutput: string) =>
    createFailedTask({ healthStatus: 'UNHEALTHY', healthOutput });
  assert.deepEqual(inferImageBehavior([failed(message('curl -f localhost'))], db), { output: [] });
  const healthcheckOutput = message('curl');
  assert.deepEqual(inferImageBehavior([failed(healthcheckOutput)], db), {
    output: [],
    healthcheck: 'fail',
    healthcheckOutput,
  });
});

test('6.84: a container that the daemon rejects is assumed to exit immediately', () => {
  const reason =
    'CannotStartContainerError: Error response from daemon: unable to find user node: no matching entries in passwd file';
  const [, message] = reason.split('daemon: ');
  assert.deepEqual(inferImageBehavior([createFailedTask({ reason })], db), {
    output: [message],
    exits: { afterMs: 0, code: 126 },
  });
});
