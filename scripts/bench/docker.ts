// Measures a start of the README's sample with an application of its own, beside Docker Compose.
import { join } from 'node:path';
import { HAPROXY_IMAGE } from '../../src/runtime/containers/index.ts';
import { ROOT } from '../../test/support/root.ts';
import {
  createDirectory,
  FAILED,
  measureCommand,
  measureInTurns,
  type Sample,
  toCli,
} from './harness.ts';
import { WEB_SERVICE, write } from './projects.ts';

const BASE = 'registry.invalid/bench-base:1';
const IMAGE = 'registry.invalid/app:1';
const COMPOSE = ['docker-compose', '--project-name', 'bench'];
const CRASH = 'echo "KeyError: REDIS_HOST" >&2; exit 1';
const serve = (text: string): string =>
  `trap exit TERM; mkdir /tmp/www; echo ${text} >/tmp/www/index.html; httpd -f -p 80 -h /tmp/www & wait`;
/** Both health checks have the shortest interval that AWS allows. */
const INTERVAL = '$&\n      HealthCheckIntervalSeconds: 5\n      HealthCheckTimeoutSeconds: 4';
const COMPOSE_FILE = `services:
  app:
    build: app
    ports: ['127.0.0.1::80']
    healthcheck: { test: 'wget -qO- http://127.0.0.1/', interval: 5s, timeout: 4s }
`;

export async function measureStarts(runs = 3): Promise<void> {
  if (process.env['OVERCAST_TEST_BUSYBOX'] === undefined)
    return console.log('\nNot measured: Docker. See docs/contributing/benchmarks.md');
  await (await import('../../test/docker/stand-ins.ts')).ensureStandIn('haproxy', HAPROXY_IMAGE);
  await (await import('../../test/docker/images.ts')).buildImage(BASE, {}, { cmd: ['sh'] });
  const cwd = createDirectory();
  // A new text for each measurement keeps the last layer out of the builder's cache.
  const writeApp = (script: string): void =>
    write(cwd, 'app/start.sh', `# ${crypto.randomUUID()}\n${script}\n`);
  write(cwd, 'app/Dockerfile', `FROM ${BASE}\nCOPY start.sh /start.sh\nCMD ["sh", "/start.sh"]\n`);
  write(
    cwd,
    'web.yml',
    WEB_SERVICE.replace(/(?<= Image: ).*/, IMAGE)
      .replace(/(?<=DesiredCount: ).*/, '1')
      .replace('HealthCheckPath: /', INTERVAL),
  );
  write(cwd, 'overcast-cfn.yml', 'images: [{ image: app, dockerfile: app/Dockerfile }]\n');
  write(cwd, 'compose.yml', COMPOSE_FILE);

  // The daemon does most of the work, so only the elapsed time is comparable.
  const deploy = (isSound: boolean, shown?: string): Sample => {
    const version = crypto.randomUUID();
    writeApp(isSound ? serve(version) : CRASH);
    const command = toCli('deploy web.yml --runtime docker --no-predict');
    const timer = join(ROOT, 'scripts/bench/until-shown.sh');
    return {
      wallMs: Number(measureCommand([timer, shown ?? version, ...command], { cwd }).stdout),
    };
  };
  const compose = (isSound: boolean): Sample => {
    writeApp(isSound ? serve('up') : CRASH);
    const exitCodes = [isSound ? 0 : FAILED];
    return {
      wallMs: measureCommand([...COMPOSE, 'up', '--build', '--wait'], { cwd, exitCodes }).wallMs,
    };
  };
  const removeAfter = (sample: Sample, command: string[]): Sample => {
    measureCommand(command, { cwd });
    return sample;
  };
  const compare = measureInTurns('A build and a start', runs, {
    'Compose, first': () => compose(true),
    'Compose, edit': () => compose(true),
    'Compose, crash': () => removeAfter(compose(false), [...COMPOSE, 'down']),
    'URL, first': () => deploy(true),
    'URL, edit': () => deploy(true),
    'error, crash': () => deploy(false, 'REDIS_HOST'),
    'verdict, crash': () => removeAfter(deploy(false, '^FAILED'), toCli('delete web')),
  });
  for (const title of ['URL, first', 'URL, edit', 'error, crash', 'verdict, crash'])
    compare(title, title.replace(/^\w+/, 'Compose'));
}
