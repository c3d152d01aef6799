import assert from 'node:assert/strict';
import { get } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { before, describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { HAPROXY_IMAGE } from '../../src/runtime/containers/index.ts';
import { createDockerCli, type DockerCli } from './docker-cli.ts';
import { callDaemon } from './images.ts';
import { buildStandIn } from './stand-ins.ts';

const NODE = 'registry.invalid/discovery-node:1';

/** Returns VERSION, or the response of the URL in the query. */
const PROGRAM = `
const get = (url) => fetch(url).then((response) => response.text());
process.on('SIGTERM', () => process.exit());
require('http').createServer(async (request, response) => {
  const url = request.url.split('?')[1];
  response.end(url ? await get(url).catch((error) => error.cause.code) : process.env.VERSION);
}).listen(3000);`;

interface Options {
  readonly isOpen?: boolean;
  readonly version?: string;
  /** A URL that a container must fetch before the web container starts. */
  readonly needs?: string;
}

function defineService(name: string, variables: object, properties: object, needs = '') {
  const setup = {
    Name: 'setup',
    Image: NODE,
    Essential: false,
    Command: ['node', '-e', 'require("http").get(process.env.NEEDS_URL, () => process.exit())'],
    Environment: [{ Name: 'NEEDS_URL', Value: needs }],
  };
  const container = {
    Name: name.toLowerCase(),
    Image: NODE,
    Command: ['node', '-e', PROGRAM],
    Environment: Object.entries(variables).map(([Name, Value]) => ({ Name, Value })),
    PortMappings: [{ Name: 'http', ContainerPort: 3000, AppProtocol: 'http' }],
    DependsOn: needs ? [{ ContainerName: 'setup', Condition: 'SUCCESS' }] : [],
  };
  const AwsvpcConfiguration = {
    Subnets: ['subnet-0aa1'],
    SecurityGroups: [{ Ref: `${name}Group` }],
  };
  return {
    [`${name}Group`]: {
      Type: 'AWS::EC2::SecurityGroup',
      Properties: { GroupDescription: name, VpcId: 'vpc-0aa1' },
    },
    [`${name}Task`]: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution',
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '1024',
        Memory: '2048',
        ContainerDefinitions: needs ? [container, setup] : [container],
      },
    },
    [name]: {
      Type: 'AWS::ECS::Service',
      DependsOn: name === 'Web' ? ['Api'] : [],
      Properties: {
        TaskDefinition: { Ref: `${name}Task` },
        LaunchType: 'FARGATE',
        NetworkConfiguration: { AwsvpcConfiguration },
        DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } },
        ...properties,
      },
    },
  };
}

/** Api is `api:80` in Service Connect and `direct.shop.test` in Cloud Map. */
function buildTemplate({ isOpen = true, version = '1', needs = '' }: Options): string {
  const connect = { Enabled: true, Namespace: { 'Fn::GetAtt': ['Namespace', 'Arn'] } };
  const Services = [{ PortName: 'http', ClientAliases: [{ DnsName: 'api', Port: 80 }] }];
  const api = {
    ServiceConnectConfiguration: { ...connect, Services },
    ServiceRegistries: [{ RegistryArn: { 'Fn::GetAtt': ['Direct', 'Arn'] } }],
  };
  const Rule = {
    Type: 'AWS::EC2::SecurityGroupIngress',
    Properties: {
      GroupId: { Ref: 'ApiGroup' },
      SourceSecurityGroupId: { Ref: 'WebGroup' },
      IpProtocol: 'tcp',
      FromPort: 3000,
      ToPort: 3000,
    },
  };
  const variables = { API_URL: 'http://api' };
  const Resources = {
    Namespace: {
      Type: 'AWS::ServiceDiscovery::PrivateDnsNamespace',
      Properties: { Name: 'shop.test', Vpc: 'vpc-0aa1' },
    },
    Direct: {
      Type: 'AWS::ServiceDiscovery::Service',
      Properties: {
        Name: 'direct',
        NamespaceId: { Ref: 'Namespace' },
        DnsConfig: { DnsRecords: [{ Type: 'A', TTL: 10 }] },
      },
    },
    ...defineService('Api', { VERSION: version }, api),
    ...defineService('Web', variables, { ServiceConnectConfiguration: connect }, needs),
    ...(isOpen && { Rule }),
  };
  return JSON.stringify({ Resources }, null, 2);
}

