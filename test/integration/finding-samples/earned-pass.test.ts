// Laws over the samples of findings. Each seed gives a sample one old fault and one state of the account.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { writeFiles } from '../check/sample-project.ts';
import { createRepository } from '../check/sample-repository.ts';
import { buildProject, CASES, isUpdate, TEMPLATE } from './cases.ts';

type Files = Record<string, string>;
type Run = ReturnType<typeof overcastJson>;

const NESTED = 'stacks/jobs.yml';
const PACKAGED = 'https://shop.s3.amazonaws.com/deployed.template';
const GATE = ['check', '--base', 'HEAD', '--only-new', '--fail-on', 'warning'];
const DEPLOY = ['deploy', TEMPLATE, '--invent', '--runtime', 'simulation', '--fail-on', 'warning'];

function add(files: Files, section: string, members: object): Files {
  const template = JSON.parse(files[TEMPLATE] ?? '');
  const changed = { ...template, [section]: { ...template[section], ...members } };
  return { ...files, [TEMPLATE]: JSON.stringify(changed, null, 2) };
}

const addOld = (Type: string, Properties: object) => (files: Files) =>
  add(files, 'Resources', { Old: { Type, Properties } });

const OLD_FAULTS = Object.entries<(files: Files) => Files>({
  'a rejected value': addOld('AWS::Logs::LogGroup', { RetentionInDays: 2 }),
  'a misspelled property': addOld('AWS::SNS::Topic', { TopicNmae: 'news' }),
  'an unresolved reference': addOld('AWS::SNS::Topic', { TopicName: { Ref: 'Nothing' } }),
  'a resource that is not simulated': addOld('Shop::Edge::Router', {}),
  'an unused setting': (files) => ({
    'overcast-cfn.yml': 'containers: { gone: { image: gone } }\n',
    ...files,
  }),
  'a malformed template': (files) => ({
    ...files,
    'old.yml': 'Resources:\n  Old:\n    Type: AWS::ECS::Service\n   Properties: {}\n',
  }),
});
const ACCOUNTS = [
  'UPDATE_COMPLETE',
  'UPDATE_IN_PROGRESS',
  'UPDATE_ROLLBACK_FAILED',
  'a deleted parameter',
];

/** These samples are notes, or an update to them has another finding or none. */
const CREATION_SAMPLES = [
  'TEMPLATE-LARGE',
  'ECS-NETWORK',
  'ECS-CAPACITY',
  'ALARM-DETECTED',
  'TASK-LACKS',
  'SERVICE-BEFORE-LISTENER',
  'CREATED-TOO-EARLY',
  'SERVICE-ENDS',
  'SERVICE-NOT-STABLE',
  'EXPORT-BLOCKS-UPDATES',
  'DELETE-MAY-FAIL',
];
/** Only `check` reads the other files of a project. */
const PROJECT_FAULTS = [
  'PARAMETER-NOT-PASSED',
  'DEPLOY-COMMAND-INVALID',
  'IMPORT-UNMATCHED',
  'IMAGE-BUILD-FAILED',
  'PIPELINE-CANNOT-DEPLOY',
];
const CREATION_RISKS = ['CREATED-TOO-EARLY', 'SERVICE-BEFORE-LISTENER'];

/** All samples take minutes, so they run only if SEEDS or SEED is set. */
const STRIDE = (process.env['SEEDS'] ?? process.env['SEED']) ? 1 : 5;
/** Each of these takes a route of its own. */
const ALWAYS = ['HOST-NOT-ALLOWED', 'NO-INSTANCES', 'NO-ROOM', 'VALUE-INVENTED', 'DATA-LOSS'];

function run(directory: string, files: Files, command: readonly string[]): Run {
  const scenario = 'scenario.yml' in files && !command.includes('--scenario');
  return overcastJson(
    [
      ...command,
      ...(scenario ? ['--scenario', 'scenario.yml'] : []),
      ...('Dockerfile' in files ? ['--dockerfile', 'shop/web=Dockerfile'] : []),
    ],
    directory,
  );
}

const runGate = (t: TestContext, base: Files, head: Files, ...options: string[]) =>
  run(createRepository(t, base, head), head, [...GATE, ...options]);

