import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { getExitCode } from '../../src/cli/exit-codes.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { runStop } from '../../src/features/stacks/stop.ts';
import { createTempDir } from '../support/command.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';
import {
  assertAnswer,
  generateFaultyHistory,
  generateHistory,
  PROGRAMS,
  type Program,
  type Service,
  type Step,
  toTemplate,
} from '../support/service-histories.ts';
import { createVirtualEngine } from '../support/virtual-engine.ts';

const KILLED = new Error('The command was killed');
const WATCHES = {
  default: {},
  skipped: { predict: false },
  long: { watchMs: 60_000, startWatchMs: 60_000 },
};
/** The runtime needs a moment to see that a container has begun to fail its check. */
const PROBE_MS = 1_000;

/** Runs the commands of one project. An image's name has its program. */
function openProject(t: TestContext, service: Service) {
  const engine = createVirtualEngine((image, at) =>
    PROGRAMS[/\/(\w+):/.exec(image)?.[1] as Program].run(at),
  );
  const { workspace, clock, containers } = engine;
  const target = join(createTempDir(t), 'web.json');
  const listLive = () => containers.filter((one) => !one.isRemoved && one.exitAtMs > clock.nowMs);
  let [revision, named, image, output] = [0, '', '', 'first'];
  let program: Program = 'sound';
  let [isKilled, isCreated] = [false, false];

  async function prepare({ before, change, program: next, fault, login }: Step) {
    const [first] = listLive();
    if (before.startsWith('kill') && first)
      Object.assign(first, { exitAtMs: clock.nowMs, exitCode: 1 });
    if (before === 'break')
      for (const one of listLive()) one.brokenAtMs = Math.min(one.brokenAtMs, clock.nowMs);
    clock.nowMs += before === 'wait' ? 600_000 : 2_000;
    // An operation that a killed command has left must be finished first.
    if (before.endsWith('stop') && !isKilled) await runStop(workspace, {});
    revision += 1;
    if (change === 'output') output = `revision ${revision}`;
    if (revision === 1 || change === 'edit' || change === 'update')
      [program, image] = [next, `public.ecr.aws/shop/${next}:${revision}`];
    if (revision === 1 || change === 'update') named = image;
    writeFileSync(target, toTemplate(service, named, output, { fault, login }));
  }

  const deploy = async (step: Partial<Step>, options = {}) => {
    const { watch = 'default', signal } = step;
    await prepare({ before: 'nothing', change: 'nothing', program, watch, ...step });
    const startMs = clock.nowMs;
    let [interrupt, isSignaled] = [(): void => undefined, false];
    if (signal)
      engine.at(startMs + signal.afterSeconds * 1_000, () => {
        isSignaled = true;
        if (signal.name === 'SIGKILL') throw KILLED;
        interrupt();
      });
    const outcome = await runDeploy(workspace, {
      target,
      runtime: 'docker',
      images: { [named]: image },
      interruptible(listener) {
        interrupt = listener;
      },
      ...(step.login &&
        (step.login === 'given' || !isCreated) && { parameterOverrides: { Login: 'storekeeper' } }),
      invent: step.login === 'omitted, with --invent',
      ...WATCHES[watch],
      ...options,
    }).catch((error: unknown) => (error === KILLED ? undefined : Promise.reject(error)));
    isKilled = outcome === undefined;
    isCreated ||= outcome?.result.stacks[0]?.status === 'CREATE_COMPLETE';
    const own = containers.filter((one) => one.image === image && one.startedAtMs >= startMs);
    const isChecked = service.check !== 'none';
    const ready = listLive().filter(
      (one) =>
        one.image === image &&
        (!isChecked || (one.healthyAtMs <= clock.nowMs && clock.nowMs < one.brokenAtMs + PROBE_MS)),
    );
    const code = outcome && (outcome.interrupted ? 130 : getExitCode(outcome.result));
    return {
      code,
      result: outcome?.result,
      program,
      isSignaled,
      hasCrashed: own.some(({ exitAtMs }) => exitAtMs <= clock.nowMs),
      readyCount: ready.length,
      seconds: (clock.nowMs - startMs) / 1_000,
    };
  };
  const wait = (seconds: number): void => {
    clock.nowMs += seconds * 1_000;
  };
  return Object.assign(deploy, { wait });
}

for (const [law, generate] of [
  ['a deployment in containers passes if its version works, and only then', generateHistory],
  ['a fault that only AWS has fails each deployment until its repair', generateFaultyHistory],
] as const)
  describe(law, () => {
    for (const seed of listSeeds(Math.ceil(SEEDS / 25)))
      test(`SEED=${seed}`, async (t) => {
        const { service, steps } = generate(seed);
        const deploy = openProject(t, service);
        for (const [index, step] of steps.entries()) {
          const answer = await deploy(step);
          assertAnswer(service, steps.slice(0, index + 1), answer);
          // After two broken versions, only continue-rollback helps.
          if (answer.result?.stacks[0]?.status === 'UPDATE_ROLLBACK_FAILED') break;
        }
      });
  });

const ONE_TASK = { hasSidecar: false, count: 1 };
const QUICK_SECONDS = 10;

