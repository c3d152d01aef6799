/** Applies the printed fixes to real CDK apps by evaluating them, then deploys again. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import cdk from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runChangeSet } from '../../../src/features/stacks/change-sets.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { runDiff } from '../../../src/features/stacks/diff.ts';
import { findAppPosition, formatFix } from '../../../src/output/render/fix-text.ts';
import { renderChanges, renderResult } from '../../../src/output/render/index.ts';
import type { CdkChange } from '../../../src/output/result/index.ts';
import { createTempDir } from '../../support/command.ts';

const { aws_ec2: ec2, aws_ecs: ecs, aws_ecs_patterns: patterns, aws_iam: iam } = cdk;
const elb = cdk.aws_elasticloadbalancingv2;

const SERVER = 'FROM node:22-alpine\nEXPOSE 8000\nCMD ["node", "main.js"]\n';

function merge(target: object, changes: object): object {
  const isPlain = (value: unknown): value is object => value?.constructor === Object;
  const merged = Object.entries(changes).map(([key, value]) => {
    const old: unknown = Reflect.get(target, key);
    return [key, isPlain(old) && isPlain(value) ? merge(old, value) : value];
  });
  return { ...target, ...Object.fromEntries(merged) };
}

/** An app whose source includes the given changes. */
class Source {
  readonly app: cdk.App;
  readonly stack: cdk.Stack;
  private network: cdk.aws_ec2.IVpc | undefined;
  private readonly vpcProps: cdk.aws_ec2.VpcProps;
  private readonly folder: string;
  private readonly changes: readonly CdkChange[];

  constructor(folder: string, changes: readonly CdkChange[], { vpc, hasMetadata = true }: Case) {
    this.folder = folder;
    this.changes = changes;
    const context = {
      'aws:cdk:enable-path-metadata': hasMetadata,
      '@aws-cdk/core:defaultCrossStackReferences': 'strong',
      '@aws-cdk/aws-efs:denyAnonymousAccess': true,
      '@aws-cdk/aws-autoscaling:generateLaunchTemplateInsteadOfLaunchConfig': true,
    };
    this.app = new cdk.App({
      outdir: join(folder, 'out'),
      context,
      stackTraces: false,
      analyticsReporting: false,
    });
    this.stack = new cdk.Stack(this.app, 'Shop');
    this.vpcProps = { maxAzs: 2, natGateways: 1, ...vpc };
  }

  /** Created on first use, because it is most of a small app. */
  get vpc(): cdk.aws_ec2.IVpc {
    // The CDK's classes do not match its interfaces under exactOptionalPropertyTypes.
    this.network ??= this.create(ec2.Vpc, 'Network', this.vpcProps) as cdk.aws_ec2.IVpc;
    return this.network;
  }

  create<P extends object | undefined, C>(
    type: new (scope: Construct, id: string, props: P) => C,
    id: string,
    props: NoInfer<P> & object,
    scope: Construct = this.stack,
  ): C {
    const path = `${scope.node.path}/${id}`;
    const renamed = this.changes.find((one) => one.kind === 'id' && one.constructPath === path);
    const name = renamed ? String(this.evaluate(renamed, String(renamed.code))) : id;
    return new type(scope, name, this.edit(path, props));
  }

  edit<P extends object>(path: string, props: P): P {
    return this.changes
      .filter(({ kind, constructPath }) => kind === 'properties' && constructPath === path)
      .reduce<object>((all, one) => merge(all, this.evaluate(one, `({${one.code}})`)), props) as P;
  }

