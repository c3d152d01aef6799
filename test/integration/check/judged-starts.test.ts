// @slow
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { getExitCode } from '../../../src/cli/exit-codes.ts';
import type { CheckRequest } from '../../../src/deploy/requests/index.ts';
import { check } from '../../../src/features/index.ts';
import { renderCheck } from '../../../src/output/render/check/format.ts';
import { renderMarkdownReport, toBriefResult } from '../../../src/output/render/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir } from '../../support/command.ts';
import { setEnvironment } from '../../support/environment.ts';
import { createExpressTemplate } from '../../support/express.ts';
import { createSocketPath, toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';
import { errorResponse } from '../../unit/runtime/docker/fake-daemon.ts';
import { writeFiles } from './sample-project.ts';
import { createRepository } from './sample-repository.ts';

/** The ID of an image is the text of its `app.txt`. */
const BUILDER = `const { copyFileSync } = require('fs');
const { tag } = require('util').parseArgs({ strict: false }).values;
const [, failure] = /^unbuilt-\\d (.*)/.exec(require('fs').readFileSync('app.txt', 'utf8')) ?? [];
if (failure) {
  console.error('Step 2/3 : RUN install\\n' + failure + '\\nERROR: failed to solve: process "/bin/sh -c install" did not complete successfully: exit code: 1');
  process.exit(1);
}
copyFileSync('app.txt', require('path').join(__dirname, tag.split(':').pop()));
process.exit();
`;
const Image = '000000000000.dkr.ecr.us-east-1.amazonaws.com/api:latest';
const SECRET = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:key-AbCdEf';
const Secrets = [{ Name: 'API_KEY', ValueFrom: SECRET }];
const PASSWORD = 'correct-horse-battery';
const ERRORS: Record<string, string> = {
  crash: "KeyError: 'REDIS_HOST'",
  picky: 'Error: API_KEY is invalid',
  leaky: `Error: cannot use ${PASSWORD}`,
  module: "ModuleNotFoundError: No module named 'psycopg2'",
  agent: 'Error: cannot reach task-protection/v1',
  loopback: 'Error: listen EADDRNOTAVAIL: address not available ::1:80',
  heap: 'FATAL ERROR: JavaScript heap out of memory',
  disk: 'Error: no space left on device',
};
const REFUSALS: Record<string, string> = {
  limit: 'error setting rlimits for ready process: operation not permitted',
  engine: 'unable to apply cgroup configuration',
};

function createTemplate(container: object = {}, service: object = {}): string {
  const task = { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' };
  const api = { Image, HealthCheck: { Command: ['CMD', 'true'] }, ...container };
  const Resources = createServiceResources({ task, container: api, service });
  return JSON.stringify({ Resources }, null, 1);
}

async function checkChange(
  t: TestContext,
  base: Record<string, string>,
  change: Record<string, string>,
  options: CheckRequest = {},
) {
  const tools = writeFiles(createTempDir(t), { 'builder.cjs': BUILDER });
  const started = new Set<string>();
  const daemon = await startContainerDaemon(t, {
    reply({ path }, { containers, exit, setHealth }) {
      const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
      const { Image: image = '', Env = [] } = containers.get(name)?.body ?? {};
      const app = /^sha256:(.*)/.exec(image)?.[1];
      const crashes = Env.includes('MODE=crash') || (app === 'flaky' && !started.has(app));
      if (app) started.add(app);
      const error = ERRORS[crashes ? 'crash' : (app?.split('-')[0] ?? '')];
      if (app?.startsWith('refused'))
        return errorResponse(500, REFUSALS[app.split('-')[1] ?? ''] ?? '');
      const health = app?.startsWith('sick') ? 'unhealthy' : 'healthy';
      const act = () => (error ? exit(name, 1, error) : setHealth(name, health, 'checked'));
      if (app) setTimeout(() => containers.has(name) && act(), 10);
      const [, kind, id = ''] =
        /^\/images\/(overcast-cfn-build|sha256):(.+)\/json$/.exec(decodeURIComponent(path)) ?? [];
      if (kind === undefined) return undefined;
      const Id = `sha256:${kind === 'sha256' ? id : readFileSync(join(tools, id), 'utf8')}`;
      return { status: 200, body: JSON.stringify({ Id, Os: 'linux', Architecture: 'amd64' }) };
    },
  });
  const files = {
    'api.json': createTemplate(),
    'api/Dockerfile': 'FROM node:22\nCOPY app.txt .\nCMD ["node", "app.txt"]\n',
    'api/app.txt': 'sound-1',
  };
  const directory = createRepository(t, { ...files, ...base }, change);
  setEnvironment(t, {
    DOCKER_HOST: toDockerHost(daemon.socketPath),
    CDK_DOCKER: process.execPath,
    NODE_OPTIONS: `--require ${JSON.stringify(join(tools, 'builder.cjs'))}`,
  });
  const gate = { base: 'HEAD', runtime: 'docker', onlyNew: true, failOn: 'warning' } as const;
  const { result } = await check({ directory, startWatchMs: 0, ...gate, ...options });
  const text = renderCheck(result, { color: 0, verbose: false, width: undefined });
  const findings = result.diagnosis
    .filter(({ severity, introduced }) => introduced && severity !== 'note')
    .map(({ severity, code }) => `${severity} ${code}`);
  const startCount = daemon
    .listChanges()
    .filter((one) => /^POST (?!pause)\S+\/start$/.test(one)).length;
  return { result, text, findings, started: [...started], startCount };
}

function describeStack({ stacks: [stack] }: ResultDocument): string {
  return `${stack?.status} ${stack?.changes}`;
}

test('a sound change to the code starts only the new image', async (t) => {
  const { result, text, findings, started } = await checkChange(
    t,
    {},
    { 'api/app.txt': 'sound-2' },
  );
  assert.deepEqual([result.verdict, result.runtime.kind, findings], ['stable', 'docker', []], text);
  assert.deepEqual(started, ['sound-2']);
  assert.deepEqual(result.project?.services, [
    { stackName: 'api', logicalId: 'Service', affected: true, started: true, outcome: 'healthy' },
  ]);
  assert.equal(
    result.proof?.areas
      .find(({ area }) => area === 'container-start')
      ?.reasons.includes('no changes'),
    false,
  );
  assert.match(text, /1 of 1 service was affected and ran/);
});

test('a changed script of an image that started healthy is not listed as unchecked', async (t) => {
  const base = { 'api/Dockerfile': 'FROM node:22\nCOPY . .\nCMD ["sh", "start.sh"]\n' };
  const script = (word: string) => ({ 'api/start.sh': `#!/bin/sh\nexec serve ${word}\n` });
  const { result, text } = await checkChange(t, { ...base, ...script('a') }, script('b'));
  assert.deepEqual([result.verdict, result.project?.uncheckedChanges], ['stable', undefined], text);
});

test('a change that affects no service starts no container, and says so', async (t) => {
  const { result, text, started } = await checkChange(t, {}, { 'README.md': 'Hello' });
  assert.deepEqual([result.verdict, started], ['stable', []], text);
  assert.match(text, /no service was affected/);
});

test('a crash of new code is an error beside a placeholder secret, and updates no stack', async (t) => {
  const base = { 'api.json': createTemplate({ Secrets }) };
  const { result, text, findings } = await checkChange(t, base, { 'api/app.txt': 'crash' });
  assert.deepEqual([result.verdict, findings], ['would-hang', ['error CONTAINER-EXITED']], text);
  assert.equal(describeStack(result), 'CREATE_COMPLETE 0');
  assert.equal(result.project?.services?.[0]?.baseOutcome, 'healthy');
  assert.match(text, /api\/app\.txt:1[\s\S]*KeyError: 'REDIS_HOST'[\s\S]*1 new error/);
});

test('a task definition that crashes rolls the update back, with one finding', async (t) => {
  const service = {
    DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } },
  };
  const { result, text, findings } = await checkChange(
    t,
    { 'api.json': createTemplate({}, service) },
    { 'api.json': createTemplate({ Environment: [{ Name: 'MODE', Value: 'crash' }] }, service) },
  );
  assert.deepEqual([result.verdict, findings], ['failed', ['error CONTAINER-EXITED']], text);
  assert.equal(describeStack(result), 'UPDATE_ROLLBACK_COMPLETE 2');
});

