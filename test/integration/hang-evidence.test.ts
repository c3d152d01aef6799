// @slow
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { MINUTE_MS } from '../../src/base/common/index.ts';
import { type DeployRequest, deploy } from '../../src/index.ts';
import { REPORTS, renderResult } from '../../src/output/render/index.ts';
import { createTempDir } from '../support/command.ts';

/** Returns a function that deploys an image to one stack. The image `sick` never gets healthy. */
function createProject(t: TestContext, configuration = '{}') {
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.yml'), join(folder, 'scenario.yml')];
  writeFileSync(scenario, 'images: { sick: { healthcheck: fail } }');
  return async (image: string, options: Partial<DeployRequest> = {}) => {
    writeFileSync(
      target,
      `Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - { Name: app, Image: ${image}, Memory: 200, HealthCheck: { Command: [CMD, check] } }
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, DesiredCount: 1, DeploymentConfiguration: ${configuration} }`,
    );
    const stateDir = join(folder, 'state');
    const { result } = await deploy({
      target,
      scenario,
      stateDir,
      runtime: 'simulation',
      ...options,
    });
    const [service] = result.stacks[0]?.services ?? [];
    assert(service !== undefined);
    const render = (verbose: boolean) => renderResult(result, { color: 0, verbose });
    return { service, text: render(false), verbose: render(true), html: REPORTS.html(result) };
  };
}

function listTaskTones(html: string): string[] {
  const lanes = html.split('\n').filter((line) => /title="(task \w+|app)"/.test(line));
  return lanes.flatMap((lane) =>
    [...lane.matchAll(/class="bar (\w+)"/g)].map(([, tone = '']) => tone),
  );
}

test('a hang says what repeats, and marks the time that was skipped', async (t) => {
  const { service, text, verbose, html } = await createProject(t)('sick');
  assert.equal(service.skippedRetries?.length, 1);
  assert.equal(service.skippedRetries?.[0]?.to, service.at);
  for (const output of [text, html])
    assert.match(output, /0 of 1 healthy; 3 tasks failed in \d min.*, and this repeats until the/);
  assert.match(verbose, /The counts omit 2 h \d+ min of retries/);
  assert.match(html, /class="key skipped"/);
  assert.match(html, /title="further retries".*class="bar skipped"/);
  assert(listTaskTones(html).includes('bad'));
  assert(!listTaskTones(html).includes('good'));
});

test('an update that hangs counts only the new tasks as healthy', async (t) => {
  const deployImage = createProject(t);
  await deployImage('well');
  assert.match((await deployImage('sick')).text, /0 of 1 new tasks healthy; 3 tasks failed/);
});

for (const limit of [{ stabilizeTimeoutMs: 60 * MINUTE_MS }, { timeoutInMinutes: 60 }]) {
  test(`every retry is counted without fail-fast and with ${Object.keys(limit)}`, async (t) => {
    const { service, html } = await createProject(t)('sick', { failFast: false, ...limit });
    assert.equal(service.skippedRetries, undefined);
    assert(Math.max(...service.tasks.map(({ alike }) => alike)) > 20);
    assert(!listTaskTones(html).includes('good'));
  });
}

test('a blocked update does not list the events of its rollback', async (t) => {
  const deployImage = createProject(t, '{ MaximumPercent: 150, MinimumHealthyPercent: 100 }');
  await deployImage('well');
  const { service, text, verbose } = await deployImage('next');
  assert.equal(service.deployments[0]?.rolloutState, 'IN_PROGRESS');
  assert.doesNotMatch(text, /has reached a steady state/);
  assert.match(verbose, /After CloudFormation stopped waiting:[\s\S]*has reached a steady state/);
});
