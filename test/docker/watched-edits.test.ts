// Law: after any sequence of edits, a watched stack is what a plain deployment of the final files gives.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createChooser } from '../support/generated-project.ts';
import { ROOT } from '../support/root.ts';
import { listSeeds } from '../support/seeds.ts';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';

const APP = `const cdk = require('aws-cdk-lib');
const fs = require('node:fs');
const { aws_ec2: ec2, aws_ecs: ecs } = cdk;
fs.appendFileSync('runs.log', '.');
const stack = new cdk.Stack(new cdk.App(), 'Shop');
const vpc = new ec2.Vpc(stack, 'Network', { maxAzs: 1, subnetConfiguration: [{ name: 'public', subnetType: 'Public' }] });
const taskDefinition = new ecs.FargateTaskDefinition(stack, 'Task');
taskDefinition.addContainer('app', {
  image: ecs.ContainerImage.fromRegistry('registry.invalid/app:1'),
  portMappings: [{ containerPort: 8080 }],
  environment: { GREETING: require('./settings.json').greeting },
  healthCheck: { command: ['wget -qO- http://127.0.0.1:8080/'] },
});
new ecs.FargateService(stack, 'Web', { cluster: new ecs.Cluster(stack, 'Cluster', { vpc }), taskDefinition, assignPublicIp: true });
`;
const serve = (text: string) =>
  `trap exit TERM; echo serves ${text}; mkdir /www; printf "$GREETING ${text}" >/www/index.html; httpd -f -p 8080 -h /www & wait`;

async function createProject(t) {
  const cli = createDockerCli(t);
  for (const name of ['app', 'infra']) mkdirSync(join(cli.folder, name));
  cli.write(
    'app/Dockerfile',
    `FROM ${await image(t, 'true')}\nCOPY start.rb /\nCMD ["sh", "/start.rb"]\n`,
  );
  cli.write('app/start.rb', serve('v0'));
  cli.write('overcast-cfn.yml', 'images: [{ image: app, dockerfile: app/Dockerfile }]\n');
  return cli;
}

for (const seed of listSeeds(1))
  test(`a watched CDK app follows its edits, and runs only for those that it can read (SEED=${seed})`, async (t) => {
    const cli = await createProject(t);
    symlinkSync(join(ROOT, 'node_modules'), join(cli.folder, 'infra/node_modules'));
    cli.write('infra/cdk.json', '{ "app": "node app.js" }');
    cli.write('infra/app.js', APP);
    cli.write('infra/settings.json', '{ "greeting": "g0" }');
    const { child, waitFor, ended } = cli.begin('deploy infra --runtime docker --watch --in-place');
    t.after(() => child.kill('SIGKILL'));
    await waitFor(/Watching for changes/);
    const { one } = createChooser(seed);
    const kinds = [
      'code',
      ...[1, 2].map(() => one(['code', 'setting', 'crash'])),
      'setting',
      'code',
    ];
    let expected = ['g0', 'v0'];
    for (const [index, kind] of kinds.entries()) {
      const edit = index + 1;
      if (kind === 'setting') cli.write('infra/settings.json', `{ "greeting": "g${edit}" }`);
      else cli.write('app/start.rb', kind === 'crash' ? `missing-${edit}` : serve(`v${edit}`));
      expected = kind === 'setting' ? [`g${edit}`, expected[1]] : [expected[0], `v${edit}`];
      await waitFor(new RegExp(`deploying edit ${edit}\\n[^]*Watching for changes`));
    }
    child.kill('SIGINT');
    const { stderr } = await ended;
    const [, url] = /answers at (\S+)/.exec(stderr);
    assert.equal(await (await fetch(url)).text(), expected.join(' '));
    assert.match(stderr, /Serving edit 5\./);
    const runs = readFileSync(join(cli.folder, 'infra/runs.log'), 'utf8').length;
    assert.equal(runs, 1 + kinds.filter((kind) => kind === 'setting').length);
    const [stack] = (await cli.json('deploy infra --runtime docker')).result.stacks;
    assert.deepEqual([stack.changes, stack.forcedDeployments], [0, undefined]);
  });

test('without --in-place, an edit of a built image starts over', async (t) => {
  const cli = await createProject(t);
  cli.write('web.yml', buildTemplate('registry.invalid/app:1'));
  const { child, waitFor, ended } = cli.begin('deploy web.yml --runtime docker --watch');
  t.after(() => child.kill('SIGKILL'));
  await waitFor(/Watching for changes/);
  cli.write('app/start.rb', serve('v1'));
  await waitFor(/start.rb changed.*Watching for changes/s);
  child.kill('SIGINT');
  assert.equal((await ended).stdout.split('STABLE').length, 3);
});

test('a one-off task runs during the observation period, which then continues', async (t) => {
  const cli = createDockerCli(t, { predict: true });
  cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
  const { child, waitFor, ended } = cli.begin('deploy web.yml --runtime docker --watch --in-place');
  t.after(() => child.kill('SIGKILL'));
  await waitFor(/Observing its containers/);
  const task = await cli.run('run web --lock-timeout 8s -- echo migrated');
  assert.deepEqual([task.code, task.stdout.trim()], [0, 'migrated'], task.stderr);
  await waitFor(/Pausing the observation period.*Observing its containers.*Watching for changes/s);
  child.kill('SIGINT');
  assert.equal((await ended).stdout.match(/^STABLE/gm)?.length, 1);
});
