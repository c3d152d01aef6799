// Runs the CDK workflows of the CI guide with the real CDK CLI.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { parse } from 'yaml';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { ACTION, type Values } from '../ci/action-runner.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { ROOT } from '../support/root.ts';
import { startTestServer } from '../support/serve.ts';
import { findCodeBlocks, readPage, splitSections } from '../unit/docs/pages.ts';
import { createClients } from './support.ts';

interface Workflow {
  readonly env?: Values;
  readonly steps: readonly { run?: string; uses?: string; with?: Record<string, unknown> }[];
}

const [ACCOUNT, REGION] = ['111122223333', 'eu-west-1'];

/** It has a lookup, a stage and no service. Line 7 creates the task definition. */
const createApp = (memory: number) => `const cdk = require(process.env.CDK_LIBRARY);
const env = { account: process.env.CDK_DEFAULT_ACCOUNT, region: process.env.CDK_DEFAULT_REGION };
const app = new cdk.App();
const network = new cdk.Stack(app, 'Network', { env });
new cdk.aws_ec2.SecurityGroup(network, 'Group', { vpc: cdk.aws_ec2.Vpc.fromLookup(network, 'Vpc', { isDefault: true }) });
const jobs = new cdk.Stack(new cdk.Stage(app, 'Prod', { env }), 'Jobs');
new cdk.aws_ecs.CfnTaskDefinition(jobs, 'Task', {
  requiresCompatibilities: ['FARGATE'], networkMode: 'awsvpc', cpu: '256', memory: '${memory}',
  containerDefinitions: [{ name: 'report', image: 'busybox:1.36' }],
});`;

/** The packages are those of this repository and the PATH, so nothing is installed. */
const PROGRAMS = {
  npm: '#!/bin/sh\ntest "$*" = ci',
  npx: '#!/bin/sh\nexec "$@"',
  'overcast-cfn': `#!/bin/sh\nexec node '${join(ROOT, 'bin/overcast-cfn.js')}' "$@"`,
};

function readWorkflow(section: string): Workflow {
  const page = readPage(
    `docs/guides/${section === 'With credentials' ? 'ci-with-docker-and-aws' : 'ci'}.md`,
  );
  const [block] = findCodeBlocks({ ...page, text: splitSections(page, 3).get(section) ?? '' });
  return parse(block?.body ?? '').jobs.check;
}

async function runScript(script: string, cwd: string, env: NodeJS.ProcessEnv) {
  const child = spawn('bash', ['-ec', `exec 2>&1\n${script}`], {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const [log, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  return { code, log };
}

/** Runs the scripts and the last step of the action. The caller stands in for the other actions. */
async function runWorkflow({ env: own, steps }: Workflow, cwd: string, given: NodeJS.ProcessEnv) {
  const env = { ...given, ...own };
  for (const script of steps.flatMap(({ run }) => run ?? [])) {
    const { code, log } = await runScript(script, cwd, env);
    assert.equal(code, 0, log);
  }
  const inputs = steps.find(({ uses }) => uses === 'OWNER/overcast-cfn@REF')?.with ?? {};
  const step = ACTION.runs.steps.at(-1);
  assert(step && 'run' in step);
  const variables = Object.entries(step.env ?? {}).map(([key, expression]) => {
    const name = /inputs\.(\S+)/.exec(expression)?.[1] ?? '';
    return [key, String(inputs[name] ?? ACTION.inputs[name]?.default ?? '')];
  });
  const { code, log } = await runScript(step.run, cwd, {
    ...env,
    ...Object.fromEntries(variables),
  });
  const outputs = readFileSync(String(given['GITHUB_OUTPUT']), 'utf8');
  const file = [...outputs.matchAll(/^result=(.+)/gm)].at(-1)?.[1];
  assert(file, log);
  const result: ResultDocument = JSON.parse(readFileSync(file, 'utf8'));
  return { code, log, result };
}

test('the CDK workflows pass a sound app with credentials, and stop a fault without them', async (t) => {
  const server = await startTestServer(undefined, { account: ACCOUNT, region: REGION });
  t.after(() => server.close());
  const { home, env: keys, close } = createClients(server.url, REGION);
  t.after(close);
  writeFiles(join(home, 'bin'), PROGRAMS);
  const cwd = writeFiles(join(home, 'project'), {
    '.gitignore': 'cdk.out',
    'cdk.json': JSON.stringify({ app: 'node app.cjs', notices: false }),
    'app.cjs': createApp(512),
  });
  const env = {
    ...keys,
    PATH: [join(home, 'bin'), keys['PATH']].join(delimiter),
    CDK_LIBRARY: createRequire(import.meta.url).resolve('aws-cdk-lib'),
    GITHUB_ACTION_PATH: ROOT,
    GITHUB_WORKSPACE: cwd,
    GITHUB_OUTPUT: join(home, 'output'),
    GITHUB_STEP_SUMMARY: join(home, 'summary'),
    RUNNER_TEMP: home,
  };
  const prepare = async (script: string) => {
    const { code, log } = await runScript(script, cwd, env);
    assert.equal(code, 0, log);
  };
  await prepare(`chmod +x ../bin/*; git init --quiet
    (cd .. && cdk bootstrap --no-notices aws://${ACCOUNT}/${REGION})`);

  const sound = await runWorkflow(readWorkflow('With credentials'), cwd, env);
  assert.equal(sound.code, 0, sound.log);
  assert.deepEqual(sound.result.stacks.map(({ stackName }) => stackName).sort(), [
    'Network',
    'Prod-Jobs',
  ]);

  // The first commit includes the cdk.context.json that the lookup wrote.
  const commit =
    'git add . && git -c user.name=Test -c user.email=test@example.com commit -qm Edit';
  await prepare(commit);
  writeFiles(cwd, { 'app.cjs': createApp(300) });
  await prepare(commit);
  const anonymous = Object.fromEntries(
    Object.entries(env).filter(([name]) => !/^AWS_.*(KEY|KEY_ID|REGION)$/.test(name)),
  );
  const broken = await runWorkflow(readWorkflow('Without credentials'), cwd, anonymous);
  assert.equal(broken.code, 1, broken.log);
  assert.match(broken.log, /^::error file=app\.cjs,line=7,.*ECS-TASK-SIZE/m);
  assert.equal(
    broken.result.diagnosis.find(({ severity }) => severity === 'error')?.introduced,
    true,
  );
});
