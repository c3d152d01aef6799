// Measures whole commands against `node -e 0`, and the scheduler on services of growing size.
import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { writeTemplates } from './commands-templates.ts';
import {
  type Cases,
  createDirectory,
  emptyCodeCache,
  FAILED,
  getRuns,
  measureCommand,
  measureInTurns,
  report,
  runCommand,
  toCli,
  WOULD_HANG,
} from './harness.ts';
import { WEB_SERVICE_FILE } from './projects.ts';

const BARE = 'node -e 0';
const SIZES = [500, 5_000, 50_000] as const;
const ROLLOUT = fileURLToPath(new URL('rollout.js', import.meta.url));
const templates = writeTemplates(createDirectory());
const [deployed, noState] = [createDirectory(), `${createDirectory()}/no-state`];

/** Some of the stacks fail. */
const measure = (args: string[]) =>
  measureCommand(toCli(args), { exitCodes: [0, FAILED, WOULD_HANG] });

const validate = (template: string) => measure(['validate', template, '--state-dir', noState]);

/** In a new state directory, every run creates the stack. */
function deploy(template: string, stateDir = createDirectory(), ...more: string[]) {
  const options = ['--stack-name', 'bench', '--runtime', 'simulation', '--state-dir', stateDir];
  return measure(['deploy', template, ...options, ...more]);
}

function update(template: string) {
  const stateDir = createDirectory();
  cpSync(deployed, stateDir, { recursive: true });
  return deploy(template, stateDir);
}

const SCENARIO = ['--scenario', 'templates/crash-loop.scenario.yml'];
/** Short commands vary more, and are cheap to repeat. */
const shortCommands: Cases = {
  'overcast-cfn --help': () => measure(['--help']),
  'deploy web-service.yml': () => deploy(WEB_SERVICE_FILE),
};
const commands: Cases = {
  'deploy crash-loop-no-breaker.yml, until the 3 h timeout': () =>
    deploy('templates/crash-loop-no-breaker.yml', createDirectory(), ...SCENARIO),
  'deploy 3 load-balanced services, 57 resources of JSON': () => deploy(templates.balanced),
  'deploy 100 services in one stack': () => deploy(templates.services),
  'update one property of 500 resources': () => update(templates.otherQueues),
  'validate 500 resources, 1 MB of JSON': () => validate(templates.largeJson),
  'validate 500 resources, 1 MB of YAML': () => validate(templates.largeYaml),
  'validate 14 resources, 10 KB of YAML': () => validate(templates.smallYaml),
};
const toTitle = (size: number) => `update of ${size} tasks`;
const bare: Cases = { [BARE]: () => measureCommand([process.execPath, '-e', '0']) };
const cases: Cases = { ...bare, ...commands };
for (const size of SIZES)
  cases[toTitle(size)] = () =>
    JSON.parse(runCommand([process.execPath, ROLLOUT, `${size}`]).stdout);

emptyCodeCache();
const short = await measureInTurns(getRuns(21), { ...bare, ...shortCommands }, 1);
for (const title of Object.keys(shortCommands)) short.compare(title, BARE, 'wallMs');
deploy(templates.queues, deployed);
const { median, compare } = await measureInTurns(getRuns(3), cases);
for (const title of Object.keys(commands)) compare(title, BARE, 'wallMs');
for (const size of SIZES)
  report(`${toTitle(size)}, per task`, (median(toTitle(size), 'cpuMs') * 1000) / size, 'µs CPU');
compare(toTitle(SIZES[2]), toTitle(SIZES[0]), 'cpuMs');
