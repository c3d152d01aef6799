import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ECR } from '@aws-sdk/client-ecr';
import { handOffApplication } from './application.ts';
import { SECOND_SERVICE_NAME, SERVICE_NAME } from './copilot-account.ts';
import { callRds } from './database.ts';
import { readStatus } from './emergency.ts';
import { carryOver, deployHotfix } from './hotfix.ts';
import {
  adopt,
  describeAppRunner,
  describeEcs,
  generateRebuild,
  listHostRecords,
  takeDnsBatches,
} from './runbooks.ts';
import { HOST, openSession, type Session } from './workstation.ts';

const WEIGHTED = {
  cutover: 'weighted',
  ingress_sources: ['0.0.0.0/0'],
  background_work: {
    switch: { variable: 'RUN_JOBS', off: '0', on: '1', stops_migrations: true },
    idle_check: 'true',
  },
};

async function deleteAppRunner(session: Session): Promise<void> {
  const { client, ServiceArn } = await describeAppRunner(session);
  await client.deleteService({ ServiceArn });
  const isListed = async () =>
    (await client.listServices()).ServiceSummaryList?.some(
      (one) => one.ServiceArn === ServiceArn && one.Status !== 'DELETED',
    );
  while (await isListed()) await sleep(100);
}

/** Runs what `status` prints until it names no step or `stop`, and returns the IDs of the steps. */
async function followStatus(session: Session, stop: string | null = null): Promise<string[]> {
  const steps: string[] = [];
  for (;;) {
    const { next, nextCommand, emergencyCommand, rollback, keys } = await readStatus(session);
    assert.deepEqual([emergencyCommand, rollback], [null, null]);
    if (next === null || next === stop) {
      assert.deepEqual(keys, []);
      return steps;
    }
    assert.ok(!steps.includes(next), `status names ${next} again`);
    steps.push(next);
    await session.run(nextCommand);
  }
}

async function endMigration(session: Session): Promise<void> {
  await deleteAppRunner(session);
  takeDnsBatches(session);
  assert.deepEqual(await followStatus(session), ['remove-app-runner', 'confirm-end']);
  await session.run('tofu fmt -check -recursive -diff\n. adopt/runbook.sh\nverify_handoff');
  assert.equal((await describeEcs(session)).service.runningCount, 1);
}

describe('a migration ends after the operator deletes App Runner', { concurrency: true }, () => {
  it('a weighted migration keeps its images, its data and the record of ECS', async (t) => {
    const session = await openSession(t, { alias: HOST, hasDatabase: true, isRetained: true });
    const listImages = async () =>
      (await new ECR(session.moto).listImages({ repositoryName: 'shop/api' })).imageIds;
    const images = await listImages();
    await adopt(session);
    const runThrough = await generateRebuild(session, WEIGHTED);
    await runThrough('hand-over');
    const early = await session.attempt('overcast-cfn migrate generate --stage end');
    assert.match(early.stdout, /app_runner_exists/);
    await session.run(`printf '\\n# A note.\\n' >>adopt/infra/service-api.tf`);

    await endMigration(session);
    assert.deepEqual(takeDnsBatches(session), ['DELETE']);
    assert.deepEqual(await listHostRecords(session), ['CNAME 100 elb']);
    assert.match(session.read('adopt/infra/service-api.tf'), /# A note/);
    assert.doesNotMatch(
      await session.run('tofu -chdir=adopt/infra state list'),
      /apprunner_service|custom_domain|weighted_apprunner/,
    );

    await handOffApplication(session);
    assert.deepEqual(await listImages(), images);
    await callRds(session.moto, 'DescribeDBClusters', { DBClusterIdentifier: 'orders' });
  });

  it('a deletion in mid-cutover leaves traffic, work and an earlier hotfix on ECS', async (t) => {
    const session = await openSession(t, { alias: HOST, isRetained: true });
    await adopt(session);
    const runThrough = await generateRebuild(session, WEIGHTED);
    await runThrough('cutover-1');
    const image = await deployHotfix(session);
    await carryOver(session, 'cutover-2');
    await runThrough('cutover-2');

    await deleteAppRunner(session);
    const { client, cluster, service } = await describeEcs(session);
    const steps = await followStatus(session, 'remove-app-runner');
    assert.deepEqual(steps, ['move-traffic', 'worker-on', 'hand-over']);
    assert.deepEqual(await listHostRecords(session), ['CNAME 0 awsapprunner', 'CNAME 100 elb']);

    // A pipeline deploys the revision that has background work off.
    const { taskDefinition } = service;
    await client.updateService({ cluster, service: SERVICE_NAME, taskDefinition });
    const ending = await followStatus(session);
    assert.deepEqual(ending, ['deploy-work', 'remove-app-runner', 'confirm-end']);
    assert.deepEqual(await listHostRecords(session), ['CNAME 100 elb']);
    const { definition, variables } = await describeEcs(session);
    assert.deepEqual(
      [definition.containerDefinitions?.[0]?.image, variables['DB_HOST'], variables['RUN_JOBS']],
      [image, 'db.internal', '1'],
    );
    await session.run('tofu fmt -check -recursive -diff');
  });

  it('after the end of a new host, another service can be rebuilt', async (t) => {
    const session = await openSession(t, { hasOtherWorkloads: true, isRetained: true });
    await adopt(session);
    const decisions = { ingress_sources: ['0.0.0.0/0'], background_work: 'none' };
    await (await generateRebuild(session, { ...decisions, new_host: HOST }))('hand-over');

    await endMigration(session);
    assert.deepEqual(takeDnsBatches(session), []);
    assert.deepEqual(await listHostRecords(session), ['A - elb']);
    const runThrough = await generateRebuild(
      session,
      { ...decisions, new_host: 'web.example.com' },
      { service: SECOND_SERVICE_NAME, out: 'rebuild-web' },
    );
    await runThrough('prepare');
  });
});