const BREAKER = { DeploymentCircuitBreaker: { Enable: true, Rollback: true } };
const createAppRunnerTemplate = (RuntimeEnvironmentVariables: object[]) => {
  const SourceConfiguration = {
    AuthenticationConfiguration: { AccessRoleArn: 'arn:aws:iam::000000000000:role/access' },
    ImageRepository: {
      ImageIdentifier: Image,
      ImageRepositoryType: 'ECR',
      ImageConfiguration: { RuntimeEnvironmentVariables },
    },
  };
  const Web = { Type: 'AWS::AppRunner::Service', Properties: { SourceConfiguration } };
  return JSON.stringify({ Resources: { Web } });
};
const SERVICE_KINDS: readonly [string, string, (variables: object[]) => string][] = [
  ['a service', 'would-hang', (Environment) => createTemplate({ Environment })],
  [
    'a service with a circuit breaker',
    'failed',
    (Environment) => createTemplate({ Environment }, { DeploymentConfiguration: BREAKER }),
  ],
  [
    'an Express service',
    'failed',
    (Environment) =>
      JSON.stringify(createExpressTemplate({ PrimaryContainer: { Image, Environment } })),
  ],
  ['an App Runner service', 'reverted', createAppRunnerTemplate],
];

for (const [name, verdict, create] of SERVICE_KINDS)
  test(`a crash of ${name} has one verdict, whether the code or the template causes it`, async (t) => {
    const check = (change) => checkChange(t, { 'api.json': create([]) }, change);
    const template = await check({ 'api.json': create([{ Name: 'MODE', Value: 'crash' }]) });
    const code = await check({ 'api/app.txt': 'crash' });
    for (const { result, text } of [template, code])
      assert.deepEqual([result.verdict, result.failsLikeBase], [verdict, undefined], text);
    for (const output of [code.text, renderMarkdownReport(code.result)])
      for (const words of [/CloudFormation has nothing to update/, /Not updated/])
        assert.match(output, words);
    assert.doesNotMatch(template.text, /next task/);
  });

