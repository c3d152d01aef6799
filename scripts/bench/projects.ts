// Writes the files and templates that several benchmarks use.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../test/support/root.ts';

export const WEB_SERVICE_FILE = join(ROOT, 'templates/web-service.yml');
export const WEB_SERVICE = readFileSync(WEB_SERVICE_FILE, 'utf8');
export const CLUSTER = { Type: 'AWS::ECS::Cluster' };
export const SOURCE_EXTENSIONS = ['ts', 'ts', 'py', 'md', 'json', 'js', 'png', 'yml', 'go', 'c'];

/** Creates the directory of the file. An object is written as JSON. */
export function write(root: string, path: string, content: string | object): string {
  const file = join(root, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  return file;
}

/** Writes 100,000 files into 2,000 folders. */
export function writeTree(
  root: string,
  extensions: readonly string[],
  text: string,
  toFolder = (index: number) => `package${index % 20}/module${index}`,
): void {
  for (let index = 0; index < 2000; index++) {
    const folder = join(root, toFolder(index));
    mkdirSync(folder, { recursive: true });
    for (let file = 0; file < 50; file++)
      writeFileSync(join(folder, `${file}.${extensions[file % extensions.length]}`), text);
  }
}

/** Lists the files of a tree and does nothing else, as the reference for a search. */
export function walkTree(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== '.git')
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      return entry.isDirectory() ? walkTree(path) : path;
    });
}

export function git(cwd: string, ...args: string[]): void {
  const env = { PATH: process.env['PATH'], GIT_CONFIG_NOSYSTEM: '1' };
  const author = ['-c', 'user.name=bench', '-c', 'user.email=bench@example.com'];
  execFileSync('git', [...author, ...args], { cwd, env, stdio: 'pipe' });
}

/** Commits the files of a directory, which becomes a repository if it is none. */
export function commitDirectory(cwd: string): void {
  for (const command of ['init', 'add .', 'commit -qm Base']) git(cwd, ...command.split(' '));
}

export function createTask(container: object, properties: object = {}) {
  const size = { NetworkMode: 'awsvpc', Cpu: '256', Memory: '512' };
  const Properties = { RequiresCompatibilities: ['FARGATE'], ...size, ...properties };
  const Type = 'AWS::ECS::TaskDefinition';
  return { Type, Properties: { ...Properties, ContainerDefinitions: [container] } };
}

/** Unless the properties name another, its task definition is the resource `Task`. */
export function createService(properties: object = {}, Subnets = ['subnet-0123456789abcdef0']) {
  const NetworkConfiguration = { AwsvpcConfiguration: { Subnets } };
  const standard = { TaskDefinition: { Ref: 'Task' }, LaunchType: 'FARGATE', NetworkConfiguration };
  return { Type: 'AWS::ECS::Service', Properties: { ...standard, ...properties } };
}

/** Listeners with the same port could conflict, so their stacks would get separate accounts. */
export const createLinkedService = (index: number): string =>
  WEB_SERVICE.replace('Cluster: !Ref Cluster', 'Cluster: !ImportValue shared-cluster')
    .replace('Balancer\n      Port: 80', `Balancer\n      Port: ${8000 + index}`)
    .replace('ToPort: 80, CidrIp', 'ToPort: 9000, CidrIp');

/** Without a public address, a task cannot pull its image. */
export const removeAddress = (text: string): string =>
  text.replace('AssignPublicIp: ENABLED', 'AssignPublicIp: DISABLED');
