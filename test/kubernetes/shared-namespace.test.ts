import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { it } from 'node:test';
import { buildTemplate, KEEP_RUNNING } from '../docker/docker-cli.ts';
import { createKubernetesCli, REGISTRY } from './support.ts';

const BREAKER =
  'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }';

it('manages a stack in a shared namespace with only the Role', { timeout: 400_000 }, async (t) => {
  const cli = await createKubernetesCli(t);
  const { namespace, kubectl, objects, pods } = cli;
  await kubectl('create secret generic foreign');
  await kubectl(
    'run foreign --image busybox:1 --labels overcast-cfn.state-id=other --overrides {"spec":{"schedulerName":"none"}}',
  );
  const describeForeign = () => kubectl('get pod/foreign secret/foreign --output json');
  const [foreign, before] = await Promise.all([describeForeign(), objects()]);
  const marker = randomUUID();
  const command = JSON.stringify(['/bin/sh', '-c', `echo ${marker}; ${KEEP_RUNNING}`]);
  cli.write('Dockerfile', `FROM ${REGISTRY}/library/busybox:1\nCMD ${command}\n`);
  const deploy = 'deploy web.yml --build web:1=. --runtime kubernetes';

  const privileged = buildTemplate('web:1', { container: 'Privileged: true' });
  cli.write('web.yml', privileged.replaceAll('FARGATE', 'EC2'));
  const refused = await cli.run(deploy);
  assert.equal(refused.code, 2);
  assert.match(refused.stdout + refused.stderr, /--allow-privileged/);
  assert.deepEqual(await objects(), before);

  cli.write('web.yml', buildTemplate('web:1', { more: BREAKER }));
  const created = await cli.json(`${deploy} --registry ${REGISTRY}/${namespace}`);
  assert.equal(created.result.verdict, 'stable', created.stdout);
  assert.equal(created.result.runtime.cluster?.namespace, namespace);
  const repository = `${REGISTRY}/${namespace}/overcast-cfn-build`;
  const findTasks = async () =>
    (await pods()).filter(({ spec }) =>
      spec?.containers.some(({ image }) => image?.startsWith(`${repository}@sha256:`)),
    );
  const [task, ...others] = await findTasks();
  assert.ok(task !== undefined && others.length === 0);

  const [logs, secrets] = await Promise.all([
    cli.run('logs web'),
    cli.run('exec web --no-tty -- busybox ls /var/run/secrets/kubernetes.io'),
  ]);
  assert.match(logs.stdout, new RegExp(marker));
  assert.equal(secrets.code, 1);
  assert.match(secrets.stderr, /No such file or directory/);

  // The runtime, the namespace and the registry are stored.
  const container = `Command: [sh, -c, 'echo broken; exit 3'], HealthCheck: { Command: [CMD, 'false'] }`;
  cli.write('web.yml', buildTemplate('web:1', { container, more: BREAKER }));
  const updated = await cli.run('deploy web.yml --build web:1=.');
  assert.equal(updated.code, 1, updated.stdout);
  assert.match(updated.stdout, /UPDATE_ROLLBACK_COMPLETE/);
  assert.match(updated.stdout, /broken/);
  assert.match(updated.stderr, /Built web:1/);
  assert.doesNotMatch(updated.stderr, /Pushing/);
  assert.deepEqual(
    (await findTasks()).map(({ metadata }) => metadata?.uid),
    [task.metadata?.uid],
  );

  assert.equal((await cli.run('delete web')).code, 0);
  assert.deepEqual(await objects(), before);
  assert.equal(await describeForeign(), foreign);
});