  build(dockerfile = SERVER) {
    const added = this.changes.filter(({ kind }) => kind === 'dockerfile').map(({ code }) => code);
    const directory = join(this.folder, 'image');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'Dockerfile'), this.fillIn([dockerfile, ...added].join('\n')));
    return ecs.ContainerImage.fromAsset(directory);
  }

  synthesize(): string {
    for (const change of this.changes) {
      if (change.kind === 'statement') this.evaluate(change, String(change.code));
    }
    return this.app.synth().directory;
  }

  private fillIn(code: string): string {
    return code
      .replace('<program>', 'node')
      .replace('<argument>', 'main.js')
      .replace('<directory>', join(this.folder, 'image').replaceAll('\\', '/'));
  }

  private evaluate({ variables = {} }: CdkChange, code: string): object {
    const all = this.app.node.findAll();
    const values = Object.values(variables).map((path) =>
      all.find(({ node }) => node.path === path),
    );
    const script = this.fillIn(code).replaceAll(/ as cdk\.CfnResource|(?<=secret|\))!/g, '');
    const names = ['cdk', 'ec2', 'ecs', 'iam', ...Object.keys(variables)];
    return new Function(...names, `return ${script}`)(cdk, ec2, ecs, iam, ...values);
  }
}

interface Case {
  readonly code: string;
  /** Code that the finding must print. */
  readonly shows: string;
  readonly vpc?: cdk.aws_ec2.VpcProps;
  readonly hasMetadata?: boolean;
  define(source: Source): unknown;
}

type WebProps = cdk.aws_ecs_patterns.ApplicationLoadBalancedFargateServiceProps;

function addWeb(
  source: Source,
  image: Partial<WebProps['taskImageOptions']>,
  props?: WebProps,
  scope?: Construct,
) {
  return source.create(
    patterns.ApplicationLoadBalancedFargateService,
    'Site',
    {
      vpc: source.vpc,
      minHealthyPercent: 100,
      ...props,
      taskImageOptions: { containerPort: 8000, ...image, image: image?.image ?? source.build() },
    },
    scope,
  );
}

function addWorker(source: Source, dockerfile = SERVER, command?: string[]) {
  return source.create(patterns.QueueProcessingFargateService, 'Worker', {
    vpc: source.vpc,
    image: source.build(dockerfile),
    minHealthyPercent: 100,
    circuitBreaker: { rollback: true },
    ...(command && { command }),
  });
}

function addService(
  source: Source,
  container: Partial<cdk.aws_ecs.ContainerDefinitionOptions>,
  props: Partial<cdk.aws_ecs.FargateServiceProps> = {},
) {
  const cluster = source.create(ecs.Cluster, 'Cluster', {
    vpc: source.vpc,
  }) as cdk.aws_ecs.ICluster;
  const taskDefinition = source.create(ecs.FargateTaskDefinition, 'Task', {});
  const options = { ...container, image: container.image ?? source.build(), containerName: 'app' };
  taskDefinition.addContainer('Main', source.edit('Shop/Task/Main', options));
  const service = { cluster, taskDefinition, minHealthyPercent: 100, ...props };
  return source.create(ecs.FargateService, 'Service', service);
}

function addHosts(
  source: Source,
  group: Partial<cdk.aws_autoscaling.AutoScalingGroupProps>,
  container: Partial<cdk.aws_ecs.ContainerDefinitionOptions> = {},
) {
  const { vpc } = source;
  const cluster = source.create(ecs.Cluster, 'Cluster', { vpc });
  const autoScalingGroup = source.create(cdk.aws_autoscaling.AutoScalingGroup, 'Hosts', {
    vpc,
    instanceType: new ec2.InstanceType('t3.small'),
    machineImage: ecs.EcsOptimizedImage.amazonLinux2023(),
    ...group,
  });
  const provider = source.create(ecs.AsgCapacityProvider, 'Provider', { autoScalingGroup });
  cluster.addAsgCapacityProvider(provider);
  const taskDefinition = source.create(ecs.Ec2TaskDefinition, 'Task', {});
  const image = ecs.ContainerImage.fromRegistry('httpd:2.4');
  const options = { image, memoryLimitMiB: 128, ...container };
  taskDefinition.addContainer('app', source.edit('Shop/Task/app', options));
  source.create(ecs.Ec2Service, 'Service', {
    cluster: cluster as cdk.aws_ecs.ICluster,
    taskDefinition,
    desiredCount: container.portMappings ? 2 : 1,
    minHealthyPercent: 50,
    capacityProviderStrategies: [{ capacityProvider: provider.capacityProviderName, weight: 1 }],
  });
}

