// Measures what the search for Dockerfiles adds to `deploy`, in CPU time.
// Run `node scripts/bench-deploy-search.mjs [runs] [directory of an earlier build]` after a build.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const [RUNS, BASELINE] = [Number(process.argv[2] ?? 9), process.argv[3]];
const ROOT = fileURLToPath(new URL('..', import.meta.url));
const EXTENSIONS = ['ts', 'ts', 'py', 'md', 'json', 'js', 'png', 'yml', 'go', 'c'];
const LIMIT = 1.3;
const TEMPLATE = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: web, Image: 'shop/web:1' }]
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
`;

const scratch = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
const [empty, large, usage, preload] = ['empty', 'large', 'usage', 'usage.mjs'].map((name) =>
  join(scratch, name),
);

function writeProjects() {
  for (let index = 0; index < 2000; index++) {
    const folder = join(large, `package${index % 20}`, `module${index}`);
    mkdirSync(folder, { recursive: true });
    for (let file = 0; file < 50; file++)
      writeFileSync(join(folder, `${file}.${EXTENSIONS[file % EXTENSIONS.length]}`), '');
  }
  mkdirSync(empty);
  for (const folder of [empty, large]) writeFileSync(join(folder, 'stack.yml'), TEMPLATE);
  // The Dockerfile is found and read, which is the expensive case.
  writeFileSync(join(large, 'Dockerfile'), 'FROM node:22-alpine\nCMD ["node", "server.js"]\n');
  writeFileSync(join(large, 'build.sh'), 'docker build -t shop/web:1 .\n');
  execFileSync('git', ['init', '--quiet'], { cwd: large });
  execFileSync('git', ['add', '.'], { cwd: large });
  writeFileSync(
    preload,
    `import { writeFileSync } from 'node:fs';
process.on('exit', () => writeFileSync(${JSON.stringify(usage)}, JSON.stringify(process.cpuUsage())));`,
  );
}

function measure(build, cwd) {
  const command = ['deploy', 'stack.yml', '--runtime', 'simulation', '--ephemeral'];
  const start = ['--import', pathToFileURL(preload).href, resolve(build, 'bin/overcast-cfn.js')];
  execFileSync(process.execPath, [...start, ...command], { cwd, stdio: 'pipe' });
  const { user, system } = JSON.parse(readFileSync(usage, 'utf8'));
  return (user + system) / 1000;
}

try {
  writeProjects();
  const cases = [[ROOT, empty], [ROOT, large], ...(BASELINE ? [[BASELINE, empty]] : [])];
  const runs = Array.from({ length: RUNS }, () => cases.map((one) => measure(...one)));
  const [alone, among, earlier] = cases.map((_, index) =>
    Math.round(runs.map((run) => run[index]).sort((a, b) => a - b)[RUNS >> 1]),
  );
  console.log(`deploy in an empty directory: ${alone} ms`);
  console.log(
    `deploy among 100,000 files: ${among} ms, ${(among / alone).toFixed(2)} times as much`,
  );
  if (earlier) console.log(`The earlier build in an empty directory: ${earlier} ms`);
  if (among > alone * LIMIT || alone > earlier) process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true });
}