/** Checks the change against saved facts, in which the base is deployed. */
function runInAccount(
  t: TestContext,
  versions: readonly Files[],
  state: string,
  ...options: string[]
) {
  const isStatus = /^[A-Z_]+$/.test(state);
  const Gone = { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/gone' };
  const [base = {}, head = {}] = versions.map((one) =>
    isStatus ? one : add(one, 'Parameters', { Gone }),
  );
  const own = parse(head['scenario.yml'] ?? '') ?? {};
  const web = {
    template: base[TEMPLATE]?.replace(NESTED, PACKAGED),
    nested: base[NESTED] && { [PACKAGED]: base[NESTED] },
    ...(isStatus ? { status: state } : { ssm: { '/gone': 'on' } }),
  };
  const world = {
    ...own.world,
    missing: { ssm: ['/gone'], ...own.world?.missing },
    stacks: { web },
  };
  const folder = writeFiles(createTempDir(t), { 'facts.json': JSON.stringify({ ...own, world }) });
  return runGate(t, base, head, '--scenario', join(folder, 'facts.json'), ...options);
}

const summarize = ({ code, result }: Run) =>
  `exit code ${code}: ${result.diagnosis.map((one) => `${one.introduced === false ? 'old ' : ''}${one.severity} ${one.code}`)}`;

const isBlocked = ({ code: exitCode, result }: Run, code: string) =>
  exitCode !== 0 &&
  result.diagnosis.some(
    (one) => one.code === code && one.severity !== 'note' && one.introduced !== false,
  );

/** A stack whose rollback failed refuses the next update. */
const isRepeated = (one: Run, code: string) =>
  isBlocked(one, code) || one.code === 2 || CREATION_RISKS.includes(code);

describe('a pass is earned', () => {
  const samples = Object.entries(CASES).filter(
    ([, one]) => !(one.reason ?? one.command ?? one.calls),
  );
  for (const [index, [code, sample]] of samples.entries()) {
    if (index % STRIDE !== 0 && !ALWAYS.includes(code)) continue;
    const failing = buildProject(sample, 'failing');
    const sound = buildProject(sample, isUpdate(sample) ? 'deployed' : 'corrected');
    for (const seed of listSeeds(Math.ceil(SEEDS / 200))) {
      const [fault, plant] = OLD_FAULTS[(index + seed) % OLD_FAULTS.length] ?? assert.fail();
      const state = ACCOUNTS[(index + seed) % ACCOUNTS.length] ?? assert.fail();

      if (!CREATION_SAMPLES.includes(code))
        test(`${code} is kept beside ${fault}, and in an account with ${state} (SEED=${seed})`, (t) => {
          const beside = runGate(t, plant(sound), plant(failing), '--strict');
          const account = runInAccount(t, [sound, failing], state);
          // A template that CloudFormation refuses has no rollout, and the result says so.
          const lacksBase =
            beside.code !== 0 &&
            beside.result.checklist?.some((one) => 'obstacle' in one && one.obstacle === 'base');
          // What is in a resource is a fact about the account.
          const codes = code === 'DELETE-FAILED' ? [code, 'DATA-LOSS'] : [code];
          assert.ok(
            codes.some((one) => isBlocked(beside, one)) || lacksBase,
            `files: ${summarize(beside)}`,
          );
          assert.ok(
            codes.some((one) => isBlocked(account, one)),
            `account: ${summarize(account)}`,
          );
        });

      test(`a harmless edit passes beside ${code} and ${fault}, and with ${state} (SEED=${seed})`, (t) => {
        const edit = (files: Files) => add(files, 'Outputs', { Team: { Value: 'shop' } });
        const base = plant(failing);
        for (const one of [
          runGate(t, base, edit(base), '--strict'),
          runInAccount(t, [failing, edit(failing)], state, '--strict'),
        ]) {
          const isChecked = one.result.checklist?.every(({ status }) => status !== 'unchecked');
          assert.deepEqual(
            [one.code, one.result.failedOnUnchecked],
            isChecked ? [0, undefined] : [5, true],
            summarize(one),
          );
        }
      });
    }

    if (isUpdate(sample) || PROJECT_FAULTS.includes(code)) continue;
    test(`${code} is kept by validate, diff and deploy, also when deploy is repeated`, (t) => {
      const directory = writeFiles(createTempDir(t), failing);
      const checked = isBlocked(run(directory, failing, ['check', '--strict']), code);
      const options = [TEMPLATE, '--invent', '--fail-on', 'warning'];
      const validated = run(directory, failing, ['validate', ...options]);
      assert.ok(checked || !isBlocked(validated, code), `validated: ${summarize(validated)}`);
      // A preview runs no resource handler, so it has only the errors that reject a change set.
      const previewed = run(directory, failing, ['diff', ...options]);
      assert.ok(checked || !isBlocked(previewed, code), `previewed: ${summarize(previewed)}`);
      const created = run(directory, failing, DEPLOY);
      assert.equal(isBlocked(created, code), checked, `created: ${summarize(created)}`);
      for (const early of checked && created.code === 2 ? [validated, previewed] : [])
        assert.ok(isBlocked(early, code), summarize(early));
      const again = run(directory, failing, DEPLOY);
      assert.ok(!checked || isRepeated(again, code), `repeated: ${summarize(again)}`);
      const other = writeFiles(createTempDir(t), sound);
      run(other, sound, DEPLOY);
      const update = run(writeFiles(other, failing), failing, DEPLOY);
      const repeated = run(other, failing, DEPLOY);
      assert.ok(
        !isBlocked(update, code) || isRepeated(repeated, code),
        `updated: ${summarize(repeated)}`,
      );
    });
  }
});

describe('a fault cannot excuse itself', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 50))) {
    test(`a default image blocks on a port that it does not serve, unless another is passed (SEED=${seed})`, (t) => {
      const Image = {
        Type: 'String',
        Default: ['nginx', 'httpd:2.4', 'public.ecr.aws/nginx/nginx:latest'][seed % 3],
      };
      const files = add(
        buildProject({ uses: ['balancer'], container: 'Image: !Ref Image\n' }, 'corrected'),
        'Parameters',
        { Image },
      );
      const onPort = (port: number) => ({
        [TEMPLATE]: files[TEMPLATE]?.replaceAll('8080', String(port)) ?? '',
      });
      const [base, head] = [onPort(80), onPort(3000 + (seed % 5000))];
      const deployed = run(writeFiles(createTempDir(t), head), head, DEPLOY);
      const { code } =
        deployed.result.diagnosis.find(({ severity }) => severity === 'error') ??
        assert.fail(summarize(deployed));
      for (const one of [
        runGate(t, base, head),
        runInAccount(t, [base, head], ACCOUNTS[seed % ACCOUNTS.length] ?? ''),
      ]) {
        assert.ok(isBlocked(one, code), summarize(one));
        assert.doesNotMatch(summarize(one), /OUTSIDE-DEPENDENCY/);
      }
      const given = runGate(t, base, head, '--parameter-overrides', 'Image=shop/web:1');
      assert.ok(!isBlocked(given, code), summarize(given));
    });
  }
});
