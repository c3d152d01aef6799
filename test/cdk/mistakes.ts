/** Apps with a mistake whose CDK fix is of a verified kind. */
import { type Creation, create, type Step } from './app-source.ts';

export interface Mistake {
  readonly steps: readonly Step[];
  readonly dockerfile?: string;
  /** The behavior of the image `acme/web`. */
  readonly behavior?: object;
}

export const SERVER = 'FROM node:22-alpine\nEXPOSE 8000\nCMD ["node", "main.js"]\n';
const ARM_SERVER = SERVER.replace('FROM', 'FROM --platform=linux/arm64');

const BUILT = 'image: ecs.ContainerImage.fromAsset(directory)';
const STOCK = "image: ecs.ContainerImage.fromRegistry('httpd:2.4')";
const OWN = "image: ecs.ContainerImage.fromRegistry('acme/web')";
const PUBLIC = '{ subnetType: ec2.SubnetType.PUBLIC }';
const ELB = 'cdk.aws_elasticloadbalancingv2';
const PATTERNS = 'cdk.aws_ecs_patterns';

const NETWORK = create('ec2.Vpc', 'Network', 'maxAzs: 2, natGateways: 1');
/** Without private subnets, an app has a third of the resources, and its tasks are public. */
const OPEN_NETWORK = create(
  'ec2.Vpc',
  'Network',
  "maxAzs: 2, subnetConfiguration: [{ name: 'Public', subnetType: ec2.SubnetType.PUBLIC }]",
);
const OPEN = 'assignPublicIp: true';
const CLUSTER = create('ecs.Cluster', 'Cluster', 'vpc: network');
const DATABASE = create(
  'cdk.aws_rds.DatabaseInstance',
  'Db',
  `vpc: network, vpcSubnets: ${PUBLIC}, engine: cdk.aws_rds.DatabaseInstanceEngine.MYSQL`,
);
const USES_DATABASE = 'environment: { DB_HOST: db.dbInstanceEndpointAddress }';

function createSite(image: string, props = OPEN, balancer = 'Application', stack = 'Shop'): Step {
  const all = `vpc: network, minHealthyPercent: 100, taskImageOptions: { ${image} }, ${props}`;
  return create(`${PATTERNS}.${balancer}LoadBalancedFargateService`, 'Site', all, stack);
}

function defineSite(image: string, props = OPEN): readonly Step[] {
  return [OPEN_NETWORK, createSite(image, props)];
}

function createWorker(props = OPEN): Step {
  const all = `vpc: network, ${BUILT}, minHealthyPercent: 100, circuitBreaker: { rollback: true }`;
  return create(`${PATTERNS}.QueueProcessingFargateService`, 'Worker', `${all}, ${props}`);
}

function addContainer(props: string, id = 'Main'): Creation {
  const call = `task.addContainer('${id}')`;
  const variable = id.toLowerCase();
  return { variable, path: `Shop/Task/${id}`, className: 'ContainerDefinition', call, props };
}

function defineService(container: string, props = OPEN, task = ''): readonly Step[] {
  const service = `cluster: cluster, taskDefinition: task, minHealthyPercent: 100, ${props}`;
  return [
    CLUSTER,
    create('ecs.FargateTaskDefinition', 'Task', task),
    addContainer(container),
    create('ecs.FargateService', 'Service', service),
  ];
}

const BALANCE = [
  create(`${ELB}.ApplicationLoadBalancer`, 'Balancer', 'vpc: network, internetFacing: true'),
  "balancer.addListener('Http', { port: 80 }).addTargets('App', { port: 80, targets: [service] })",
];

