import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDaemonLostFinding } from '../../../../src/analysis/diagnosis/index.ts';
import { SIMULATION_START_MS } from '../../../../src/base/common/index.ts';
import { createRecord } from '../../../../src/base/events/index.ts';
import { assignToStack } from '../../../../src/base/findings/index.ts';
import type { Stack } from '../../../../src/cloudformation/engine/index.ts';
import { deployStacks } from '../../../../src/deploy/execution/deploy-stacks.ts';
import {
  createRunner,
  type OperationRunner,
} from '../../../../src/deploy/execution/run-operation.ts';
import type { OperationOutcome } from '../../../../src/deploy/outcomes/stack-outcome.ts';
import type { StackPlan } from '../../../../src/deploy/planning/plan-deploy.ts';
import { type DeployContext, planAll } from '../../../../src/deploy/planning/plan-stacks.ts';
import type { DeployRequest } from '../../../../src/deploy/requests/index.ts';
import type { StackTarget } from '../../../../src/deploy/targets/targets.ts';
import type { Session } from '../../../../src/deploy/workspace/transaction.ts';
import { parseScenario } from '../../../../src/input/scenario/index.ts';
import { buildUndeployedResult } from '../../../../src/output/result/index.ts';
import { judgeStack } from '../../../../src/output/result/judgment.ts';
import { createContainerWorld } from '../../../../src/runtime/world/index.ts';
import { createStackTarget, createTestDeployContext } from '../../../support/deploy-context.ts';
import { createSession, createTestTransaction, deployText } from '../../../support/world.ts';

const TOPIC = 'Resources: { Topic: { Type: AWS::SNS::Topic } }';
const SERVICE = `
Resources:
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: a, Image: 'a:1', Memory: 64 }] } }
  Service: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }
`;
const FAILURE = { logicalId: 'Topic', reason: 'it stays', source: 'engine', then: null } as const;

/** A deletion that fails. */
async function failDeletion(stack: Stack): Promise<OperationOutcome> {
  const result = buildUndeployedResult(stack.stackName, null);
  const { stackId } = stack;
  return {
    stack,
    record: createRecord(),
    result: { ...result, stackId, status: 'DELETE_FAILED', verdict: 'failed', failure: FAILURE },
    nested: [],
    findings: [assignToStack(createDaemonLostFinding('it stays'), stack.stackName)],
    assumptions: [],
  };
}

/** Deploys the named stacks in a simulated world, with overrides for the runner's methods. */
async function deployNamed(
  session: Session,
  names: readonly string[],
  { remove, ...replaced }: Partial<OperationRunner> & { remove?: typeof failDeletion },
  request: Partial<DeployRequest> = {},
) {
  const deploying = createTestDeployContext(session, request);
  const runner = createRunner(createTestTransaction(session), {}, deploying.known, {});
  const targets = names.map((name) => createStackTarget(name, TOPIC));
  const run: OperationRunner['run'] = (own, operation, seed) =>
    remove && operation.type === 'delete'
      ? remove(operation.stack)
      : runner.run(own, operation, seed);
  const done = await deployStacks(deploying, targets, [], { ...runner, run, ...replaced });
  return done.map(({ result, findings }) => ({
    ends: [result.stackName, result.status, result.verdict, result.failure?.reason],
    codes: findings.map(({ code }) => code),
  }));
}

function planTargets(
  deploying: DeployContext,
  targets: readonly StackTarget[],
): readonly StackPlan[] {
  const planned = planAll(deploying, targets);
  assert('all' in planned);
  return planned.all;
}

test('a stack in ROLLBACK_COMPLETE is not recreated if its deletion fails', async () => {
  const session = createSession();
  const { stack } = await deployText(session, TOPIC, { stackName: 'web' });
  stack.status = 'ROLLBACK_COMPLETE';
  assert.deepEqual(await deployNamed(session, ['web'], { remove: failDeletion }), [
    { ends: ['web', 'DELETE_FAILED', 'failed', 'it stays'], codes: ['ENGINE-LOST'] },
  ]);
  assert.deepEqual(Object.keys(session.world.engine.stacks), [stack.stackId]);
  assert.deepEqual(Object.keys(session.world.settings), [stack.stackId]);
});

test('--rm reports a failed deletion with the resulting stack status', async () => {
  const session = createSession();
  assert.deepEqual(
    await deployNamed(session, ['web'], { remove: failDeletion }, { remove: true }),
    [{ ends: ['web', 'DELETE_FAILED', 'failed', 'it stays'], codes: ['ENGINE-LOST'] }],
  );
});

