/** A project whose container has real clients, and stand-ins with real servers. See scripts/with-servers.sh. */

import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { rootCertificates } from 'node:tls';
import { promisify } from 'node:util';
import { loadAuthority } from '../../src/runtime/containers/index.ts';
import { createDockerCli, listContainers } from '../docker/docker-cli.ts';
import { DOCKER_CLI } from '../docker/stand-ins.ts';
import { ROOT } from '../support/root.ts';

export const CLIENTS = 'registry.invalid/clients:1';
export const PASSWORD = 'correct-horse-7';

export const docker = async (...args: string[]) =>
  (await promisify(execFile)(DOCKER_CLI, args)).stdout.trim();

export async function buildServer(name: string, tag: string): Promise<void> {
  if (await docker('images', '--quiet', tag)) return;
  const contexts = {
    server: join(process.env['OVERCAST_TEST_SERVERS'] ?? assert.fail('Use with-servers.sh'), name),
    postgres: join(ROOT, 'test/docker/stand-ins/postgres'),
  };
  const options = Object.entries(contexts).map((pair) => `--build-context=${pair.join('=')}`);
  await docker('build', '--tag', tag, ...options, join(ROOT, 'test/servers/stand-ins', name));
}

export function deriveImage(tag: string, dockerfile: string): void {
  execFileSync(DOCKER_CLI, ['build', '--quiet', '--tag', tag, '-'], { input: dockerfile });
}

interface Stack {
  readonly variables?: object;
  readonly resources?: object;
  readonly container?: object;
}

/** @param program - Runs in Node.js before the container idles */
export function openProject(t: TestContext, program = '', dockerfile = '') {
  const cli = createDockerCli(t);
  const stateDir = join(cli.folder, '.overcast-cfn');
  const label = `overcast-cfn.state-folder=${stateDir}`;
  cli.write(
    'app.js',
    `process.on('SIGTERM', () => process.exit());\nsetInterval(() => {}, 1e6);\n(async () => { ${program} })();\n`,
  );
  cli.write('wait', 'sleep 8');
  cli.write(
    'Dockerfile',
    `FROM ${CLIENTS}\nWORKDIR /app\nCOPY app.js .\n${dockerfile}\nCMD ["node", "app.js"]\n`,
  );
  const writeStack = ({ variables = {}, resources, container }: Stack) => {
    const Environment = Object.entries(variables).map(([Name, Value]) => ({ Name, Value }));
    const Resources = {
      ...resources,
      Cluster: { Type: 'AWS::ECS::Cluster' },
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: {
          ContainerDefinitions: [
            {
              Name: 'app',
              Image: '000000000000.dkr.ecr.us-east-1.amazonaws.com/app:1',
              Environment,
              ...container,
            },
          ],
          ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution',
          RequiresCompatibilities: ['FARGATE'],
          NetworkMode: 'awsvpc',
          Cpu: '1024',
          Memory: '2048',
        },
      },
      Web: {
        Type: 'AWS::ECS::Service',
        Properties: {
          Cluster: { Ref: 'Cluster' },
          TaskDefinition: { Ref: 'Task' },
          LaunchType: 'FARGATE',
          NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
        },
      },
    };
    const Parameters = { Password: { Type: 'String', NoEcho: true, Default: PASSWORD } };
    cli.write('web.json', JSON.stringify({ Parameters, Resources }, null, 1));
  };
  const run = async (command: string, codes = [0]) => {
    const { code, stdout, stderr } = await cli.run(command);
    assert.ok(codes.includes(Number(code)), `${command}: ${code}\n${stderr}${stdout}`);
    return stderr + stdout;
  };
  const deploy = (options = '', codes = [0]) =>
    run(`deploy web.json --runtime docker --verbose ${options}`.trim(), codes);
  const findTask = async () =>
    (await cli.containers()).find(
      ({ Labels, State }) => Labels['overcast-cfn.container'] === 'app' && State === 'running',
    )?.Id ?? 'none';
  const evaluate = async (code: string) =>
    docker(
      'exec',
      await findTask(),
      'node',
      '-e',
      `(async () => { ${code} })().then((value) => { console.log(value); process.exit(); })`,
    );
  const python = async (code: string) => docker('exec', await findTask(), 'python3', '-c', code);
  /** Appends the block that a result ends with. */
  const paste = (text: string) => {
    const block = /overcast-cfn\.yml:\n\n(.*?)\n\n/s.exec(text)?.[1] ?? assert.fail(text);
    appendFileSync(join(cli.folder, 'overcast-cfn.yml'), `${block}\n`);
    return block;
  };
  const assertHidden = async (...texts: string[]) => {
    const saved = readdirSync(stateDir, { recursive: true, withFileTypes: true })
      .filter((one) => one.isFile())
      .map((one) => readFileSync(join(one.parentPath, one.name), 'utf8'));
    for (const text of [...texts, ...saved])
      assert.ok(!text.includes(PASSWORD), text.slice(0, 3000));
  };
  const listImages = async () => (await listContainers(label)).map((one) => one['Image']);
  const listVolumes = () => docker('volume', 'ls', '--quiet', '--filter', `label=${label}`);
  return {
    cli,
    writeStack,
    run,
    deploy,
    findTask,
    evaluate,
    python,
    paste,
    assertHidden,
    listImages,
    listVolumes,
  };
}

export function toDatabase(Engine: string, EngineVersion: string, more: object = {}) {
  return {
    Type: 'AWS::RDS::DBInstance',
    Properties: {
      Engine,
      EngineVersion,
      DBInstanceClass: 'db.t4g.micro',
      AllocatedStorage: '20',
      MasterUsername: 'owner',
      MasterUserPassword: { Ref: 'Password' },
      DBName: 'shop',
      ...more,
    },
  };
}

/** Returns an authority that has signed nothing here, as is true of Amazon's, and one of the public ones. */
export async function createBundles(folder: string) {
  return {
    amazon: (await loadAuthority({ stateDir: join(folder, 'other'), isEphemeral: true }))
      .certificate,
    system: rootCertificates[0],
  };
}
