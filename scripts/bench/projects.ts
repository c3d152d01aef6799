// Writes the files and templates of the benchmarks.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../test/support/root.ts';

export const WEB_SERVICE_FILE = join(ROOT, 'templates/web-service.yml');
export const WEB_SERVICE = readFileSync(WEB_SERVICE_FILE, 'utf8');

/** Creates the directory of the file. */
export function write(root: string, path: string, content: string): void {
  const file = join(root, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

function git(cwd: string, ...args: string[]): void {
  const env = { PATH: process.env['PATH'], GIT_CONFIG_NOSYSTEM: '1' };
  const author = ['-c', 'user.name=bench', '-c', 'user.email=bench@example.com'];
  execFileSync('git', [...author, ...args], { cwd, env, stdio: 'pipe' });
}

/** Commits the files of a directory, which becomes a repository if it is none. */
export function commitDirectory(cwd: string): void {
  for (const command of ['init', 'add .', 'commit -qm Base']) git(cwd, ...command.split(' '));
}

/** Listeners with the same port could conflict, so their stacks would get separate accounts. */
export const createLinkedService = (index: number): string =>
  WEB_SERVICE.replace('Cluster: !Ref Cluster', 'Cluster: !ImportValue shared-cluster')
    .replace('Balancer\n      Port: 80', `Balancer\n      Port: ${8000 + index}`)
    .replace('ToPort: 80, CidrIp', 'ToPort: 9000, CidrIp');

/** Without a public address, a task cannot pull its image. */
export const removeAddress = (text: string): string =>
  text.replace('AssignPublicIp: ENABLED', 'AssignPublicIp: DISABLED');

/** Writes a template with a cluster, and one for each service that imports it. */
export function writeLinkedProject(root: string, count: number): void {
  write(
    root,
    'shared.yml',
    `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
Outputs:
  Cluster: { Value: !Ref Cluster, Export: { Name: shared-cluster } }
`,
  );
  for (let index = 1; index <= count; index++)
    write(root, `web${index}.yml`, createLinkedService(index));
}
