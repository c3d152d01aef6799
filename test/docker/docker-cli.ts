import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, connect as dial, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';
import { assertDefined, filterObjects, getMember } from '../../src/base/common/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { HAPROXY_IMAGE } from '../../src/runtime/containers/index.ts';
import { ROOT } from '../support/root.ts';
import { buildImage, callDaemon, removeImage } from './images.ts';
import { ensureStandIn } from './stand-ins.ts';

// Every task gets a metadata server, whose image would otherwise be pulled from Docker Hub.
await ensureStandIn('haproxy', HAPROXY_IMAGE);

export interface CliResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the built CLI in a directory. */
export interface Cli {
  readonly folder: string;
  write(name: string, text: string): void;
  run(args: string, env?: Environment): Promise<CliResult>;
  /** Its `stderr` has every event. */
  json(args: string, env?: Environment): Promise<CliResult & { readonly result: ResultDocument }>;
  items(args: string): Promise<readonly JsonObject[]>;
  /** Starts a command without waiting for it. It prints every event. */
  begin(args: string, env?: Environment): RunningCommand;
}

/** Its directory and its Docker objects are removed after the test. */
export interface DockerCli extends Cli {
  /** Lists the containers of the directory's tasks, including stopped ones. */
  containers(): Promise<readonly ListedContainer[]>;
}

type Environment = { readonly [name: string]: string | undefined };

export interface RunningCommand {
  readonly child: ChildProcess;
  readonly ended: Promise<CliResult>;
  /** Resolves when stderr matches. */
  waitFor(pattern: RegExp): Promise<void>;
}

export interface ListedContainer {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly State: string;
  readonly Labels: { readonly [name: string]: string };
}

/**
 * @param predict - enables the AWS prediction, which watches stable containers for 40 s
 * @param launcher - a command that runs the CLI's command
 */
export function createDockerCli(
  t: TestContext,
  { predict = false, launcher = [] as readonly string[] } = {},
): DockerCli {
  const folder = mkdtempSync(join(tmpdir(), 'overcast-docker-'));
  const label = `overcast-cfn.state-folder=${join(folder, '.overcast-cfn')}`;
  const containers = async () =>
    (await listContainers(label)).filter(({ Labels }) => !('overcast-cfn.backing' in Labels));
  t.after(async () => {
    await removeLabeled(label);
    rmSync(folder, { recursive: true, force: true });
  });
  return { ...createCli(folder, predict, {}, launcher), containers };
}

export function createCli(
  folder: string,
  predict: boolean,
  variables: Environment = {},
  launcher: readonly string[] = [],
): Cli {
  const start = (args: string, env: Environment = {}) =>
    spawnCli(launcher, folder, predict ? args : args.replace(/^deploy\b/, 'deploy --no-predict'), {
      ...variables,
      ...env,
    });
  const begin = (args: string, env?: Environment) =>
    start(args.replace(/^(deploy|delete)\b/, '$1 --progress events'), env);
  const run = (args: string, env?: Environment) => start(args, env).ended;
  return {
    folder,
    write: (name, text) => writeFileSync(join(folder, name), text),
    run,
    begin,
    async json(args, env) {
      const output = await begin(`${args} --output json`, env).ended;
      assert.match(output.stdout, /^\{/, output.stderr);
      return { ...output, result: JSON.parse(output.stdout) as ResultDocument };
    },
    async items(args) {
      const output = await run(`${args} --output json`);
      assert.equal(output.code, 0, output.stderr);
      return (JSON.parse(output.stdout) as { items: JsonObject[] }).items;
    },
  };
}

function spawnCli(
  launcher: readonly string[],
  folder: string,
  args: string,
  env: Environment,
): RunningCommand {
  const bin = join(ROOT, 'bin/overcast-cfn.js');
  const [command = '', ...rest] = [...launcher, process.execPath, bin, ...args.split(' ')];
  const child = spawn(command, rest, {
    cwd: folder,
    env: { ...process.env, NO_COLOR: '1', ...env },
  });
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => {
    stdout += chunk.toString('utf8');
  });
  child.stderr.on('data', (chunk: Buffer) => {
    stderr += chunk.toString('utf8');
  });
  const ended = new Promise<CliResult>((resolve) => {
    child.on('close', (code) => resolve({ code, stdout, stderr }));
  });
  return {
    child,
    ended,
    async waitFor(pattern) {
      while (!pattern.test(stderr)) {
        if (child.exitCode !== null)
          throw new Error(`Exited without printing ${pattern}: ${stderr}`);
        await sleep(20);
      }
    },
  };
}

