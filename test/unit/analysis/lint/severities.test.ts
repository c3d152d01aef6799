import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled } from '../../input/language/compiled.ts';
import { lintWith } from './lint-with.ts';

const LOGS =
  "Image: 'app:1', LogConfiguration: { LogDriver: awslogs, Options: { awslogs-group: apps } }";
const SCALE =
  'Image: amazon/aws-cli, Command: [ecs, update-service, --service, job, --desired-count';

const rows = [
  ['logs/missing-log-group', 'a shared cluster', LOGS, 'Cluster: shared', 'note'],
  ['logs/missing-log-group', 'its own cluster', LOGS, 'Cluster: !Ref Cluster', 'warning'],
  [
    'ecs/exiting-image',
    'a stock image and no tasks',
    "Image: 'node:22'",
    'DesiredCount: 0',
    'note',
  ],
  [
    'ecs/exiting-image',
    'a stock image and a task',
    "Image: 'node:22'",
    'DesiredCount: 1',
    'warning',
  ],
  ['ecs/exiting-image', 'a job that scales to 0', `${SCALE}, '0']`, 'DesiredCount: 1', 'note'],
  ['ecs/exiting-image', 'a job that scales to 2', `${SCALE}, '2']`, 'DesiredCount: 1', 'warning'],
] as const;

for (const [rule, what, container, service, expected] of rows) {
  test(`${rule} reports a ${expected} for a service with ${what}`, () => {
    const stack = compiled(`
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, ${container} }] } }
  Service: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task, ${service} } }
`);
    assert.deepEqual(
      lintWith(rule, stack).map(({ severity }) => severity),
      [expected],
    );
  });
}
