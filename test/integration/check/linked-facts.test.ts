// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createResources, ref, resource, splitIntoStacks } from '../../support/attached-project.ts';
import { checkProject, checkPullRequest, listNewCodes } from '../../support/generated-project.ts';

function build(
  edit = (_resources): unknown => undefined,
  places: Record<string, string> = { Task: 'platform', Service: 'platform' },
) {
  const resources = createResources();
  if (places.Service) resources.Service.DependsOn = ['Rule', 'Mount', 'Egress', 'Policy'];
  edit(resources);
  return splitIntoStacks(resources, places);
}

for (const [layout, places] of Object.entries({ 'one stack': undefined, 'two stacks': {} })) {
  test(`a target that moves to a sidecar is blamed, unless that is a proxy: ${layout}`, async (t) => {
    const findError = async (Name: string) => {
      const head = build(({ Task, Service }) => {
        Task.Properties.ContainerDefinitions.unshift({
          Name,
          Image: `example.com/${Name}:1`,
          PortMappings: [{ ContainerPort: 7100 }],
        });
        Object.assign(Service.Properties.LoadBalancers[0], {
          ContainerName: Name,
          ContainerPort: 7100,
        });
      }, places);
      return (await checkPullRequest(t, build(undefined, places), head)).result.diagnosis.find(
        ({ severity }) => severity === 'error',
      );
    };
    const error = await findError('speech');
    assert.match(error.where.path, /LoadBalancers\/0\/ContainerName$/);
    assert.match(error.fix.diff, /^\+ +"ContainerName": "web"/m);
    assert.doesNotMatch((await findError('proxy')).title, /admits container/);
  });

  test(`EFS needs the DNS hostnames of its VPC: ${layout}`, async (t) => {
    const list = async (edit?) =>
      (await checkProject(t, build(edit, places))).result.diagnosis
        .filter(({ code }) => code === 'NAMES-UNRESOLVED')
        .map(({ severity }) => severity);
    assert.deepEqual(await list(), []);
    assert.deepEqual(await list(({ Vpc }) => delete Vpc.Properties.EnableDnsHostnames), [
      'warning',
    ]);
  });
}

test('a read replica has the port of its source', async (t) => {
  const isBlocked = async (source: unknown, open: number) => {
    const { result } = await checkProject(
      t,
      build((all) => {
        const common = {
          DBInstanceClass: 'db.t4g.micro',
          DBSubnetGroupName: ref('Subnets'),
          VPCSecurityGroups: [ref('Shared')],
        };
        all.Subnets = resource('RDS::DBSubnetGroup', {
          DBSubnetGroupDescription: 'shop',
          SubnetIds: [ref('A'), ref('B')],
        });
        all.Main = resource('RDS::DBInstance', {
          ...common,
          Engine: 'postgres',
          Port: '6000',
          AllocatedStorage: '20',
          MasterUsername: 'shop',
          ManageMasterUserPassword: true,
        });
        all.Replica = resource('RDS::DBInstance', {
          ...common,
          SourceDBInstanceIdentifier: source,
        });
        all.Shared.Properties.SecurityGroupIngress.push({
          IpProtocol: 'tcp',
          FromPort: open,
          ToPort: open,
          CidrIp: '10.0.0.0/16',
        });
        all.Task.Properties.ContainerDefinitions[0].Environment = [
          { Name: 'DB_HOST', Value: { 'Fn::GetAtt': ['Replica', 'Endpoint.Address'] } },
        ];
      }),
    );
    return result.diagnosis.some(({ code }) => code === 'CONNECTION-BLOCKED');
  };
  assert.equal(await isBlocked({ 'Fn::GetAtt': ['Main', 'DBInstanceArn'] }, 6000), false);
  assert.equal(await isBlocked(ref('Main'), 3306), true);
  assert.equal(await isBlocked('outside', 5432), false);
});

test('a launch type in place of a strategy may replace a named service', async (t) => {
  const named = (properties: object) =>
    build(({ Service }) => Object.assign(Service.Properties, { ServiceName: 'web' }, properties));
  const { code, result } = await checkPullRequest(
    t,
    named({
      LaunchType: undefined,
      CapacityProviderStrategy: [{ CapacityProvider: 'FARGATE', Weight: 1 }],
    }),
    named({}),
  );
  assert.deepEqual([code, listNewCodes(result)], [6, ['MAY-BE-REJECTED']]);
});

test('a stated RunTask call must name a container of its task definition', async (t) => {
  const warns = async (name: string) => {
    const parameters = {
      cluster: `\${Cluster}`,
      taskDefinition: `\${Task}`,
      launchType: 'FARGATE',
      overrides: { containerOverrides: [{ name }] },
      networkConfiguration: { awsvpcConfiguration: { subnets: [`\${A}`] } },
    };
    const Properties = {
      ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:call',
      Create: { 'Fn::Sub': JSON.stringify({ service: 'ECS', action: 'runTask', parameters }) },
    };
    const { result } = await checkProject(
      t,
      build((all) => (all.Migrate = { Type: 'Custom::AWS', Properties })),
    );
    return result.diagnosis.some(({ code }) => code === 'JOB-FAILED');
  };
  assert.deepEqual([await warns('web'), await warns('app')], [false, true]);
});

test('a nested template with other outputs is checked, and a missing one is not', async (t) => {
  const nest = (...names: string[]) =>
    JSON.stringify({
      Resources: Object.fromEntries(
        names.map((name) => [
          name,
          resource('CloudFormation::Stack', {
            TemplateURL: `https://shop.s3.amazonaws.com/stacks/${name}.json`,
          }),
        ]),
      ),
    });
  const base = { ...build(), 'root.json': nest('platform') };
  const edited = JSON.stringify({
    ...JSON.parse(base['platform.json']),
    Outputs: { Vpc: { Value: ref('Vpc') } },
  });
  const { result } = await checkPullRequest(t, base, { ...base, 'platform.json': edited });
  assert.deepEqual(result.project.uncheckedChanges ?? [], []);
  const missing = await checkPullRequest(
    t,
    base,
    { ...base, 'root.json': nest('platform', 'vpc') },
    '--strict',
  );
  assert.equal(missing.code, 5);
});
