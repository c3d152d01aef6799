import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { SDK_SERVICES } from '../../../src/base/sdk/services.ts';
import { formatStepScript } from '../../../src/features/migrate/runbook/format.ts';
import { createEmergencyStep } from '../../../src/features/migrate/runbook/recovery.ts';
import { createMigration } from '../../support/migration.ts';
import { ROOT } from '../../support/root.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const SERVICES = [...Object.keys(SDK_SERVICES), 'elbv2'].join('|');
const OPERATION = 'wait [a-z-]+|cp|[a-z]+(?:-[a-z]+)+';
/** A command in double quotation marks is advice in a message, which no step runs. */
const CALL = RegExp(
  `(?:(?<!")aws |\\{aws\\} |['\`](?=(?:${SERVICES}) ))([a-z\\d-]+) (${OPERATION})`,
  'g',
);

/** The commands whose name is not that of their action. */
const ACTIONS: { readonly [operation: string]: string } = {
  cp: 'PutObject',
  'wait change-set-create-complete': 'DescribeChangeSet',
  'wait stack-update-complete': 'DescribeStacks',
  'wait stack-delete-complete': 'DescribeStacks',
  'wait resource-record-sets-changed': 'GetChange',
  'wait services-inactive': 'DescribeServices',
  'wait load-balancers-deleted': 'DescribeLoadBalancers',
};

function listCalls(text: string): string[] {
  const calls = text.replaceAll('elb(`', 'aws elbv2 ').matchAll(CALL);
  return Array.from(calls, ([, service, operation = '']) => {
    const name = operation.replace(/(?:^|-)(\w)/g, (_, letter) => letter.toUpperCase());
    return `${service === 'elbv2' ? 'elasticloadbalancing' : service}:${ACTIONS[operation] ?? name}`;
  });
}

const listActions = (text: string) => [...new Set(text.match(/\b[a-z\d-]+:[A-Z]\w+/g))].sort();
const readRows = () =>
  read('docs/reference/migration.md').split('## Permissions')[1]?.match(/^\|.*/gm) ?? [];

test('the reference lists each action of a runbook that the read-only policy lacks', () => {
  const source = 'src/features/migrate';
  const calls = readdirSync(join(ROOT, source), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .flatMap((name) => listCalls(read(join(source, name))));
  const policy = listActions(read('docs/reference/account.md').split('## Permissions')[1] ?? '');
  const lacking = (actions: string[]) => actions.filter((action) => !policy.includes(action));
  assert.deepEqual(lacking(listActions(readRows().join())), lacking(listActions(calls.join())));
});

test('the reference lists every action of the emergency command', () => {
  const migration = createMigration();
  const command = formatStepScript(createEmergencyStep(migration, {}), migration, 'rebuild');
  const row = readRows().find((line) => line.includes('emergency'));
  assert.deepEqual(listActions(row ?? ''), listCalls(command).sort());
});