test('a new App Runner service that crashes fails, because it has no version to return to', async (t) => {
  const base = {
    'api.json': JSON.stringify({ Resources: { News: { Type: 'AWS::SNS::Topic' } } }),
    'overcast-cfn.yml': 'images: [{ image: api, dockerfile: api/Dockerfile }]',
  };
  for (const [app, verdict] of [
    ['crash', 'failed'],
    ['sound-2', 'stable'],
  ]) {
    const change = { 'api.json': createAppRunnerTemplate([]), 'api/app.txt': app };
    const { result, text, started } = await checkChange(t, base, change);
    assert.deepEqual([result.verdict, started], [verdict, [app]], text);
  }
});

test('the waiver of a start does not continue the entry that the user is to paste', async (t) => {
  const base = { 'api.json': JSON.stringify({ Resources: { News: { Type: 'AWS::SNS::Topic' } } }) };
  const change = { 'api.json': createAppRunnerTemplate([]), 'api/app.txt': 'crash' };
  const { text } = await checkChange(t, base, change);
  assert.match(text, /dockerfile: api\/Dockerfile }\n +To pass without checking it/);
});

test('a healthy start replaces what the Dockerfile suggests', async (t) => {
  const change = { 'api/Dockerfile': 'FROM node:22\nCOPY app.txt .\n' };
  const updated = { ...change, 'api.json': createTemplate({ Cpu: 128 }) };
  const inferred = await checkChange(t, {}, updated, { runtime: 'simulation' });
  assert.notDeepEqual(inferred.findings, []);
  for (const files of [change, updated]) {
    const { result, text, findings } = await checkChange(t, {}, files);
    assert.deepEqual([result.verdict, findings], ['stable', []], text);
    assert.doesNotMatch(text, /starts and keeps running|Changed but|the change to/);
  }
});

test('a failure that the base has too passes, and every format says that it was not checked', async (t) => {
  const base = { 'api.json': createTemplate({ Secrets }), 'api/app.txt': 'picky-1' };
  const { result, text } = await checkChange(t, base, { 'api/app.txt': 'picky-2' });
  assert.deepEqual([result.failsLikeBase, result.failedOnWarnings], [true, undefined], text);
  for (const output of [
    text,
    renderMarkdownReport(result),
    JSON.stringify(toBriefResult(result)),
  ]) {
    assert.match(output, /the start of api\/Service/);
    assert.match(output, /is invalid/);
  }
});

/** Checks a change from one version of `app.txt` to another. */
async function checkVersions(
  t: TestContext,
  base: string,
  change: string,
  container = {},
  others = {},
) {
  const files = { 'api.json': createTemplate(container), 'api/app.txt': base };
  const checked = await checkChange(t, { ...files, ...others }, { 'api/app.txt': change });
  const { needs } = checked.result.checklist?.find(({ kind }) => kind === 'start') ?? {};
  return { ...checked, needs, passes: getExitCode(checked.result) === 0 };
}

