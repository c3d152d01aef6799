// Measures a start of the README's sample with an application of its own, beside Docker alone.
import assert from 'node:assert/strict';
import { HAPROXY_IMAGE } from '../../src/runtime/containers/index.ts';
import {
  createDirectory,
  FAILED,
  measureCommand,
  measureInTurns,
  type Sample,
  toCli,
  WOULD_HANG,
} from './harness.ts';
import { commitDirectory, WEB_SERVICE, write } from './projects.ts';

const BASE = 'registry.invalid/bench-base:1';
const IMAGE = 'registry.invalid/app:1';
const DOCKER = 'docker build and run';
const CRASH = 'echo "KeyError: REDIS_HOST" >&2; exit 1';
const serve = (page: string): string =>
  `trap exit TERM; mkdir /tmp/www; echo up >/tmp/www/${page}; httpd -f -p 80 -h /tmp/www & wait`;
const SOUND = serve('index.html');

export async function measureStarts(runs = 3): Promise<void> {
  if (process.env['OVERCAST_TEST_BUSYBOX'] === undefined)
    return console.log(
      '\nNot measured: Docker. Run scripts/with-docker.sh npm run bench -- docker',
    );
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
    WEB_SERVICE.replace(/(?<= Image: ).*/, IMAGE).replace(/(?<=DesiredCount: ).*/, '1'),
  );
  write(cwd, 'overcast-cfn.yml', 'images: [{ image: app, dockerfile: app/Dockerfile }]\n');
  writeApp(SOUND);
  commitDirectory(cwd);

  // The daemon does most of the work, so only the elapsed time is comparable.
  const start = (command: string[], cleanUp: string[]): Sample => {
    writeApp(SOUND);
    const build = measureCommand(['docker', 'build', '--tag', IMAGE, 'app'], { cwd });
    const { wallMs } = measureCommand(command, { cwd });
    measureCommand(cleanUp, { cwd });
    return { wallMs: build.wallMs + wallMs };
  };
  const check = (script: string, expected: RegExp): Sample => {
    writeApp(script);
    const exitCodes = script === SOUND ? [0] : [FAILED, WOULD_HANG];
    const { wallMs, stdout } = measureCommand(toCli('check --runtime docker --base HEAD'), {
      cwd,
      exitCodes,
    });
    assert.match(stdout, expected);
    return { wallMs };
  };
  const cases = {
    'deploy --no-predict': () =>
      start(toCli('deploy web.yml --runtime docker --no-predict'), toCli('delete web')),
    'check of a crash': () => check(CRASH, /REDIS_HOST/),
    'check of a 404': () => check(serve('other.html'), /404/),
    'check of a sound edit': () => check(SOUND, /affected and ran/),
  };
  const compare = measureInTurns('A build and a start', runs, {
    [DOCKER]: () =>
      start(
        ['docker', 'run', '--detach', '--name', 'bench', IMAGE],
        ['docker', 'rm', '--force', 'bench'],
      ),
    ...cases,
  });
  for (const title of Object.keys(cases)) compare(title, DOCKER);
}
