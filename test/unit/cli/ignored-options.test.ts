import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getRegistry } from '../../../src/deploy/workspace/transaction.ts';
import type { StackResult } from '../../../src/output/result/index.ts';
import { STABLE } from '../output/render/documents.ts';
import { fakeApp, runMain } from './fakes.ts';

async function listIgnored(line: string, changes: Partial<StackResult> = {}) {
  const stacks = STABLE.stacks.map((stack) => ({ ...stack, ...changes }));
  const run = async () => ({ result: { ...STABLE, stacks }, interrupted: false });
  const { exitCode, stderr } = await runMain(line, { app: fakeApp({ deploy: run, check: run }) });
  assert.equal(exitCode, 0, stderr);
  return stderr.match(/(?<=^note: )\S+(?= has no effect)/gm)?.join(' ') ?? '';
}

const EXECUTE = 'deploy --change-set next --stack-name web';
const ROWS: readonly (readonly [string, string, StackResult['operation']?])[] = [
  [`${EXECUTE} --disable-rollback --fail-on warning`, ''],
  [`${EXECUTE} --tags a=b --runtime docker --rm`, '--tags --runtime --rm'],
  ['deploy web.yml --no-execute --change-set next --tags a=b', ''],
  ['deploy web.yml --no-execute --rm --no-fail-fast', '--rm --no-fail-fast'],
  ['check --init --region eu-west-1', ''],
  ['check --init --base main --only-new', '--base --only-new'],
  ['deploy web.yml --allow-app-credentials', '--allow-app-credentials'],
  ['deploy --app synth --allow-app-credentials', ''],
  ['check --no-synth --allow-app-credentials', '--allow-app-credentials'],
  ['check --allow-app-credentials', ''],
  ['deploy web.yml --only-new', '--only-new'],
  ['check --only-new', '--only-new'],
  ['check --only-new --quiet', ''],
  ['check --only-new --base main', ''],
  ['deploy web.yml --timeout-in-minutes 5 --on-failure DELETE', '', 'CREATE'],
  ['deploy web.yml --timeout-in-minutes 5', '--timeout-in-minutes', 'UPDATE'],
  ['deploy web.yml --on-failure DELETE', '--on-failure', 'UPDATE'],
  ['deploy web.yml --on-failure DO_NOTHING', '', 'UPDATE'],
];

for (const [line, expected, operation = 'CREATE'] of ROWS) {
  test(`"${line}" (${operation}) notes ${expected || 'no option'}`, async () => {
    assert.equal(await listIgnored(line, { operation }), expected);
  });
}

for (const name of ['Service', 'Daemon', 'ExpressGatewayService', 'TaskSet']) {
  test(`--stabilize-timeout gets a note only above the handler's timeout of ${name}`, async () => {
    const type = `AWS::ECS::${name}`;
    const minutes = getRegistry().handlerTimeoutMinutes(type, 'create');
    const resources = STABLE.stacks
      .flatMap((one) => one.resources)
      .map((one) => ({ ...one, type }));
    const list = (limit: number) =>
      listIgnored(`check --stabilize-timeout ${limit}m`, { resources });
    assert.deepEqual([await list(minutes), await list(minutes + 1)], ['', '--stabilize-timeout']);
  });
}