const WAIVER = { 'overcast-cfn.yml': 'waivers: { api/Service: It needs a license }' };

for (const [base, change, passes] of [
  ['picky', 'crash', true],
  ['agent', 'loopback', true],
  ['module', 'sick', true],
  ['sound', 'agent', false],
  ['picky', 'module', false],
  ['unbuilt-1 make', 'unbuilt-2 make', false],
  ['refused-engine-1', 'refused-engine-2', false],
] as const) {
  test(`a waiver ${passes ? 'passes' : 'does not pass'} a change from "${base}" to "${change}"`, async (t) => {
    const waived = await checkVersions(t, base, change, { Secrets }, WAIVER);
    assert.equal(waived.passes, passes, waived.text);
    assert.equal((await checkVersions(t, base, change, { Secrets })).passes, false);
  });
}

test('strict fails on a start that the base fails too, unless that start is waived', async (t) => {
  for (const [subject, code] of [
    ['api', 5],
    ['api/Service', 0],
  ] as const) {
    const base = {
      'api/app.txt': 'crash-1',
      'overcast-cfn.yml': `waivers: { ${subject}: It needs the VPN }`,
    };
    const { result, text } = await checkChange(
      t,
      base,
      { 'api/app.txt': 'crash-2' },
      { strict: true, onlyNew: true },
    );
    assert.deepEqual(
      result.checklist?.map(({ kind, status }) => `${kind} ${status}`),
      ['stack checked', 'start unchecked'],
    );
    assert.equal(getExitCode(result), code, text);
    assert.match(text, /^NOT CHECKED /m);
  }
});

for (const [obstacle, expected] of [
  ['agent', 'waiver'],
  ['loopback', 'waiver'],
  ['heap', 'waiver'],
  ['disk', 'acceptance'],
  ['refused-limit', 'acceptance'],
]) {
  test(`the local obstacle "${obstacle}" in both versions leaves the start to a ${expected}`, async (t) => {
    const { passes, needs, text } = await checkVersions(t, `${obstacle}-1`, `${obstacle}-2`);
    assert.deepEqual([passes, needs], [false, expected], text);
    assert.match(text, /Not checked +the start of api\/Service/);
    assert.equal(/waivers:/.test(text), expected === 'waiver', text);
  });
}

for (const [base, change] of [
  ['sound', 'agent'],
  ['agent', 'loopback'],
  ['agent', 'crash'],
  ['refused-engine-1', 'refused-engine-2'],
] as const) {
  test(`a change from "${base}" to "${change}" does not pass`, async (t) => {
    const { passes, text } = await checkVersions(t, base, change);
    assert(!passes, text);
  });
}

for (const base of ['sick', 'picky', 'agent']) {
  test(`a missing module is an error although the base is "${base}"`, async (t) => {
    const { findings, text } = await checkVersions(t, base, 'module', { Secrets });
    assert.deepEqual(findings, ['error CONTAINER-EXITED'], text);
    assert.doesNotMatch(text, /the base starts$|no base ran/m);
  });
}

for (const [line, isOwn] of [
  ['npm error code EAI_AGAIN', false],
  ['npm error code E503', false],
  ['ERROR: Could not find a version that satisfies the requirement a (from versions: none)', true],
  ['npm error code E401', true],
  ['make: *** No rule to make target', true],
] as const) {
  test(`two builds that fail with "${line}" ask for ${isOwn ? 'an image' : 'the network'}`, async (t) => {
    const checked = await checkVersions(t, `unbuilt-1 ${line}`, `unbuilt-2 ${line}`);
    assert.deepEqual(
      [checked.result.verdict, checked.passes],
      ['undetermined', false],
      checked.text,
    );
    assert.equal(/network access/.test(checked.text), !isOwn, checked.text);
  });
}

test('a failure on a secret that only the change has is undetermined, and names it', async (t) => {
  const change = { 'api.json': createTemplate({ Secrets }), 'api/app.txt': 'picky' };
  const { result, text } = await checkChange(t, {}, change);
  assert.deepEqual([result.verdict, result.failsLikeBase], ['undetermined', undefined], text);
  assert.match(text, /only the change needs .*API_KEY/);
  assert.match(describeStack(result), /^UPDATE_COMPLETE/);
});

