import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { test } from 'node:test';
import {
  type EnvironmentKey,
  getAtPath,
  type JsonObject,
} from '../../../../src/base/common/index.ts';
import { migrateToFormat11 } from '../../../../src/base/store/migrations/format-11.ts';
import type { ContainerTask } from '../../../../src/runtime/containers/index.ts';
import { createTaskLabels, toContainerName } from '../../../../src/runtime/containers/labels.ts';
import { OWNER, SERVICE, TASK } from './tasks.ts';

const ENV = '000000000000/us-east-1' as EnvironmentKey;
const HOME = { id: '0123abcd4567', folder: '/state' };
const COMMON = {
  task: TASK,
  taskDefinition: 'arn:aws:ecs:us-east-1:000000000000:task-definition/web:2',
  networkMode: 'awsvpc',
};

function createSavedWorld(task: JsonObject): JsonObject {
  return {
    kind: 'docker',
    docker: {
      [ENV]: { assumed: {}, tasks: { [TASK]: { ...task, owner: { ...OWNER }, phase: 'up' } } },
    },
  };
}

test('a format 10 service task keeps its container name and labels', () => {
  const order = { ...COMMON, service: SERVICE, deployment: 'ecs-svc/1', cluster: 'shop' };
  const world = migrateToFormat11(createSavedWorld({ order }));
  const task = getAtPath(world, ['docker', ENV, 'tasks', TASK]) as unknown as ContainerTask;
  assert.equal(task.spec.owner, SERVICE);
  assert.equal(toContainerName(HOME, task.spec.task, 'app'), `overcast-0123abcd-${TASK}-app`);
  assert.deepEqual(createTaskLabels(HOME, ENV, task), {
    'overcast-cfn.state-id': HOME.id,
    'overcast-cfn.state-folder': '/state',
    'overcast-cfn.host': hostname(),
    'overcast-cfn.place': ENV,
    'overcast-cfn.stack': 'demo',
    'overcast-cfn.cluster': 'shop',
    'overcast-cfn.service': 'web',
    'overcast-cfn.deployment': 'ecs-svc/1',
    'overcast-cfn.task-definition': 'web:2',
    'overcast-cfn.task': TASK,
  });
});

test('a format 10 standalone task has no owner, and the rest of the state is unchanged', () => {
  const order = { ...COMMON, service: null, deployment: null, cluster: 'shop' };
  const labels = { cluster: 'shop', service: '', deployment: '', 'task-definition': 'web:2' };
  assert.deepEqual(
    migrateToFormat11(createSavedWorld({ order })),
    createSavedWorld({ spec: { ...COMMON, owner: null, labels } }),
  );
});

test('state without Docker tasks is unchanged, even if it is malformed', () => {
  const worlds: JsonObject[] = [{ docker: {} }, {}, { docker: null }, { docker: { [ENV]: 1 } }];
  for (const world of worlds) assert.deepEqual(migrateToFormat11(world), world);
});
