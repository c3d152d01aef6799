// Measures deployments in Docker. Needs a daemon and Docker Compose:
//
// npm run bench:docker -- busybox
//
// The image, given as an argument or in OVERCAST_BENCH_IMAGE, must be local and have BusyBox's `sh`
// and `httpd`. Under scripts/with-docker.sh it is built. The first table has the medians of five
// interleaved runs, relative to the minimum possible time: starting the task's two containers, plus
// the settle window. The second compares waits with their limits, and fails if one is exceeded.
//
// The third measures the pull request check. With --check before the image, only that runs, and it
// needs no Compose.
//
// With --shop instead of an image, it compares templates/shop with Docker Compose.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import Docker from 'dockerode';
import { timeChecks } from './bench-docker-check.mjs';
import { timeWaits } from './bench-docker-waits.mjs';
import { timeShop } from './bench-shop.mjs';

const RUNS = 5;
const SETTLE_MS = 3_000; // from the `local` preset
const MEBIBYTE = 1024 * 1024;
const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const STACK = 'bench';
const KEEP_RUNNING = ['sh', '-c', "trap 'exit 0' TERM; sleep 600 & wait"];
const VERDICT_MARGIN_MS = 15_000;
const COMPOSE_FACTOR = 1.5;
const BASE_FACTOR = 1.2;

if (process.argv[2] === '--shop') {
  const { composeMs, overcastMs } = timeShop();
  printTable([
    ['docker compose up --wait', ...formatRange(composeMs), '1.000'],
    ['deploy cdk.out --no-predict', ...formatRange(overcastMs), ratio(overcastMs, composeMs)],
  ]);
  process.exit(0);
}

const isCheckOnly = process.argv[2] === '--check';
const image =
  process.argv[isCheckOnly ? 3 : 2] ?? process.env['OVERCAST_BENCH_IMAGE'] ?? (await buildImages());
const docker = new Docker(); // DOCKER_HOST or the default socket
await docker
  .getImage(image)
  .inspect()
  .catch((error) => fail(`image ${image}: ${error.message}`));

if (isCheckOnly) {
  printChecks(timeChecks(image));
  process.exit(0);
}

const scratch = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
const stateDir = join(scratch, 'state');
const template = join(scratch, 'template.json');
const engineMs = [];
const commandMs = [];
const stackMs = [];
const nodeMs = [];
try {
  writeFileSync(template, JSON.stringify(createTemplate(image)));
  timeDeploy(); // builds the pause image if it is missing
  for (let run = 0; run < RUNS; run += 1) {
    engineMs.push(await timeDaemon(run));
    const { command, stack } = timeDeploy();
    commandMs.push(command);
    stackMs.push(stack);
    nodeMs.push(timeCommand(() => start(['-e', '0'])).ms);
  }
  print();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

printWaits(timeWaits(image));
printChecks(timeChecks(image));

/** The private daemon cannot pull images. */
async function buildImages() {
  if (process.env['OVERCAST_TEST_BUSYBOX'] === undefined)
    fail('Specify a local BusyBox image: npm run bench:docker -- <image>');
  execFileSync(process.execPath, [join(ROOT, 'scripts/build.mjs'), '--tests']);
  const load = (path) => import(pathToFileURL(join(ROOT, 'dist/lib', path)).href);
  const { HAPROXY_IMAGE } = await load('src/runtime/containers/index.js');
  await (await load('test/docker/stand-ins.js')).ensureStandIn('haproxy', HAPROXY_IMAGE);
  const name = 'registry.invalid/bench:1';
  await (await load('test/docker/images.js')).buildImage(name, {}, { cmd: KEEP_RUNNING });
  return name;
}

function printWaits({ graceMs, plain, balanced, wrongPortMs, failingCheckMs }) {
  const toUpdateRow = (label, { composeMs, overcastMs }) => [
    `${label} (Compose: ${median(composeMs).toFixed(0)} ms)`,
    median(overcastMs),
    COMPOSE_FACTOR * median(composeMs) + SETTLE_MS,
  ];
  const rows = [
    toUpdateRow('update with --no-predict', plain),
    toUpdateRow('the same behind a load balancer', balanced),
    ['verdict on a wrong port', wrongPortMs, graceMs + VERDICT_MARGIN_MS],
    ['verdict on a failing container check', failingCheckMs, graceMs + VERDICT_MARGIN_MS],
  ];
  process.stdout.write('\n');
  printTable(
    rows.map(([label, ms, limitMs]) => [
      label,
      `${ms.toFixed(0)} ms`,
      `${limitMs.toFixed(0)} ms`,
      (ms / limitMs).toFixed(3),
    ]),
    ['', 'time', 'limit', 'ratio'],
  );
  if (rows.some(([, ms, limitMs]) => ms > limitMs)) fail('A wait exceeds its limit');
}

function printChecks(rounds) {
  const getMedian = (read) => median(rounds.map(read));
  const plainMs = getMedian((one) => one.plainMs);
  const toDockerRows = (kind) => [
    ['  docker build', getMedian((one) => one[kind].buildMs)],
    ['  docker run', getMedian((one) => one[kind].runMs)],
  ];
  const rows = [
    ['check without a base', plainMs],
    ['check --base of a sound change', getMedian((one) => one.soundMs), BASE_FACTOR * plainMs],
    ...toDockerRows('sound'),
    ['check --base of a crash', getMedian((one) => one.crashMs)],
    ["  after the change's build", getMedian((one) => one.afterBuildMs), VERDICT_MARGIN_MS],
    ...toDockerRows('crash'),
  ];
  const format = (ms) => (ms === undefined ? '' : `${ms.toFixed(0)} ms`);
  const baseStarts = Math.max(...rounds.map((one) => one.baseStarts));
  process.stdout.write('\n');
  printTable(
    [
      ...rows.map(([label, ms, limitMs]) => [label, format(ms), format(limitMs)]),
      ['containers of the base, for a sound change', `${baseStarts}`, '0'],
    ],
    ['', 'median', 'limit'],
  );
  if (baseStarts > 0 || rows.some(([, ms, limitMs = Infinity]) => ms > limitMs))
    fail('The check exceeds a limit');
}

/** One service with one awsvpc task. */
function createTemplate(name) {
  return {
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
              Image: name,
              EntryPoint: KEEP_RUNNING,
              PortMappings: [{ ContainerPort: 80 }],
            },
          ],
        },
      },
      Service: {
        Type: 'AWS::ECS::Service',
        Properties: {
          TaskDefinition: { Ref: 'TaskDefinition' },
          LaunchType: 'FARGATE',
          DesiredCount: 1,
          NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0123456789abcdef0'] } },
        },
      },
    },
  };
}