function defineHosts(container: string, count: number): readonly Step[] {
  const image = 'machineImage: ecs.EcsOptimizedImage.amazonLinux2023()';
  const hosts = `vpc: network, instanceType: new ec2.InstanceType('t3.small'), ${image}`;
  const service = `cluster: cluster, taskDefinition: task, desiredCount: ${count}, minHealthyPercent: 50`;
  return [
    NETWORK,
    CLUSTER,
    create('cdk.aws_autoscaling.AutoScalingGroup', 'Hosts', hosts),
    create('ecs.AsgCapacityProvider', 'Provider', 'autoScalingGroup: hosts'),
    'cluster.addAsgCapacityProvider(provider)',
    create('ecs.Ec2TaskDefinition', 'Task'),
    addContainer(`${STOCK}, ${container}`),
    create('ecs.Ec2Service', 'Service', service),
  ];
}

const SLOW = { listens: { port: 80, after: '4m' } };
const LARGE = { memory: '700MiB' };
const CURL = "healthCheck: { command: ['CMD', 'curl', 'http://localhost:8000/'] }";

export const MISTAKES: { readonly [name: string]: Mistake } = {
  'a web pattern without a public address': { steps: defineSite(STOCK, '') },
  'a queue pattern without a public address': { steps: [OPEN_NETWORK, createWorker('')] },
  'a service without a public address': { steps: [OPEN_NETWORK, ...defineService(STOCK, '')] },
  'a network load balancer in the VPC that its pattern creates': {
    steps: [
      create(
        `${PATTERNS}.NetworkLoadBalancedFargateService`,
        'Web',
        `minHealthyPercent: 100, taskImageOptions: { ${STOCK} }`,
      ),
    ],
  },
  'missing VPC endpoints': {
    steps: [
      create('ec2.Vpc', 'Network', 'maxAzs: 2, natGateways: 0'),
      "network.addInterfaceEndpoint('Queues', { service: ec2.InterfaceVpcEndpointAwsService.SQS })",
      "network.addInterfaceEndpoint('Api', { service: ec2.InterfaceVpcEndpointAwsService.ECR })",
      "network.addInterfaceEndpoint('Docker', { service: ec2.InterfaceVpcEndpointAwsService.ECR_DOCKER })",
      createWorker(''),
    ],
  },
  'a closed database': {
    steps: [OPEN_NETWORK, DATABASE, ...defineService(`${OWN}, ${USES_DATABASE}`)],
  },
  'a closed database in another stack': {
    steps: [
      OPEN_NETWORK,
      DATABASE,
      { ...create('cdk.Stack', 'Front'), call: "new cdk.Stack(app, 'Front')" },
      createSite(`${OWN}, ${USES_DATABASE}`, OPEN, 'Application', 'Front'),
    ],
  },
  'a closed file system': {
    steps: [
      OPEN_NETWORK,
      create('cdk.aws_efs.FileSystem', 'Files', 'vpc: network'),
      createWorker(),
      {
        variable: 'volume',
        path: 'Shop/Worker/QueueProcessingTaskDef',
        className: 'FargateTaskDefinition',
        call: 'worker.taskDefinition.addVolume()',
        props: "name: 'files', efsVolumeConfiguration: { fileSystemId: files.fileSystemId }",
      },
      "worker.taskDefinition.defaultContainer!.addMountPoints({ sourceVolume: 'files', containerPath: '/files', readOnly: false })",
    ],
  },
  'a port that the image does not expose': { steps: defineSite(`${BUILT}, containerPort: 80`) },
  'a stock server behind another port': {
    steps: [
      OPEN_NETWORK,
      ...defineService(`${STOCK}, portMappings: [{ containerPort: 8000 }]`),
      ...BALANCE,
    ],
  },
  'a health check on an unmapped port': {
    steps: [
      ...defineSite(STOCK),
      `site.targetGroup.configureHealthCheck({ port: '3000', protocol: ${ELB}.Protocol.HTTP, interval: cdk.Duration.seconds(10) })`,
    ],
  },
  'a slow start in a pattern': { steps: defineSite(OWN), behavior: SLOW },
  'a slow start in a service': {
    steps: [
      OPEN_NETWORK,
      ...defineService(`${OWN}, portMappings: [{ containerPort: 80 }]`),
      ...BALANCE,
    ],
    behavior: SLOW,
  },
  'a health check without its program in a pattern': {
    steps: defineSite(`${BUILT}, containerPort: 8000`, `${OPEN}, ${CURL}`),
  },
  'a health check without its program in a container': {
    steps: [OPEN_NETWORK, ...defineService(`${BUILT}, ${CURL}`)],
  },
  'a command in one string in a web pattern': {
    steps: defineSite(`${BUILT}, containerPort: 8000, command: ['node main.js']`),
  },
  'a command in one string in a queue pattern': {
    steps: [OPEN_NETWORK, createWorker(`${OPEN}, command: ['node jobs.js']`)],
  },
  'a command in one string in a container': {
    steps: [OPEN_NETWORK, ...defineService(`${BUILT}, command: ['node jobs.js']`)],
  },
  'a command that the pattern has no property for': {
    steps: [
      OPEN_NETWORK,
      createSite(`${BUILT}, containerPort: 8000`, OPEN, 'Network'),
      'site.service.connections.allowFromAnyIpv4(ec2.Port.tcp(8000))',
      "(site.taskDefinition.node.defaultChild as cdk.CfnResource).addPropertyOverride('ContainerDefinitions.0.Command', ['node main.js'])",
    ],
  },
  'an essential migration': {
    steps: [
      OPEN_NETWORK,
      ...defineService(BUILT),
      addContainer(`${BUILT}, command: ['npx', 'prisma', 'migrate', 'deploy']`, 'Job'),
    ],
  },
  'an image for another architecture in a pattern': {
    steps: defineSite(`${BUILT}, containerPort: 8000`),
    dockerfile: ARM_SERVER,
  },
  'an image for another architecture in a task definition': {
    steps: [OPEN_NETWORK, ...defineService(BUILT)],
    dockerfile: ARM_SERVER,
  },
  'an ECR image by its URI': {
    steps: defineSite(
      "image: ecs.ContainerImage.fromRegistry('111122223333.dkr.ecr.us-east-1.amazonaws.com/shop:2')",
    ),
  },
  'an execution role that the CDK may not change': {
    steps: [
      OPEN_NETWORK,
      create(
        'iam.Role',
        'Starter',
        "assumedBy: new iam.ServicePrincipal('ecs-tasks.amazonaws.com')",
      ),
      create('cdk.aws_secretsmanager.Secret', 'Token'),
      create('cdk.aws_ssm.StringParameter', 'Mode', "stringValue: 'live'"),
      ...defineService(
        `${STOCK}, secrets: { TOKEN: ecs.Secret.fromSecretsManager(token), MODE: ecs.Secret.fromSsmParameter(mode) }`,
        OPEN,
        'executionRole: starter.withoutPolicyUpdates()',
      ),
    ],
  },
  'a task role without access to its queue': {
    steps: [
      OPEN_NETWORK,
      create('cdk.aws_sqs.Queue', 'Jobs'),
      ...defineService(`${OWN}, environment: { QUEUE_URL: jobs.queueUrl }`),
    ],
  },
  'a group with too few instances': { steps: defineHosts('memoryLimitMiB: 1200', 2) },
  'too little memory in a pattern': { steps: defineSite(OWN), behavior: LARGE },
  'too little memory in a task definition': {
    steps: [OPEN_NETWORK, ...defineService(OWN)],
    behavior: LARGE,
  },
};

/** An app with each member through which a fix can reach a construct that the CDK creates. */
export const GENERATED_CONSTRUCTS: readonly Step[] = [
  create(
    `${PATTERNS}.ApplicationLoadBalancedFargateService`,
    'Web',
    `minHealthyPercent: 100, taskImageOptions: { ${STOCK} }`,
  ),
  NETWORK,
  DATABASE,
  createWorker(''),
  create('ecs.Cluster', 'Spare'),
  create(
    'cdk.aws_autoscaling.AutoScalingGroup',
    'Hosts',
    "vpc: network, instanceType: new ec2.InstanceType('t3.small'), machineImage: ecs.EcsOptimizedImage.amazonLinux2023()",
  ),
];
