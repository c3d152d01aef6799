// Measures what a fault or an edit costs among linked stacks. Run
// `node scripts/bench-linked.mjs [runs] [directory]` after a build. The directory holds another build.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { commitDirectory, measureCommand, reportLimit, reportTimes } from './bench-commands.mjs';

const RUNS = Number(process.argv[2] ?? 5);
const BASELINE = process.argv[3];
const PACKAGE = fileURLToPath(new URL('..', import.meta.url));
const SAMPLE = join(PACKAGE, 'templates/web-service.yml');
const USAGE = new URL('bench-usage.mjs', import.meta.url).href;
const DEPLOY = ['deploy', SAMPLE, '--ephemeral', '--invent', '--runtime', 'simulation'];
const FAILED = 1;
const WOULD_HANG = 3;
const root = mkdtempSync(join(tmpdir(), 'overcast-bench-'));

const SHARED = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.9.0.0/16 } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.9.0.0/20 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment:
    Type: AWS::EC2::VPCGatewayAttachment
    Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway }
  Routes: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Route:
    Type: AWS::EC2::Route
    DependsOn: Attachment
    Properties: { RouteTableId: !Ref Routes, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway }
  Association:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Properties: { RouteTableId: !Ref Routes, SubnetId: !Ref Subnet }
Outputs:
  Cluster: { Value: !Ref Cluster, Export: { Name: shared-cluster } }
  Subnet: { Value: !Ref Subnet, Export: { Name: shared-subnet } }
`;

const WORKER = `Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: "256"
      Memory: "512"
      ContainerDefinitions: [{ Name: worker, Image: "example.com/worker:1" }]
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !ImportValue shared-cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration:
        AwsvpcConfiguration:
          AssignPublicIp: ENABLED
          Subnets: [!ImportValue shared-subnet]
`;

/** Listeners with the same port could conflict, so their stacks would get separate accounts. */
const createWebService = (index) =>
  readFileSync(SAMPLE, 'utf8')
    .replace('Cluster: !Ref Cluster', 'Cluster: !ImportValue shared-cluster')
    .replace('Balancer\n      Port: 80', `Balancer\n      Port: ${8000 + index}`)
    .replace('ToPort: 80, CidrIp', 'ToPort: 9000, CidrIp');

const removeAddress = (text) => text.replace('AssignPublicIp: ENABLED', 'AssignPublicIp: DISABLED');

function writeProject(name, count, create) {
  mkdirSync(join(root, name));
  writeFileSync(join(root, name, 'shared.yml'), SHARED);
  for (let index = 0; index < count; index++)
    writeFileSync(join(root, name, `web${index}.yml`), create(index));
}

const breakReference = (text) => text.replace('TaskDefinition: !Ref ', '$&Missing');

/** Commits five linked templates, and then each edit of one of them, which the change edits too. */
function writeChange(name, history, change) {
  writeProject(name, 4, createWebService);
  commitDirectory(join(root, name));
  const file = join(root, name, 'web0.yml');
  for (const edit of history) {
    writeFileSync(file, edit(createWebService(0)));
    commitDirectory(join(root, name));
  }
  writeFileSync(file, change(createWebService(0)));
}

function writeProjects() {
  for (const name of ['sound', 'faulty', 'edited']) writeProject(name, 49, createWebService);
  commitDirectory(join(root, 'edited'));
  const text = createWebService(25);
  writeFileSync(join(root, 'faulty/web25.yml'), removeAddress(text));
  writeFileSync(join(root, 'edited/web25.yml'), text.replace('-prefix: web', '-prefix: shop'));
  writeChange('passing', [], (one) => one.replace('-prefix: web', '-prefix: shop'));
  writeChange('blocked', [], removeAddress);
  writeChange('invalid-base', [breakReference], removeAddress);
  writeProject('workers', 100, () => WORKER);
  writeProject('hanging', 100, () => removeAddress(WORKER));
}

const toCommand = (args, build = PACKAGE) => [
  process.execPath,
  '--import',
  USAGE,
  resolve(build, 'bin/overcast-cfn.js'),
  ...args,
];

const toGate = (name, ...args) =>
  toCommand(['check', name, '--base', 'HEAD', '--only-new', '--fail-on', 'warning', ...args]);

/** Each has its command line and its exit codes. */
const COMMANDS = {
  '50 templates': [toCommand(['check', 'sound'])],
  // The bits of its exit code stand for errors, warnings and notes.
  ...(spawnSync('cfn-lint', ['--version']).status === 0 && {
    'cfn-lint, 50 templates': [
      ['cfn-lint', 'sound/*.yml'],
      [0, 4, 8, 12],
    ],
  }),
  'one fault': [toCommand(['check', 'faulty']), [FAILED]],
  'one edit with --only-new': [toCommand(['check', 'edited', '--base', 'HEAD', '--only-new'])],
  'a passing change': [toGate('passing')],
  'a blocked change': [toGate('blocked'), [FAILED]],
  // An invalid base makes every check simulate all stacks.
  'a valid base': [toGate('blocked', '--all-environments'), [FAILED]],
  'an invalid base': [toGate('invalid-base', '--all-environments'), [FAILED]],
  '100 sound services': [toCommand(['check', 'workers'])],
  '100 hanging services': [toCommand(['check', 'hanging']), [WOULD_HANG]],
  ...(BASELINE && {
    deploy: [toCommand(DEPLOY)],
    'deploy, baseline': [toCommand(DEPLOY, BASELINE)],
  }),
};

const RATIOS = [
  ['one fault', '50 templates', 1.3],
  ['one edit with --only-new', '50 templates', 0.35],
  ['a blocked change', 'a passing change', 2],
  ['an invalid base', 'a valid base', 2],
  ['100 hanging services', '100 sound services', 3],
  ...(BASELINE ? [['deploy', 'deploy, baseline', 1]] : []),
];

function measure([command, exitCodes]) {
  const env = { ...process.env, BENCH_USAGE: join(root, 'usage') };
  const times = measureCommand(command, { cwd: root, env }, exitCodes);
  return { ...times, gigabytes: (readFileSync(env.BENCH_USAGE, 'utf8') * 1024) / 1e9 };
}

try {
  writeProjects();
  // Fills the code caches.
  for (const build of [PACKAGE, BASELINE]) measure([toCommand(DEPLOY, build)]);
  const runs = Array.from(
    { length: RUNS },
    () => new Map(Object.entries(COMMANDS).map(([title, one]) => [title, measure(one)])),
  );
  const getMedian = (title, field = 'cpuMs') =>
    runs.map((run) => run.get(title)[field]).sort((a, b) => a - b)[RUNS >> 1];
  for (const title of Object.keys(COMMANDS))
    reportTimes(title, { wallMs: getMedian(title, 'wallMs'), cpuMs: getMedian(title) });
  for (const [title, other, limit] of RATIOS)
    reportLimit(`${title} / ${other}, CPU`, getMedian(title) / getMedian(other), limit);
  reportLimit('100 hanging services, GB', getMedian('100 hanging services', 'gigabytes'), 1);
} finally {
  rmSync(root, { recursive: true, force: true });
}