export async function listContainers(label: string): Promise<readonly ListedContainer[]> {
  const filters = encodeURIComponent(JSON.stringify({ label: [label] }));
  const { json } = await callDaemon('GET', `/containers/json?all=1&filters=${filters}`);
  return json as unknown as readonly ListedContainer[];
}

/** Lists the names of all containers, networks and volumes. */
export async function listObjects(): Promise<readonly string[]> {
  const list = async (path: string) => (await callDaemon('GET', path)).json as JsonValue;
  return [
    ...filterObjects(await list('/containers/json?all=1')),
    ...filterObjects(await list('/networks')),
    ...filterObjects(getMember(await list('/volumes'), 'Volumes')),
  ].map(({ Name, Names }) => String(Name ?? Names));
}

/** Removes the containers, networks and volumes with a label. */
export async function removeLabeled(label: string): Promise<void> {
  for (const { Id } of await listContainers(label))
    await callDaemon('DELETE', `/containers/${Id}?force=1&v=1`);
  const filters = encodeURIComponent(JSON.stringify({ label: [label] }));
  const list = async (type: string) =>
    (await callDaemon('GET', `/${type}?filters=${filters}`)).json as JsonValue;
  for (const { Name } of filterObjects(await list('networks')))
    await callDaemon('DELETE', `/networks/${Name}`);
  for (const { Name } of filterObjects(getMember(await list('volumes'), 'Volumes')))
    await callDaemon('DELETE', `/volumes/${Name}`);
}

/** A reserved name that never resolves, so that no pull goes to Docker Hub. */
export const OFFLINE_REGISTRY = 'registry.invalid';

/** Builds an image that runs a shell command. It is removed after the test. */
export async function image(t: TestContext, line: string): Promise<string> {
  const name = `${OFFLINE_REGISTRY}/overcast-test-${randomUUID().slice(0, 8)}:1`;
  await buildImage(name, {}, { cmd: ['/bin/sh', '-c', line] });
  t.after(() => removeImage(name));
  return name;
}

/** A signal ends `wait` at once, so the container uses no CPU time. */
export const KEEP_RUNNING = "trap 'exit 0' TERM; while :; do sleep 600 & wait; done";

interface ServiceOptions {
  readonly desiredCount?: number;
  /** Additional container definition properties, as YAML. */
  readonly container?: string;
  /** Additional service properties, as YAML. */
  readonly more?: string;
  readonly resources?: string;
}

/** Builds a template with the Fargate service `web` and its container `app`. */
export function buildTemplate(
  imageName: string,
  { desiredCount = 1, container, more, resources }: ServiceOptions = {},
) {
  return `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: web
      ExecutionRoleArn: arn:aws:iam::000000000000:role/execution
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: app, Image: '${imageName}'${prefixComma(container)} }]
  Web:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, ServiceName: web, LaunchType: FARGATE, DesiredCount: ${desiredCount},
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }${prefixComma(more)} }
${resources ?? ''}`;
}

function prefixComma(yaml: string | undefined): string {
  return yaml === undefined ? '' : `, ${yaml}`;
}

/** Proxies the daemon socket. Cutting the proxy simulates a daemon that stops. */
export async function startDaemonProxy(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'engine-'));
  const path = join(folder, 's');
  const target = assertDefined(process.env['DOCKER_HOST'], 'DOCKER_HOST is set').replace(
    'unix://',
    '',
  );
  const open = new Set<Socket>();
  const server = createServer((from) => {
    const to = dial(target);
    for (const socket of [from, to]) {
      open.add(socket);
      socket.on('error', () => socket.destroy());
      socket.on('close', () => open.delete(socket));
    }
    from.pipe(to).pipe(from);
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  const cut = () => {
    server.close();
    for (const socket of open) socket.destroy();
    rmSync(folder, { recursive: true, force: true });
  };
  t.after(cut);
  return { host: `unix://${path}`, cut };
}
