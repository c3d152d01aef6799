// Law: a default deployment answers as it would if no earlier one had been skipped, assumed or
// simulated by accident. The application keeps its database meanwhile.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { getExitCode } from '../../src/cli/exit-codes.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { createTempDir } from '../support/command.ts';
import { CLUSTER, toFargateService } from '../support/deployed-text.ts';
import { createChooser } from '../support/generated-project.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';
import { createVirtualEngine } from '../support/virtual-engine.ts';

const LOGIN = { Login: 'storekeeper' };

function toTemplate({ version = '16', image = 'sound', name = 'shop', hasRoute = true }) {
  const container = `Image: public.ecr.aws/shop/${image}:1`;
  const service = toFargateService({ container, subnet: hasRoute ? undefined : '!Ref Closed' });
  return `Parameters: { Login: { Type: String, NoEcho: true }, Token: { Type: String, NoEcho: true, Default: '' } }
Conditions: { LacksToken: !Equals [!Ref Token, ''] }
${CLUSTER}${service}
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Closed: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24 } }
  Data:
    Type: AWS::RDS::DBInstance
    DeletionPolicy: Delete
    Properties: { DBInstanceIdentifier: shop, DBName: !If [LacksToken, ${name}, tokens], Engine: postgres, EngineVersion: '${version}',
      AllocatedStorage: '20', DBInstanceClass: db.t3.micro, MasterUsername: !Ref Login, ManageMasterUserPassword: true }
Outputs: { Id: { Value: !GetAtt Data.DbiResourceId, Export: { Name: data } } }`;
}

function openProject(t: TestContext) {
  const daemon = { isUp: true };
  const { workspace, containers } = createVirtualEngine(
    (image) => (image.includes('crash') ? { exitsAfter: 0.5 } : {}),
    { name: 'daemon', probe: async () => ({ usable: daemon.isUp, why: 'it is as the test says' }) },
  );
  const directory = createTempDir(t);
  const run = async (name: string, text: string, options = {}) => {
    const [target, notes] = [join(directory, name), []];
    writeFileSync(target, text);
    const note = (one, kind) => kind === 'fallback' && notes.push(one);
    const { result } = await runDeploy(workspace, { target, note, ...options });
    const codes = result.diagnosis.flatMap(({ code, severity }) =>
      severity === 'note' ? [] : code,
    );
    const [{ outputs, onAws }] = result.stacks;
    const runtime = result.runtime.kind;
    return { code: getExitCode(result), codes, id: outputs.Id, onAws, runtime, notes };
  };
  const deploy = (edit = {}, options = {}) =>
    run('web.yml', toTemplate(edit), { parameterOverrides: LOGIN, ...options });
  return { deploy, run, daemon, containers };
}

for (const seed of listSeeds(Math.ceil(SEEDS / 25)))
  test(`a withdrawn assumption and a skipped prediction earn nothing (SEED=${seed})`, async (t) => {
    const { one } = createChooser(seed);
    const { deploy } = openProject(t);
    const history = [];
    const step = (edit, options) => {
      const all = { ...options, ...(history.length > 0 && one([{}, { parameterOverrides: {} }])) };
      history.push([edit, all]);
      return deploy(edit, all);
    };
    const retired = { version: '12.5' };
    const { id } = await step(retired, { assumeExisting: true, predict: one([true, false]) });
    for (let count = one([0, 1, 2, 3]); count > 0; count -= 1) {
      const [hasRoute, predict] = [one([true, false]), one([true, false])];
      const { code } = await step({ ...retired, hasRoute }, { predict });
      assert.equal(code, hasRoute || !predict ? 0 : 3, JSON.stringify(history));
    }
    for (const options of [{ assumeExisting: false, predict: one([true, false]) }, {}])
      assert.equal((await step(retired, options)).code, 1, JSON.stringify(history));
    const repaired = await step({}, {});
    assert.deepEqual([repaired.code, repaired.codes, repaired.id], [0, [], id]);
  });

test('withdrawing an assumption leaves a creation that was predicted', async (t) => {
  const { deploy } = openProject(t);
  await deploy();
  await deploy({}, { assumeExisting: true });
  const { code, onAws } = await deploy({ version: '14' }, { assumeExisting: false });
  assert.deepEqual([code, onAws.status], [1, 'UPDATE_ROLLBACK_COMPLETE']);
});

test('a sound version that was not predicted is the base of the next update', async (t) => {
  const { deploy } = openProject(t);
  await deploy({}, { predict: false });
  assert.deepEqual((await deploy({ name: 'other' })).codes, ['NAME-TAKEN', 'DATA-LOSS']);
});

for (const hasRoute of [true, false])
  test(`a stack that imports from one without a prediction depends on it (route: ${hasRoute})`, async (t) => {
    const { deploy, run } = openProject(t);
    assert.equal((await deploy({ hasRoute }, { predict: false })).code, 0);
    const reader =
      'Resources: { Id: { Type: AWS::SSM::Parameter, Properties: { Type: String, Value: !ImportValue data } } }';
    assert.equal((await run('reader.yml', reader, { runtime: 'docker' })).code, hasRoute ? 0 : 1);
  });

test('a NoEcho value is compared after a move to Docker, and also if it is omitted', async (t) => {
  const { deploy } = openProject(t);
  await deploy(
    {},
    { runtime: 'simulation', parameterOverrides: { ...LOGIN, Token: 'given-once' } },
  );
  const { id } = await deploy({}, { runtime: 'docker', parameterOverrides: {} });
  const same = await deploy({}, { parameterOverrides: { ...LOGIN, Token: 'given-once' } });
  assert.deepEqual([same.code, same.codes, same.id], [0, [], id]);
  assert.ok(
    (await deploy({}, { parameterOverrides: { Login: 'other' } })).codes.includes('NAME-TAKEN'),
  );
});

for (const [edit, code, codes] of [
  [{}, 0, []],
  [{ name: 'other' }, 1, ['NAME-TAKEN', 'DATA-LOSS']],
  [{ image: 'crash' }, 3, ['CONTAINER-EXITED']],
])
  test(`after a fallback, ${JSON.stringify(edit)} runs in Docker and is predicted as an update`, async (t) => {
    const { deploy, daemon } = openProject(t);
    daemon.isUp = false;
    for (const _attempt of [1, 2]) {
      const { runtime, notes } = await deploy();
      assert.deepEqual([runtime, notes.length], ['simulation', 1]);
    }
    daemon.isUp = true;
    for (const _attempt of [1, 2]) {
      const next = await deploy(edit);
      assert.deepEqual([next.runtime, next.code, next.codes], ['docker', code, codes]);
    }
    assert.equal((await deploy()).code, 0);
  });

test('a simulation that the user has chosen stays, also after a fallback', async (t) => {
  const { deploy, daemon, containers } = openProject(t);
  daemon.isUp = false;
  await deploy();
  await deploy({}, { runtime: 'simulation' });
  daemon.isUp = true;
  const { runtime, notes } = await deploy({ image: 'next' });
  assert.deepEqual([runtime, notes, containers], ['simulation', [], []]);
});

test('--build needs containers, unless the simulation was chosen', async (t) => {
  const { deploy, daemon } = openProject(t);
  const directory = createTempDir(t);
  writeFileSync(join(directory, 'Dockerfile'), 'FROM scratch\n');
  daemon.isUp = false;
  const builds = { 'public.ecr.aws/shop/sound:1': directory };
  await assert.rejects(deploy({}, { builds }), /--build requires containers/);
  assert.equal((await deploy({}, { builds, runtime: 'simulation' })).runtime, 'simulation');
});
