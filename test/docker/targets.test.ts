import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { createDockerCli, image, listContainers } from './docker-cli.ts';
import { isolateDaemon } from './virtual-machine.ts';

// Load balancer health checks against real containers.

const SERVES =
  'mkdir -p /tmp/www && echo up > /tmp/www/healthz && exec httpd -f -p 8080 -h /tmp/www';

function buildTemplate(reference: string, targetGroup: string, graceSeconds = 0): string {
  return `Resources:
  Group:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Properties: { Port: 80, TargetType: ip, VpcId: vpc-0aa1, HealthCheckIntervalSeconds: 5,
      HealthCheckTimeoutSeconds: 2, HealthyThresholdCount: 2, ${targetGroup} }
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/app/shop/0a1b
      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      { Family: web, RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512',
        ContainerDefinitions: [{ Name: app, Image: '${reference}', StopTimeout: 2,
          PortMappings: [{ ContainerPort: 8080 }, { ContainerPort: 8081 }] }] }
  Web:
    Type: AWS::ECS::Service
    DependsOn: Listener
    Properties:
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      HealthCheckGracePeriodSeconds: ${graceSeconds}
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
      LoadBalancers: [{ ContainerName: app, ContainerPort: 8080, TargetGroupArn: !Ref Group }]
`;
}

const countFailures = (stderr: string) =>
  stderr.match(/stopped \(\w+\): Task failed/g)?.length ?? 0;

const rows: readonly [what: string, group: string, reason: string | null][] = [
  ['an existing path', 'Protocol: HTTP, HealthCheckPath: /healthz', null],
  [
    'a missing path',
    'Protocol: HTTP, HealthCheckPath: /',
    'Health checks failed with these codes: [404]',
  ],
  ['an open port', 'Protocol: TCP', null],
  ['a closed port', "Protocol: TCP, HealthCheckPort: '8081'", 'Health checks failed)'],
];

