import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { openReader } from '../../../../src/deploy/workspace/reader.ts';
import { createWorkspace, type Workspace } from '../../../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../../../src/features/stacks/deploy.ts';
import { queryLogs } from '../../../../src/features/stacks/logs.ts';
import { resolveName } from '../../../../src/features/stacks/names/resolve-name.ts';
import { queryTasks } from '../../../../src/features/stacks/tasks.ts';
import { renderLogs } from '../../../../src/output/render/index.ts';
import { parseTimedLine } from '../../../../src/runtime/backends/containers/log-lines.ts';

/** A service and its task definition. With a construct, they have the paths that the CDK gives them. */
function buildService(
  id: string,
  containers: readonly string[],
  construct?: string,
  name?: string,
) {
  const at = (path: string) =>
    construct && { Metadata: { 'aws:cdk:path': `${construct}/${path}` } };
  return {
    [`${id}Task`]: {
      Type: 'AWS::ECS::TaskDefinition',
      ...at('TaskDef/Resource'),
      Properties: {
        Family: `family-${id}`,
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ContainerDefinitions: containers.map((Name) => ({ Name, Image: `${Name}:1` })),
      },
    },
    [id]: {
      Type: 'AWS::ECS::Service',
      ...at('Service/Service'),
      Properties: {
        ServiceName: name,
        Cluster: { Ref: 'Cluster' },
        TaskDefinition: { Ref: `${id}Task` },
        LaunchType: 'FARGATE',
        DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } },
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa10aa1'] } },
      },
    },
  };
}

const Cluster = { Type: 'AWS::ECS::Cluster' };
const SCENARIO = {
  images: {
    'crash:1': { exits: { after: '1s', code: 1 }, output: ['starting', 'fatal: no settings'] },
    'quiet:1': { output: ['ready'] },
  },
};

