import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { describe, type TestContext, test } from 'node:test';
import { listSeeds } from '../support/seeds.ts';
import {
  assertAnswer,
  generateHistory,
  type Program,
  toTemplate,
} from '../support/service-histories.ts';
import {
  buildTemplate,
  createDockerCli,
  image,
  KEEP_RUNNING,
  OFFLINE_REGISTRY,
} from './docker-cli.ts';
import { buildImage, removeImage } from './images.ts';
import { DOCKER_CLI } from './stand-ins.ts';

const docker = (...args: string[]) =>
  execFileSync(DOCKER_CLI, args, { encoding: 'utf8' }).split('\n').filter(Boolean);

/** These programs need no memory of earlier containers. They run faster than on the virtual clock. */
const LINES: { readonly [Name in Program]?: string } = {
  sound: `touch /tmp/up; ${KEEP_RUNNING}`,
  slow: `sleep 3; touch /tmp/up; ${KEEP_RUNNING}`,
  early: 'exit 1',
  late: 'touch /tmp/up; sleep 6; exit 1',
  clean: 'touch /tmp/up; sleep 6; exit 0',
};
const WATCHES = {
  default: '--start-watch 10s',
  skipped: '--no-predict',
  long: '--start-watch 15s',
};

async function buildProgram(t: TestContext, program: Program) {
  const name = `${OFFLINE_REGISTRY}/${program}-${randomUUID().slice(0, 8)}:1`;
  const check = '#!/bin/sh\ntest -f /tmp/up && ! test -f /tmp/broken';
  const config = { cmd: ['/bin/sh', '-c', LINES[program] ?? ''], env: [`NAME=${name}`] };
  await buildImage(name, { '/bin/check': check }, config);
  t.after(() => removeImage(name));
  return name;
}

describe('real containers pass if their version works, and only then', { concurrency: 3 }, () => {
  for (const seed of listSeeds(3))
    test(`SEED=${seed}`, async (t) => {
      const cli = createDockerCli(t, { predict: true });
      const { service: generated, steps } = generateHistory(seed);
      const service = { ...generated, check: 'container', hasSidecar: false } as const;
      let [named, name, output, program, isKilled] = ['', '', '', 'sound' as Program, false];
      const list = (...filters: string[]) =>
        name ? docker('ps', '--quiet', '--filter', `ancestor=${name}`, ...filters) : [];
      for (const [index, { before, change, program: next, watch, signal }] of steps.entries()) {
        const [first] = list('--filter', 'health=healthy');
        const isLasting = program === 'sound' || program === 'slow';
        if (first && isLasting && before.startsWith('kill')) docker('kill', first);
        if (first && isLasting && before === 'break') docker('exec', first, 'touch', '/tmp/broken');
        if (index > 0 && before.endsWith('stop') && !isKilled) await cli.run('stop');
        if (change === 'output') output = `revision ${index}`;
        if (index === 0 || change === 'edit' || change === 'update') {
          program = LINES[next] ? next : 'late';
          name = await buildProgram(t, program);
        }
        if (index === 0 || change === 'update') named = name;
        cli.write('web.json', toTemplate(service, named, output || 'first'));

        const { child, ended } = cli.begin(
          `deploy web.json --runtime docker --image ${named}=${name} ${WATCHES[watch]} --output json`,
        );
        const timer =
          signal && setTimeout(() => child.kill(signal.name), signal.afterSeconds * 500);
        const { code, stdout } = await ended;
        clearTimeout(timer);
        isKilled = child.signalCode === 'SIGKILL';
        const answer = {
          code: isKilled ? undefined : (code ?? undefined),
          result: stdout ? JSON.parse(stdout) : undefined,
          program,
          isSignaled: child.killed,
        };
        // A program that fails can have exited since the command ended.
        const isTimed = program === 'late' || program === 'clean' || program === 'early';
        const readyCount = isTimed ? service.count : list().filter(passesCheck).length;
        assertAnswer(service, steps.slice(0, index + 1), { ...answer, readyCount });
      }
    });
});

function passesCheck(container: string): boolean {
  return docker('exec', container, 'sh', '-c', 'check; echo $?').includes('0');
}

const REPOSITORY = '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:latest';

describe('a judgment', { concurrency: 2 }, () => {
  test('a guessed Dockerfile leaves an outage open, unless an earlier version worked with it', async (t) => {
    const cli = createDockerCli(t, { predict: true });
    const base = await image(t, KEEP_RUNNING);
    const deploy = async (line: string) => {
      cli.write('Dockerfile', `FROM ${base}\nCMD ${JSON.stringify(['/bin/sh', '-c', line])}`);
      const { code, result } = await cli.json('deploy web.yml --runtime docker --start-watch 8s');
      return [code, result.verdict];
    };
    const container = 'HealthCheck: { Command: [CMD, "true"], Interval: 5 }';
    cli.write('web.yml', buildTemplate(REPOSITORY, { container }));
    assert.deepEqual(await deploy('sleep 6; exit 1'), [5, 'undetermined']);
    assert.deepEqual(await deploy('sleep 6; exit 2'), [5, 'undetermined']);
    assert.deepEqual(await deploy(KEEP_RUNNING), [0, 'stable']);
    assert.deepEqual(await deploy('sleep 6; exit 3'), [1, 'failed']);
  });

  test('a paused container is replaced, and the counts of a failed edit are those of the end', async (t) => {
    const cli = createDockerCli(t);
    const name = await image(t, KEEP_RUNNING);
    cli.write('web.yml', buildTemplate(name));
    const deploy = (options = '') => cli.json(`deploy web.yml --runtime docker${options}`);
    const list = (status: string) =>
      docker('ps', '--quiet', '--filter', `ancestor=${name}`, '--filter', `status=${status}`);
    await deploy();
    docker('pause', ...list('running'));
    assert.equal((await deploy()).code, 0);
    assert.deepEqual([list('paused').length, list('running').length], [0, 1]);

    const { code, result } = await deploy(` --image ${name}=${await image(t, 'exit 1')}`);
    const { runningCount, workingCount, judgment } = result.stacks[0]?.services[0] ?? {};
    assert.deepEqual([code, runningCount, workingCount, judgment], [1, 1, 1, 'failing']);
  });

  test('a test waits until a starting service listens', async (t) => {
    const cli = createDockerCli(t);
    const name = await image(t, 'echo up >/tmp/index.html; sleep 20; httpd -f -p 8000 -h /tmp');
    cli.write('Dockerfile', `FROM ${name}\nENV BUILT=1`);
    const container = 'PortMappings: [{ ContainerPort: 8000 }], StopTimeout: 2';
    cli.write('web.yml', buildTemplate(REPOSITORY, { container }));
    cli.write('test.sh', 'curl -fsS --noproxy "*" "$OVERCAST_CFN_URL"');
    const { code, stderr } = await cli.run(
      'deploy web.yml --runtime docker --no-predict --test sh\ttest.sh --test-timeout 5s --verbose',
    );
    assert.equal(code, 0, stderr);
    assert.match(stderr, /Waiting up to 60 s for \S+ to listen on port 8000/);
  });
});