describe('targets in containers', { concurrency: true }, () => {
  for (const [what, group, reason] of rows) {
    test(`a load balancer checks ${what}`, async (t) => {
      const cli = createDockerCli(t, { predict: true });
      cli.write('web.yml', buildTemplate(await image(t, SERVES), group));
      const { result, stderr } = await cli.json('deploy web.yml --runtime docker --fail-fast');
      const [stack] = result.stacks;
      assert.equal(stack?.verdict, reason === null ? 'stable' : 'would-hang', stderr);
      assert(
        !result.assumptions.some((text) => text.includes('not specified in a scenario')),
        'the targets were really checked',
      );
      if (reason !== null) assert(stack?.failure?.reason.includes(reason), stack?.failure?.reason);
      if (reason?.includes('404')) {
        const cause = result.diagnosis.find(({ code }) => code === 'TARGET-UNHEALTHY');
        assert.match(cause?.fix?.diff ?? '', /HealthCheckPath: \/healthz/);
      }
      await cli.run('delete web');
    });
  }

  test('a server that cannot read the proxy protocol header is diagnosed', async (t) => {
    const cli = createDockerCli(t, { predict: true });
    const group = `Protocol: TCP, HealthCheckProtocol: HTTP, HealthCheckPath: /healthz,
      TargetGroupAttributes: [{ Key: proxy_protocol_v2.enabled, Value: 'true' }]`;
    cli.write('web.yml', buildTemplate(await image(t, SERVES), group));
    const { result, stderr } = await cli.json('deploy web.yml --runtime docker --fail-fast');
    const cause = result.diagnosis.find(({ code }) => code === 'TARGET-UNHEALTHY');
    assert.equal(result.verdict, 'would-hang', stderr);
    assert.match(cause?.title ?? '', /port 8080 does not accept the proxy protocol header/, stderr);
  });

  const wrongListeners: readonly [where: string, title: RegExp, fix: RegExp | null][] = [
    ['9000', /listens on port 9000, but Group checks port 8080/, /ContainerPort: 9000/],
    ['127.0.0.1:8080', /listens on port 8080 only on localhost/, null],
  ];
  for (const [where, title, fix] of wrongListeners) {
    test(`a program that listens on ${where} is diagnosed`, async (t) => {
      const cli = createDockerCli(t, { predict: true });
      const program = `trap 'exit 0' TERM; httpd -f -p ${where} & wait`;
      cli.write('web.yml', buildTemplate(await image(t, program), 'Protocol: HTTP'));
      const { result, stderr } = await cli.json('deploy web.yml --runtime docker');
      assert(countFailures(stderr) < 3, stderr);
      const cause = result.diagnosis.find(({ code }) => code === 'TARGET-UNHEALTHY');
      assert.match(cause?.title ?? '', title);
      if (fix !== null) assert.match(cause?.fix?.diff ?? '', fix);
    });
  }

  const HEALTHZ = 'Protocol: HTTP, HealthCheckPath: /healthz';
  /** Serves /healthz only while `script`, which runs beside the server, has created it. */
  const serveWith = (script: string) =>
    `mkdir -p /tmp/www; cd /tmp/www; httpd -p 8080 -h /tmp/www; ${script}`;
  const deploy = async (
    t: TestContext,
    program: string,
    grace: number,
    edit = (text: string) => text,
  ) => {
    const cli = createDockerCli(t, { predict: true });
    cli.write('web.yml', edit(buildTemplate(await image(t, program), HEALTHZ, grace)));
    const { result, stderr } = await cli.json('deploy web.yml --runtime docker');
    return { result, stderr, cause: result.diagnosis.find(({ severity }) => severity === 'error') };
  };
  const checkEvery = (seconds: number) => (text: string) =>
    text.replace('IntervalSeconds: 5', `IntervalSeconds: ${seconds}`);

  test('a crash before the first scheduled check hangs on AWS', async (t) => {
    const program = serveWith('touch healthz; sleep 9; exit 3');
    const { result, stderr, cause } = await deploy(t, program, 0, checkEvery(30));
    assert.deepEqual([result.verdict, cause?.code], ['would-hang', 'CONTAINER-EXITED'], stderr);
  });

  test('a target is watched for 30 s, whatever its interval', async (t) => {
    const program = serveWith('touch healthz; sleep 600');
    const { result, stderr } = await deploy(t, program, 0, checkEvery(20));
    assert.equal(result.verdict, 'stable', stderr);
    assert.match(stderr, /for another \d+ s, because .* for 30 s .*--no-predict/);
    assert.doesNotMatch(stderr, /replacement/);
  });

  test('an idle 404 that ends within the grace period is stable', async (t) => {
    const { result, stderr } = await deploy(t, serveWith('sleep 16; touch healthz; sleep 600'), 60);
    assert.deepEqual([result.verdict, countFailures(stderr)], ['stable', 0], stderr);
  });

  test('a slow start is measured, and gives a grace period with a margin', async (t) => {
    const { stderr, cause } = await deploy(t, `sleep 17; ${SERVES}`, 14);
    assert.match(cause?.title ?? '', /responds only after [12]\d s/, stderr);
    assert.match(cause?.fix?.diff ?? '', /\+ +HealthCheckGracePeriodSeconds: (30|60)\b/);
  });

  test('an idle container that fails its check is judged without waiting for three tasks', async (t) => {
    const check = "HealthCheck: { Command: [CMD-SHELL, 'exit 1'], Interval: 5, Retries: 1 }";
    const addCheck = (text: string) => text.replace('StopTimeout: 2,', `$& ${check},`);
    const { result, stderr, cause } = await deploy(t, SERVES, 20, addCheck);
    assert.deepEqual([result.verdict, cause?.code], ['would-hang', 'CHECK-FAILS'], stderr);
    assert(countFailures(stderr) < 3, stderr);
  });

  /** Deploys in host network mode. The server ignores SIGTERM. */
  const deployInVirtualMachine = async (
    t: TestContext,
    port: number,
    group: string,
    before = '',
  ) => {
    const cli = createDockerCli(t, { launcher: await isolateDaemon(t) });
    const template = buildTemplate(
      await image(t, before + SERVES.replace('8080', `${port}`)),
      group,
    )
      .replace('TargetType: ip', 'TargetType: instance')
      .replace('awsvpc', 'host')
      .replaceAll('FARGATE', 'EC2')
      .replace(/ +NetworkConfiguration.*\n/, '')
      .replace(' }, { ContainerPort: 8081', ', HostPort: 8080')
      .replaceAll(': 8080', `: ${port}`);
    cli.write('web.yml', template);
    return { cli, ...(await cli.json('deploy web.yml --runtime docker')) };
  };

  test('a target in the host network of a virtual machine is checked', async (t) => {
    const { cli, result, stderr } = await deployInVirtualMachine(t, 18_081, HEALTHZ);
    assert.equal(result.verdict, 'stable', stderr);
    const label = `overcast-cfn.state-folder=${cli.folder}/.overcast-cfn`;
    assert.match(JSON.stringify(await listContainers(label)), /tunnel-exit-18081/);
    await cli.run('delete web');
    assert.deepEqual(await listContainers(label), []);
  });

  test('a closed port in the host network of a virtual machine fails, and no task blocks its replacement', async (t) => {
    // The port opens too late, so that a second task decides.
    const { result, stderr } = await deployInVirtualMachine(
      t,
      18_082,
      'Protocol: TCP',
      'sleep 16; ',
    );
    const cause = result.diagnosis.find(({ severity }) => severity === 'error');
    assert.deepEqual([result.verdict, cause?.code], ['would-hang', 'TARGET-UNHEALTHY'], stderr);
    assert(countFailures(stderr) > 1, stderr);
    assert.doesNotMatch(JSON.stringify(result) + stderr, /already (in use|allocated)/);
  });
});
