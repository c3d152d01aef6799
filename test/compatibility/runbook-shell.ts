/**
 * Runs a block in bash with the `runbook.sh` of its directory. This process answers for
 * `overcast-cfn`, Terraform and the AWS CLI, from the model of the account.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Command } from 'commander';
import type { CliContext } from '../../src/cli/app.ts';
import { addMigrateCommands } from '../../src/cli/migrate-commands.ts';
import { ADDRESSES, PATHS } from '../../src/features/migrate/index.ts';
import {
  changeRecords,
  Failure,
  formatDomains,
  getAppRunnerStatus,
  isHealthy,
  passTime,
  saveObject,
} from '../support/migration-model/account.ts';
import {
  applyPlan,
  createPlan,
  formatPlan,
  formatState,
  type ModelPlan,
} from '../support/migration-model/terraform.ts';
import { type World, writeFile } from '../support/migration-model/world.ts';

interface Result {
  readonly exitCode: number;
  readonly output: string;
}

/** A request is one line of NUL-separated words. A response is an exit code and the output. */
const PROGRAMS = `call() {
  local code output
  { printf '%s\\0' "$@"; echo; } >&3
  read -r code <&3
  IFS= read -r -d '' output <&3
  if [ "$code" = 0 ]; then printf '%s' "$output"; else printf '%s' "$output" >&2; fi
  return "$code"
}
overcast-cfn() { call overcast-cfn "$@"; }
terraform() { call terraform "$@" \${TF_CLI_ARGS_plan:-}; }
aws() { call aws "$@"; }
sleep() { call sleep "$@"; }
CONFIRM_LOCK=yes CONFIRM_URL_LOSS=yes`;

/** @param addCommands - those of the release that runs `args` */
export async function runCli(
  { access, account }: World,
  args: readonly string[],
  addCommands = addMigrateCommands,
): Promise<Result> {
  const result = { exitCode: 0, output: '' };
  const stream = { write: (chunk: string) => (result.output += chunk) };
  const context = {
    terminal: { stdout: stream, stderr: stream, env: {} },
    setExitCode: (code: number) => (result.exitCode = code),
  };
  const program = new Command().exitOverride().hook('preAction', (_, command) => {
    const sleep = async () => passTime(account, 60);
    for (const [name, value] of Object.entries({ ...access, sleep }))
      command.setOptionValue(name, value);
  });
  addCommands(program, context as unknown as CliContext);
  await program.parseAsync(args, { from: 'user' });
  return result;
}

function runTerraform(world: World, saved: ModelPlan[], args: readonly string[]): string {
  const { account, states, migration, out } = world;
  const getValues = (name: string) =>
    args.flatMap((arg) => (arg.startsWith(`-${name}=`) ? arg.slice(name.length + 2) : []));
  const [root = ''] = getValues('chdir');
  const isAdopted = join(root) === join(migration.adoptedRoot);
  const state = isAdopted ? states.adopted : states.rebuild;
  const getPlan = () => saved.at(-1) ?? assert.fail('No plan was saved');
  switch (args[1]) {
    case 'init':
      mkdirSync(join(root, '.terraform'));
      return '';
    case 'plan': {
      const targets = getValues('target');
      saved.push(createPlan(root, state, account, targets.length > 0 ? targets : undefined));
      return writeFile(String(getValues('out')), '');
    }
    case 'show':
      return formatPlan(getPlan(), account.nowMs);
    case 'apply':
      if (args.includes('-refresh-only')) return '';
      Array.from(applyPlan(getPlan(), state, account));
      if (isAdopted) return '';
      return writeFile(join(out, PATHS.rebuild, 'terraform.tfstate'), formatState(state, account));
    default:
      assert.deepEqual(args.slice(1, 3), ['state', 'pull']);
      return formatState(state, account);
  }
}

/** The objects of the model that each command of `remove-rebuild` deletes. */
const DELETIONS: { readonly [operation: string]: readonly (keyof typeof ADDRESSES)[] } = {
  'delete-alarms': ['balancerAlarm', 'appRunnerAlarm'],
  'deregister-scalable-target': ['scalableTarget', 'scalingPolicy'],
  'delete-service': ['service'],
  'delete-load-balancer': ['loadBalancer', 'httpsListener', 'httpListener'],
  'delete-target-group': ['targetGroup'],
  'delete-security-group': ['taskGroup', 'balancerGroup'],
  'delete-role-policy': ['executionPolicy'],
  'delete-role': ['executionRole'],
  'delete-certificate': ['certificate'],
};

function runAws({ account, migration }: World, args: readonly string[]): string {
  const [, operation = ''] = args.slice(args[0] === '--region' ? 2 : 0);
  const getValue = (name: string) => String(args[args.indexOf(`--${name}`) + 1]);
  if (operation === 'describe-service') return getAppRunnerStatus(account, migration);
  if (operation === 'describe-custom-domains') return formatDomains(account, migration);
  if (operation === 'describe-target-health')
    return isHealthy(account, migration, 'ecs') ? 'healthy' : 'unhealthy';
  if (operation === 'change-resource-record-sets') {
    const [, file] = getValue('change-batch').split('file://');
    const batch = file ? readFileSync(file, 'utf8') : getValue('change-batch');
    changeRecords(account, getValue('hosted-zone-id'), JSON.parse(batch));
  } else if (operation === 'register-scalable-target') {
    const [min_capacity, max_capacity] = ['min-capacity', 'max-capacity'].map(getValue).map(Number);
    Object.assign(account.objects[ADDRESSES.scalableTarget] ?? {}, { min_capacity, max_capacity });
  } else if (args.includes('--task-definition')) {
    const task_definition = getValue('task-definition');
    const service = { ...account.objects[ADDRESSES.service], task_definition };
    saveObject(account, ADDRESSES.service, service, 'update');
  } else if (!['wait', 'describe-target-groups', 'update-service'].includes(operation)) {
    for (const name of DELETIONS[operation] ?? assert.fail(`No answer to aws ${args.join(' ')}`))
      delete account.objects[ADDRESSES[name]];
  }
  return 'id';
}

/** Runs in the working directory of the process, to which the paths of a manifest are relative. */
export async function runBlock(
  world: World,
  block: string,
  addCommands = addMigrateCommands,
): Promise<Result> {
  const saved: ModelPlan[] = [];
  const answer = async ([program, ...args]: readonly string[]): Promise<Result> => {
    world.account.nowMs += 1000;
    if (program === 'overcast-cfn') return runCli(world, args, addCommands);
    if (program === 'sleep') passTime(world.account, Number(args[0]));
    try {
      if (program === 'aws') return { exitCode: 0, output: runAws(world, args) };
      return { exitCode: 0, output: program === 'sleep' ? '' : runTerraform(world, saved, args) };
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      return { exitCode: 1, output: error.message };
    }
  };
  const bash = spawn('bash', ['--norc', '-c', `${PROGRAMS}\n${block}`], {
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
  });
  const channel = bash.stdio[3] as Duplex;
  const ended = Promise.all([once(bash, 'close'), text(bash.stderr as Readable)]);
  try {
    for await (const line of createInterface({ input: channel })) {
      const { exitCode, output } = await answer(line.split('\0').slice(0, -1));
      channel.write(`${exitCode}\n${output}\0`);
    }
  } finally {
    channel.destroy();
  }
  const [[exitCode], output] = await ended;
  return { exitCode, output };
}
