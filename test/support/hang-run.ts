import {
  HOUR_MS,
  nextInt,
  type RandomState,
  seedRandom,
  virtualClock,
} from '../../src/base/common/index.ts';
import type { RecordedEvent } from '../../src/base/events/index.ts';
import { createStack, updateStack } from '../../src/cloudformation/engine/index.ts';
import {
  type ControllerConfig,
  createControllers,
  createEngineContext,
} from '../../src/deploy/execution/controllers.ts';
import { createScenarioControllers } from '../../src/deploy/execution/run-world.ts';
import { createStallDetector } from '../../src/deploy/execution/stall-detection.ts';
import { createInbox } from '../../src/runtime/loop/inbox.ts';
import { runUntil } from '../../src/runtime/loop/loop.ts';
import { beginOperation } from '../../src/runtime/world/index.ts';
import {
  createSession,
  type DeployOptions,
  deployText,
  planText,
  REGISTRY,
  TEST_ENV,
} from './world.ts';

/** Long enough for every cycle to repeat, but short enough to simulate in full. */
const LIMIT_MS = 3 * HOUR_MS;

/** A randomly generated deployment that may hang. */
export interface HangCase {
  /** A stable template to deploy first. If undefined, the operation is a create. */
  readonly before: string | undefined;
  readonly template: string;
  readonly options: DeployOptions;
}

export function drawHang(seed: number): HangCase {
  const random = seedRandom(`hang ${seed}`);
  const services = Array.from({ length: 1 + nextInt(random, 2) }, (_, at) =>
    drawService(random, at),
  );
  const others = [
    ...(oneIn(random, 4)
      ? ['  Logs: { Type: AWS::Logs::LogGroup, Properties: { LogGroupName: /late } }']
      : []),
    ...(oneIn(random, 4)
      ? [
          "  Never: { Type: 'Custom::Never', Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:x' } }",
        ]
      : []),
  ];
  const onEc2 = oneIn(random, 3);
  const world = [
    ...(onEc2
      ? [`instances: [{ cluster: default, memory: ${256 * (1 + nextInt(random, 3))} }]`]
      : []),
    `alarms: { errors: [{ after: ${15 + nextInt(random, 200)}m, state: ALARM }] }`,
    `create_times: { Logs: ${20 + nextInt(random, 100)}m }`,
  ];
  const text = (image: string) =>
    ['Resources:', ...others, ...services.map((render) => render(image, onEc2))].join('\n');
  const images = [0, 1].map((at) => `  'app:${at}': ${drawBehavior(random)}`);
  const scenario = `images:\n${images.join('\n')}\n  side: { healthcheck: fail }\nworld: { ${world.join(', ')} }`;
  return {
    before: oneIn(random, 3) ? text('well') : undefined,
    template: text('app'),
    options: {
      scenario,
      timing: oneIn(random, 3) ? 'aws' : 'local',
      ...(oneIn(random, 5) ? { timeoutInMinutes: 10 + nextInt(random, 200) } : {}),
      ...(oneIn(random, 4) ? { onFailure: 'DO_NOTHING' as const } : {}),
    },
  };
}

function oneIn(random: RandomState, of: number): boolean {
  return nextInt(random, of) === 0;
}

function oneOf<T>(random: RandomState, items: readonly T[]): T {
  return items[nextInt(random, items.length)] as T;
}

function drawBehavior(random: RandomState): string {
  const seconds = oneOf(random, [0, 1, 5, 15, 45, 100, 5000]);
  const attempts = oneOf(random, [1, 3, 10, 200]);
  return oneOf(random, [
    '{}',
    `{ exits: { after: ${seconds}s, code: ${nextInt(random, 3)} } }`,
    `{ exits: { after: ${seconds}s, code: 1 }, pull: [${'ok, '.repeat(attempts)}not-found] }`,
    '{ pull: not-found }',
    `{ pull: [${'not-found, '.repeat(attempts)}ok] }`,
    `{ pull: [timeout, ${'not-found, '.repeat(attempts)}denied] }`,
    '{ healthcheck: fail }',
    `{ memory: 500MiB, memory_after: ${seconds}s }`,
  ]);
}

