import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type JsonObject, nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { CONTAINER_OUTPUT } from '../../../../src/base/messages/index.ts';
import { explainResponses } from '../../../../src/features/explain/explain-responses.ts';
import type { ResultDocument } from '../../../../src/output/result/index.ts';
import { listCatalogSamples } from '../../../support/catalog-messages.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';
import { listSeeds, SEEDS } from '../../../support/seeds.ts';

/** The catalog has none of these. */
const CAUSES = [
  'The ledger of zone ink-3 is sealed',
  'LedgerSealed: The ledger accepts no entries',
  'One or more ledgers are sealed',
  'productionLedger ink-3 is sealed',
];
const ENDINGS = ['', '.', '. RequestId: 0a1b2c3d-0000-4000-8000-000000000000'];
const DETAILS = [
  '',
  '',
  ` It concerns ${'arn:aws:ink:us-east-1:111122223333:pen/7, '.repeat(14)}and others.`,
];
const NO_CAUSE = /states no cause|does not (say|show) why/;
/** These report progress, or are only the start of a message that the catalog also has in full. */
const ROUTINE =
  /steady state|has (started|stopped|begun)|registered \d+ targets|deployment completed|rolling back to|is holding|healthy in$/;
const ARN = 'arn:aws:ecs:us-east-1:111122223333';
const NETWORKING = 'Service deployment rolled back because of invalid networking configuration.';

async function explainText(standardInput: string): Promise<ResultDocument> {
  return (await explainEvidence({ evidence: ['-'], standardInput })).result;
}

/** Puts the message where AWS reports it, in a stack whose service failed. */
async function explainStack(message: string): Promise<ResultDocument> {
  const at = (minute: number) => `2026-01-05T10:${minute}:00Z`;
  const stack = {
    StackId: 'arn:aws:cloudformation:us-east-1:111122223333:stack/ink/1',
    StackName: 'ink',
  };
  const serviceArn = `${ARN}:service/ink/ink`;
  const toEvent = (
    minute: number,
    ResourceStatus: string,
    ResourceStatusReason: string,
    isOwn = false,
  ) => ({
    ...stack,
    Timestamp: at(minute),
    ResourceStatus,
    ResourceStatusReason,
    LogicalResourceId: isOwn ? 'ink' : 'Service',
    PhysicalResourceId: isOwn ? stack.StackId : serviceArn,
    ResourceType: isOwn ? 'AWS::CloudFormation::Stack' : 'AWS::ECS::Service',
  });
  const isReason = message.startsWith('Resource handler');
  const isStop = /^\w+Error: /.test(message);
  const event = message.startsWith('(')
    ? message
    : `(service ink) (deployment ecs-svc/1) deployment failed: ${message}`;
  const task = {
    taskArn: `${ARN}:task/ink/0a1b`,
    group: 'service:ink',
    createdAt: at(12),
    lastStatus: 'STOPPED',
    stopCode: 'TaskFailedToStart',
    stoppedReason: message,
    containers: [{ name: 'app' }],
  };
  const events = isReason || isStop ? [] : [{ id: '1', createdAt: at(13), message: event }];
  const responses: JsonObject[] = [
    { Stacks: [{ ...stack, StackStatus: 'CREATE_FAILED' }] },
    {
      StackEvents: [
        toEvent(
          15,
          'CREATE_FAILED',
          'The following resource(s) failed to create: [Service].',
          true,
        ),
        toEvent(
          14,
          'CREATE_FAILED',
          isReason ? message : 'ECS Deployment Circuit Breaker was triggered',
        ),
        toEvent(11, 'CREATE_IN_PROGRESS', ''),
        toEvent(10, 'CREATE_IN_PROGRESS', 'User Initiated', true),
      ],
    },
    { services: [{ serviceArn, serviceName: 'ink', desiredCount: 1, runningCount: 0, events }] },
    { tasks: isStop ? [task] : [] },
    { ReadAt: at(16) },
  ];
  return (await explainResponses({ responses }, { parameterOverrides: {} })).result;
}

/** Brief output can omit the evidence of a finding. */
function formatAdvice({ diagnosis }: ResultDocument): string {
  return diagnosis.map(({ title, hint }) => `${title} ${hint}`).join('\n');
}

for (const [source, explain] of [
  ['pasted text', explainText],
  ['a live stack', explainStack],
] as const) {
  test(`a cause that follows a message of the catalog is in a title or a hint, for ${source}`, async () => {
    // Programs, App Runner and local tools do not report through ECS or CloudFormation.
    const entries = listCatalogSamples().filter(
      ({ entry, frame, samples }) =>
        !frame.includes('AppRunner') &&
        !CONTAINER_OUTPUT.some((item) => item === entry) &&
        samples.some((text) => !ROUTINE.test(text)) &&
        !samples.includes('spawn docker ENOENT'),
    );
    const failures: string[] = [];
    for (const seed of listSeeds(Math.ceil(SEEDS / 4))) {
      const random = seedRandom(`last clause ${seed}`);
      const pick = <T>(list: readonly T[]) => list[nextInt(random, list.length)] ?? assert.fail();
      const frame = pick([...new Set(entries.map((item) => item.frame))]);
      const { samples } = pick(entries.filter((item) => item.frame === frame));
      const cause = pick(CAUSES);
      const text = `${pick(samples).replace(/\.$/, '')}.${pick(DETAILS)} ${cause}${pick(ENDINGS)}`;
      const message = frame.replace(/%\.?/, () => text);
      const result = await explain(message);
      const advice = formatAdvice(result);
      const isDenied = NO_CAUSE.test(advice + result.assumptions) || result.fragment?.command;
      if (!advice.includes(cause) || isDenied)
        failures.push(`SEED=${seed} ${message.replace(/(arn:aws:ink\S+ )+/, '... ')}\n  ${advice}`);
    }
    assert.equal(failures.length, 0, `${failures.length} failed:\n${failures.join('\n')}`);
  });

  test(`an invalid networking configuration is named by its last sentence, for ${source}`, async () => {
    const cases = [
      [
        'Cloud Map service does not exist.',
        /Cloud Map.*ServiceRegistries/s,
        /load balancer|target group/,
      ],
      ['One or more rules not found', /listener rule.*does not exist/s, /Cloud Map/],
      ['The subnet is sealed.', /The subnet is sealed/, /load balancer|target group/],
      ['The target group web does not exist.', /target group/, /Cloud Map/],
    ] as const;
    for (const [cause, expected, wrong] of cases) {
      for (const lead of ['', 'deployment failed: ']) {
        const advice = formatAdvice(await explain(`${lead}${NETWORKING} ${cause}`));
        assert.match(advice, expected);
        assert.doesNotMatch(advice, wrong);
      }
    }
  });
}