test('a new service that crashes fails its creation', async (t) => {
  const stack = JSON.stringify({ Resources: { Cluster: createServiceResources().Cluster } });
  const config = `images: [{ image: '${Image}', dockerfile: api/Dockerfile }]\n`;
  const { result, text, findings, started } = await checkChange(
    t,
    { 'api.json': stack, 'overcast-cfn.yml': config },
    { 'api.json': createTemplate(), 'api/app.txt': 'crash' },
  );
  assert.deepEqual([result.verdict, findings], ['would-hang', ['error CONTAINER-EXITED']], text);
  assert.deepEqual(started, ['crash']);
});

test('a crash in a nested stack is reported for each environment, without its secret', async (t) => {
  const Parameters = { Stage: { Type: 'String' }, Password: { Type: 'String', NoEcho: true } };
  const Child = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.json' } };
  const stages = ['dev', 'prod'].map((Stage) => [
    `parameters/${Stage}.json`,
    JSON.stringify({ Parameters: { Stage, Password: PASSWORD } }),
  ]);
  const base = {
    ...Object.fromEntries(stages),
    'api.json': JSON.stringify({ Parameters, Resources: { Child } }),
    'child.json': createTemplate(),
  };
  const { result, text, findings } = await checkChange(t, base, { 'api/app.txt': 'leaky' });
  assert.equal(result.verdict, 'would-hang', text);
  assert.deepEqual(findings, ['error CONTAINER-EXITED', 'error CONTAINER-EXITED'], text);
  assert.deepEqual(
    result.project?.services
      ?.map((one) => `${one.environment} ${one.logicalId} ${one.outcome}`)
      .sort(),
    ['dev Child/Service failed', 'prod Child/Service failed'],
  );
  assert.match(text, /Error: cannot use/);
  assert.doesNotMatch(JSON.stringify(result), new RegExp(PASSWORD));
});

test('a start replaces the warning about a port that only the source changes', async (t) => {
  const HealthCheck = { Command: ['CMD-SHELL', 'curl -f http://localhost:3000/health'] };
  const write = (port: number) => ({
    'api/server.js': `app.get('/health', reply);\napp.listen(${port});\n`,
  });
  const base = {
    ...write(3000),
    'api.json': createTemplate({ HealthCheck, PortMappings: [{ ContainerPort: 3000 }] }),
    'api/Dockerfile': 'FROM node:22\nCOPY . .\nCMD ["node", "server.js"]\n',
  };
  const change = { ...write(4000), 'api/app.txt': 'crash' };
  const inferred = await checkChange(t, base, change, { runtime: 'simulation' });
  assert.deepEqual(inferred.findings, ['warning SOURCE-MISMATCH'], inferred.text);
  const { text, findings } = await checkChange(t, base, change);
  assert.deepEqual(findings, ['error CONTAINER-EXITED'], text);
});

test('an image that a parameter names is no outside dependency once it has run', async (t) => {
  const Parameters = { Build: { Type: 'String', Default: Image } };
  const template = { Parameters, ...JSON.parse(createTemplate({ Image: { Ref: 'Build' } })) };
  const base = { 'api.json': JSON.stringify(template) };
  const parameterOverrides = { Build: 'api-ci:abc123' };
  for (const runtime of ['simulation', 'docker'] as const) {
    const { result, text } = await checkChange(t, base, {}, { runtime, parameterOverrides });
    const isNoted = result.diagnosis.some(({ code }) => code === 'OUTSIDE-DEPENDENCY');
    assert.equal(isNoted, runtime === 'simulation', text);
  }
});

test('a crash that the next task does not repeat is a note', async (t) => {
  const change = { 'api/app.txt': 'flaky', 'api.json': createTemplate({ Cpu: 128 }) };
  const { result, text, findings } = await checkChange(t, {}, change);
  assert.deepEqual([result.verdict, findings], ['stable', []], text);
  const notes = result.diagnosis.filter(({ severity }) => severity === 'note');
  assert.match(JSON.stringify(notes), /REDIS_HOST/, text);
});

