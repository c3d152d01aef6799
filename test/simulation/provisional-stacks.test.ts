// Law: with --invent, a stack that AWS would not create runs and keeps its database. Each deployment
// has the errors of the same template in an empty account, until one passes or the user waives them.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { getExitCode } from '../../src/cli/exit-codes.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { runStop } from '../../src/features/stacks/stop.ts';
import { createTempDir } from '../support/command.ts';
import { CLUSTER, toFargateService } from '../support/deployed-text.ts';
import { createChooser } from '../support/generated-project.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';
import { createVirtualEngine } from '../support/virtual-engine.ts';

function toTemplate({
  version = '16.3',
  runtime = 'nodejs22.x',
  shards = 1,
  name = 'shop',
  image = 'sound',
  later = '',
}) {
  const service = toFargateService({
    container: `Image: public.ecr.aws/shop/${image}:1, Environment: [{ Name: PGHOST, Value: !GetAtt Data.Endpoint.Address }]`,
    service: 'ServiceName: web',
  });
  return `Parameters: { Team: { Type: String }, Login: { Type: String, NoEcho: true } }
${CLUSTER}${service.replace('storefront', 'app')}
  Orders: { Type: AWS::Kinesis::Stream, DeletionPolicy: Retain, Properties: { Name: orders, ShardCount: ${shards} } }
  Settings: { Type: AWS::RDS::DBParameterGroup, Properties: { DBParameterGroupName: shop, Description: !Ref Team, Family: postgres${version.split('.')[0]} } }
  Data:
    Type: AWS::RDS::DBInstance
    DependsOn: [Orders, Worker]
    Properties: { DBInstanceIdentifier: shop, DBName: ${name}, Engine: postgres, EngineVersion: '${version}', DBParameterGroupName: !Ref Settings, DeletionProtection: true,
      AllocatedStorage: '20', DBInstanceClass: db.t3.micro, MasterUsername: shop, MasterUserPassword: !Ref Login }
  Worker: { Type: AWS::Lambda::Function, Properties: { Runtime: ${runtime}, Handler: index.run, Role: 'arn:aws:iam::000000000000:role/worker', Code: { ZipFile: x } } }
  ${later}
Outputs: { Host: { Value: !GetAtt Data.Endpoint.Address, Export: { Name: host } } }`;
}

function openProject(t: TestContext) {
  const { workspace } = createVirtualEngine((image) =>
    image.includes('crash') ? { exitsAfter: 0.5 } : {},
  );
  const target = join(createTempDir(t), 'web.yml');
  const deploy = async (edit = {}, options = {}, where = workspace) => {
    writeFileSync(target, toTemplate(edit));
    const { result } = await runDeploy(where, {
      target,
      runtime: 'docker',
      invent: true,
      ...options,
    });
    const errors = result.diagnosis
      .filter(({ severity }) => severity === 'error')
      .map(({ code, logicalId, firstCreationOnly }) => `${code} ${logicalId} ${firstCreationOnly}`);
    return {
      answer: [getExitCode(result), result.verdict, ...errors.sort()],
      stack: result.stacks[0],
    };
  };
  return { deploy, stop: () => runStop(workspace, {}) };
}

for (const seed of listSeeds(Math.ceil(SEEDS / 25)))
  test(`a stack that AWS would not create runs, and is judged as a creation (SEED=${seed})`, async (t) => {
    const { one } = createChooser(seed);
    const { deploy, stop } = openProject(t);
    const faults = [
      {},
      { shards: 2 },
      { version: '16.4' },
      { runtime: 'nodejs12.x' },
      { version: '16', runtime: 'nodejs12.x' },
    ];
    const hosts = new Set();
    const first = one(faults);
    for (const edit of [
      first,
      one([first, one(faults)]),
      one(faults),
      { version: one(['15', '16', '17']) },
    ]) {
      if (hosts.size > 0 && one([true, false, false])) await stop();
      const { answer, stack } = await deploy(edit, one([{}, {}, { predict: false }]));
      assert.deepEqual(
        answer,
        (await deploy(edit, { runtime: 'simulation' }, createWorkspace())).answer,
      );
      assert.equal(stack.services[0].judgment, 'working');
      hosts.add(stack.outputs.Host);
    }
    assert.equal(hosts.size, 1);
    assert.equal((await deploy({ version: '14' })).answer[0], 1, 'a later downgrade is an update');
  });