describe('names of logs, exec and tasks', () => {
  let folder = '';
  const shared = createWorkspace();
  const write = (name: string, content: object) => {
    writeFileSync(join(folder, name), JSON.stringify(content));
    return join(folder, name);
  };
  async function deploy(workspace: Workspace, stackName: string, resources: object) {
    const target = write('stack.json', { Resources: { Cluster, ...resources } });
    const scenario = write('scenario.json', SCENARIO);
    const request = { target, stackName, scenario, runtime: 'simulation', predict: false } as const;
    return (await runDeploy(workspace, request)).result.stacks[0]?.status;
  }
  const nest = (resources: object) => {
    write('child.json', { Resources: { Cluster, ...resources } });
    return { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.json' } };
  };
  const resolve = (name?: string) => resolveName(openReader(shared, {}), name);
  async function select(name: string) {
    const { subjects, container } = await resolve(name);
    return [...subjects.map(({ fullName }) => fullName).sort(), container ?? []].flat().join(' ');
  }

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'overcast-names-'));
    const Db = {
      Type: 'AWS::RDS::DBInstance',
      Metadata: { 'aws:cdk:path': 'Prod/Shop/Store/Resource' },
      Properties: {
        DBInstanceIdentifier: 'orders',
        Engine: 'postgres',
        DBInstanceClass: 'db.t4g.micro',
        AllocatedStorage: '20',
        MasterUsername: 'shop',
        ManageMasterUserPassword: true,
      },
    };
    const statuses = [
      await deploy(shared, 'Prod-Shop', {
        ...buildService('Web1A2B', ['web', 'proxy'], 'Prod/Shop/Web'),
        ...buildService('Api3C4D', ['web'], 'Prod/Shop/Backend/Api'),
        ...buildService('Twin', ['app'], 'Prod/Shop/Backend/Mailer'),
        Db,
      }),
      await deploy(shared, 'blog', {
        ...buildService('Twin', ['app'], undefined, 'blog'),
        Compute: nest(buildService('Indexer', ['index'])),
        Runner: {
          Type: 'AWS::AppRunner::Service',
          Properties: {
            ServiceName: 'preview',
            SourceConfiguration: {
              ImageRepository: {
                ImageIdentifier: 'public.ecr.aws/a/b:1',
                ImageRepositoryType: 'ECR_PUBLIC',
              },
            },
          },
        },
      }),
    ];
    assert.deepEqual(statuses, ['CREATE_COMPLETE', 'CREATE_COMPLETE']);
  });
  after(() => rmSync(folder, { recursive: true }));

  const SHOP = 'Prod-Shop/Backend/Api Prod-Shop/Backend/Mailer Prod-Shop/Store Prod-Shop/Web';
  for (const [expected, ...names] of [
    [
      'Prod-Shop/Web',
      'Web1A2B',
      'web1a2b',
      'Web',
      'web',
      'Web/Service',
      'Prod/Shop/Web/Service/Service',
      'prod-shop/Web1A2B',
      'Web/TaskDef',
      'family-Web1A2B:1',
      'Web1A2BTask',
    ],
    ['Prod-Shop/Web proxy', 'proxy', 'web/proxy'],
    ['Prod-Shop/Backend/Api', 'api', 'backend/api', 'Api3'],
    ['Prod-Shop/Store', 'Db', 'store', 'orders'],
    [SHOP, 'Prod-Shop', 'prod/shop', 'Shop'],
    ['blog/Compute/Indexer', 'Indexer', 'Compute/Indexer', 'Compute.Indexer', 'Compute'],
    ['blog/Runner', 'Runner', 'preview', 'blog/runner'],
    ['blog/Twin', 'blog', 'blog/Twin'],
    ['blog/Compute/Indexer blog/Runner blog/Twin', 'blog/'],
  ] as const) {
    test(`${names.join(', ')} select ${expected}`, async () => {
      for (const name of names) assert.equal(await select(name), expected, name);
    });
  }

  test('a task is selected by its ARN, ID, short ID, deployment and Docker container', async () => {
    const { items } = await queryTasks(shared, {}, 'web');
    const { taskArn, startedBy } = items[0] ?? {};
    const id = String(taskArn).slice(-32);
    const docker = `overcast-0a1b2c3d-${id}-proxy`;
    for (const name of [taskArn, id, id.slice(0, 8), startedBy, docker])
      assert.deepEqual((await queryTasks(shared, {}, String(name))).items, items, String(name));
    assert.equal(await select(docker), 'Prod-Shop/Web proxy');
  });

  test('a logical ID or service name with other matches selects the first, and names the others', async () => {
    assert.match((await resolve('Twin')).note ?? '', /Prod-Shop\/Backend\/Mailer.*blog\/Twin$/);
    assert.match((await resolve('blog')).note ?? '', /specify blog\/$/);
  });

  test('an ambiguous name lists candidates that each select one service', async () => {
    const hint = /Prod-Shop\/Backend\/Api, Prod-Shop\/Backend\/Mailer|Mailer, .*Api/;
    await assert.rejects(resolve('Backend'), { code: 'InvalidOption', hint });
    assert.equal(await select('Prod-Shop/Backend/Mailer'), 'Prod-Shop/Backend/Mailer');
    await assert.rejects(resolve('app'), { code: 'InvalidOption', hint: /blog\/Twin\/app/ });
    assert.equal(await select('blog/Twin/app'), 'blog/Twin app');
    await assert.rejects(resolve(), { hint: 'Specify one of Prod-Shop, blog.' });
  });

  test('an unknown name suggests the nearest, and another resource is named with its type', async () => {
    await assert.rejects(resolve('mailr'), {
      code: 'UnknownService',
      hint: 'Did you mean "Mailer"?',
    });
    await assert.rejects(resolve('ail'), { code: 'UnknownService' });
    await assert.rejects(resolve(''), { code: 'UnknownService' });
    await assert.rejects(resolve('Cluster'), /AWS::ECS::Cluster\) has no containers/);
    await assert.rejects(queryLogs(shared, {}, 'store'), /No server is running for Store/);
  });

  test('the output of a nested service remains after a create has rolled back', async () => {
    const workspace = createWorkspace();
    const late = buildService('Late', ['quiet']);
    const resources = {
      Compute: nest(buildService('Worker', ['crash'])),
      ...late,
      Late: { ...late['Late'], DependsOn: 'Compute' },
    };
    assert.equal(await deploy(workspace, 'jobs', resources), 'ROLLBACK_COMPLETE');
    const { items } = await queryLogs(workspace, {}, undefined, undefined, 1);
    assert.match(renderLogs(items, 0), /^(Compute\/Worker \w{8} crash \| fatal: no settings\n)+$/);
    const id = String(items[0]?.['taskArn']).slice(-32);
    const own = await queryLogs(workspace, {}, id);
    assert.deepEqual(
      own.items.map(({ text }) => text),
      ['starting', 'fatal: no settings'],
    );
    assert.equal((await queryTasks(workspace, {}, 'worker')).items[0]?.['lastStatus'], 'STOPPED');
    await assert.rejects(queryLogs(workspace, {}, 'late'), { hint: /ROLLBACK_COMPLETE/ });
    await assert.rejects(queryLogs(workspace, {}, 'jobs', 'crash', -1), { code: 'InvalidOption' });
  });

  for (const [change, resources] of [
    [
      'added',
      {
        ...buildService('Web', ['quiet'], undefined, 'one'),
        ...buildService('New', ['crash'], 'site/Extra'),
      },
    ],
    ['replaced', buildService('Web', ['crash'], undefined, 'two')],
  ] as const) {
    test(`the output of a service that an update ${change} remains after its rollback`, async () => {
      const workspace = createWorkspace();
      await deploy(workspace, 'site', buildService('Web', ['quiet'], undefined, 'one'));
      assert.equal(await deploy(workspace, 'site', resources), 'UPDATE_ROLLBACK_COMPLETE');
      for (const name of ['site', change === 'added' ? 'extra' : 'Web']) {
        const { items } = await queryLogs(workspace, {}, name);
        assert.equal(items.at(-1)?.['text'], 'fatal: no settings', name);
      }
    });
  }
});

test('the timestamp of a log line is split off, also where Docker repeats it in a long line', () => {
  const stamp = '2026-03-04T05:06:07.123456789Z ';
  const atMs = Date.UTC(2026, 2, 4, 5, 6, 7, 123);
  assert.deepEqual(parseTimedLine(`${stamp}first${stamp}second`), { atMs, text: 'firstsecond' });
  assert.deepEqual(parseTimedLine('plain'), { text: 'plain' });
});
