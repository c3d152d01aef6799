// Measures `check --runtime docker` on a change to an application's code.

import assert from 'node:assert/strict';
import { START_WATCH_MS } from '../../src/deploy/requests/index.ts';
import { createTemplate } from './docker-waits.ts';
import {
  createDirectory,
  FAILED,
  getRuns,
  measureInTurns,
  report,
  runCommand,
  toCli,
  WOULD_HANG,
} from './harness.ts';
import { commitDirectory, write } from './projects.ts';

const NAME = 'overcast-bench-check';
const TAG = `${NAME}:${process.pid}`;
const serve = (page: string): string =>
  `mkdir /tmp/www; echo up >/tmp/www/${page}; httpd -f -p 8080 -h /tmp/www`;
const SOUND = serve('index.html');
const CRASH = 'echo "KeyError: REDIS_HOST" >&2; exit 1';
/** The shortest and the longest waits of a target group, in seconds. */
const TIMINGS = [
  { interval: 5, grace: 0 },
  { interval: 300, grace: 3600 },
];
/** The limits count from the end of the change's build, and so include the build of the base. */
const EDITS = [
  {
    name: 'a sound change',
    script: SOUND,
    exitCodes: [0],
    shows: 'affected and ran',
    limitMs: START_WATCH_MS + 5_000,
  },
  {
    name: 'a crash',
    script: CRASH,
    exitCodes: [FAILED, WOULD_HANG],
    shows: 'REDIS_HOST',
    limitMs: 10_000,
  },
  {
    name: 'a 404',
    script: serve('other.html'),
    exitCodes: [FAILED, WOULD_HANG],
    shows: '404',
    limitMs: 20_000,
  },
];

export async function measureChecks(image: string): Promise<void> {
  for (const timing of TIMINGS) await measureTiming(image, timing);
}

async function measureTiming(image: string, timing: (typeof TIMINGS)[number]): Promise<void> {
  const cwd = createDirectory();
  const docker = (args: string[], exitCodes = [0]) =>
    runCommand(['docker', ...args], { cwd, exitCodes });
  // A new text for each measurement keeps the last layer out of the builder's cache.
  const writeApp = (script: string) =>
    write(cwd, 'app/start.sh', `# ${crypto.randomUUID()}\n${script}\n`);
  const check = (script: string, options: string[], exitCodes = [0]) => {
    writeApp(script);
    const fromMs = Date.now();
    const result = runCommand(toCli(['check', '--runtime', 'docker', ...options]), {
      cwd,
      exitCodes,
    });
    return { ...result, fromMs, toMs: Date.now() };
  };
  const listEvents = ({ fromMs, toMs }: ReturnType<typeof check>, ...filters: string[]) =>
    docker([
      ...['events', '--format', '{{json .}}'],
      ...['--since', `${fromMs / 1000}`, '--until', `${toMs / 1000}`],
      ...filters.flatMap((filter) => ['--filter', filter]),
    ])
      .stdout.split('\n')
      .flatMap((line) => (line === '' ? [] : JSON.parse(line)));
  const build = (script: string) => {
    writeApp(script);
    return docker(['build', '--tag', TAG, 'app']).sample;
  };
  const start = (options: string[], exitCodes = [0]) => {
    try {
      return docker(['run', '--name', NAME, ...options, TAG], exitCodes).sample;
    } finally {
      docker(['rm', '--force', NAME]);
      docker(['image', 'rm', TAG]);
    }
  };
  write(cwd, 'app/Dockerfile', `FROM ${image}\nCOPY start.sh /start.sh\nCMD ["sh", "/start.sh"]\n`);
  write(
    cwd,
    'web.json',
    createTemplate('registry.invalid/app:latest', { isBalanced: true, timing }),
  );
  write(cwd, 'overcast-cfn.yml', 'images: [{ image: app, dockerfile: app/Dockerfile }]\n');
  writeApp(SOUND);
  commitDirectory(cwd);
  check(SOUND, ['--no-predict']); // builds the pause image if it is missing
  const toTitle = (name: string): string =>
    `check --base of ${name}, interval ${timing.interval} s, grace ${timing.grace} s`;
  const measureEdit = ({ script, exitCodes, shows }: (typeof EDITS)[number]) => {
    const result = check(script, ['--base', 'HEAD'], exitCodes);
    assert(result.stdout.includes(shows), `No "${shows}" in:\n${result.stdout}`);
    const [built] = listEvents(result, 'type=image', 'event=tag');
    const starts = listEvents(result, 'event=start', 'label=overcast-cfn.container=web').length;
    return { ...result.sample, starts, afterBuildMs: result.toMs - built.timeNano / 1e6 };
  };
  const { median, max, compare } = await measureInTurns(getRuns(3), {
    'check without a base': () => check(SOUND, []).sample,
    ...Object.fromEntries(EDITS.map((edit) => [toTitle(edit.name), () => measureEdit(edit)])),
    'docker build of a sound change': () => build(SOUND),
    'docker run of a sound change': () => start(['--detach']),
    'docker build of a crash': () => build(CRASH),
    'docker run of a crash': () => start([], [1]),
  });
  const sound = toTitle('a sound change');
  compare(sound, 'check without a base', 'wallMs', 1.2);
  report(`${sound}, containers of the base`, max(sound, 'starts') - 1, '', 0);
  for (const { name, limitMs } of EDITS)
    report(
      `${toTitle(name)}, after its build`,
      median(toTitle(name), 'afterBuildMs'),
      'ms',
      limitMs,
    );
}
