// @slow
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../../../src/index.ts';
import { createTempDir } from '../../../../support/command.ts';

// A finding names the container, image or health check that keeps a service down. Fixes are
// verified before they are reported.

interface Case {
  readonly name: string;
  readonly scenario: string;
  readonly container?: string;
  readonly others?: string;
  readonly task?: string;
  readonly service?: string;
  readonly more?: string;
  readonly depends?: true; // Adds a dependency on the listener in `more`.
  readonly hint?: RegExp;
  readonly isSuggested?: true;
  /** The code, the start of the title, and the changed lines of the fix. */
  readonly expected: readonly string[];
}

const NO_HOST = `images: { 'app:1': { exits: { code: 1 }, output: 'host not found in upstream "api.shop.local"' } }`;
const namespaceIn = (vpc: string) => `
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Names: { Type: AWS::ServiceDiscovery::PrivateDnsNamespace, Properties: { Name: shop.local, Vpc: ${vpc} } }
`;

const cases: readonly Case[] = [
  {
    name: 'an application error has no template fix',
    scenario: "images: { 'app:1': { exits: { after: 1s, code: 1 } } }",
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 1 s'],
  },
  {
    name: 'an application error after a transient pull failure',
    scenario: "images: { 'app:1': { pull: [timeout, ok], exits: { after: 1s, code: 1 } } }",
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 1 s'],
  },
  {
    name: 'a program that cannot write to a new volume',
    scenario: `images: { 'app:1': { exits: { code: 1 }, output: "mkdir '/data/a': Permission denied" } }`,
    task: '      Volumes: [{ Name: data }]\n',
    container: '          MountPoints: [{ SourceVolume: data, ContainerPath: /data }]\n',
    hint: /Only root can write to a new volume/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'a program that finds no temporary directory although /tmp is a volume',
    scenario: `images: { 'app:1': { exits: { code: 1 }, output: 'No usable temporary directory found' } }`,
    task: '      Volumes: [{ Name: tmp }]\n',
    container:
      '          ReadonlyRootFilesystem: true\n          MountPoints: [{ SourceVolume: tmp, ContainerPath: /tmp }]\n',
    hint: /Only root can write to a new volume/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'a CMD-SHELL health check in an image without a shell',
    scenario: `images: { 'app:1': { healthcheck: fail, healthcheck_output: 'exec: "/bin/sh": stat /bin/sh: no such file' } }`,
    container: '          HealthCheck: { Command: [CMD-SHELL, curl localhost] }\n',
    hint: /CMD-SHELL needs \/bin\/sh, which the image of app lacks\. Use CMD /,
    expected: ['CHECK-FAILS', 'Container app fails its HealthCheck'],
  },
  {
    name: 'a health check whose program is missing',
    scenario: `images: { 'app:1': { healthcheck: fail, healthcheck_output: '/bin/sh: 1: wget: not found' } }`,
    container: '          HealthCheck: { Command: [CMD-SHELL, wget localhost] }\n',
    hint: /^The image of app lacks wget\. Install it/,
    expected: ['CHECK-FAILS', 'Container app fails its HealthCheck'],
  },
  {
    name: 'a single container that connects to localhost',
    scenario: `images: { 'app:1': { exits: { code: 1 }, output: 'connect ECONNREFUSED 127.0.0.1:5432' } }`,
    hint: /localhost is the container itself/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'a program that uses a Docker Compose hostname',
    scenario: `images: { 'app:1': { exits: { code: 1 }, output: 'getaddrinfo ENOTFOUND db' } }`,
    hint: /The hostname "db" does not resolve\. .* Service Connect/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'a program that uses a container name as a hostname',
    scenario: `images: { 'db:1': {}, 'app:1': { exits: { code: 1 }, output: "bad address 'db:5432'" } }`,
    task: '      NetworkMode: awsvpc\n',
    service: '      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1] } }\n',
    others: "        - { Name: db, Image: 'db:1', Memory: 64 }\n",
    hint: /share a network, so connect to localhost instead/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'a Cloud Map name in a VPC without DNS hostnames',
    scenario: NO_HOST,
    more: namespaceIn('!Ref Vpc'),
    hint: /Names in shop\.local resolve only .+ Set EnableDnsHostnames to true on Vpc\.$/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'a Cloud Map name in an external VPC',
    scenario: NO_HOST,
    more: namespaceIn('vpc-0aa10bb2'),
    hint: /A name in shop\.local resolves only if its service has a running task and vpc-0aa10bb2 has/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'a program that starts before the container it connects to',
    scenario: `images: { 'db:1': {}, 'app:1': { exits: { code: 1 }, output: 'localhost:5432: connection refused' } }`,
    task: '      NetworkMode: awsvpc\n',
    service: '      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1] } }\n',
    others: "        - { Name: db, Image: 'db:1', Memory: 64 }\n",
    hint: /Use DependsOn to wait/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 1 after 0 s'],
  },
  {
    name: 'an entry point without a command that reports an error',
    scenario: `images: { 'app:1': { exits: { code: 2 }, output: 'sh: -c requires an argument' } }`,
    container: '          EntryPoint: [/bin/sh, -c]\n',
    hint: /discards the image's CMD/,
    expected: ['CONTAINER-EXITED', 'Container app stops with exit code 2 after 0 s'],
  },
  {
    name: 'an entry point without a command that exits cleanly',
    scenario: "images: { 'app:1': { exits: { code: 0 } } }",
    container: '          EntryPoint: [docker-entrypoint.sh]\n',
    hint: /discards the image's CMD/,
    expected: ['ESSENTIAL-ENDED', 'Essential container app stops with exit code 0'],
  },
  {
    name: 'an entry point that is a whole command',
    scenario: "images: { 'app:1': { exits: { code: 0 } } }",
    container: '          EntryPoint: [node, server.js]\n',
    hint: /Run a long-lived process/,
    expected: ['ESSENTIAL-ENDED', 'Essential container app stops with exit code 0'],
  },
  {
    name: 'a one-off job marked as essential',
    scenario: "images: { 'app:1': {}, 'job:1': { exits: { after: 1s, code: 0 } } }",
    others: "        - { Name: job, Image: 'job:1', Memory: 64 }\n",
    expected: [
      'ESSENTIAL-ENDED',
      'Essential container job stops with exit code 0',
      "-        - { Name: job, Image: 'job:1', Memory: 64 }",
      "+        - { Name: job, Image: 'job:1', Memory: 64, Essential: false }",
    ],
  },
  {
    name: 'a container stays essential if only a sidecar would remain',
    scenario: "images: { 'app:1': { exits: { after: 1s, code: 0 } }, 'aws-xray-daemon:3': {} }",
    others: "        - { Name: xray, Image: 'aws-xray-daemon:3', Memory: 64 }\n",
    expected: ['ESSENTIAL-ENDED', 'Essential container app stops with exit code 0'],
  },
  {
    name: 'a container stays essential if it serves requests',
    scenario: "images: { 'app:1': { exits: { after: 1s, code: 0 } }, 'job:1': {} }",
    container: '          PortMappings: [{ ContainerPort: 80 }]\n',
    others: "        - { Name: job, Image: 'job:1', Memory: 64 }\n",
    expected: ['ESSENTIAL-ENDED', 'Essential container app stops with exit code 0'],
  },
  {
    name: 'a computed command line gets no fix, which would inline its values',
    hint: /^Each item of Command is one argument/,
    scenario: "images: { 'app:1': { executables: [run] } }",
    container: "          Command: [!Join [' --in ', [run, !Ref 'AWS::Region']]]\n",
    expected: [
      'PROGRAM-MISSING',
      'Container app cannot start: its image has no program "run --in us-',
    ],
  },
  {
    name: '6.87: too little memory',
    scenario: "images: { 'app:1': { memory: 200MiB } }",
    expected: [
      'OUT-OF-MEMORY',
      'Container app exceeds its memory limit of 64 MiB (exit code 137',
      '-          Memory: 64',
      '+          Memory: 256',
    ],
  },
  {
    name: '6.121: an image for a different architecture',
    hint: /^The image is built for linux\/arm64\./,
    scenario: "images: { 'app:1': { platforms: [linux/arm64] } }",
    expected: [
      'WRONG-PLATFORM',
      'The image of container app does not run on linux/amd64',
      '+      RuntimePlatform:',
      '+        CpuArchitecture: ARM64',
      '+        OperatingSystemFamily: LINUX',
    ],
  },
  {
    name: 'a command line as one item',
    hint: /^Each item of Command is one argument/,
    scenario: "images: { 'app:1': { executables: [sh] } }",
    container: `          Command: ['sh -c "serve --port 80"']\n`,
    expected: [
      'PROGRAM-MISSING',
      'Container app cannot start: its image has no program "sh -c \\"serve --port 80\\""',
      `-          Command: ['sh -c "serve --port 80"']`,
      '+          Command:',
      '+            - sh',
      '+            - -c',
      '+            - serve --port 80',
    ],
  },
  {
    name: 'an image that was never pushed',
    scenario: "images: { 'app:1': { pull: not-found } }",
    expected: ['IMAGE-NOT-PULLED', 'Container app cannot pull image app:1'],
  },
  {
    name: '6.29: a HEALTHY dependency without a health check',
    scenario: "images: { 'app:1': {}, 'db:1': {} }",
    container: '          DependsOn: [{ ContainerName: db, Condition: HEALTHY }]\n',
    others: "        - { Name: db, Image: 'db:1', Memory: 64 }\n",
    expected: [
      'ECS-CONTAINER-DEPENDENCY',
      'A dependency container with HEALTHY condition must have health check configured',
      '-          DependsOn: [{ ContainerName: db, Condition: HEALTHY }]',
      '+          DependsOn: [{ ContainerName: db, Condition: START }]',
    ],
  },
  {
    name: 'sh -c with its command in several items',
    hint: /^The shell does not pass "server\.js" to node/,
    scenario: "images: { 'app:1': { exits: { after: 0s, code: 0 } } }",
    container: '          EntryPoint: [sh, -c]\n          Command: [node, server.js]\n',
    expected: [
      'ESSENTIAL-ENDED',
      'Essential container app stops with exit code 0: sh -c runs only node',
    ],
  },
  {
    name: 'sh -c with its command in one item',
    scenario: "images: { 'app:1': { exits: { after: 0s, code: 0 } } }",
    container: '          EntryPoint: [sh, -c]\n          Command: [node server.js]\n',
    expected: ['ESSENTIAL-ENDED', 'Essential container app stops with exit code 0 ('],
  },
  {
    name: '5.24: a container that does not listen on the health check port',
    scenario: "images: { 'app:1': { listens: { port: 3000 } } }",
    container: '          PortMappings: [{ ContainerPort: 80 }]\n',
    service: `      LoadBalancers: [{ ContainerName: app, ContainerPort: 80, TargetGroupArn: !Ref Targets }]\n`,
    more: '  Targets:\n    Type: AWS::ElasticLoadBalancingV2::TargetGroup\n    Properties: { Port: 80, Protocol: HTTP, VpcId: vpc-1 }\n  Balancer:\n    Type: AWS::ElasticLoadBalancingV2::LoadBalancer\n    Properties: { Subnets: [subnet-1, subnet-2] }\n  Listener:\n    Type: AWS::ElasticLoadBalancingV2::Listener\n    Properties:\n      LoadBalancerArn: !Ref Balancer\n      Port: 80\n      Protocol: HTTP\n      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Targets }]\n',
    depends: true,
    expected: [
      'TARGET-UNHEALTHY',
      'Container app listens on port 3000, but Targets checks port 80',
      '-          PortMappings: [{ ContainerPort: 80 }]',
      '+          PortMappings: [{ ContainerPort: 3000 }]',
      '-      LoadBalancers: [{ ContainerName: app, ContainerPort: 80, TargetGroupArn: !Ref Targets }]',
      '+      LoadBalancers: [{ ContainerName: app, ContainerPort: 3000, TargetGroupArn: !Ref Targets }]',
    ],
  },
  {
    name: '4.40: an alarm that fails the deployment',
    scenario:
      "images: { 'app:1': {} }\nworld: { alarms: { errors: [{ after: 10s, state: ALARM }] } }",
    service:
      '      DeploymentConfiguration: { Alarms: { Enable: true, Rollback: true, AlarmNames: [errors] } }\n',
    expected: [
      'ALARM-DETECTED',
      'The deployment failed because alarm errors entered the ALARM state',
    ],
  },
  {
    name: '6.28: a dependency whose check never passes, so that the task stays PENDING',
    hint: /^Container db does not pass its HealthCheck\./,
    scenario: "images: { 'app:1': {}, 'db:1': { healthcheck: fail, healthcheck_output: no psql } }",
    container: '          DependsOn: [{ ContainerName: db, Condition: HEALTHY }]\n',
    others:
      "        - { Name: db, Image: 'db:1', Memory: 64, HealthCheck: { Command: [CMD, psql] } }\n",
    expected: [
      'CONTAINER-WAITS',
      'Container app never starts: it waits for db to become HEALTHY (1 task PENDING)',
    ],
  },
  {
    name: '6.20: a dependency that is not healthy within its StartTimeout',
    hint: /^Container db does not pass its HealthCheck\./,
    scenario: "images: { 'app:1': {}, 'db:1': { healthcheck: fail } }",
    container: '          DependsOn: [{ ContainerName: db, Condition: HEALTHY }]\n',
    others:
      "        - { Name: db, Image: 'db:1', Memory: 64, StartTimeout: 20, HealthCheck: { Command: [CMD, psql] } }\n",
    expected: ['CONTAINER-WAITS', 'Container app never starts: it waits for db to become HEALTHY'],
  },
  {
    name: '6.20: a job that exceeds its StartTimeout',
    hint: /^Container job exceeds its StartTimeout of 30 s\./,
    scenario: "images: { 'app:1': {}, 'job:1': { exits: { after: 40s, code: 0 } } }",
    container: '          DependsOn: [{ ContainerName: job, Condition: SUCCESS }]\n',
    others:
      "        - { Name: job, Image: 'job:1', Memory: 64, Essential: false, StartTimeout: 30 }\n",
    expected: [
      'CONTAINER-WAITS',
      'Container app never starts: it waits for job to succeed',
      "-        - { Name: job, Image: 'job:1', Memory: 64, Essential: false, StartTimeout: 30 }",
      "+        - { Name: job, Image: 'job:1', Memory: 64, Essential: false, StartTimeout: 120 }",
    ],
  },
  {
    name: '6.27: a SUCCESS dependency that fails',
    hint: /^Container job stops with exit code 3\./,
    scenario: "images: { 'app:1': {}, 'job:1': { exits: { after: 1s, code: 3 } } }",
    container: '          DependsOn: [{ ContainerName: job, Condition: SUCCESS }]\n',
    others: "        - { Name: job, Image: 'job:1', Memory: 64, Essential: false }\n",
    expected: ['CONTAINER-WAITS', 'Container app never starts: it waits for job to succeed'],
  },
];

