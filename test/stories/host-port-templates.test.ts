import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEcs } from '../../src/aws/ecs/index.ts';
import { assertDefined, type JsonObject, type ServiceArn } from '../../src/base/common/index.ts';
import { listServiceEvents } from '../../src/base/events/index.ts';
import { toEcsRequest } from '../../src/cloudformation/resources/index.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import { createEcsContext } from '../../src/runtime/world/index.ts';
import { simulate } from '../../src/testing/index.ts';
import { ROOT } from '../support/root.ts';
import { passTime } from '../support/story.ts';
import { createSession, deployText, ENV_KEY } from '../support/world.ts';

const read = (name: string) => readFileSync(join(ROOT, 'templates', name), 'utf8');

/**
 * Deploys the "before" sample, then updates its service to the task definition of the "after"
 * sample.
 */
async function rollOut(deploymentConfiguration: JsonObject) {
  const session = createSession();
  const { world } = session;
  await deployText(session, read('host-port-rollout-before.yml'));
  const ecs = createEcs(createEcsContext(world, ENV_KEY));
  const service = assertDefined(ecs.listServices()[0], 'the sample has a service');
  const { family } = assertDefined(ecs.listTaskDefinitions()[0], 'it runs a task definition');
  const after = ecs.registerTaskDefinition({ ...readUpdatedDefinition(), family });
  ecs.updateService({
    service,
    taskDefinition: after.arn,
    deploymentConfiguration,
    availabilityZoneRebalancing: 'DISABLED',
  });
  await passTime(world, 3_600_000);
  const { deployments } = assertDefined(ecs.describeService(service), 'the service is there');
  const states = deployments.map(({ status, rolloutState, runningCount }) => [
    status,
    rolloutState,
    runningCount,
  ]);
  return { states, messages: formatMessages(world.record, service) };
}

function readUpdatedDefinition(): JsonObject {
  const { body } = parseTemplate(read('host-port-rollout-after.yml'), 'after.yml');
  const resources = body['Resources'] as { [logicalId: string]: { Properties: JsonObject } };
  return toEcsRequest(
    assertDefined(resources['TaskDefinition'], 'the sample defines a task').Properties,
  );
}

function formatMessages(
  record: Parameters<typeof listServiceEvents>[0],
  service: ServiceArn,
): string {
  return listServiceEvents(record, service)
    .map(({ event }) => event.message)
    .join('\n');
}

test('5.29: the fixed host port samples cannot roll out on one instance with a minimum of 100% and a maximum of 200%', async () => {
  const { states, messages } = await rollOut({});
  assert.deepEqual(states, [
    ['PRIMARY', 'IN_PROGRESS', 0],
    ['ACTIVE', 'COMPLETED', 1],
  ]);
  assert.match(messages, /was unable to place a task\. Reason: .* port is already allocated\./);
});

test('10.22: the fixed host port samples roll out with a minimum of 0% and a maximum of 100%', async () => {
  const { states } = await rollOut({ maximumPercent: 100, minimumHealthyPercent: 0 });
  assert.deepEqual(states, [['PRIMARY', 'COMPLETED', 1]]);
});

test('a cluster with unknown instances has a host for each task of each service', async () => {
  const deploy = async (...counts: number[]) => {
    const container = { Name: 'web', Image: 'web:1', Memory: 64 };
    const PortMappings = [{ ContainerPort: 80, HostPort: 2000 }];
    const services = counts.map((DesiredCount, index) => [
      `Web${index}`,
      {
        Type: 'AWS::ECS::Service',
        Properties: { Cluster: 'shared', TaskDefinition: { Ref: 'Task' }, DesiredCount },
      },
    ]);
    const Task = {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: { ContainerDefinitions: [{ ...container, PortMappings }] },
    };
    return (await simulate({ Resources: { Task, ...Object.fromEntries(services) } })).verdict;
  };
  assert.equal(await deploy(3), 'stable');
  assert.equal(await deploy(3, 1), 'stable');
});

test('in an outside cluster, the advice for a fixed host port removes its warning', async () => {
  const open = (name: string, properties = {}) => {
    const { TaskDefinition, Service } = Object(parseTemplate(read(name), name).body['Resources']);
    const Properties = { ...Service.Properties, Cluster: 'edge', ...properties };
    return { Resources: { TaskDefinition, Service: { Type: Service.Type, Properties } } };
  };
  const findWarning = async (properties = {}) => {
    const base = open('host-port-rollout-before.yml');
    const result = await simulate(open('host-port-rollout-after.yml', properties), { base });
    assert.equal(result.verdict, 'stable');
    return result.diagnosis.find(({ code }) => code === 'PORT-TAKEN');
  };
  assert.match(
    (await findWarning())?.hint ?? '',
    /MinimumHealthyPercent 0, MaximumPercent 100, AvailabilityZoneRebalancing DISABLED/,
  );
  const DeploymentConfiguration = { MinimumHealthyPercent: 0, MaximumPercent: 100 };
  assert.equal(
    await findWarning({ DeploymentConfiguration, AvailabilityZoneRebalancing: 'DISABLED' }),
    undefined,
  );
});
