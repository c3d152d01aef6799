import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deploy, diff, validate } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';

const NODE = 'FROM node:22-alpine\nEXPOSE 3000\nCMD ["node", "server.js"]';
const CURL = "HealthCheck: { Command: [CMD-SHELL, 'curl -f http://localhost:3000/'] }";

function prepare(t: TestContext, dockerfile: string, container = '', more = '') {
  const folder = createTempDir(t);
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const target = write(
    'web.yml',
    `
Resources:
  Group: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { Port: 80, Protocol: HTTP, TargetType: ip, VpcId: vpc-1 } }
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/app/a/1
      Port: 80
      Protocol: HTTP
      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: 256
      Memory: 512
      ContainerDefinitions:
        - Name: app
          Image: registry.example.com/web:1
          PortMappings: [{ ContainerPort: 3000 }]
          ${container}
        ${more}
  Web:
    Type: AWS::ECS::Service
    DependsOn: Listener
    Properties:
      Cluster: shared
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0123456789abcdef0] } }
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }
      LoadBalancers: [{ ContainerName: app, ContainerPort: 3000, TargetGroupArn: !Ref Group }]
`,
  );
  const dockerfiles = { web: write('Dockerfile', dockerfile) };
  const request = {
    target,
    dockerfiles,
    stateDir: join(folder, 'state'),
    runtime: 'simulation',
  } as const;
  return { request, write };
}

const JOB = '- { Name: job, Image: tools, Command: [flyway, migrate]';
const CASES: readonly [
  what: string,
  files: [string, string?, string?],
  found: string[],
  fix?: string,
][] = [
  ['a sound image', [NODE], []],
  ['a missing curl', [NODE, CURL], ['error CHECK-FAILS'], 'Run the health check with wget'],
  [
    'an unsplit command',
    [NODE, 'Command: [node server.js]'],
    ['error CONTAINER-EXITED'],
    'Split Command into one item per argument',
  ],
  ['no command', ['FROM scratch'], ['error CONTAINER-REFUSED']],
  ['no script', ['FROM python:3.12'], ['error ESSENTIAL-ENDED']],
  [
    'a stock server on another port',
    ['FROM nginx'],
    ['error TARGET-UNHEALTHY'],
    'Set ContainerPort to 80',
  ],
  [
    'a loopback address',
    ['FROM php', "Command: [php, -S, 'localhost:3000']"],
    ['error TARGET-UNHEALTHY'],
    'Listen on 0.0.0.0',
  ],
  [
    'another PORT',
    [NODE, 'Environment: [{ Name: PORT, Value: 80 }]'],
    ['warning PORT-NOT-EXPOSED'],
  ],
  ['an essential job', [NODE, '', `${JOB} }`], ['warning IMAGE-ENDS']],
  ['a job that is not essential', [NODE, '', `${JOB}, Essential: false }`], []],
  [
    'a loopback server behind a proxy',
    [NODE, '', "- { Name: api, Image: php, Command: [php, -S, 'localhost:81'] }"],
    [],
  ],
];

for (const [what, files, found, fix] of CASES) {
  test(`a deployment with ${what} reports ${found.join() || 'nothing'}`, async (t) => {
    const { result } = await deploy(prepare(t, ...files).request);
    assert.deepEqual(
      result.diagnosis.map(({ severity, code }) => `${severity} ${code}`),
      found,
    );
    assert.equal(result.verdict, found[0]?.startsWith('error') ? 'failed' : 'stable');
    assert.equal(result.diagnosis[0]?.fix?.summary, fix);
  });
}

test('a scenario overrides inference in deploy and validate', async (t) => {
  const { request, write } = prepare(t, NODE, CURL);
  assert.match(
    JSON.stringify((await validate(request)).result.diagnosis),
    /CHECK-FAILS.*Dockerfile/,
  );
  const scenario = write('scenario.yml', "images: { '*/web:1': {} }");
  for (const command of [validate, deploy]) {
    const { result } = await command({ ...request, scenario });
    assert.deepEqual([result.verdict, result.diagnosis], ['stable', []]);
  }
});

test('diff reports inferred faults, and a Dockerfile for an image that is not used', async (t) => {
  const { request } = prepare(t, NODE, CURL);
  const notes: string[] = [];
  const dockerfiles = { ...request.dockerfiles, 'shop:1': request.dockerfiles.web };
  await diff({ ...request, dockerfiles, note: (text) => notes.push(text) });
  assert.match(notes.join('\n'), /--dockerfile shop:1 .*\n.*needs curl/);
});

test('a file that is not a Dockerfile is rejected', async (t) => {
  const { result } = await deploy(prepare(t, 'services: {}').request).catch((error) => ({
    result: error.message,
  }));
  assert.match(JSON.stringify(result), /has no FROM instruction/);
});