function addDatabase(source: Source, scope?: Construct) {
  const engine = cdk.aws_rds.DatabaseInstanceEngine.MYSQL;
  return source.create(cdk.aws_rds.DatabaseInstance, 'Db', { vpc: source.vpc, engine }, scope);
}

function readSecret(secret: cdk.aws_secretsmanager.ISecret | undefined, key: string) {
  assert.ok(secret);
  return { secrets: { VALUE: ecs.Secret.fromSecretsManager(secret, key) } };
}

const PUBLIC = { subnetType: ec2.SubnetType.PUBLIC };

const CASES: { readonly [mistake: string]: Case } = {
  'a pattern in public subnets': {
    code: 'TASK-CANNOT-REACH',
    shows: 'assignPublicIp: true,',
    define: (source) => addWeb(source, {}, { taskSubnets: PUBLIC }),
  },
  'a service in public subnets, without path metadata': {
    code: 'TASK-CANNOT-REACH',
    shows: 'Set assignPublicIp on Shop/Service (FargateService)',
    hasMetadata: false,
    define: (source) => addService(source, {}, { vpcSubnets: PUBLIC }),
  },
  'a VPC without NAT gateways': {
    code: 'TASK-CANNOT-REACH',
    shows: 'natGateways: 1,',
    vpc: { natGateways: 0 },
    define: (source) => addService(source, {}),
  },
  'missing VPC endpoints': {
    code: 'TASK-CANNOT-REACH',
    shows: "network.addGatewayEndpoint('S3'",
    vpc: { natGateways: 0 },
    define(source) {
      const { ECR, ECR_DOCKER, SQS } = ec2.InterfaceVpcEndpointAwsService;
      source.vpc.addInterfaceEndpoint('Queues', { service: SQS });
      source.vpc.addInterfaceEndpoint('Api', { service: ECR });
      source.vpc.addInterfaceEndpoint('Docker', { service: ECR_DOCKER });
      addWorker(source);
    },
  },
  'a closed database': {
    code: 'CONNECTION-BLOCKED',
    shows: 'db.connections.allowDefaultPortFrom(site.service);',
    define: (source) =>
      addWeb(source, { environment: { DB_HOST: addDatabase(source).dbInstanceEndpointAddress } }),
  },
  'a closed database in another stack': {
    code: 'CONNECTION-BLOCKED',
    shows: 'site.service.connections.allowToDefaultPort(db);',
    define(source) {
      const environment = { DB_HOST: addDatabase(source).dbInstanceEndpointAddress };
      addWeb(source, { environment }, {}, new cdk.Stack(source.app, 'Front'));
    },
  },
  'a VPC without NAT gateways in another stack': {
    code: 'TASK-CANNOT-REACH',
    shows: 'Set natGateways on Shop/Network',
    vpc: { natGateways: 0 },
    define: (source) => addWeb(source, {}, {}, new cdk.Stack(source.app, 'Front')),
  },
  'a closed database in a sibling nested stack': {
    code: 'CONNECTION-BLOCKED',
    shows: 'Shop/Front/Site/Service cannot connect to Shop/Data/Db',
    define(source) {
      const database = addDatabase(source, new cdk.NestedStack(source.stack, 'Data'));
      const environment = { DB_HOST: database.dbInstanceEndpointAddress };
      addWeb(source, { environment }, {}, new cdk.NestedStack(source.stack, 'Front'));
    },
  },
  'a stock server behind another port of several target groups': {
    code: 'TARGET-UNHEALTHY',
    shows: 'targetGroups: [{ containerPort: 80 }],',
    define(source) {
      source.create(patterns.ApplicationMultipleTargetGroupsFargateService, 'Site', {
        vpc: source.vpc,
        taskImageOptions: { image: ecs.ContainerImage.fromRegistry('httpd:2.4') },
        targetGroups: [{ containerPort: 8000 }],
      });
    },
  },
  'a closed file system': {
    code: 'TASK-CANNOT-REACH',
    shows: 'files.grantReadWrite(worker.taskDefinition.taskRole);',
    define(source) {
      const { fileSystemId } = source.create(cdk.aws_efs.FileSystem, 'Files', { vpc: source.vpc });
      const { taskDefinition } = addWorker(source);
      const volume = { name: 'files', efsVolumeConfiguration: { fileSystemId } };
      taskDefinition.addVolume(source.edit(taskDefinition.node.path, volume));
      const mount = { sourceVolume: 'files', containerPath: '/files', readOnly: false };
      taskDefinition.defaultContainer?.addMountPoints(mount);
    },
  },
  'a port that the image does not expose': {
    code: 'PORT-NOT-EXPOSED',
    shows: 'taskImageOptions: { containerPort: 8000 },',
    define: (source) => addWeb(source, { containerPort: 80 }),
  },
  'a stock server behind another port': {
    code: 'TARGET-UNHEALTHY',
    shows: 'portMappings: [{ containerPort: 80 }],',
    define(source) {
      const image = ecs.ContainerImage.fromRegistry('httpd:2.4');
      const service = addService(source, { image, portMappings: [{ containerPort: 8000 }] });
      const balancer = source.create(elb.ApplicationLoadBalancer, 'Balancer', { vpc: source.vpc });
      balancer
        .addListener('Http', { port: 80 })
        .addTargets('App', { port: 80, targets: [service] });
    },
  },
  'a health check on an unmapped port': {
    code: 'PORT-NOT-EXPOSED',
    shows: "site.targetGroup.configureHealthCheck({ path: '/up', port: 'traffic-port' });",
    define: (source) =>
      addWeb(source, {}).targetGroup.configureHealthCheck({ path: '/up', port: '9000' }),
  },
  'a health check without its program': {
    code: 'CHECK-FAILS',
    shows: "healthCheck: { command: ['CMD', 'wget'",
    define: (source) =>
      addWeb(source, {}, { healthCheck: { command: ['CMD', 'curl', 'http://localhost:8000/'] } }),
  },
  'a health check without a shell': {
    code: 'CHECK-FAILS',
    shows: 'healthCheck: undefined,',
    define(source) {
      const image = source.build('FROM gcr.io/distroless/static\nCMD ["/serve"]');
      addService(source, { image, healthCheck: { command: ['CMD-SHELL', '/serve --check'] } });
    },
  },
  'a loopback address in the Dockerfile': {
    code: 'TARGET-UNHEALTHY',
    shows: 'CMD ["gunicorn","-b","0.0.0.0:8000","shop:app"]',
    define(source) {
      const command = 'CMD ["gunicorn","-b","127.0.0.1:8000","shop:app"]';
      addWeb(source, {
        image: source.build(`FROM python:3.13\nRUN pip install gunicorn\n${command}`),
      });
    },
  },
  'a Dockerfile without a command': {
    code: 'ESSENTIAL-ENDED',
    shows: 'CMD ["<program>","<argument>"]',
    define: (source) => addWorker(source, 'FROM node:22'),
  },
  'a command in one string': {
    code: 'CONTAINER-EXITED',
    shows: "command: ['node', 'jobs.js'],",
    define: (source) => addWorker(source, SERVER, ['node jobs.js']),
  },
  'an essential migration': {
    code: 'IMAGE-ENDS',
    shows: 'essential: false,',
    define(source) {
      const { taskDefinition } = addWorker(source);
      const options = { image: source.build(), command: ['npx', 'prisma', 'migrate', 'deploy'] };
      taskDefinition.addContainer('Job', source.edit(`${taskDefinition.node.path}/Job`, options));
    },
  },
  'an image for another architecture': {
    code: 'WRONG-PLATFORM',
    shows: 'cpuArchitecture: ecs.CpuArchitecture.ARM64',
    define: (source) => addWorker(source, SERVER.replace('FROM', 'FROM --platform=linux/arm64')),
  },
  'an empty repository': {
    code: 'IMAGE-NOT-PULLED',
    shows: "image: ecs.ContainerImage.fromAsset('<directory>')",
    define(source) {
      source.build();
      const repository = source.create(cdk.aws_ecr.Repository, 'Images', {});
      addService(source, { image: ecs.ContainerImage.fromEcrRepository(repository) });
    },
  },
  'an ECR image by its URI': {
    code: 'TASK-NOT-ALLOWED',
    shows: 'site.taskDefinition.obtainExecutionRole().addManagedPolicy(',
    define(source) {
      const uri = '111122223333.dkr.ecr.us-east-1.amazonaws.com/shop:2';
      addWeb(source, { image: ecs.ContainerImage.fromRegistry(uri) });
    },
  },
  'a misspelled secret key': {
    code: 'TASK-LACKS',
    shows: "secrets: { VALUE: ecs.Secret.fromSecretsManager(db.secret!, 'username') },",
    define: (source) => addService(source, readSecret(addDatabase(source).secret, 'usrname')),
  },
  'a key of a plain secret in another stack': {
    code: 'TASK-LACKS',
    shows: 'ecs.Secret.fromSecretsManager(token)',
    define(source) {
      const vault = new cdk.Stack(source.app, 'Vault');
      const secret = source.create(cdk.aws_secretsmanager.Secret, 'Token', {}, vault);
      addService(source, readSecret(secret as cdk.aws_secretsmanager.ISecret, 'token'));
    },
  },
  'a database without a name': {
    code: 'TASK-LACKS',
    shows: "databaseName: 'app',",
    define: (source) => addService(source, readSecret(addDatabase(source).secret, 'dbname')),
  },
  'listener rules with one priority': {
    code: 'NAME-TAKEN',
    shows: 'priority: 6,',
    define(source) {
      const { listener, targetGroup } = addWeb(source, {});
      for (const id of ['Cart', 'Search']) {
        const conditions = [elb.ListenerCondition.pathPatterns([`/${id}`])];
        const props = { listener, conditions, priority: 5, targetGroups: [targetGroup] };
        source.create(elb.ApplicationListenerRule, id, props);
      }
    },
  },
  'an AMI without the ECS agent': {
    code: 'NO-INSTANCES',
    shows: 'machineImage: ecs.EcsOptimizedImage.amazonLinux2023(),',
    define: (source) =>
      addHosts(source, { machineImage: ec2.MachineImage.latestAmazonLinux2023() }),
  },
  'an AMI for another architecture': {
    code: 'RESOURCE-FAILED',
    shows: 'amazonLinux2023(ecs.AmiHardwareType.ARM)',
    define: (source) => addHosts(source, { instanceType: new ec2.InstanceType('m7g.large') }),
  },
  'a task larger than its instance': {
    code: 'NO-ROOM',
    shows: 'memoryReservationMiB: 1787,',
    define: (source) => addHosts(source, {}, { memoryLimitMiB: 4096 }),
  },
  'a group with too few instances for a host port': {
    code: 'NO-ROOM',
    shows: 'maxCapacity: 2,',
    define: (source) =>
      addHosts(source, {}, { portMappings: [{ containerPort: 80, hostPort: 80 }] }),
  },
  'a Cfn service in public subnets': {
    code: 'TASK-CANNOT-REACH',
    shows: "networkConfiguration: { awsvpcConfiguration: { assignPublicIp: 'ENABLED' } },",
    define(source) {
      const task = source.create(ecs.FargateTaskDefinition, 'Task', {});
      task.addContainer('app', { image: source.build() });
      const subnets = source.vpc.publicSubnets.map(({ subnetId }) => subnetId);
      source.create(ecs.CfnService, 'Service', {
        cluster: source.create(ecs.Cluster, 'Cluster', { vpc: source.vpc }).clusterName,
        launchType: 'FARGATE',
        taskDefinition: task.taskDefinitionArn,
        networkConfiguration: { awsvpcConfiguration: { subnets } },
      });
    },
  },
  'a command that the pattern has no property for': {
    code: 'CONTAINER-EXITED',
    shows: "addPropertyOverride('ContainerDefinitions.0.Command', ['node', 'main.js']);",
    define(source) {
      const { service, taskDefinition } = source.create(
        patterns.NetworkLoadBalancedFargateService,
        'Tcp',
        {
          vpc: source.vpc,
          taskImageOptions: { image: source.build(), containerPort: 8000 },
        },
      );
      service.connections.allowFromAnyIpv4(ec2.Port.tcp(8000));
      const resource = taskDefinition.node.defaultChild as cdk.CfnResource;
      resource.addPropertyOverride('ContainerDefinitions.0.Command', ['node main.js']);
    },
  },
};

