// load balancer → api → PostgreSQL, in three stacks for each stage
import { fileURLToPath } from 'node:url';
import { App, Duration, Stack } from 'aws-cdk-lib';
import * as ec2 from 'aws-cdk-lib/aws-ec2';
import * as ecs from 'aws-cdk-lib/aws-ecs';
import * as elb from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import * as rds from 'aws-cdk-lib/aws-rds';
import * as secretsmanager from 'aws-cdk-lib/aws-secretsmanager';

const STAGES = { dev: { name: 'Dev', count: 1 }, prod: { name: 'Prod', count: 2 } };

const app = new App();
const stage = STAGES[app.node.tryGetContext('stage') ?? 'dev'];

const network = new Stack(app, `${stage.name}-Network`);
const vpc = new ec2.Vpc(network, 'Vpc', { maxAzs: 2, natGateways: 1 });

const data = new Stack(app, `${stage.name}-Data`);
const database = new rds.DatabaseInstance(data, 'Database', {
  vpc,
  engine: rds.DatabaseInstanceEngine.postgres({ version: rds.PostgresEngineVersion.VER_16 }),
  instanceType: new ec2.InstanceType('t4g.micro'),
  storageEncrypted: true,
  databaseName: 'notes',
});
const mailKey = new secretsmanager.Secret(data, 'MailKey');

const application = new Stack(app, `${stage.name}-Application`);
const task = new ecs.FargateTaskDefinition(application, 'Task', { cpu: 256, memoryLimitMiB: 512 });
const image = ecs.ContainerImage.fromAsset(fileURLToPath(new URL('api', import.meta.url)));
const logging = ecs.LogDrivers.awsLogs({ streamPrefix: 'notes' });
const environment = { DB_HOST: database.dbInstanceEndpointAddress };
const secrets = {
  DB_USER: ecs.Secret.fromSecretsManager(database.secret, 'username'),
  DB_PASSWORD: ecs.Secret.fromSecretsManager(database.secret, 'password'),
};
const api = task.addContainer('api', {
  image,
  logging,
  environment,
  secrets,
  portMappings: [{ containerPort: 8000 }],
});
api.addSecret('MAIL_KEY', ecs.Secret.fromSecretsManager(mailKey));
const migration = task.addContainer('migrate', {
  image,
  logging,
  environment,
  secrets,
  command: ['python', 'migrate.py'],
  essential: false,
});
api.addContainerDependencies({
  container: migration,
  condition: ecs.ContainerDependencyCondition.SUCCESS,
});

const group = new ec2.SecurityGroup(application, 'ApiGroup', { vpc, allowAllOutbound: true });
const service = new ecs.FargateService(application, 'Api', {
  cluster: new ecs.Cluster(application, 'Cluster', { vpc }),
  taskDefinition: task,
  securityGroups: [group],
  desiredCount: stage.count,
  minHealthyPercent: 100,
  circuitBreaker: { rollback: true },
  healthCheckGracePeriod: Duration.seconds(60),
});
service.connections.allowToDefaultPort(database);

const balancer = new elb.ApplicationLoadBalancer(application, 'Balancer', {
  vpc,
  internetFacing: true,
});
balancer.addListener('Http', { port: 80 }).addTargets('Api', {
  port: 8000,
  targets: [service],
  healthCheck: { path: '/health', interval: Duration.seconds(10), healthyThresholdCount: 2 },
  deregistrationDelay: Duration.seconds(5),
});