/** Starts the same containers as a deployment, using only the Docker client. */
async function timeDaemon(run) {
  const names = [
    `overcast-bench-${process.pid}-${run}.pause`,
    `overcast-bench-${process.pid}-${run}`,
  ];
  const log = { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '2' } };
  const pause = {
    name: names[0],
    Image: 'overcast-cfn/pause:1',
    Cmd: ['/pause'],
    ExposedPorts: { '80/tcp': {} },
    HostConfig: {
      NetworkMode: 'bridge',
      LogConfig: log,
      PortBindings: { '80/tcp': [{ HostIp: '127.0.0.1', HostPort: '' }] },
    },
  };
  const app = {
    name: names[1],
    Image: image,
    Entrypoint: KEEP_RUNNING,
    HostConfig: {
      NetworkMode: `container:${names[0]}`,
      LogConfig: log,
      Memory: 512 * MEBIBYTE,
      MemorySwap: 512 * MEBIBYTE,
      NanoCpus: 0.25e9,
    },
  };
  try {
    const startedAt = performance.now();
    for (const options of [pause, app]) await (await docker.createContainer(options)).start();
    return performance.now() - startedAt;
  } finally {
    for (const name of names.toReversed()) await removeContainer(name);
  }
}

async function removeContainer(name) {
  try {
    await docker.getContainer(name).remove({ force: true, v: true });
  } catch (error) {
    if (error.statusCode !== 404) throw error; // never created
  }
}

/** Times a deployment, excluding the deletion that follows. */
function timeDeploy() {
  const options = [
    '--state-dir',
    stateDir,
    '--progress',
    'none',
    '--output',
    'json',
    '--no-predict',
  ];
  const deploy = ['deploy', template, '--stack-name', STACK, '--runtime', 'docker', ...options];
  try {
    const { ms, answer } = timeCommand(() => start(['bin/overcast-cfn.js', ...deploy]));
    const { verdict, stacks } = JSON.parse(answer);
    if (verdict !== 'stable') throw new Error(`The deployment's verdict is ${verdict}:\n${answer}`);
    return { command: ms, stack: parseDuration(stacks[0].duration) };
  } finally {
    start(['bin/overcast-cfn.js', 'delete', STACK, ...options]);
  }
}

function timeCommand(act) {
  const startedAt = performance.now();
  const answer = act();
  return { ms: performance.now() - startedAt, answer };
}

/** Returns standard output regardless of the exit code. */
function start(argv) {
  try {
    return execFileSync(process.execPath, argv, {
      cwd: ROOT,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
  } catch (error) {
    if (error.status === null || !error.stdout) throw error;
    return error.stdout;
  }
}

/** Parses an ISO 8601 duration below one hour, such as `PT1M2S`. */
function parseDuration(duration) {
  const [, minutes = 0, seconds = 0] = /^PT(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(duration) ?? [];
  return (Number(minutes) * 60 + Number(seconds)) * 1_000;
}

function print() {
  const least = engineMs.map((ms) => ms + SETTLE_MS);
  printTable([
    ['daemon: create and start two containers', ...formatRange(engineMs), ''],
    ['daemon plus the 3 s settle window', ...formatRange(least), '1.000'],
    ['the stack, from request to CREATE_COMPLETE', ...formatRange(stackMs), ratio(stackMs, least)],
    ['the whole command', ...formatRange(commandMs), ratio(commandMs, least)],
    ['node -e 0', ...formatRange(nodeMs), ''],
  ]);
}

function printTable(rows, header = ['', 'median', 'from', 'to', 'ratio']) {
  const table = [header, ...rows];
  const widths = table[0].map((_, column) => Math.max(...table.map((row) => row[column].length)));
  for (const row of table) {
    const cells = row.map((cell, column) =>
      column === 0 ? cell.padEnd(widths[0]) : cell.padStart(widths[column]),
    );
    process.stdout.write(`${cells.join('  ').trimEnd()}\n`);
  }
}

function ratio(values, of) {
  return (median(values) / median(of)).toFixed(3);
}

function formatRange(values) {
  return [median(values), Math.min(...values), Math.max(...values)].map(
    (ms) => `${ms.toFixed(0)} ms`,
  );
}

function median(values) {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];
}

function fail(message) {
  process.stderr.write(`bench-docker: ${message}\n`);
  process.exit(1);
}