test('--rm keeps the result of the deployment if the deletion succeeds', async () => {
  const session = createSession();
  assert.deepEqual(await deployNamed(session, ['a', 'b'], {}, { remove: true }), [
    { ends: ['a', 'CREATE_COMPLETE', 'stable', undefined], codes: [] },
    { ends: ['b', 'CREATE_COMPLETE', 'stable', undefined], codes: [] },
  ]);
});

const EXPORTER = `${TOPIC}\nOutputs: { Name: { Value: a, Export: { Name: name } } }`;
const IMPORTER =
  'Resources: { Topic: { Type: AWS::SNS::Topic, Properties: { DisplayName: !ImportValue name } } }';

const blockers: readonly {
  what: string;
  request: Partial<DeployRequest>;
  reasonPattern: RegExp;
}[] = [
  {
    what: 'an export that is in use',
    request: {},
    reasonPattern: /^Delete canceled. .+ in use by user\.$/,
  },
  {
    what: 'termination protection',
    request: { terminationProtection: true },
    reasonPattern: /cannot be deleted while TerminationProtection is enabled$/,
  },
];

for (const { what, request, reasonPattern } of blockers) {
  test(`T46, C12: --rm fails and keeps the stack because of ${what}`, async () => {
    const session = createSession();
    await deployText(session, EXPORTER, { stackName: 'web' });
    await deployText(session, IMPORTER, { stackName: 'user' });
    const deploying = createTestDeployContext(session, { remove: true, ...request });
    const runner = createRunner(createTestTransaction(session), {}, deploying.known, {});
    const targets = [createStackTarget('web', EXPORTER)];
    const [done] = await deployStacks(deploying, targets, [], runner);
    assert.equal(done?.result.verdict, 'failed');
    assert.match(done.result.failure?.reason ?? '', reasonPattern);
    assert.equal(done.unchanged?.status, 'CREATE_COMPLETE');
  });
}

test('the result of an update lists the services that it creates, not those that it removes', async () => {
  const session = createSession();
  await deployText(session, SERVICE, { stackName: 'web' });
  const deploying = createTestDeployContext(session);
  const runner = createRunner(createTestTransaction(session), {}, deploying.known, {});
  const renamed = createStackTarget('web', SERVICE.replace('Service:', 'Other:'));
  const [done] = await deployStacks(deploying, [renamed], [], runner);
  assert.equal(done?.result.status, 'UPDATE_COMPLETE');
  assert.deepEqual(
    done.result.services.map(({ logicalId }) => logicalId),
    ['Other'],
  );
});

test('after the daemon is lost, the remaining stacks are skipped with a note', async () => {
  const session = createSession();
  const runner = createRunner(createTestTransaction(session), {}, { hidden: {}, secrets: {} }, {});
  let lost: string | undefined;
  const losing: OperationRunner = {
    ...runner,
    get lost() {
      return lost;
    },
    async run(own, request, seed) {
      assert.equal(request.type, 'deploy');
      const ended = await runner.run(own, request, seed);
      lost = 'gone';
      return ended;
    },
  };
  const targets = [createStackTarget('a', EXPORTER), createStackTarget('b', IMPORTER)];
  const notes: string[] = [];
  const note = (text: string) => notes.push(text);
  const deploying = createTestDeployContext(session, { remove: true, note });
  const done = await deployStacks(deploying, targets, planTargets(deploying, targets), losing);
  assert.deepEqual(
    done.map(({ result, findings }) => [
      result.stackName,
      judgeStack(result.verdict, findings).verdict,
      findings[0]?.code,
    ]),
    [['a', 'undetermined', 'ENGINE-LOST']],
  );
  assert.deepEqual(notes, ['Skipping stack b: the command was aborted']);
});

const follows: readonly { what: string; template: string; isGone?: true; follows: boolean }[] = [
  { what: 'a service runs', template: SERVICE, follows: true },
  { what: 'there is no service', template: TOPIC, follows: false },
  { what: 'the stack is deleted', template: SERVICE, isGone: true, follows: false },
];