const template = (one: Case) => {
  const { container = '', others = '', task = '', service = '', more = '' } = one;
  return `
Resources:
${more}  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
${task}      ContainerDefinitions:
        - Name: app
          Image: 'app:1'
          Memory: 64
${container}${others}  Web:
    Type: AWS::ECS::Service
${one.depends ? '    DependsOn: Listener\n' : ''}    Properties:
      TaskDefinition: !Ref Task
${service}`;
};

for (const row of cases) {
  test(`cause: ${row.name}`, async (t) => {
    const folder = createTempDir(t);
    const [target, scenario] = [join(folder, 'web.yml'), join(folder, 's.yml')];
    writeFileSync(target, template(row));
    writeFileSync(scenario, row.scenario);
    const { result } = await deploy({ target, scenario, stateDir: join(folder, 'state') });
    const [first] = result.diagnosis.filter(({ severity }) => severity === 'error');
    const [code, title = '', ...lines] = row.expected;
    assert.equal(first?.code, code);
    assert(first?.title.startsWith(title), first?.title);
    if (row.hint !== undefined) assert.match(first?.hint ?? '', row.hint);
    const fix = row.isSuggested ? first?.suggestedFix : first?.fix;
    const changed = fix?.diff.split('\n').filter((line) => /^[+-]/.test(line)) ?? [];
    assert.deepEqual(changed, lines);
    if (lines.length > 0) assert.equal(fix?.tried.verdict, 'stable');
    assert.equal(readFileSync(target, 'utf8'), template(row), 'the template is unchanged');
  });
}