function deploy(cli: DockerCli, options: Options) {
  cli.write('shop.json', buildTemplate(options));
  return cli.json('deploy shop.json --runtime docker');
}

/** Deletes the stack first, which also removes its network. */
function createCli(t: TestContext, predict = false): DockerCli {
  t.after(() => cli.run('delete shop'));
  const cli = createDockerCli(t, { predict });
  return cli;
}

/** Asks the web container to fetch a URL, until it returns the expected text. */
async function expectFromWeb(cli: DockerCli, url: string, expected: RegExp): Promise<void> {
  const web = (await cli.containers()).find(
    ({ Labels }) => Labels['overcast-cfn.container'] === 'web',
  );
  const task = web?.Labels['overcast-cfn.task'];
  const pause = (await cli.containers()).find(
    ({ Id, Labels }) => Id !== web?.Id && Labels['overcast-cfn.task'] === task,
  );
  const { json } = await callDaemon('GET', `/containers/${pause?.Id}/json`);
  const { NetworkSettings } = json as {
    NetworkSettings: { Ports: { [port: string]: [{ HostPort: string }] } };
  };
  const address = `http://127.0.0.1:${NetworkSettings.Ports['3000/tcp']?.[0].HostPort}/?${url}`;
  let text = '';
  for (let attempt = 0; attempt < 100 && !expected.test(text); attempt += 1) {
    await sleep(attempt === 0 ? 0 : 200);
    text = await new Promise<string>((resolve, reject) => {
      get(address, { agent: false }, (response) => resolve(readText(response))).on('error', reject);
    }).catch(String);
  }
  assert.match(text, expected, url);
}

describe('service discovery', { concurrency: true }, () => {
  before(() => Promise.all([buildStandIn('node', NODE), buildStandIn('haproxy', HAPROXY_IMAGE)]));

  test('names follow security group rules and replaced tasks (ecs__logs/ecs_service_connect_client_task_reaches_the_server_service_by_its_discovery_name)', async (t) => {
    const cli = createCli(t);
    const closed = await deploy(cli, { isOpen: false });
    assert.deepEqual(
      [closed.result.verdict, closed.result.diagnosis.map(({ title }) => title)],
      ['stable', ['Web cannot connect to Api on port 80']],
    );
    await expectFromWeb(cli, 'http://api', /^ECONNREFUSED$/);
    await expectFromWeb(cli, 'http://direct.shop.test:3000', /^ECONNREFUSED$/);
    const open = await deploy(cli, { version: '2' });
    assert.deepEqual([open.result.verdict, open.result.diagnosis], ['stable', []]);
    await expectFromWeb(cli, 'http://api', /^2$/);
    await expectFromWeb(cli, 'http://direct.shop.test:3000', /^2$/);
    await expectFromWeb(cli, 'http://api:3000', /^ECONNREFUSED$/);
    await cli.run('delete shop');
    assert.deepEqual(await cli.containers(), []);
  });

  test('an application that needs an allowed name starts', async (t) => {
    const { result } = await deploy(createCli(t), { needs: 'http://api' });
    assert.deepEqual([result.verdict, result.diagnosis], ['stable', []]);
  });

  test('a misspelled name is a failure that names the right one', async (t) => {
    const { result } = await deploy(createCli(t), { needs: 'http://apy' });
    assert.equal(result.verdict, 'failed');
    assert.match(result.diagnosis[0]?.hint ?? '', /"apy" in NEEDS_URL .* Did you mean "api"\?/);
  });

  test('an application that needs a blocked name fails, and the fix adds the rule', async (t) => {
    const { result } = await deploy(createCli(t, true), { isOpen: false, needs: 'http://api' });
    const [finding] = result.diagnosis;
    assert.deepEqual(
      [result.verdict, result.stacks[0]?.onAws?.verdict, finding?.code, finding?.severity],
      ['failed', 'failed', 'CONNECTION-BLOCKED', 'error'],
    );
    assert.equal(finding?.fix?.summary, 'Allow inbound TCP 3000 from WebGroup in ApiGroup');
  });
});
