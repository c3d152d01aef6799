import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseServiceName } from '../../../../src/features/account/service-lookup.ts';
import { assessTasks } from '../../../../src/features/account/service-outlook.ts';
import {
  type ServiceSnapshot,
  traceRollout,
} from '../../../../src/features/account/service-rollout.ts';

const at = (minute: number) => new Date(Date.UTC(2030, 0, 1, 0, minute)).toISOString();
const deployment = (n: number, status: string, rolloutState?: string, more = {}) => ({
  id: `ecs-svc/${n}`,
  createdAt: at(n * 10),
  desiredCount: 1,
  runningCount: 1,
  status,
  rolloutState,
  ...more,
});
const record = (n: number, status: string, more = {}) => ({
  targetServiceRevision: { arn: `arn:aws:ecs:us-east-1:1:service-revision/shop/web/${n}` },
  createdAt: at(n * 10),
  status,
  ...more,
});
const event = (minute: number, text: string) => ({
  createdAt: at(minute),
  message: `(service web) ${text}.`,
});
const snapshot = (service: object, records: object[] = [], tasks: object[] = []) =>
  ({
    service: { status: 'ACTIVE', ...service },
    records,
    tasks,
    atMs: Date.parse(at(60)),
  }) as ServiceSnapshot;

const OLD = deployment(1, 'PRIMARY', 'COMPLETED');
const ROLLBACK = [
  event(25, 'rolling back to deployment ecs-svc/1'),
  event(25, '(deployment ecs-svc/2) deployment failed: alarm detected'),
];
const BLUE_GREEN = { deploymentConfiguration: { strategy: 'BLUE_GREEN' } };

describe('the latest deployment of a service', () => {
  const cases: Record<string, [ServiceSnapshot, string]> = {
    'only the events show a rollback': [
      snapshot({ deployments: [OLD], events: ROLLBACK }),
      '2 rolled-back',
    ],
    'only the service deployment shows a rollback': [
      snapshot({ deployments: [OLD] }, [record(2, 'ROLLBACK_SUCCESSFUL')]),
      '2 rolled-back',
    ],
    'the rollback failed': [
      snapshot({ deployments: [OLD] }, [record(2, 'ROLLBACK_FAILED')]),
      '2 failed',
    ],
    'a rollback was only requested': [
      snapshot({ deployments: [deployment(2, 'PRIMARY', 'IN_PROGRESS')] }, [
        record(2, 'ROLLBACK_REQUESTED'),
      ]),
      '2 rolling-back',
    ],
    'ListServiceDeployments lags behind a deployment that follows a rollback': [
      snapshot({ deployments: [deployment(3, 'PRIMARY', 'IN_PROGRESS')], events: ROLLBACK }, [
        record(2, 'ROLLBACK_SUCCESSFUL'),
      ]),
      '3 in-progress',
    ],
    'DescribeServices lags behind': [
      snapshot({ deployments: [OLD] }, [record(2, 'PENDING')]),
      '2 in-progress',
    ],
    'the bake time has not ended': [
      snapshot({
        ...BLUE_GREEN,
        deployments: [deployment(2, 'PRIMARY', 'COMPLETED'), deployment(1, 'ACTIVE', 'COMPLETED')],
      }),
      '2 in-progress',
    ],
    'a Classic Load Balancer is steady': [
      snapshot({
        deployments: [deployment(2, 'PRIMARY')],
        events: [event(22, 'has reached a steady state')],
      }),
      '2 completed',
    ],
    'a Classic Load Balancer was steady before': [
      snapshot({
        deployments: [deployment(2, 'PRIMARY')],
        events: [event(12, 'has reached a steady state')],
      }),
      '2 in-progress',
    ],
  };
  for (const [title, [given, expected]] of Object.entries(cases)) {
    it(`is ${expected} if ${title}`, () => {
      const rollout = traceRollout(given);
      assert.equal(`${rollout.deployment.id} ${rollout.state}`, `ecs-svc/${expected}`);
    });
  }

  it('is a task set with CodeDeploy, which succeeds only if it was seen in progress', () => {
    const withSets = (...sets: [number, string][]) =>
      snapshot({
        deploymentController: { type: 'CODE_DEPLOY' },
        taskSets: sets.map(([n, status]) => ({
          ...deployment(n, status),
          stabilityStatus: 'STEADY_STATE',
        })),
      });
    const started = traceRollout(withSets([1, 'PRIMARY'], [2, 'ACTIVE']));
    assert.equal(started.state, 'in-progress');
    assert.equal(
      traceRollout(withSets([1, 'ACTIVE'], [2, 'PRIMARY']), started).state,
      'in-progress',
    );
    assert.equal(traceRollout(withSets([2, 'PRIMARY']), started).state, 'completed');
    assert.equal(traceRollout(withSets([1, 'PRIMARY']), started).state, 'rolled-back');
    assert.equal(traceRollout(withSets([1, 'PRIMARY'])).state, 'unknown');
  });

  it('is not idle during a long bake time, but is if tasks are missing', () => {
    const outlooks = [1, 0].map((runningCount) => {
      const given = snapshot({
        deployments: [deployment(2, 'PRIMARY', 'IN_PROGRESS', { runningCount })],
      });
      return assessTasks(given, traceRollout(given));
    });
    assert.deepEqual(outlooks, ['running', 'idle']);
  });
});

describe('the name of a service', () => {
  const prefix = 'arn:aws-cn:ecs:cn-north-1:111122223333:';
  const expected = { cluster: 'shop', name: 'web', region: 'cn-north-1', account: '111122223333' };
  for (const text of [
    `${prefix}service/shop/web`,
    `shop/${prefix}service/shop/web`,
    `shop/${prefix}service/web`,
    `${prefix}cluster/shop/web`,
  ])
    it(`can be ${text}`, () => assert.deepEqual(parseServiceName(text, undefined), expected));

  it('must agree with the Region and the cluster', () => {
    assert.throws(
      () => parseServiceName(`${prefix}service/shop/web`, 'us-east-1'),
      /is in cn-north-1/,
    );
    assert.throws(() => parseServiceName(`x/${prefix}service/shop/web`, undefined), /cluster shop/);
  });
});
