// Compares `check` with `deploy --ephemeral`, and 50 stacks with 5.
// Run `node scripts/bench-project.mjs [runs]` after a build.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const RUNS = Number(process.argv[2] ?? 7);
const BIN = fileURLToPath(new URL('../bin/overcast-cfn.js', import.meta.url));
const DEPLOY = ['--ephemeral', '--invent', '--runtime', 'simulation', '--progress', 'none'];
const root = mkdtempSync(join(tmpdir(), 'overcast-bench-'));

function write(path, content) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), JSON.stringify(content, null, 1));
}

const createTemplate = (name) => ({
  Resources: {
    Cluster: { Type: 'AWS::ECS::Cluster' },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ContainerDefinitions: [{ Name: name, Image: `example.com/${name}:1` }],
      },
    },
    Service: {
      Type: 'AWS::ECS::Service',
      Properties: {
        Cluster: { Ref: 'Cluster' },
        TaskDefinition: { Ref: 'Task' },
        LaunchType: 'FARGATE',
        DesiredCount: 2,
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0123abcd'] } },
      },
    },
  },
});

/** Writes the same stacks as separate templates and as one assembly, which `deploy` can take. */
function writeStacks(count) {
  const names = Array.from({ length: count }, (_, index) => `web${index}`);
  const artifacts = {};
  for (const name of names) {
    const templateFile = `${name}.template.json`;
    write(`templates-${count}/${name}.json`, createTemplate(name));
    write(`assembly-${count}/cdk.out/${templateFile}`, createTemplate(name));
    artifacts[name] = {
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile },
    };
  }
  write(`assembly-${count}/cdk.out/manifest.json`, { version: '36.0.0', artifacts });
}

const COMMANDS = {
  'deploy, 1 template': ['deploy', 'templates-1/web0.json', ...DEPLOY],
  'check, 1 template': ['check', 'templates-1'],
  'deploy, 5 stacks': ['deploy', 'assembly-5/cdk.out', ...DEPLOY],
  'check, 5 stacks': ['check', 'assembly-5'],
  'check, 5 templates': ['check', 'templates-5'],
  'check, 50 templates': ['check', 'templates-50'],
};

function measure(args) {
  const startedAt = performance.now();
  execFileSync(process.execPath, [BIN, ...args], { cwd: root, stdio: 'pipe' });
  return performance.now() - startedAt;
}

try {
  for (const count of [1, 5, 50]) writeStacks(count);
  const commands = Object.values(COMMANDS);
  commands.forEach(measure); // Fills the code cache.
  const runs = Array.from({ length: RUNS }, () => commands.map(measure));
  const medians = commands.map(
    (_, index) => runs.map((run) => run[index]).sort((a, b) => a - b)[Math.floor(RUNS / 2)],
  );
  for (const [index, title] of Object.keys(COMMANDS).entries())
    console.log(`${title.padEnd(44)} ${medians[index].toFixed(0).padStart(7)} ms`);
  const [deployOne, checkOne, deployFive, checkFive, five, fifty] = medians;
  const limits = [
    ['check / deploy, 1 template', checkOne / deployOne, 1.2],
    ['check / deploy, 5 stacks', checkFive / deployFive, 1.2],
    ['50 templates / 5 templates', fifty / five, 10],
  ];
  for (const [title, value, limit] of limits) {
    const mark = value > limit ? '  EXCEEDED' : '';
    console.log(`${title.padEnd(44)} ${value.toFixed(2).padStart(7)} (at most ${limit})${mark}`);
    if (value > limit) process.exitCode = 1;
  }
} finally {
  rmSync(root, { recursive: true, force: true });
}