for (const row of follows) {
  test(`--follow ${row.follows ? 'keeps running' : 'exits at once'} when ${row.what}`, async () => {
    const created = await deployText(createSession(), row.template, { stackName: 'web' });
    if (row.isGone) created.stack.deletedAtMs = SIMULATION_START_MS;
    const session = createSession(createContainerWorld('docker', 'home', SIMULATION_START_MS));
    let followed = false;
    const follow = async () => {
      followed = true;
    };
    const createWaiter = async () => ({ isCutOff: () => true, listBlocks: () => [] }) as never;
    const runner = { run: async () => created, follow, createWaiter };
    await deployNamed(session, ['web'], runner, { follow: true });
    assert.equal(followed, row.follows);
  });
}

test('a `world.functions` entry for a resource that is not a function is reported as ignored', async () => {
  const session = createSession();
  const text = 'world: { functions: { Queue: { responds: failed }, Other: { responds: failed } } }';
  const deploying = { ...createTestDeployContext(session), scenario: parseScenario(text, 's.yml') };
  const runner = createRunner(createTestTransaction(session), {}, deploying.known, {});
  const target = createStackTarget('web', 'Resources: { Queue: { Type: AWS::SQS::Queue } }');
  const [done] = await deployStacks(deploying, [target], [], runner);
  assert.deepEqual(
    done?.assumptions.filter((assumption) => assumption.includes('world.functions')),
    [
      'Scenario key world.functions.Queue is ignored because that resource is not a function or topic',
    ],
  );
});

test('independent stacks deploy concurrently, and a failure skips only its dependents', async () => {
  const session = createSession();
  const notes: string[] = [];
  const lines: string[] = [];
  const deploying = {
    ...createTestDeployContext(session, {
      note: (text: string) => notes.push(text),
      recorded(events) {
        for (const event of events) {
          if (event.type !== 'stack') continue;
          const atSeconds = (event.atMs - SIMULATION_START_MS) / 1000;
          lines.push(`${atSeconds} s ${event.stackName} ${event.status}`);
        }
      },
    }),
    scenario: parseScenario('world: { create_times: { Slow: 10s, Late: 5s } }', 's.yml'),
  };
  const slow = 'Resources: { Slow: { Type: AWS::SNS::Topic } }';
  const targets = [
    createStackTarget('slow', `${slow}\nOutputs: { Name: { Value: a, Export: { Name: name } } }`),
    createStackTarget(
      'fails',
      'Resources: { Bad: { Type: AWS::SSM::Parameter, Properties: { Type: String } } }\nOutputs: { N: { Value: a, Export: { Name: never } } }',
    ),
    createStackTarget(
      'late',
      'Resources: { Late: { Type: AWS::SNS::Topic, Properties: { DisplayName: !ImportValue name } } }',
    ),
    createStackTarget('held', IMPORTER.replace('name', 'never')),
    createStackTarget('further', `Resources: { Other: { Type: AWS::SNS::Topic } }`),
  ];
  const runner = createRunner(
    createTestTransaction(session),
    {},
    deploying.known,
    deploying.request,
  );
  const done = await deployStacks(deploying, targets, planTargets(deploying, targets), runner);
  assert.deepEqual(
    done.map(({ result: { stackName, status } }) => [stackName, status]),
    [
      ['slow', 'CREATE_COMPLETE'],
      ['fails', 'ROLLBACK_COMPLETE'],
      ['late', 'CREATE_COMPLETE'],
      ['further', 'CREATE_COMPLETE'],
    ],
  );
  const why = 'it waits for fails, which did not deploy successfully';
  assert.deepEqual(notes, [`Skipping stack held: ${why}`]);
  assert.deepEqual(lines, [
    '0 s slow CREATE_IN_PROGRESS',
    '0 s fails CREATE_IN_PROGRESS',
    '0 s further CREATE_IN_PROGRESS',
    '0 s fails CREATE_FAILED',
    '0 s fails ROLLBACK_IN_PROGRESS',
    '0 s fails ROLLBACK_COMPLETE',
    '4 s further CREATE_COMPLETE',
    '10 s slow CREATE_COMPLETE',
    '10 s late CREATE_IN_PROGRESS',
    '15 s late CREATE_COMPLETE',
  ]);
  // Each operation records only its own events.
  const recordedStacks = Object.values(session.records).map(({ entries }) =>
    entries.flatMap((event) => (event.type === 'stack' ? event.stackName : [])),
  );
  assert.deepEqual(
    recordedStacks.map((names) => [...new Set(names)]),
    [['fails'], ['further'], ['slow'], ['late']],
  );
});
