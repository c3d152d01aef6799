// Measures what a fault or an edit costs among linked stacks.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import {
  createDirectory,
  FAILED,
  getRuns,
  measureCommand,
  measureInTurns,
  readOptions,
  report,
  toCli,
  WOULD_HANG,
} from './harness.ts';
import {
  commitDirectory,
  createLinkedService,
  removeAddress,
  WEB_SERVICE_FILE,
  write,
} from './projects.ts';

type Edit = (text: string) => string;

const DEPLOY = ['deploy', WEB_SERVICE_FILE, '--ephemeral', '--invent', '--runtime', 'simulation'];
const cwd = createDirectory();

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

const breakReference: Edit = (text) => text.replace('TaskDefinition: !Ref ', '$&Missing');
const renameStream: Edit = (text) => text.replace('-prefix: web', '-prefix: shop');

function writeProject(name: string, count: number, create = createLinkedService): void {
  write(cwd, `${name}/shared.yml`, SHARED);
  for (let index = 0; index < count; index++) write(cwd, `${name}/web${index}.yml`, create(index));
}

/** Commits five linked templates, and then each edit of one of them, which the change edits too. */
function writeChange(name: string, history: Edit[], change: Edit): void {
  writeProject(name, 4);
  commitDirectory(join(cwd, name));
  for (const edit of history) {
    write(cwd, `${name}/web0.yml`, edit(createLinkedService(0)));
    commitDirectory(join(cwd, name));
  }
  write(cwd, `${name}/web0.yml`, change(createLinkedService(0)));
}

for (const name of ['sound', 'faulty', 'edited']) writeProject(name, 49);
commitDirectory(join(cwd, 'edited'));
write(cwd, 'faulty/web25.yml', removeAddress(createLinkedService(25)));
write(cwd, 'edited/web25.yml', renameStream(createLinkedService(25)));
writeChange('passing', [], renameStream);
writeChange('blocked', [], removeAddress);
writeChange('invalid-base', [breakReference], removeAddress);
writeProject('workers', 100, () => WORKER);
writeProject('hanging', 100, () => removeAddress(WORKER));

const toCase =
  (command: string[], exitCodes = [0]) =>
  () =>
    measureCommand(command, { cwd, exitCodes });
const toGate = (args: string) => toCli(`check ${args} --base HEAD --only-new --fail-on warning`);
const { baseline } = readOptions();
// Fills the code caches.
for (const build of [undefined, baseline]) measureCommand(toCli(DEPLOY, build), { cwd });
const { median, compare } = await measureInTurns(getRuns(7), {
  '50 templates': toCase(toCli('check sound')),
  'one fault': toCase(toCli('check faulty'), [FAILED]),
  'one edit with --only-new': toCase(toCli('check edited --base HEAD --only-new')),
  '100 sound services': toCase(toCli('check workers')),
  '100 hanging services': toCase(toCli('check hanging'), [WOULD_HANG]),
  ...(baseline && { deploy: toCase(toCli(DEPLOY)), baseline: toCase(toCli(DEPLOY, baseline)) }),
});
// Short commands vary more, and are cheap to repeat.
const changes = await measureInTurns(
  getRuns(15),
  {
    'a passing change': toCase(toGate('passing')),
    'a blocked change': toCase(toGate('blocked'), [FAILED]),
    // An invalid base makes every check simulate all stacks.
    'a valid base': toCase(toGate('blocked --all-environments'), [FAILED]),
    'an invalid base': toCase(toGate('invalid-base --all-environments'), [FAILED]),
  },
  1,
);
if (spawnSync('cfn-lint', ['--version']).status === 0) {
  // The bits of its exit code stand for errors, warnings and notes.
  const lint = toCase(['cfn-lint', 'sound/*.yml'], [0, 4, 8, 12]);
  await measureInTurns(1, { 'cfn-lint, 50 templates': lint });
}
compare('one fault', '50 templates', 'cpuMs', 1.3);
compare('one edit with --only-new', '50 templates', 'cpuMs', 0.3);
report('one edit with --only-new', median('one edit with --only-new', 'megabytes'), 'MB', 250);
changes.compare('a blocked change', 'a passing change', 'cpuMs', 2);
changes.compare('an invalid base', 'a valid base', 'cpuMs', 2);
compare('100 hanging services', '100 sound services', 'cpuMs', 3);
if (baseline) compare('deploy', 'baseline', 'cpuMs', 1);
report(
  '100 hanging services',
  (median('100 hanging services', 'megabytes') * 1.024) / 1000,
  'GB',
  1,
);
