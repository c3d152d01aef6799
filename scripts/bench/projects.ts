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

/**
 * Commits six versions of eight services in three environments. Each service lacks a value, and the
 * first has a retired runtime. The work tree then has two edits, of which one breaks that service.
 */
export function writeProjectWithHistory(root: string): void {
  const toService = (index: number, prefix: string): string =>
    createLinkedService(index)
      .replace('-prefix: web', `-prefix: !Sub '${prefix}-\${Stage}-\${Team}'`)
      .replace(
        /^Resources:\n/m,
        `  Stage: { Type: String }\n  Team: { Type: String }\n$&${index === 1 ? RETIRED_FUNCTION : ''}`,
      );
  const environments = ['dev', 'staging', 'prod'].map(
    (name) => `  ${name}: { parameters: { Stage: ${name} } }\n`,
  );
  writeLinkedProject(root, 0);
  write(root, 'overcast-cfn.yml', `environments:\n${environments.join('')}`);
  for (let commit = 0; commit < 6; commit++) {
    for (let index = 1; index <= 8; index++)
      write(root, `web${index}.yml`, toService(index, index <= commit ? 'shop' : 'web'));
    commitDirectory(root);
  }
  write(root, 'web1.yml', removeAddress(toService(1, 'shop')));
  write(root, 'web8.yml', toService(8, 'shop'));
}

const RETIRED_FUNCTION = `  Report:
    Type: AWS::Lambda::Function
    Properties: { Runtime: nodejs12.x, Handler: index.run, Role: 'arn:aws:iam::000000000000:role/report', Code: { ZipFile: x } }
`;

/** Returns one template whose services share a network and a load balancer. */
export function createManyServices(count: number, edit: (text: string) => string): string {
  const findBlock = (id: string): string =>
    new RegExp(`^  ${id}:\\n(?:    .*\\n)+`, 'm').exec(WEB_SERVICE)?.[0] ?? '';
  const ids = ['TaskSecurityGroup', 'TargetGroup', 'Listener', 'TaskDefinition', 'Service'];
  const names = new RegExp(`(?<=^  |!Ref |DependsOn: )(${ids.join('|')})\\b`, 'gm');
  const copies = Array.from({ length: count - 1 }, (_, index) =>
    ids
      .map(findBlock)
      .join('')
      .replace(names, `$1${index}`)
      .replace('Balancer\n      Port: 80', `Balancer\n      Port: ${8000 + index}`),
  );
  return WEB_SERVICE.replace('ToPort: 80, CidrIp', 'ToPort: 9000, CidrIp').replace(
    /^Outputs:/m,
    `${copies.with(0, edit(copies[0] ?? '')).join('')}$&`,
  );
}
