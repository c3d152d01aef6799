/** Runs a printed block whose plans the operator approves, with a function in place of Terraform. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { removeObject } from './account.ts';
import { getRoot } from './runbook.ts';
import { applyPlan, createPlan } from './terraform.ts';
import type { World } from './world.ts';

export const APPROVED_STEPS = [
  'prepare-for-ecs',
  'import-validation',
  'replace-certificate',
  'restore-rebuild',
  'finish-revision',
];

const TERRAFORM = `record() {
  case $2 in
    state) echo "$STATE" | grep -qxF "$4" ;;
    *) echo "$*" >&3 ;;
  esac
}`;

/** Each apply can be interrupted, so the commands after it run only once the model has applied it. */
export async function* runApproved(world: World, command: string): AsyncGenerator<string, void> {
  const [, options, load, ...lines] = command.split('\n').slice(0, -1);
  for (const part of lines.join('\n').split(/(?<=^ *tf \S+ apply.*\n)/m)) {
    const STATE = Object.keys(world.states.rebuild).join('\n');
    const script = [TERRAFORM, options, load, part].join('\n');
    const { status, output } = spawnSync('bash', ['--norc', '-c', script], {
      env: { TERRAFORM: 'record', STATE, PATH: process.env['PATH'] },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    });
    assert.equal(status, 0, String(output[2]));
    for (const call of String(output[3]).match(/.+/g) ?? []) yield* runTerraform(world, call);
  }
  yield 'after the log';
}

function* runTerraform(world: World, call: string) {
  const { account, migration } = world;
  const isAdopted = call.startsWith(`-chdir=${migration.adoptedRoot} `);
  const { path, state } = getRoot(world, isAdopted ? 'adopted' : 'rebuild');
  const [, address, id = ''] = / import -input=false (\S+) (\S+)$/.exec(call) ?? [];
  if (address) {
    state[address] = id === migration.names.logGroup ? address : id;
    assert.ok(account.objects[state[address]], `Cannot import ${id}`);
    yield `after the import of ${address}`;
  }
  if (!/ apply\b/.test(call)) return;
  for (const replaced of call.match(/(?<=-replace=)\S+/g) ?? []) removeObject(account, replaced);
  const plan = createPlan(path, state, account, call.match(/(?<=-target=)\S+/g) ?? undefined);
  assert.ok(!plan.changes.some(({ action }) => action === 'delete'), 'The plan deletes a resource');
  yield 'before the apply';
  for (const changed of applyPlan(plan, state, account)) yield `after the change of ${changed}`;
}
