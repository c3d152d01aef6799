import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { ApiError } from '../../../src/features/serve/protocol/index.ts';
import { explainService } from '../../../src/index.ts';
import { explainFromAws } from '../../support/evidence-alone.ts';
import { isolateAwsEnvironment, startStubAccount } from '../../support/stub-account.ts';
import { startRouter } from '../../terraform/router.ts';

const ARN = 'arn:aws:ecs:eu-west-1:111122223333:';
const THROTTLED = { __type: 'ThrottlingException', message: 'Rate exceeded' };
const DENIED = { __type: 'AccessDeniedException', message: 'No' };
const BROKEN = { __type: 'ServerException', message: 'Try later' };
const ago = (minutes: number) => Date.now() / 1000 - minutes * 60;

type Fault = (count: number) => object | false;

/** Watches a service whose version 1 runs. Only its history can show that version 2 was rolled back. */
async function watch(
  t: TestContext,
  faults: { readonly [operation: string]: Fault },
  { isRolledBack = true, ageMinutes = 600, events = [] as object[] } = {},
) {
  isolateAwsEnvironment(t);
  const createdAt = ago(ageMinutes);
  const common = {
    taskDefinition: `${ARN}task-definition/web:1`,
    desiredCount: 1,
    runningCount: 1,
  };
  const deployment = {
    ...common,
    id: 'ecs-svc/1',
    status: 'PRIMARY',
    rolloutState: 'COMPLETED',
    createdAt,
  };
  const toRevision = (id: number) => `${ARN}service-revision/shop/web/${id}`;
  const record = isRolledBack
    ? {
        status: 'ROLLBACK_SUCCESSFUL',
        createdAt: ago(9),
        targetServiceRevision: { arn: toRevision(2) },
        rollback: { startedAt: ago(6), serviceRevisionArn: toRevision(1) },
      }
    : { status: 'SUCCESSFUL', createdAt, targetServiceRevision: { arn: toRevision(1) } };
  const taskArn = `${ARN}task/shop/${'a'.repeat(32)}`;
  const task = {
    taskArn,
    group: 'service:web',
    startedBy: 'ecs-svc/1',
    createdAt,
    startedAt: createdAt,
  };
  const service = {
    serviceName: 'web',
    serviceArn: `${ARN}service/shop/web`,
    clusterArn: `${ARN}cluster/shop`,
  };
  const responses: { readonly [operation: string]: object } = {
    DescribeServices: {
      services: [{ ...common, ...service, status: 'ACTIVE', deployments: [deployment], events }],
    },
    ListServiceDeployments: { serviceDeployments: [{ serviceDeploymentArn: 'latest' }] },
    DescribeServiceDeployments: { serviceDeployments: [{ ...record, finishedAt: ago(4) }] },
    ListTasks: { taskArns: [taskArn] },
    DescribeTasks: { tasks: [{ ...task, lastStatus: 'RUNNING', desiredStatus: 'RUNNING' }] },
  };
  const calls: string[] = [];
  const router = await startRouter(async ({ action }) => {
    const operation = action.split(':')[1] ?? '';
    calls.push(operation);
    const count = calls.filter((item) => item === operation).length;
    const body = faults[operation]?.(count) || (responses[operation] ?? {});
    const status = body === BROKEN ? 500 : '__type' in body ? 400 : 200;
    return {
      status,
      headers: { 'content-type': 'application/x-amz-json-1.1' },
      body: JSON.stringify(body),
    };
  });
  t.after(() => router.close());
  const access = { region: 'eu-west-1', endpointUrl: router.url };
  return (await explainService({ ...access, service: 'shop/web', watch: true, pollIntervalMs: 1 }))
    .result;
}

describe('a watch of a service with unreliable reads', () => {
  const empty = (count: number) => ({ serviceDeployments: [], nextToken: `page-${count}` });
  const cases: [string, string, Fault, string][] = [
    ['is throttled at first', 'DescribeServices', (n) => n < 6 && THROTTLED, 'reverted'],
    ['is throttled at first', 'ListServiceDeployments', (n) => n < 6 && THROTTLED, 'reverted'],
    [
      'is throttled for a whole poll',
      'ListServiceDeployments',
      (n) => n < 10 && THROTTLED,
      'reverted',
    ],
    ['fails at first', 'DescribeServiceDeployments', (n) => n < 3 && BROKEN, 'reverted'],
    ['starts with empty pages', 'ListServiceDeployments', (n) => n < 4 && empty(n), 'reverted'],
    ['is always throttled', 'DescribeServiceRevisions', () => THROTTLED, 'reverted'],
    ['is always throttled', 'ListServiceDeployments', () => THROTTLED, 'undetermined'],
    ['has only empty pages', 'ListServiceDeployments', empty, 'undetermined'],
    ['is denied', 'ListServiceDeployments', () => DENIED, 'undetermined'],
    [
      'omits the deployment',
      'DescribeServiceDeployments',
      () => ({ failures: [{ arn: 'latest' }] }),
      'undetermined',
    ],
  ];
  for (const [condition, operation, fault, verdict] of cases) {
    it(`is ${verdict} after a rollback if ${operation} ${condition}`, async (t) => {
      const result = await watch(t, { [operation]: fault });
      assert.equal(result.verdict, verdict);
      assert.equal(/may show a rollback/.test(result.assumptions.join()), verdict !== 'reverted');
    });
  }

  it('is stable without access to the history if the tasks or events cover the deployment', async (t) => {
    const events = [
      {
        createdAt: ago(595),
        message: '(service web) (deployment ecs-svc/1) deployment completed.',
      },
    ];
    for (const options of [{ ageMinutes: 10 }, { events }]) {
      const result = await watch(
        t,
        { ListServiceDeployments: () => DENIED },
        { ...options, isRolledBack: false },
      );
      assert.equal(result.verdict, 'stable');
      assert.match(result.assumptions.join(), /ListServiceDeployments was denied/);
    }
  });

  it('finds the running tasks behind an empty page', async (t) => {
    const ListTasks = (count: number) => count < 3 && { taskArns: [], nextToken: 'more' };
    assert.equal((await watch(t, { ListTasks }, { isRolledBack: false })).verdict, 'stable');
  });

  it('gives up if the service is always throttled', async (t) => {
    await assert.rejects(watch(t, { DescribeServices: () => THROTTLED }), {
      code: 'AccountUnreadable',
      message: /DescribeServices was throttled/,
    });
  });
});

describe('explain --from-aws with unreliable reads', () => {
  it('gives the same result if two of three requests are throttled, also between pages', async (t) => {
    const { state, request } = await startStubAccount(t);
    for (const id of ['A', 'B', 'C', 'D']) state.stacks.web.events.push([id, 'CREATE_COMPLETE']);
    const { result: expected } = await explainFromAws(request);
    const counts = new Map<string, number>();
    state.intercept = (operation, input) => {
      const key = operation + JSON.stringify(input);
      counts.set(key, (counts.get(key) ?? 0) + 1);
      if (Number(counts.get(key)) % 3 !== 0) throw new ApiError('Throttling', 'Rate exceeded');
      return undefined;
    };
    const { result } = await explainFromAws(request);
    assert.deepEqual(
      [result.verdict, result.assumptions, result.stacks[0]?.events],
      [expected.verdict, expected.assumptions, expected.stacks[0]?.events],
    );
  });
});
