// Law: deployments in containers end as the same commands do in the simulation, which follows AWS.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { getExitCode } from '../../src/cli/exit-codes.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createResources, resource, splitIntoStacks } from '../support/attached-project.ts';
import { createTempDir } from '../support/command.ts';
import { createVirtualEngine } from '../support/virtual-engine.ts';

function build({ hasRoute = true, isPublic = true, version = 1 }, places = {}) {
  const { Egress, Ingress, Rule, Listener, Balancer, Targets, ...all } = createResources();
  const { LoadBalancers, HealthCheckGracePeriodSeconds, ...service } = all.Service.Properties;
  service.NetworkConfiguration.AwsvpcConfiguration.AssignPublicIp = isPublic
    ? 'ENABLED'
    : 'DISABLED';
  all.Task.Properties.ContainerDefinitions[0].Environment = [
    { Name: 'VERSION', Value: `${version}` },
  ];
  const resources = {
    ...all,
    Name: resource('SSM::Parameter', { Type: 'String', Value: { Ref: 'Cluster' } }),
    ...(hasRoute && { Egress }),
    Service: resource('ECS::Service', service),
  };
  return splitIntoStacks(resources, places);
}

async function assertAsSimulated(t: TestContext, steps: readonly (readonly [string, object])[]) {
  const runs = { docker: createVirtualEngine(() => ({})).workspace, simulation: createWorkspace() };
  const directory = createTempDir(t);
  const answers = { docker: [], simulation: [] };
  for (const [name, files] of steps)
    for (const [runtime, workspace] of Object.entries(runs)) {
      const target = join(writeFiles(directory, files), `${name}.json`);
      const { result } = await runDeploy(workspace, {
        target,
        runtime,
        capabilities: ['CAPABILITY_IAM'],
      });
      const isNamed = result.diagnosis.some(({ code }) => code === 'TASK-CANNOT-REACH');
      answers[runtime].push(`${getExitCode(result)} ${isNamed}`);
    }
  assert.deepEqual(answers.docker, answers.simulation);
  return answers.docker;
}

const IN_ONE = { Task: 'platform', Service: 'platform' };

test('AWS keeps a version that it could no longer create', async (t) => {
  const lost = { hasRoute: false };
  const edits = [{}, lost, { ...lost, version: 2 }, lost, { version: 2 }];
  const answers = await assertAsSimulated(
    t,
    edits.map((edit) => ['platform', build(edit, IN_ONE)]),
  );
  assert.deepEqual(answers, ['0 false', '0 true', '1 true', '0 true', '0 false']);
});

test('a stack cannot import from one that AWS would not have created', async (t) => {
  const split = (edit) => build(edit, { ...IN_ONE, Name: 'files' });
  const [broken, sound] = [split({ isPublic: false }), split({})];
  const answers = await assertAsSimulated(t, [
    ['platform', broken],
    ['files', broken],
    ['files', broken],
    ['platform', sound],
    ['files', sound],
  ]);
  assert.deepEqual(
    answers.map((one) => one[0]),
    ['1', '1', '1', '0', '0'],
  );
});

test('an update warns about the services of other stacks', async (t) => {
  const [sound, lost] = [build({}), build({ hasRoute: false })];
  const answers = await assertAsSimulated(t, [
    ['platform', sound],
    ['web', sound],
    ['platform', lost],
  ]);
  assert.equal(answers.at(-1), '0 true');
});

test('a repeat keeps the error of a nested stack', async (t) => {
  const App = resource('CloudFormation::Stack', { TemplateURL: 'platform.json' });
  const files = {
    ...build({ isPublic: false }, IN_ONE),
    'root.json': JSON.stringify({ Resources: { App } }),
  };
  assert.deepEqual(
    await assertAsSimulated(t, [
      ['root', files],
      ['root', files],
    ]),
    ['1 true', '1 true'],
  );
});