function drawService(random: RandomState, at: number) {
  const [maximum, minimum] = oneOf(random, [
    [200, 100],
    [100, 100],
    [100, 0],
    [150, 50],
  ]);
  const count = 1 + nextInt(random, 3);
  const configuration = [
    `MaximumPercent: ${maximum}, MinimumHealthyPercent: ${minimum}`,
    ...(oneIn(random, 5) ? ['DeploymentCircuitBreaker: { Enable: true, Rollback: true }'] : []),
    ...(oneIn(random, 4) ? ['Alarms: { AlarmNames: [errors], Enable: true, Rollback: true }'] : []),
  ];
  const check = oneIn(random, 3) ? ', HealthCheck: { Command: [CMD, check] }' : '';
  const restart = oneIn(random, 4)
    ? ', RestartPolicy: { Enabled: true, RestartAttemptPeriod: 60 }'
    : '';
  const waits = oneIn(random, 6)
    ? `, DependsOn: [{ ContainerName: side, Condition: HEALTHY }]`
    : '';
  const port = oneIn(random, 4) ? ', PortMappings: [{ ContainerPort: 80, HostPort: 80 }]' : '';
  return (image: string, onEc2: boolean) => `  Task${at}:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - { Name: app, Image: '${image}:${at}', Memory: 200${check}${restart}${waits}${onEc2 ? port : ''} }
        - { Name: side, Image: side, Memory: 20, Essential: false, HealthCheck: { Command: [CMD, check] } }
  Web${at}:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task${at}
      DesiredCount: ${count}
      DeploymentConfiguration: { ${configuration.join(', ')} }`;
}

interface HangRun {
  /** The final stack status and the events up to the first failure. */
  readonly events: readonly string[];
  /** For each service whose handler ended, the number of failed and of stopped tasks. */
  readonly counts: readonly string[];
  readonly hasSkippedRetries: boolean;
}

/**
 * @param onFastForward - if omitted, fast-forwarding is disabled
 * @param waiting - replaces the defaults of a simulation
 */
export async function runHangCase(
  { before, template, options }: HangCase,
  onFastForward?: () => void,
  waiting: Partial<ControllerConfig['stabilizing']> = {},
): Promise<HangRun> {
  const session = createSession();
  if (before !== undefined)
    await deployText(session, before, { ...options, onFailure: 'ROLLBACK' });
  const { world } = session;
  const { existing, asked, request, seed } = planText(session, template, options);
  beginOperation(world, TEST_ENV, 'demo', seed);
  const stabilizing = {
    limitMs: LIMIT_MS,
    isSet: false,
    giveUpOn: 'nothing',
    pollIntervalSeconds: 5,
    ...waiting,
  } as const;
  const config: ControllerConfig = { registry: REGISTRY, stabilizing };
  const context = createEngineContext(world, config);
  const stack = existing?.deletedAtMs === null ? existing : createStack(context, request);
  if (stack === existing) updateStack(context, stack, { ...asked, onFailure: 'ROLLBACK' });
  const others = createScenarioControllers(world);
  const controllers = [...others, ...createControllers(world, config)];
  await runUntil(() => stack.operation === null, world, {
    controllers,
    clock: virtualClock,
    inbox: createInbox(),
    ...(onFastForward && {
      fastForward: spyOnFastForward(createStallDetector(world, stabilizing, others), onFastForward),
    }),
  });
  const { entries } = world.record;
  const failed = entries.findIndex((event) => 'cause' in event);
  const events = failed < 0 ? entries : entries.slice(0, failed + 1);
  return {
    events: [stack.status, ...events.flatMap(summarizeEvent)],
    counts: entries.flatMap(summarizeCounts),
    hasSkippedRetries: entries.some(({ type }) => type === 'retries-skipped'),
  };
}

function summarizeCounts(event: RecordedEvent): readonly string[] {
  if (event.type !== 'ecs-service-ended') return [];
  const failed = event.view.deployments.map(({ failedTasks }) => failedTasks);
  const stopped = event.view.tasks.map(({ alike }) => alike);
  return [`${event.atMs}: failed ${failed}, stopped ${stopped}`];
}

function spyOnFastForward(
  fastForward: ReturnType<typeof createStallDetector>,
  onFastForward: () => void,
): typeof fastForward {
  return () => {
    const toMs = fastForward();
    if (toMs !== undefined) onFastForward();
    return toMs;
  };
}

/** Masks IDs, because they depend on the random draws of skipped cycles. */
function summarizeEvent(event: RecordedEvent): readonly string[] {
  if (event.type !== 'stack' && event.type !== 'stack-resource') return [];
  const name = event.type === 'stack' ? event.stackName : event.logicalId;
  const { atMs, status, statusReason = '', cause } = event;
  const text = [new Date(atMs).toISOString(), name, status, statusReason, JSON.stringify(cause)];
  return [
    text
      .join(' ')
      .replace(
        /[0-9a-f-]{32,36}|ecs-svc.\d+|\d+ (?=consecutive|tasks|failed|of 1|of 2|of 3)/g,
        'ID',
      ),
  ];
}
