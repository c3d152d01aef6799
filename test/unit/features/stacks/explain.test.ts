// @slow
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { quoteShellWord } from '../../../../src/base/common/index.ts';
import type { EventRecord } from '../../../../src/base/events/index.ts';
import { toForwardSlashes } from '../../../../src/base/host/index.ts';
import { buildReplayScenario } from '../../../../src/deploy/prediction/replay-scenario.ts';
import { openReader } from '../../../../src/deploy/workspace/reader.ts';
import { openWorkspace } from '../../../../src/deploy/workspace/workspace.ts';
import {
  applyFix,
  deleteStacks,
  deploy,
  explain,
  printScenario,
} from '../../../../src/features/index.ts';
import { serializeScenario } from '../../../../src/input/scenario/index.ts';
import type { ResultDocument } from '../../../../src/output/result/index.ts';
import { createTempDir, overcast } from '../../../support/command.ts';

/** An essential job next to a server. Its exit stops the task until it is made nonessential. */
const TEMPLATE = `# the shop
Parameters:
  Token: { Type: String, NoEcho: true, Default: xyzzy-4711 }
Resources:
  Definition:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - Name: server
          Image: shop/server:1
          Memory: 128
          Environment: [{ Name: TOKEN, Value: !Ref Token }]
        - Name: setup # runs once
          Image: shop/setup:1
          Memory: 128
  Service:
    Type: AWS::ECS::Service
    Properties: { DesiredCount: 1, TaskDefinition: !Ref Definition }
`;
const SCENARIO = 'images: { "shop/setup:1": { exits: { after: 1s, code: 0 } } }\n';

interface Shop {
  readonly stateDir: string;
  readonly file: string;
  readonly result: ResultDocument;
}

async function failingShop(t: Parameters<typeof createTempDir>[0]): Promise<Shop> {
  const folder = createTempDir(t);
  const [file, scenario] = [join(folder, 'shop.yml'), join(folder, 'scenario.yml')];
  writeFileSync(file, TEMPLATE);
  writeFileSync(scenario, SCENARIO);
  const stateDir = join(folder, 'state');
  const { result } = await deploy({ target: file, scenario, stateDir });
  assert.equal(result.verdict, 'would-hang');
  return { stateDir, file, result };
}

test('explain returns the saved result of deploy, including its prediction and fixes', async (t) => {
  const { stateDir, result } = await failingShop(t);
  assert(result.diagnosis.some(({ fix }) => fix !== undefined));
  assert(result.stacks[0]?.onAws !== undefined);
  for (const stack of [undefined, 'shop']) {
    const again = await explain({ stateDir, ...(stack && { stack }) });
    assert.deepEqual(again.result, JSON.parse(JSON.stringify(result)));
  }
});

test('explain rebuilds a missing result from the event record and notes that it was not saved', async (t) => {
  const { stateDir, result } = await failingShop(t);
  rmSync(join(stateDir, 'results'), { recursive: true });
  const { result: again } = await explain({ stateDir });
  assert.match(again.assumptions[0] ?? '', /was not saved/);
  const [before, after] = [result.stacks[0], again.stacks[0]];
  assert.deepEqual({ ...after, onAws: undefined }, { ...before, onAws: undefined });
  const codes = ({ diagnosis }: ResultDocument) => diagnosis.map(({ code }) => code);
  assert.deepEqual(codes(again), codes(result));
});

test('the saved result contains no NoEcho value', async (t) => {
  const { stateDir } = await failingShop(t);
  const { result } = await explain({ stateDir });
  assert.doesNotMatch(JSON.stringify(result), /xyzzy/);
});

test('explain describes the last operation, even if it deleted the stack', async (t) => {
  const { stateDir } = await failingShop(t);
  await deleteStacks({ stackNames: ['shop'], stateDir });
  for (const stack of [undefined, 'shop']) {
    const { result } = await explain({ stateDir, ...(stack && { stack }) });
    assert.equal(result.stacks[0]?.operation, 'DELETE');
  }
});

test('explain requires a stack name if there are several, and returns only that stack', async (t) => {
  const { stateDir, file } = await failingShop(t);
  await deploy({ target: file, stackName: 'second', stateDir });
  await assert.rejects(explain({ stateDir }), {
    code: 'InvalidOption',
    hint: 'Specify one of shop, second.',
  });
  const { result } = await explain({ stateDir, stack: 'second' });
  assert.deepEqual([result.verdict, result.stacks.length], ['stable', 1]);
  await assert.rejects(explain({ stateDir, stack: 'third' }), { code: 'UnknownStack' });
});

