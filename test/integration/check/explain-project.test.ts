// @slow

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { explainEvidence } from '../../../src/features/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { ROOT } from '../../support/root.ts';
import { add, NO_POLICY, setContainer, writeService } from './logged-service.ts';
import { writeFiles } from './sample-project.ts';

const BREAKER = 'ECS Deployment Circuit Breaker was triggered';
const BROKEN = writeService(NO_POLICY);
const LIKELY = ['consistent TASK-NOT-ALLOWED'];
const toRow = (id: string, stack = '') =>
  `${stack && `${stack} | `}10:08:12 AM | CREATE_FAILED | AWS::ECS::Service | ${id}\n${BREAKER}`;
const listRanked = ({ diagnosis }: ResultDocument) =>
  diagnosis.flatMap(({ support, code }) => (support ? `${support} ${code}` : []));

function explain(t: TestContext, files: Record<string, string>, ...argv: string[]) {
  return overcastJson(['explain', ...argv], writeFiles(createTempDir(t), files)).result;
}

/** Without an input, the pipe stays open. */
async function runWithPipe(cwd: string, argv: string[], input?: string) {
  const child = spawn(process.execPath, [join(ROOT, 'bin/overcast-cfn.js'), 'explain', ...argv], {
    cwd,
  });
  if (input !== undefined) child.stdin.end(input);
  const [output, errors, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]);
  return `${code} ${output}${errors}`;
}

test('a file, a message, a pipe and the library give the same cause and fix', async (t) => {
  const cwd = writeFiles(createTempDir(t), { 'web.json': BROKEN, 'log.txt': BREAKER });
  const { result } = await explainEvidence({
    evidence: ['-'],
    standardInput: BREAKER,
    host: { cwd },
  });
  assert.deepEqual(listRanked(result), LIKELY);
  assert.deepEqual(result.diagnosis[0]?.fix, overcastJson(['check'], cwd).result.diagnosis[0]?.fix);
  for (const argv of [
    ['log.txt'],
    [BREAKER],
    ['web.json', '--evidence', 'log.txt'],
    [BREAKER, '--template', '.'],
  ])
    assert.deepEqual(overcastJson(['explain', ...argv], cwd).result.diagnosis, result.diagnosis);
  for (const argv of [[], ['-'], ['web.json']])
    assert.match(await runWithPipe(cwd, argv, BREAKER), /^0 .*\nFAILED .* likely cause found\n/s);
});

test('a local stack wins over a file and a pipe, and an idle pipe ends in the usual error', async (t) => {
  const cwd = writeFiles(createTempDir(t), { 'web.json': writeService(), web: BREAKER });
  assert.match(await runWithPipe(cwd, []), /^2 .*no stack to explain.*- for standard input/s);
  overcast(['deploy', 'web.json', '--runtime', 'simulation'], cwd);
  for (const argv of [[], ['web']]) assert.match(await runWithPipe(cwd, argv), /^0 .*\nSTABLE/s);
  const { code, stdout, stderr } = overcast(['delete', 'web.json'], cwd);
  assert.match(`${code} ${stdout}${stderr}`, /^2 .* delete web"/s);
  assert.match(overcast(['explain', 'good morning'], cwd).stdout, /has no known message/);
});

test('a fault counts for each service that has it, and for no other', (t) => {
  const { Service, Task, ExecutionRole } = JSON.parse(writeService()).Resources;
  const sound = JSON.parse(
    JSON.stringify({ Other: Service, Task, ExecutionRole }).replace(
      /"(Task|ExecutionRole)(?=["."])/g,
      '"Other$1',
    ),
  );
  const files = {
    'web.json': writeService(
      NO_POLICY,
      add('Resources', { ...sound, Later: { ...Service, DependsOn: 'Service' } }),
    ),
  };
  for (const id of ['Service', 'Later', 'Other']) {
    for (const message of [
      toRow(id),
      `The following resource(s) failed to create: [Cluster, ${id}].`,
      `Service arn:aws:ecs:us-east-1:111122223333:service/main/web-${id}-1EXZ05UWXUYP did not stabilize.`,
    ])
      assert.deepEqual(
        listRanked(explain(t, files, message)),
        id === 'Other' ? [] : LIKELY,
        message,
      );
  }
});

test('the fault of a nested stack explains only that stack', (t) => {
  const nest = (TemplateURL: string) => ({
    Type: 'AWS::CloudFormation::Stack',
    Properties: { TemplateURL },
  });
  const files = {
    'root.json': JSON.stringify({ Resources: { Api: nest('api.json'), Web: nest('web.json') } }),
    'api.json': BROKEN,
    'web.json': writeService(),
  };
  const outcomes = ['Api', 'Web'].map((id) =>
    listRanked(explain(t, files, `The following resource(s) failed to create: [${id}].`)),
  );
  assert.deepEqual(outcomes, [LIKELY, []]);
});

test('files that do not match are not used, and the result says why', (t) => {
  const named = {
    'web.json': BROKEN,
    'overcast-cfn.yml': 'stacks: { shop: { template: web.json } }',
  };
  const several = { 'web.json': BROKEN, 'api.json': writeService() };
  for (const [files, argv, reason] of [
    [named, [toRow('Worker')], /no AWS::ECS::Service named Worker/],
    [named, [toRow('Worker'), '--template', 'web.json'], /named Worker/],
    [named, [toRow('Service', 'billing')], /its stack is shop, not billing/],
    [
      named,
      ['(service billing) is unable to consistently start tasks successfully.'],
      /no service named billing/,
    ],
    [{}, [BREAKER], /no template/],
  ] as const) {
    const result = explain(t, files, ...argv);
    assert.deepEqual(listRanked(result), []);
    assert.match(result.investigation?.unusedReason ?? '', reason);
  }
  assert.deepEqual(listRanked(explain(t, several, BREAKER, '--stack-name', 'web')), LIKELY);
  const both = explain(t, several, BREAKER);
  assert.deepEqual([listRanked(both), both.investigation?.template], [LIKELY, 'web.json']);
  assert.match(both.investigation?.unusedReason ?? '', /2 stacks .* --stack-name/);
});

test('the name of the stack selects the parameters of its environment', (t) => {
  const files = {
    'web.json': writeService(
      add('Parameters', { Program: { Type: 'String' } }),
      setContainer({ EntryPoint: [{ Ref: 'Program' }] }),
    ),
    'overcast-cfn.yml': `environments:
  dev: { stacks: { web-dev: { template: web.json, parameters: { Program: serve } } } }
  prod: { stacks: { web-prod: { template: web.json, parameters: { Program: node server.js } } } }`,
  };
  const outcomes = ['web-dev', 'web-prod'].map((name) =>
    listRanked(explain(t, files, toRow('Service', name))),
  );
  assert.deepEqual(outcomes, [[], ['consistent PROGRAM-MISSING']]);
});

test('an assembly is matched by construct path, and its app never runs', (t) => {
  const cwd = writeFiles(createTempDir(t), {
    'cdk.json': JSON.stringify({ app: `node -e "fs.writeFileSync('ran', '')"` }),
  });
  const run = (...options: string[]) =>
    overcastJson(['explain', toRow('Api/Service/Service'), ...options], cwd).result;
  assert.match(run().investigation?.unusedReason ?? '', /cdk synth/);
  const Shop = {
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile: 'Shop.template.json' },
  };
  const { Service, ...others } = JSON.parse(BROKEN).Resources;
  writeFiles(cwd, {
    'cdk.out/manifest.json': JSON.stringify({ version: '36.0.0', artifacts: { Shop } }),
    'cdk.out/Shop.template.json': JSON.stringify({
      Resources: { ...others, ApiService199661B5: Service },
    }),
  });
  for (const options of [
    [],
    ['--template', 'cdk.out'],
    ['--template', 'cdk.out/Shop.template.json'],
  ])
    assert.deepEqual(listRanked(run(...options)), LIKELY);
  assert.equal(existsSync(join(cwd, 'ran')), false);
});

