import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { explainResponses } from '../../../../src/features/explain/explain-responses.ts';

const StackId = 'arn:aws:cloudformation:eu-west-1:210987654321:stack/mill/1';
const ServiceArn = 'arn:aws:apprunner:eu-west-1:210987654321:service/mill/0a1b';
const EXPRESS_ARN = 'arn:aws:ecs:eu-west-1:210987654321:service/default/mill-web';
const APP_RUNNER = 'AWS::AppRunner::Service';
const EXPRESS = 'AWS::ECS::ExpressGatewayService';
const at = (minute: number) => new Date(Date.UTC(2026, 4, 6, 9, minute)).toISOString();

/** One event per minute. A status that starts with `Web ` is the service's. */
function createEvents(type: string, arn: string, statuses: readonly string[], reason = '') {
  const events = statuses.map((status, minute) => {
    const isOwn = status.startsWith('Web ');
    return {
      StackId,
      StackName: 'mill',
      EventId: `${minute}`,
      Timestamp: at(minute),
      LogicalResourceId: isOwn ? 'Web' : 'mill',
      PhysicalResourceId: isOwn ? arn : StackId,
      ResourceType: isOwn ? type : 'AWS::CloudFormation::Stack',
      ResourceStatus: status.replace('Web ', ''),
      ResourceStatusReason: isOwn && status.endsWith('_FAILED') ? reason : '',
    };
  });
  return { StackEvents: events.toReversed() };
}

const UPDATE = ['UPDATE_IN_PROGRESS', 'Web UPDATE_IN_PROGRESS'];
const COMPLETED = [...UPDATE, 'Web UPDATE_COMPLETE', 'UPDATE_COMPLETE'];
const FAILED = [
  'CREATE_IN_PROGRESS',
  'Web CREATE_IN_PROGRESS',
  'Web CREATE_FAILED',
  'CREATE_FAILED',
];

const Service = {
  ServiceArn,
  Status: 'RUNNING',
  SourceConfiguration: {
    ImageRepository: {
      ImageIdentifier: 'public.ecr.aws/mill/web:1',
      ImageConfiguration: { Port: '8000', RuntimeEnvironmentVariables: { KEY: 'hunter2-hunter2' } },
    },
  },
};

function createOperations(...newestFirst: (readonly [string, string, number])[]) {
  const OperationSummaryList = newestFirst.map(([Type, Status, minute]) => ({
    Type,
    Status,
    TargetArn: ServiceArn,
    StartedAt: at(minute),
    EndedAt: at(minute + 1),
  }));
  return { OperationSummaryList };
}

function createLog(log: string, lines: readonly string[]) {
  const events = lines.map((message) => ({ timestamp: Date.parse(at(2)), message }));
  return { logGroupName: `/aws/apprunner/mill/0a1b/${log}`, events };
}

async function explain(...responses: object[]) {
  return (await explainResponses({ responses: JSON.parse(JSON.stringify(responses)) }, {})).result;
}

describe('evidence about an App Runner service', () => {
  const reverted = ['UPDATE_SERVICE', 'ROLLBACK_SUCCEEDED', 1] as const;
  const events = createEvents(APP_RUNNER, ServiceArn, COMPLETED);
  const exit =
    'Your application stopped or failed to start. See logs for more information.  Container exit code: 1';
  const unhealthy = "Health check failed on protocol `TCP` [Port: '8000'].";
  const ended = 'Deployment with ID : 9c failed.';

  for (const [lines, output, code] of [
    [[exit, unhealthy, ended], 'bad key hunter2-hunter2', 'CONTAINER-EXITED'],
    [[exit, ended], 'exec /bin/sh: exec format error', 'WRONG-PLATFORM'],
    [[unhealthy, `${ended} Failure reason : Health check failed.`], '', 'TARGET-UNHEALTHY'],
    [["Health check failed on port '8000'."], '', 'TARGET-UNHEALTHY'],
    [[`${ended} Failure reason : Failed to copy the image from ECR`], '', 'IMAGE-NOT-PULLED'],
    [['Failed to deploy your application image.'], '', 'SERVICE-NOT-STABLE'],
    [[], '', 'SERVICE-NOT-STABLE'],
  ] as const) {
    it(`gives ${code} for the service log [${lines.join(' ')}]`, async () => {
      const service = createLog(
        'service',
        lines.map((line) => `[AppRunner] ${line}`),
      );
      const logs = [service, createLog('application', [output])];
      const result = await explain(events, { Service }, createOperations(reverted), ...logs);
      assert.deepEqual([result.verdict, result.diagnosis[0]?.code], ['reverted', code]);
      assert.doesNotMatch(JSON.stringify(result), /hunter2/);
    });
  }

  for (const [later, verdict] of [
    [['START_DEPLOYMENT', 'SUCCEEDED', 9], 'stable'],
    [['UPDATE_SERVICE', 'SUCCEEDED', 9], 'stable'],
    [['UPDATE_SERVICE', 'ROLLBACK_SUCCEEDED', 9], 'reverted'],
    [['RESUME_SERVICE', 'SUCCEEDED', 9], 'reverted'],
  ] as const) {
    it(`is ${verdict} if a rollback is followed by ${later[0]} with ${later[1]}`, async () => {
      const result = await explain(events, { Service }, createOperations(later, reverted));
      assert.equal(result.verdict, verdict);
    });
  }

  it('explains an update that failed the resource, although the stack then restored it', async () => {
    const rollback = [
      'UPDATE_ROLLBACK_IN_PROGRESS',
      'Web UPDATE_IN_PROGRESS',
      'Web UPDATE_COMPLETE',
    ];
    const statuses = [...UPDATE, 'Web UPDATE_FAILED', ...rollback, 'UPDATE_ROLLBACK_COMPLETE'];
    const { verdict, diagnosis } = await explain(
      createEvents(APP_RUNNER, ServiceArn, statuses, 'Resource handler returned message: "null"'),
      { Service },
      createOperations(['UPDATE_SERVICE', 'SUCCEEDED', 4], reverted),
      createLog('service', [`[AppRunner] ${exit}`]),
    );
    assert.deepEqual(
      [verdict, ...diagnosis.map(({ code }) => code)],
      ['failed', 'CONTAINER-EXITED'],
    );
  });
});

describe('stack events alone', () => {
  it('give the deadline of an Express service, and ask for its tasks', async () => {
    const result = await explain(createEvents(EXPRESS, EXPRESS_ARN, FAILED.slice(0, 2)));
    assert.match(JSON.stringify(result.diagnosis), /may wait until 2026-05-06 12:01 UTC/);
    assert.match(result.assumptions.join(), /list-tasks --cluster default --service-name mill-web/);
  });

  for (const [type, arn, verdict] of [
    [APP_RUNNER, ServiceArn, 'failed'],
    [EXPRESS, EXPRESS_ARN, 'failed'],
    ['AWS::RDS::DBInstance', 'db', 'failed'],
    ['AWS::ECS::Service', EXPRESS_ARN, 'would-hang'],
  ] as const) {
    it(`give ${verdict} for an ${type} that did not stabilize`, async () => {
      const reason = `Resource of type '${type}' with identifier '${arn}' did not stabilize.`;
      assert.equal((await explain(createEvents(type, arn, FAILED, reason))).verdict, verdict);
    });
  }
});