function synthesize(t: TestContext, mistake: Case, changes: readonly CdkChange[] = []): string {
  const source = new Source(createTempDir(t), changes, mistake);
  mistake.define(source);
  return source.synthesize();
}

/** With AWS timing, the run needs no separate prediction. */
async function deploy(target: string, workspace = createWorkspace()) {
  const { result } = await runDeploy(workspace, { target, runtime: 'simulation', timing: 'aws' });
  return result;
}

for (const [name, mistake] of Object.entries(CASES)) {
  test(`the CDK fix for ${name} stabilizes the app`, async (t) => {
    const { diagnosis } = await deploy(synthesize(t, mistake));
    const finding = diagnosis.find(({ code }) => code === mistake.code);
    assert.ok(finding, JSON.stringify(diagnosis, null, 1));
    const lines = formatFix(finding)?.lines ?? [];
    assert.deepEqual(
      lines.filter((line) => line.length > 76),
      [],
    );
    const code = finding.cdkFix?.map((change) => change.code) ?? [];
    const printed = [finding.title, finding.hint, ...lines, ...code].join('\n');
    assert.ok(printed.includes(mistake.shows), printed);
    assert.doesNotMatch(printed, /\b[A-Z][A-Za-z\d]+[\dA-F]{8}\b/);
    assert.match(finding.constructPath ?? '', /^(Shop|Front)\//);

    const changes = diagnosis.flatMap(({ cdkFix = [] }) => cdkFix);
    const fixed = await deploy(synthesize(t, mistake, changes));
    const remaining = fixed.diagnosis.filter(({ severity }) => severity !== 'note');
    assert.deepEqual([fixed.verdict, remaining], ['stable', []]);
  });
}

test('the CDK fixes for a costly update keep the data and the endpoint', async (t) => {
  const createVersion = (isUpdate: boolean): Case => ({
    code: 'DATA-LOSS',
    shows: '',
    define(source) {
      source.create(cdk.aws_sqs.Queue, isUpdate ? 'Tasks' : 'Jobs', {});
      source.create(cdk.aws_efs.FileSystem, 'Files', { vpc: source.vpc, encrypted: isUpdate });
      source.create(cdk.aws_sqs.CfnQueue, 'Events', { fifoQueue: isUpdate });
      addWeb(source, {}, { listenerPort: isUpdate ? 8080 : 80 });
    },
  });
  const workspace = createWorkspace();
  await deploy(synthesize(t, createVersion(false)), workspace);
  const preview = async (changes?: readonly CdkChange[]) => {
    const outcome = await runDiff(workspace, {
      target: synthesize(t, createVersion(true), changes),
    });
    assert.ok('changes' in outcome);
    return (outcome.changes.diagnosis ?? []).filter(({ severity }) => severity !== 'note');
  };
  const findings = await preview();
  assert.ok(findings.some(({ title }) => title.includes('removes Shop/Jobs (AWS::SQS::Queue)')));
  const changes = findings.flatMap(({ cdkFix = [] }) => cdkFix);
  assert.deepEqual(
    changes.map(({ code }) => code),
    ["'Jobs'", 'encrypted: false,', 'fifoQueue: false,', 'listenerPort: 80,'],
  );
  assert.deepEqual(await preview(changes), []);
});

test('the CDK fix restores the ID of a renamed construct whose name is taken', async (t) => {
  const createVersion = (id: string): Case => ({
    code: 'RESOURCE-FAILED',
    shows: '',
    define: (source) => source.create(cdk.aws_sqs.Queue, id, { queueName: 'jobs' }),
  });
  const workspace = createWorkspace();
  await deploy(synthesize(t, createVersion('Jobs')), workspace);
  const target = synthesize(t, createVersion('Tasks'));
  const finding = (await deploy(target, workspace)).diagnosis.find(({ cdkFix }) => cdkFix);
  assert.match(finding?.hint ?? '', /^If Shop\/Tasks is Shop\/Jobs renamed, keep its construct/);
  const fixed = await deploy(synthesize(t, createVersion('Tasks'), finding?.cdkFix), workspace);
  assert.equal(fixed.verdict, 'stable');
});

test('an executed change set and its assumptions name constructs by path', async (t) => {
  const createVersion = (id: string): Case => ({
    code: 'DATA-LOSS',
    shows: '',
    define(source) {
      source.create(cdk.aws_sqs.Queue, id, {});
      const serviceToken = 'arn:aws:lambda:us-east-1:000000000000:function:seed';
      source.create(cdk.CustomResource, `${id}Seed`, { serviceToken });
    },
  });
  const workspace = createWorkspace();
  const { assumptions } = await deploy(synthesize(t, createVersion('Jobs')), workspace);
  assert.match(assumptions.join('\n'), /^Custom resource Shop\/JobsSeed succeeds/m);
  const target = synthesize(t, createVersion('Tasks'));
  await runDeploy(workspace, { target, execute: false, changeSet: 'rename' });
  const { result } = await runChangeSet(workspace, { changeSet: 'rename', stackName: 'Shop' });
  assert.match(result.diagnosis[0]?.hint ?? '', /Shop\/Tasks starts empty.* is Shop\/Jobs renamed/);
});

test('the CDK fix lets a cluster with a capacity provider be deleted', async (t) => {
  const hosts: Case = {
    code: 'DELETE-FAILED',
    shows: 'service.node.addDependency(cluster);',
    define: (source) =>
      addHosts(source, { machineImage: ec2.MachineImage.latestAmazonLinux2023() }),
  };
  const listDeleteFailures = async (changes?: readonly CdkChange[]) => {
    const target = synthesize(t, hosts, changes);
    const { result } = await runDeploy(createWorkspace(), { target, runtime: 'simulation' });
    return result.diagnosis.filter(({ code }) => code === hosts.code);
  };
  const changes = (await listDeleteFailures()).flatMap(({ cdkFix = [] }) => cdkFix);
  assert.deepEqual(
    changes.map(({ code }) => code),
    [hosts.shows],
  );
  // Once the association can be deleted, the group's protected instances block the rollback.
  const next = (await listDeleteFailures(changes)).flatMap(({ cdkFix = [] }) => cdkFix);
  assert.deepEqual(await listDeleteFailures([...changes, ...next]), []);
});

test('the CDK fix for a write to a read-only root file system mounts a volume', async (t) => {
  const image = ecs.ContainerImage.fromRegistry('acme/web');
  const mistake: Case = {
    code: 'CONTAINER-EXITED',
    shows: '',
    define: (source) => addService(source, { image, readonlyRootFilesystem: true }),
  };
  const listChanges = async (path: string) => {
    const scenario = join(createTempDir(t), 'scenario.json');
    const behavior = { exits: { code: 1 }, output: `open ${path}: read-only file system` };
    writeFileSync(scenario, JSON.stringify({ images: { 'acme/web': behavior } }));
    const target = synthesize(t, mistake);
    const { result } = await runDeploy(createWorkspace(), { target, scenario });
    return result.diagnosis.find(({ code }) => code === mistake.code)?.cdkFix ?? [];
  };
  const fixed = synthesize(t, mistake, await listChanges('/var/log/a.log'));
  const template = readFileSync(join(fixed, 'Shop.template.json'), 'utf8').replace(/\s/g, '');
  assert.match(
    template,
    /"ContainerPath":"\/var\/log","ReadOnly":false,"SourceVolume":"app-var-log"/,
  );
  assert.match(template, /"ReadonlyRootFilesystem":true.*"Volumes":\[\{"Name":"app-var-log"/);
  assert.deepEqual(await listChanges('/app/a.log'), []);
});

test('the CDK fix keeps an export that another stack imports', async (t) => {
  const createVersion = (isImported: boolean): Case => ({
    code: 'STACK-FAILED',
    shows: '',
    define(source) {
      const { queueArn } = source.create(cdk.aws_sqs.Queue, 'Jobs', {});
      const value = isImported ? queueArn : 'none';
      new cdk.aws_ssm.StringParameter(new cdk.Stack(source.app, 'Client'), 'Queue', {
        stringValue: value,
      });
    },
  });
  const workspace = createWorkspace();
  await deploy(synthesize(t, createVersion(true)), workspace);
  const { verdict, diagnosis } = await deploy(synthesize(t, createVersion(false)), workspace);
  assert.equal(verdict, 'failed');
  const changes = diagnosis.flatMap(({ cdkFix = [] }) => cdkFix);
  const fixed = await deploy(synthesize(t, createVersion(false), changes), workspace);
  assert.equal(fixed.verdict, 'stable');
});

test('recognizes a pattern in a template without its assembly', async (t) => {
  const mistake = CASES['a port that the image does not expose'];
  assert.ok(mistake);
  const image = ecs.ContainerImage.fromRegistry('httpd:2.4');
  const assembly = synthesize(t, { ...mistake, define: (source) => addWeb(source, { image }) });
  const file = join(createTempDir(t), 'shop.json');
  writeFileSync(file, readFileSync(join(assembly, 'Shop.template.json')));
  const [finding] = (await deploy(file)).diagnosis;
  assert.deepEqual(
    finding?.cdkFix?.map(({ constructPath, code }) => [constructPath, code]),
    [['Shop/Site', 'taskImageOptions: { containerPort: 80 },']],
  );
});

test('a Python app gets its fix in Python, with short paths and folded exports', async (t) => {
  const mistake = CASES['a closed database in another stack'];
  assert.ok(mistake);
  const assembly = synthesize(t, mistake);
  writeFileSync(join(assembly, '../cdk.json'), '{ "app": "uv run app.py" }');
  const result = await deploy(assembly);
  const [change] = result.diagnosis.flatMap(({ cdkFix = [] }) => cdkFix);
  assert.equal(change?.language, 'python');
  const text = renderResult(result, { color: 0, verbose: false, width: 80 });
  assert.match(
    text,
    /^ {4}# site is Site, db is Shop\/Db\n {4}site\.service\.connections\.allow_to_default_port\(db\)$/m,
  );
  assert.match(text, /^ {2}\d+ outputs that the CDK generated for other stacks/m);
  assert.doesNotMatch(text, /ExportsOutput|allowToDefaultPort|in the CDK, call/);
});

test('a finding points to the construct that its fix edits, also in another stack', async (t) => {
  const assembly = synthesize(t, {
    code: 'TASK-CANNOT-REACH',
    shows: '',
    vpc: { natGateways: 0 },
    define(source) {
      const front = new cdk.Stack(source.app, 'Front');
      addWeb(source, {}, {}, front);
      for (const { node } of source.app.node.findAll().filter(cdk.CfnResource.isCfnResource)) {
        const line = node.path.startsWith('Shop/Network/') ? 10 : 20;
        const trace = node.metadata.find(({ type }) => type === 'aws:cdk:creationStack');
        Object.assign(trace ?? assert.fail(), { data: [`main (/shop/app.go:${line})`] });
      }
    },
  });
  const finding = (await deploy(assembly)).diagnosis.find(({ severity }) => severity === 'error');
  assert.ok(finding);
  assert.deepEqual(
    [finding.appSource?.line, findAppPosition(finding)?.line, finding.appLanguage],
    [20, 10, 'go'],
  );
  assert.equal(formatFix(finding)?.lines[1], 'NatGateways: jsii.Number(1),');
});

test('diff names added and removed constructs by path', async (t) => {
  const createVersion = (id: string): Case => ({
    code: 'DATA-LOSS',
    shows: '',
    define: (source) => source.create(cdk.aws_sqs.Queue, id, {}),
  });
  const workspace = createWorkspace();
  await deploy(synthesize(t, createVersion('Jobs')), workspace);
  const outcome = await runDiff(workspace, { target: synthesize(t, createVersion('Tasks')) });
  assert.ok('changes' in outcome);
  const text = renderChanges(outcome.changes, { color: 0, verbose: false });
  assert.match(text, /^\+ Tasks +AWS::SQS::Queue\n- Jobs +AWS::SQS::Queue$/m);
});
