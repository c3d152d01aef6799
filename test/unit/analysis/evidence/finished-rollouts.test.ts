import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assumeFinishedStack, readResponses } from '../../../../src/analysis/evidence/index.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';

const at = (minute: number) => new Date(Date.UTC(2026, 4, 6, 7, minute)).toISOString();
const toEvent = (minute: number, text: string) => ({
  id: `event-${minute}`,
  createdAt: at(minute),
  message: `(service wheel) ${text}.`,
});
const STEADY = toEvent(9, 'has reached a steady state');
const NO_INSTANCES = toEvent(
  10,
  'was unable to place a task because no container instance met all of its requirements. Reason: No Container Instances were found in your cluster',
);
const PRIMARY = { id: 'ecs-svc/1', status: 'PRIMARY', createdAt: at(5) };

async function explain(overrides: object) {
  const service = {
    serviceName: 'wheel',
    status: 'ACTIVE',
    desiredCount: 2,
    runningCount: 2,
    deployments: [{ ...PRIMARY, rolloutState: 'COMPLETED' }],
    events: [STEADY],
    ...overrides,
  };
  const standardInput = JSON.stringify({ services: [service] });
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  const [stack] = result.stacks;
  return { summary: `${stack?.verdict} ${stack?.status}`, text: JSON.stringify(result) };
}

test('without stack events, a completed deployment is not reported as in progress', async () => {
  const { summary, text } = await explain({});
  assert.equal(summary, 'undetermined CREATE_COMPLETE');
  assert.match(text, /deployment of service wheel has completed, and 2 of 2 tasks are running/);
});

test('without a rollout state, a steady state after the deployment began completes it', async () => {
  for (const deployments of [[PRIMARY], []])
    assert.equal((await explain({ deployments })).summary, 'undetermined CREATE_COMPLETE');
  const newer = [{ ...PRIMARY, createdAt: at(20) }];
  assert.equal((await explain({ deployments: newer })).summary, 'undetermined CREATE_IN_PROGRESS');
});

test('a deployment with the rollout state IN_PROGRESS stays in progress', async () => {
  const deployments = [{ ...PRIMARY, rolloutState: 'IN_PROGRESS' }];
  assert.equal((await explain({ deployments })).summary, 'undetermined CREATE_IN_PROGRESS');
});

test('a service that cannot place tasks after its deployment has failed, unless it was scaled to zero', async () => {
  const down = { runningCount: 0, events: [NO_INSTANCES, STEADY] };
  assert.equal((await explain(down)).summary, 'failed CREATE_COMPLETE');
  const { summary, text } = await explain({ ...down, desiredCount: 0 });
  assert.equal(summary, 'undetermined CREATE_COMPLETE');
  assert.match(text, /NO-INSTANCES/);
});

test('a deployment that ECS rolled back has failed, unless a later one completed', async () => {
  const failure = '(deployment ecs-svc/2) deployment failed: tasks failed to start';
  const { summary, text } = await explain({ events: [STEADY, toEvent(7, failure)] });
  assert.equal(summary, 'failed UPDATE_ROLLBACK_COMPLETE');
  assert.match(text, /tasks failed to start/);
  const later = await explain({ events: [STEADY, toEvent(2, failure)] });
  assert.equal(later.summary, 'undetermined CREATE_COMPLETE');
});

test('no stack is assumed for evidence that --from-aws saved', () => {
  const deployments = [{ ...PRIMARY, rolloutState: 'COMPLETED' }];
  const described = { services: [{ serviceName: 'wheel', runningCount: 1, deployments }] };
  assert.notEqual(assumeFinishedStack(readResponses([described])), undefined);
  assert.equal(assumeFinishedStack(readResponses([described, { ReadAt: at(30) }])), undefined);
});