test('--assume-existing keeps the running stack, and is remembered', async (t) => {
  const { deploy } = openProject(t);
  const { stack } = await deploy();
  for (const options of [{ assumeExisting: true }, {}]) {
    const next = await deploy({}, options);
    assert.deepEqual([next.answer, next.stack.outputs], [[0, 'stable'], stack.outputs]);
  }
});

test('without --invent the creation rolls back, and a later --invent runs beside what it retained', async (t) => {
  const { deploy } = openProject(t);
  const parameterOverrides = { Team: 'shop', Login: 'long-enough-1' };
  assert.equal(
    (await deploy({}, { invent: false, parameterOverrides })).stack.status,
    'ROLLBACK_COMPLETE',
  );
  const { answer, stack } = await deploy({}, { parameterOverrides });
  assert.deepEqual([answer[0], stack.services[0].judgment], [1, 'working']);
  const repeated = await deploy(
    {},
    { invent: false, parameterOverrides: { Login: 'long-enough-1' } },
  );
  assert.deepEqual(
    [repeated.answer, repeated.stack.outputs],
    [[1, 'failed', 'SERVICE-REQUEST Data true'], stack.outputs],
  );
});

test('a crash is reported beside the fault, and also after its correction', async (t) => {
  const { deploy } = openProject(t);
  assert.match(
    String((await deploy({ image: 'crash' })).answer),
    /^1,failed,CONTAINER-EXITED.*Data true/,
  );
  const other = openProject(t);
  await other.deploy();
  assert.match(
    String((await other.deploy({ image: 'crash', version: '16' })).answer),
    /^3,would-hang,CONTAINER-EXITED/,
  );
});

test('an edit that only the local update refuses is no failure on AWS', async (t) => {
  const { deploy } = openProject(t);
  await deploy();
  assert.match(
    String((await deploy({ version: '16', name: 'other' })).answer),
    /^5,undetermined,ONLY-HERE/,
  );
});

test('a later failure rolls back a protected database that AWS would not have created', async (t) => {
  const { deploy } = openProject(t);
  const later =
    'Late: { Type: AWS::EC2::Subnet, DependsOn: Data, Properties: { VpcId: !Ref Vpc, CidrBlock: 192.168.0.0/24 } }\n  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }';
  for (const _attempt of [1, 2]) {
    const { answer, stack } = await deploy({ later });
    assert.deepEqual([answer[0], stack.status], [1, 'ROLLBACK_COMPLETE']);
  }
  assert.equal((await deploy()).stack.services[0].judgment, 'working');
});

test('a corrected default applies, and a repeat offers to correct it in the file', async (t) => {
  const { workspace } = createVirtualEngine(() => ({}));
  const target = join(createTempDir(t), 'web.yml');
  const deploy = async (version: string) => {
    const text = toTemplate({})
      .replace("'16.3'", '!Ref Version')
      .replace('Parameters: {', `$& Version: { Type: String, Default: '${version}' },`);
    writeFileSync(target, text);
    return (await runDeploy(workspace, { target, runtime: 'docker', invent: true })).result;
  };
  for (const _attempt of [1, 2]) {
    const [{ fix }] = (await deploy('16.3')).diagnosis;
    assert.match(fix.diff, /^\+.*Default: '?16\.\d\d/m);
  }
  assert.equal((await deploy('16')).verdict, 'stable');
});
