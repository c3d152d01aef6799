// Measures `check --runtime docker` on a change to an application's code.
// `npm run bench:docker -- --check` runs it. RUNS sets the number of rounds.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const BIN = fileURLToPath(new URL('../bin/overcast-cfn.js', import.meta.url));
const RUNS = Number(process.env['RUNS'] ?? 3);
const TAG = `overcast-bench-check:${process.pid}`;
const SOUND = "touch /tmp/ready; trap 'exit 0' TERM; sleep 600 & wait";
const CRASH = 'echo "KeyError: REDIS_HOST" >&2; exit 1';
/** `failed` and `would-hang`. */
const FAILURE_CODES = [1, 3];

/** @returns the times of each round in milliseconds, and how many containers of the base started */
export function timeChecks(image) {
  const cwd = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
  const run = (program, args, expected = [0]) => {
    const fromMs = Date.now();
    const { status, stdout, stderr, error } = spawnSync(program, args, { cwd, encoding: 'utf8' });
    if (!expected.includes(status))
      throw error ?? new Error(`${args.join(' ')} exited with ${status}:\n${stdout}${stderr}`);
    const toMs = Date.now();
    return { fromMs, toMs, ms: toMs - fromMs, stdout };
  };
  const listEvents = ({ fromMs, toMs }, ...filters) =>
    run('docker', [
      ...['events', '--format', '{{json .}}'],
      ...['--since', `${fromMs / 1000}`, '--until', `${toMs / 1000}`],
      ...filters.flatMap((filter) => ['--filter', filter]),
    ])
      .stdout.split('\n')
      .flatMap((line) => (line === '' ? [] : JSON.parse(line)));
  // A new text for each measurement keeps the last layer out of the builder's cache.
  const writeApp = (script) =>
    writeFileSync(join(cwd, 'app/start.sh'), `# ${crypto.randomUUID()}\n${script}\n`);
  const check = (script, options, expected) => {
    writeApp(script);
    return run(process.execPath, [BIN, 'check', '--runtime', 'docker', ...options], expected);
  };
  const buildAndRun = (script, options, expected) => {
    writeApp(script);
    const build = run('docker', ['build', '--tag', TAG, 'app']);
    try {
      const start = run(
        'docker',
        ['run', '--name', 'overcast-bench-check', ...options, TAG],
        expected,
      );
      return { buildMs: build.ms, runMs: start.ms };
    } finally {
      run('docker', ['rm', '--force', 'overcast-bench-check']);
      run('docker', ['image', 'rm', TAG]);
    }
  };
  const timeRound = () => {
    const plain = check(SOUND, []);
    const sound = check(SOUND, ['--base', 'HEAD']);
    const images = listEvents(sound, 'event=start', 'label=overcast-cfn.container=app').map(
      ({ Actor }) => Actor.Attributes.image,
    );
    if (images.length === 0) throw new Error(`The change did not start:\n${sound.stdout}`);
    const crash = check(CRASH, ['--base', 'HEAD'], FAILURE_CODES);
    if (!crash.stdout.includes('REDIS_HOST')) throw new Error(`No crash in:\n${crash.stdout}`);
    const [built] = listEvents(crash, 'type=image', 'event=tag');
    return {
      plainMs: plain.ms,
      soundMs: sound.ms,
      baseStarts: images.length - 1, // The change starts one task.
      crashMs: crash.ms,
      afterBuildMs: crash.toMs - built.timeNano / 1e6,
      sound: buildAndRun(SOUND, ['--detach']),
      crash: buildAndRun(CRASH, [], [1]),
    };
  };
  try {
    mkdirSync(join(cwd, 'app'));
    const dockerfile = `FROM ${image}\nCOPY start.sh /start.sh\nCMD ["sh", "/start.sh"]\n`;
    writeFileSync(join(cwd, 'app/Dockerfile'), dockerfile);
    writeFileSync(join(cwd, 'web.json'), JSON.stringify(TEMPLATE));
    writeFileSync(
      join(cwd, 'overcast-cfn.yml'),
      'images: [{ image: app, dockerfile: app/Dockerfile }]\n',
    );
    writeApp(SOUND);
    const author = ['-c', 'user.name=bench', '-c', 'user.email=bench@example.com'];
    for (const args of [['init'], ['add', '.'], [...author, 'commit', '--message', 'Base']])
      run('git', args);
    check(SOUND, []); // builds the pause image if it is missing
    return Array.from({ length: RUNS }, timeRound);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** One service whose container has a health check, at the shortest interval. */
const TEMPLATE = {
  Resources: {
    TaskDefinition: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ContainerDefinitions: [
          {
            Name: 'app',
            Image: 'registry.invalid/app:latest',
            HealthCheck: { Command: ['CMD', 'test', '-f', '/tmp/ready'], Interval: 5 },
          },
        ],
      },
    },
    Service: {
      Type: 'AWS::ECS::Service',
      Properties: {
        TaskDefinition: { Ref: 'TaskDefinition' },
        LaunchType: 'FARGATE',
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0123456789abcdef0'] } },
      },
    },
  },
};