for (const check of ['none', 'container', 'target', 'app-runner'] as const)
  test(`a version is watched until it has a proof, which a crash removes (check: ${check})`, async (t) => {
    const deploy = openProject(t, { ...ONE_TASK, check });
    const isWatched = async (step: Partial<Step>, options = {}) => {
      const { code, seconds } = await deploy(step, options);
      assert.equal(code, 0);
      return seconds > QUICK_SECONDS;
    };
    assert.equal(await isWatched({ watch: 'skipped' }), false);
    assert.equal(await isWatched({ signal: { name: 'SIGINT', afterSeconds: 2 } }), false);
    assert.equal(await isWatched({ before: 'stop' }), true);
    assert.equal(await isWatched({}), false);
    assert.equal(await isWatched({ before: 'stop', change: 'output' }), false);
    assert.equal(await isWatched({ before: 'kill' }), true);
    assert.equal(await isWatched({ before: 'kill, stop' }), true);
    const longer = { watchMs: 300_000, startWatchMs: 300_000 };
    assert.equal(await isWatched({ before: 'stop' }, longer), true);
    assert.equal(await isWatched({ before: 'stop' }, longer), false);
    assert.equal(await isWatched({ change: 'edit', watch: 'skipped' }), false);
    assert.equal(await isWatched({ before: 'wait' }), false);
  });

test('only the user can waive an outage, and a repeat has it too', async (t) => {
  const deploy = openProject(t, { ...ONE_TASK, check: 'container' });
  const { code, result } = await deploy({ program: 'later' });
  const [service] = result?.stacks[0]?.services ?? [];
  assert.deepEqual(
    [code, service?.judgment, service?.workingCount, service?.runningCount],
    [6, 'failing', 0, 0],
  );
  assert.equal((await deploy({})).code, 6);
  assert.equal((await deploy({}, { failOn: 'error' })).code, 0);
  assert.equal((await deploy({}, { ignore: ['CONTAINER-EXITED'] })).code, 0);
});

test('Ctrl-C ends the watch at once, and the command too if no task is ready', async (t) => {
  const deploy = openProject(t, { ...ONE_TASK, check: 'container' });
  const { code, seconds } = await deploy({
    program: 'locked',
    signal: { name: 'SIGINT', afterSeconds: 17 },
  });
  assert.deepEqual([code, seconds], [130, 17]);
});

test('the failure of an edit is explained without the crash of the previous version', async (t) => {
  for (const change of ['edit', 'update'] as const) {
    const deploy = openProject(t, { ...ONE_TASK, check: 'container' });
    await deploy({});
    const { code, result } = await deploy({ before: 'kill', change, program: 'relapsing' });
    assert.notEqual(code, 0);
    assert.deepEqual(
      result?.diagnosis
        .filter(({ severity }) => severity !== 'note')
        .map((one) => one.code)
        .filter((one) => one !== 'IMAGE-NOT-DEPLOYED'),
      ['CHECK-FAILS'],
    );
  }
});

for (const before of ['wait', 'stop'] as const)
  test(`the replacement of a task that crashed late is watched past that age (${before})`, async (t) => {
    const deploy = openProject(t, { ...ONE_TASK, check: 'container' });
    assert.equal((await deploy({ program: 'latest' })).code, 0);
    // The task crashes between the commands.
    deploy.wait(60);
    for (const step of [{ before }, {}]) {
      const { code, result } = await deploy(step);
      assert.deepEqual([code, result?.stacks[0]?.services[0]?.judgment], [6, 'failing']);
    }
    const { code, seconds, result } = await deploy({ change: 'edit', program: 'sound' });
    assert.deepEqual([code, seconds < 45], [0, true]);
    assert.ok(result?.diagnosis.every((one) => one.code !== 'CONTAINER-EXITED'));
  });

test('a crash between commands is named once, and one beyond the longest watch until a task outlives it', async (t) => {
  for (const [ageSeconds, named] of [
    [100, [true, false, false]],
    [400, [true, true, false]],
  ] as const) {
    const deploy = openProject(t, { ...ONE_TASK, check: 'container' });
    deploy.wait(ageSeconds - (await deploy({})).seconds);
    const answers = [
      await deploy({ before: 'kill' }),
      await deploy({}),
      await deploy({ before: 'wait' }),
    ];
    assert.deepEqual(
      answers.map(({ code, result }) => [
        code,
        result?.diagnosis.some((one) => one.code === 'CONTAINER-EXITED'),
      ]),
      named.map((one) => [0, one]),
    );
    assert.equal(answers[0].seconds > 100, ageSeconds === 100);
  }
});

for (const check of ['none', 'container'] as const)
  test(`Ctrl-C does not pass a version that has crashed (check: ${check})`, async (t) => {
    const deploy = openProject(t, { ...ONE_TASK, check });
    await deploy({});
    const signal = { name: 'SIGINT', afterSeconds: 20 } as const;
    const { code, result, readyCount } = await deploy({ change: 'edit', program: 'once', signal });
    assert.deepEqual([code, readyCount], [130, 1]);
    assert.ok(result?.diagnosis.some((one) => one.code === 'CONTAINER-EXITED'));
    const early = { name: 'SIGINT', afterSeconds: 1 } as const;
    assert.equal((await deploy({ signal: early })).code, 130, 'the next command knows the crash');
    assert.equal((await deploy({})).code, 0);
    assert.equal((await deploy({ change: 'edit', program: 'sound', signal })).code, 0);
  });