test('an edit that a test value replaces is named as not checked', async (t) => {
  const write = (MODE: string, LEVEL: string) => ({
    'api.json': createTemplate({
      Name: 'api',
      Environment: Object.entries({ MODE, LEVEL }).map(([Name, Value]) => ({ Name, Value })),
    }),
  });
  const config = { 'overcast-cfn.yml': 'containers: { api: { environment: { MODE: test } } }' };
  const base = { ...config, ...write('live', '1') };
  const hidden = await checkChange(t, base, write('crash', '1'));
  assert.deepEqual([hidden.result.verdict, hidden.findings], ['stable', []], hidden.text);
  assert.match(hidden.text, /the change\s+edits:\s+the\s+variable\s+MODE\s+of\s+api/);
  const other = await checkChange(t, base, write('live', '2'));
  assert(!other.result.checklist?.some(({ status }) => status === 'unchecked'), other.text);
});

test('without a Docker daemon, the result is that of a check without a base', async (t) => {
  setEnvironment(t, { DOCKER_HOST: toDockerHost(createSocketPath()) });
  const queue = JSON.stringify({ Resources: { Queue: { Type: 'AWS::SQS::Queue' } } });
  const summarize = ({ verdict, failsLikeBase, stacks, diagnosis }: ResultDocument) => ({
    verdict,
    failsLikeBase,
    failures: stacks.map(({ failure }) => failure?.code),
    codes: diagnosis.map(({ code }) => code),
  });
  for (const files of [{}, { 'queue.json': queue }]) {
    const directory = createRepository(t, { 'api.json': createTemplate(), ...files });
    const alone = summarize((await check({ directory, runtime: 'docker' })).result);
    assert.notEqual(alone.verdict, 'stable');
    assert.deepEqual([alone.failsLikeBase, alone.failures], [undefined, ['EngineUnavailable']]);
    for (const options of [{}, { onlyNew: true }]) {
      const { result } = await check({ directory, base: 'HEAD', runtime: 'docker', ...options });
      assert.deepEqual(summarize(result), alone);
    }
  }
});

test('an outside target group is named as not checked, and a renamed container counts as started', async (t) => {
  const toFiles = (Name: string, app: string) => {
    const TargetGroupArn = { 'Fn::ImportValue': 'shared-targets' };
    const LoadBalancers = [{ ContainerName: Name, ContainerPort: 80, TargetGroupArn }];
    const container = { Name, PortMappings: [{ ContainerPort: 80 }] };
    return { 'api.json': createTemplate(container, { LoadBalancers }), 'api/app.txt': app };
  };
  const [base, change] = [toFiles('api', 'sound-1'), toFiles('web', 'sound-2')];
  const { result, text } = await checkChange(t, base, change, { predict: false });
  assert.deepEqual([result.verdict, result.project?.uncheckedChanges], ['stable', undefined], text);
  assert.equal(result.proof?.areas.find(({ area }) => area === 'health')?.status, 'unchecked');
  assert.match(text, /Not checked .*stay healthy \(target group outside the template/);
});

for (const [Value, count] of [
  ['same', 1],
  [{ Ref: 'Stage' }, 2],
] as const) {
  test(`two environments whose tasks ${count === 1 ? 'are the same share a start' : 'differ have a start each'}`, async (t) => {
    const container = {
      Environment: [{ Name: 'STAGE', Value }],
      DockerLabels: { stage: { Ref: 'Stage' } },
    };
    const base = {
      'api.json': JSON.stringify({
        Parameters: { Stage: { Type: 'String' } },
        ...JSON.parse(createTemplate(container)),
      }),
      'overcast-cfn.yml': JSON.stringify({
        defaultEnvironment: 'dev',
        environments: Object.fromEntries(
          ['dev', 'prod'].map((Stage) => [
            Stage,
            { stacks: { [`api-${Stage}`]: { template: 'api.json', parameters: { Stage } } } },
          ]),
        ),
      }),
    };
    const { result, text, startCount } = await checkChange(t, base, { 'api/app.txt': 'sound-2' });
    assert.deepEqual(
      result.project?.services?.map(({ outcome }) => outcome),
      ['healthy', 'healthy'],
      text,
    );
    assert.equal(startCount, count, text);
  });
}

test('a service that ECS rejects in both versions still starts its task definition', async (t) => {
  const base = { 'api.json': createTemplate({}, { PlacementStrategies: [{ Type: 'random' }] }) };
  const { text, findings } = await checkChange(t, base, { 'api/app.txt': 'crash' });
  assert.deepEqual(findings, ['error CONTAINER-EXITED'], text);
});
