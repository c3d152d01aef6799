// A service in containers is judged with the services that it needs.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { getExitCode } from '../../src/cli/exit-codes.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { runStop } from '../../src/features/stacks/stop.ts';
import { createTempDir } from '../support/command.ts';
import { createVirtualEngine, type Run } from '../support/virtual-engine.ts';

const CHECK = 'HealthCheck: { Command: [CMD, check], Interval: 5, StartPeriod: 120 },';

function toService(
  name: string,
  { container = '', service = '', dependsOn = '', check = CHECK },
): string {
  return `
  ${name}Name: { Type: AWS::ServiceDiscovery::Service, Properties: { Name: ${name}, NamespaceId: !Ref Names, DnsConfig: { DnsRecords: [{ Type: A, TTL: 5 }] } } }
  ${name}Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: 256, Memory: 512,
      ContainerDefinitions: [{ Name: app, Image: ${name}, PortMappings: [{ ContainerPort: 80 }],
        ${check} ${container} }] }
  ${name}:
    Type: AWS::ECS::Service
    DependsOn: [${dependsOn}]
    Properties: { TaskDefinition: !Ref ${name}Task, LaunchType: FARGATE, ServiceRegistries: [{ RegistryArn: !GetAtt ${name}Name.Arn }],
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }, ${service} }`;
}

const calls = (name: string) => `Environment: [{ Name: URL, Value: 'http://${name}.shop.local/' }]`;

/** A container of `web` exits unless `api` is healthy at its start. */
function openProject(
  t: TestContext,
  services: { web: object; api?: object },
  api: Run = { healthyAfter: 60 },
  web: Run = {},
) {
  const { workspace, containers, clock } = createVirtualEngine((image) => {
    const isUp = containers.some(
      (one) => one.image === 'api' && !one.isRemoved && one.healthyAtMs <= clock.nowMs,
    );
    if (image === 'api') return api;
    return isUp ? web : { exitsAfter: 0.5 };
  });
  const target = join(createTempDir(t), 'shop.yml');
  const names =
    'Names: { Type: AWS::ServiceDiscovery::PrivateDnsNamespace, Properties: { Name: shop.local, Vpc: vpc-0aa1 } }';
  writeFileSync(
    target,
    `Resources:\n  ${names}${toService('api', services.api ?? {})}${toService('web', services.web)}`,
  );
  const deploy = async () => {
    const { result } = await runDeploy(workspace, { target, runtime: 'docker' });
    return { code: getExitCode(result), result };
  };
  const countStarts = () => containers.filter(({ image }) => image === 'web').length;
  return { deploy, countStarts, stop: () => runStop(workspace, {}) };
}

test('after stop, a service starts when the service that it depends on is healthy', async (t) => {
  const { deploy, stop, countStarts } = openProject(t, { web: { dependsOn: 'api' } });
  assert.equal((await deploy()).code, 0);
  await stop();
  assert.deepEqual([(await deploy()).code, countStarts()], [0, 2]);
});

test('the failures of a caller do not count while the service that it calls starts', async (t) => {
  const { deploy, stop, countStarts } = openProject(t, { web: { container: calls('api') } });
  assert.equal((await deploy()).code, 0);
  assert.ok(countStarts() > 3);
  await stop();
  assert.equal((await deploy()).code, 0);
});

for (const [what, ...project] of [
  ['does not call it', { web: {} }],
  ['also fails afterward', { web: { container: calls('api') } }, undefined, { exitsAfter: 0.5 }],
  ['calls a service that fails', { web: { container: calls('api') } }, { exitsAfter: 0.5 }],
  [
    'is called by it too',
    { web: { container: calls('api') }, api: { container: calls('web') } },
    { exitsAfter: 0.5 },
  ],
  [
    'has a circuit breaker',
    {
      web: {
        container: calls('api'),
        service:
          'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }',
      },
    },
  ],
] as const)
  test(`a service that fails beside one that starts is a failure if it ${what}`, async (t) => {
    const { code, result } = await openProject(t, ...project).deploy();
    assert.ok([1, 3].includes(code), `${code}`);
    assert.ok(result.diagnosis.some((one) => one.code === 'CONTAINER-EXITED'));
  });

for (const web of [{ dependsOn: 'api' }, { container: calls('api') }])
  test(`a service without health checks has 40 s for its start: ${Object.keys(web)}`, async (t) => {
    const run = async (healthyAfter: number) =>
      (await openProject(t, { web, api: { check: '' } }, { healthyAfter }).deploy()).code;
    assert.deepEqual([await run(25), await run(1_000)], [0, 3]);
  });