test('explain rejects a malformed result file and accepts unknown fields', async (t) => {
  const { stateDir, result } = await failingShop(t);
  const resultFile = join(stateDir, '../result.json');
  writeFileSync(resultFile, JSON.stringify({ ...result, later: 'versions add fields' }));
  assert.equal((await explain({ resultFile })).result.verdict, 'would-hang');
  for (const [text, why] of [
    ['{', /malformed JSON/],
    ['{}', /must have required property/],
    [JSON.stringify({ ...result, stacks: [{}] }), /\/stacks\/0 must have/],
  ] as const) {
    writeFileSync(resultFile, text);
    await assert.rejects(explain({ resultFile }), { code: 'InvalidTarget', message: why });
  }
});

test('`applyFix` edits a template that has changed elsewhere, and the stack then stabilizes', async (t) => {
  const { stateDir, file, result } = await failingShop(t);
  const edited = TEMPLATE.replace('# the shop', '# the shop\n# with a line more');
  writeFileSync(file, edited);
  const applied = await applyFix(result, 'ESSENTIAL-ENDED');
  const text = readFileSync(file, 'utf8');
  const added = text.split('\n').filter((line) => !edited.includes(line));
  assert.deepEqual(added, ['          Essential: false']);
  assert.match(applied.diff, /^\+ {10}Essential: false$/m);
  assert.equal(applied.next, `overcast-cfn deploy ${quoteShellWord(toForwardSlashes(file))}`);
  assert.equal((await deploy({ target: file, stateDir })).result.verdict, 'stable');
  await assert.rejects(applyFix(result, 'ESSENTIAL-ENDED'), {
    message: /already contains this fix/,
  });
});

test('the suggested command repeats the options of deploy, with NoEcho values masked', async (t) => {
  const { stateDir, file } = await failingShop(t);
  const scenario = join(stateDir, '../scenario.yml');
  const args = ['deploy', file, '--scenario', scenario, '--parameter-overrides', 'Token=a-1'];
  const parameterOverrides = { Token: 'a-1' };
  await deploy({ target: file, scenario, stateDir, parameterOverrides, command: args });
  const { result, command } = await explain({ stateDir });
  const { next } = await applyFix(result, 'ESSENTIAL-ENDED', command);
  const options = `--scenario ${quoteShellWord(scenario)} --parameter-overrides ${quoteShellWord('Token=****')}`;
  assert.equal(next, `overcast-cfn deploy ${quoteShellWord(file)} ${options}`);
});

test('`applyFix` writes nothing if the affected lines have changed', async (t) => {
  const { file, result } = await failingShop(t);
  const edited = TEMPLATE.replace('shop/setup:1', 'shop/setup:2');
  writeFileSync(file, edited);
  await assert.rejects(applyFix(result, 'ESSENTIAL-ENDED'), {
    message: /affected lines of .* have changed/,
  });
  assert.equal(readFileSync(file, 'utf8'), edited);
});

test('`applyFix` rejects an unknown code and a finding in a CDK app', async (t) => {
  const { result } = await failingShop(t);
  const [finding] = result.diagnosis.filter(({ fix }) => fix !== undefined);
  assert(finding !== undefined);
  await assert.rejects(applyFix(result, 'ESSENTIAL-ENDET'), {
    hint: 'Did you mean ESSENTIAL-ENDED?',
  });
  const ofApp = { ...result, diagnosis: [{ ...finding, constructPath: 'Shop/Task' }] };
  await assert.rejects(applyFix(ofApp, finding.code), {
    code: 'NotAvailable',
    hint: /the construct Shop\/Task/,
  });
});

test('a scenario that is generated from observed tasks reproduces their findings', async (t) => {
  const { stateDir, result } = await failingShop(t);
  const { worlds, store } = openReader(openWorkspace({ stateDir }), {});
  const [world] = worlds;
  const [stack] = Object.values(world?.engine.stacks ?? {});
  assert(world !== undefined && stack !== undefined);
  const record = store.readRecord(stack.operations.at(-1)?.id ?? '') as EventRecord;
  // As after a run in containers, no scenario describes the images.
  const seen = buildReplayScenario({ ...world, record, settings: {} }, stack);
  assert.deepEqual(seen.images['shop/setup:1'], { output: [], exits: { afterMs: 1000, code: 0 } });
  assert.doesNotMatch(JSON.stringify(seen), /xyzzy/);

  const [file, scenario] = [join(stateDir, '../shop.yml'), join(stateDir, '../again.yml')];
  writeFileSync(scenario, await serializeScenario(seen));
  const again = await deploy({ target: file, scenario, stateDir: join(stateDir, 'again') });
  assert.deepEqual(
    again.result.diagnosis.map(({ code }) => code),
    result.diagnosis.map(({ code }) => code),
  );
  const printed = await printScenario({ stateDir });
  assert.match(printed, /exits:\n {6}after: 1s\n {6}code: 0/);
  const command = overcast(['explain', '--print-scenario', '--state-dir', stateDir]);
  assert.deepEqual([command.code, command.stdout], [0, printed]);
});