test('the deployed template is checked in place of a project that has changed since', (t) => {
  const event = {
    StackName: 'web',
    LogicalResourceId: 'Service',
    ResourceType: 'AWS::ECS::Service',
    ResourceStatus: 'CREATE_FAILED',
    ResourceStatusReason: BREAKER,
  };
  const saved = [{ StackEvents: [event] }, { TemplateBody: BROKEN }]
    .map((one) => JSON.stringify(one))
    .join('\n');
  for (const [local, file] of [
    [writeService(), 'deployed-template'],
    [BROKEN, 'web.json'],
  ] as const) {
    const result = explain(t, { 'web.json': local, 'saved.txt': saved }, 'saved.txt');
    assert.deepEqual([listRanked(result), result.diagnosis[0]?.where?.file], [LIKELY, file]);
  }
});

test('sound files leave the account open, and give one next command', (t) => {
  const files = { 'web.json': writeService() };
  const { investigation, diagnosis } = explain(t, files, BREAKER);
  const statuses = Object.fromEntries(
    investigation?.areas?.map(({ area, status }) => [area, status]) ?? [],
  );
  assert.deepEqual(
    [investigation?.cause, statuses['permissions'], statuses['health']],
    ['unknown', 'partial', 'unchecked'],
  );
  assert.equal(investigation?.next?.command, 'overcast-cfn check web.json --runtime docker');
  assert.ok(diagnosis.every(({ command }) => command === undefined));
  const events =
    '2026-03-04 10:05:11 UTC+0000\tService\tCREATE_IN_PROGRESS\t-\n2026-03-04 10:02:01 UTC+0000\tweb\tCREATE_IN_PROGRESS\tUser Initiated';
  for (const project of [files, {}]) {
    const waiting = explain(t, project, events);
    assert.equal(waiting.investigation?.next?.command, 'overcast-cfn explain web --from-aws');
    assert.doesNotMatch(waiting.assumptions.join(), /aws /);
  }
});

test('a project never changes the image that the text states', async (t) => {
  const images = fc.stringMatching(/^registry\.example\.com\/(web|[a-z]{3,8}):[a-f0-9]{7}$/);
  for (const image of await fc.sample(images, { seed: 1, numRuns: 4 })) {
    const text = `CannotPullContainerError: failed to resolve ref ${image}: not found`;
    const { title = '' } = explain(t, { 'web.json': writeService() }, text).diagnosis[0] ?? {};
    assert(title.includes(image), title);
  }
});

test('advice fits a mount target, and a server that listens on its host name', (t) => {
  const advise = (text: string) => JSON.stringify(explain(t, {}, text).diagnosis);
  const taken =
    'fsmt-0123abcd already exists in stack arn:aws:cloudformation:eu-west-1:111122223333:stack/web/1';
  assert.match(
    advise(`9:00:00 AM | CREATE_FAILED | AWS::EFS::MountTarget | Mount\n${taken}`),
    /zone/i,
  );
  const log = '- Local: http://ip-10-1-2-3.eu-west-1.compute.internal:3000';
  assert.match(advise(`Task failed container health checks\n${log}`), /0\.0\.0\.0/);
});
