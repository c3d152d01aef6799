/** An account with one Copilot service: stacks, App Runner and ECS in `serve`, the rest in moto. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ACM } from '@aws-sdk/client-acm';
import { ECR } from '@aws-sdk/client-ecr';
import { S3 } from '@aws-sdk/client-s3';
import { loadWorlds } from '../../src/deploy/workspace/transaction.ts';
import { openCloudFormation } from '../support/cloudformation-api.ts';
import {
  COPILOT_ENV_STACK,
  createCopilotEnvironment,
  createCopilotService,
  type Template,
} from '../support/copilot.ts';
import { LOCATION } from '../support/migration.ts';
import { createBridges } from './bridges.ts';
import { DATABASE_RESOURCES } from './database.ts';
import { mirrorResources } from './mirror.ts';
import type { Call, Reply } from './router.ts';
import { createWorker } from './worker.ts';

export const SERVICE_NAME = `${COPILOT_ENV_STACK}-api`;
export const SECOND_SERVICE_NAME = `${COPILOT_ENV_STACK}-web`;
export const RETAIN_BUCKET = 'retained-templates';
/** HCL, the shell and JSON must all leave this text as it is. */
export const HOSTILE_VALUE = `$\{var.x} $$\{y} %{ if z } "a" 'b' \\n $(exit 1) \`c\` <é>`;

const TAGS = { 'copilot-application': 'shop', 'copilot-environment': 'test' };
const SERVICE_TAGS = { ...TAGS, 'copilot-service': 'api' };
const toTags = (tags: object) => Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));

const SERVED = ['apprunner', 'cloudformation', 'ecs', 's3', 'sts'];

export interface AccountOptions {
  readonly alias?: string;
  /** Whether the environment has a load balancer with an HTTPS listener. */
  readonly hasLoadBalancer?: boolean;
  readonly hasDatabase?: boolean;
  /** Whether the stacks already retain their resources, which saves the slow change sets. */
  readonly isRetained?: boolean;
  /** Whether the environment also has a second App Runner service and a worker. */
  readonly hasOtherWorkloads?: boolean;
}

export async function createCopilotAccount(
  t: TestContext,
  motoUrl: string,
  options: AccountOptions,
) {
  const { server, create } = await openCloudFormation(t, { account: LOCATION.account });
  const moto = { ...server.config, endpoint: motoUrl };
  const deploy = async (name: string, template: Template, tags: object) => {
    for (const resource of options.isRetained ? Object.values(template.Resources) : [])
      Object.assign(resource, { DeletionPolicy: 'Retain', UpdateReplacePolicy: 'Retain' });
    const Tags = toTags(tags);
    // GetTemplate returns ? for a character that is neither ASCII nor escaped, which blocks the retain gate.
    const TemplateBody = JSON.stringify(template).replaceAll('é', '\\u00e9');
    const stack = await create(name, template, {
      TemplateBody,
      Tags,
      Capabilities: ['CAPABILITY_NAMED_IAM'],
    });
    assert.equal(stack.StackStatus, 'CREATE_COMPLETE', stack.StackStatusReason);
  };
  const certificate = options.hasLoadBalancer
    ? await new ACM(moto).requestCertificate({ DomainName: 'www.example.com' })
    : undefined;
  await deploy(COPILOT_ENV_STACK, createEnvironment(certificate?.CertificateArn), TAGS);
  const service = createService(await createRepository(new ECR(moto), 'shop/api'), options.alias);
  if (options.hasDatabase) Object.assign(service.Resources, structuredClone(DATABASE_RESOURCES));
  await deploy(SERVICE_NAME, service, SERVICE_TAGS);
  if (options.hasOtherWorkloads) {
    const tags = { ...TAGS, 'copilot-service': 'web' };
    const second = createService(
      await createRepository(new ECR(moto), 'shop/web'),
      undefined,
      'web',
    );
    await deploy(SECOND_SERVICE_NAME, second, tags);
    await deploy(`${COPILOT_ENV_STACK}-jobs`, createWorker(), {
      ...TAGS,
      'copilot-service': 'jobs',
    });
  }

  // The API reports the end of an operation shortly before the world is saved.
  while (loadWorlds(server.workspace.store).some(({ engine }) => engine.active.length > 0))
    await sleep(20);
  const [account] = loadWorlds(server.workspace.store).flatMap((world) =>
    Object.values(world.accounts),
  );
  const toMotoIds = await mirrorResources(account?.other ?? assert.fail(), moto);
  await new S3({ ...server.config, forcePathStyle: true }).createBucket({ Bucket: RETAIN_BUCKET });
  const bridges = createBridges(server.config, moto);
  const calls: Call[] = [];
  return {
    moto,
    serve: server.config,
    calls,
    async route(call: Call): Promise<Reply> {
      calls.push(call);
      if (SERVED.includes(call.service)) {
        const reply = await call.forward(server.url);
        return { ...reply, body: toMotoIds(reply.body) };
      }
      const send = () => call.forward(motoUrl);
      const reply = await (bridges[call.action]?.(call.input, send) ?? send());
      // Clients would retry an error in moto for minutes.
      return reply.status === 500 ? { ...reply, status: 400 } : reply;
    },
  };
}

/** Returns its first image. */
async function createRepository(ecr: ECR, repositoryName: string): Promise<string> {
  await ecr.createRepository({ repositoryName });
  return pushImage(ecr, repositoryName, 'v1');
}

/** Returns the image by its digest, which moto computes from the layers. */
export async function pushImage(ecr: ECR, repositoryName: string, imageTag: string) {
  const { repositories } = await ecr.describeRepositories({ repositoryNames: [repositoryName] });
  const mediaType = 'application/vnd.docker.distribution.manifest.v2+json';
  const layers = [{ size: 1, digest: imageTag }];
  const imageManifest = JSON.stringify({ schemaVersion: 2, mediaType, layers });
  const { image } = await ecr.putImage({ repositoryName, imageManifest, imageTag });
  return `${repositories?.[0]?.repositoryUri}@${image?.imageId?.imageDigest}`;
}

function createEnvironment(CertificateArn: string | undefined): Template {
  const template = createCopilotEnvironment();
  if (CertificateArn === undefined) return template;
  Object.assign(template.Resources, {
    PublicLoadBalancer: {
      Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
      Properties: {
        Subnets: [{ Ref: 'PublicSubnet1' }, { Ref: 'PublicSubnet2' }],
        SecurityGroups: [{ Ref: 'PublicSecurityGroup' }],
      },
    },
    PublicSecurityGroup: {
      Type: 'AWS::EC2::SecurityGroup',
      Properties: { GroupDescription: 'The load balancer', VpcId: { Ref: 'VPC' } },
    },
    HTTPSIngress: {
      Type: 'AWS::EC2::SecurityGroupIngress',
      Properties: {
        GroupId: { Ref: 'PublicSecurityGroup' },
        IpProtocol: 'tcp',
        FromPort: 443,
        ToPort: 443,
        CidrIp: '0.0.0.0/0',
      },
    },
    HTTPSListener: {
      Type: 'AWS::ElasticLoadBalancingV2::Listener',
      Properties: {
        LoadBalancerArn: { Ref: 'PublicLoadBalancer' },
        Protocol: 'HTTPS',
        Port: 443,
        Certificates: [{ CertificateArn }],
        DefaultActions: [
          {
            Type: 'fixed-response',
            FixedResponseConfig: { StatusCode: '404', ContentType: 'text/plain' },
          },
        ],
      },
    },
  });
  return template;
}

/** A public service with private placement, App Runner's default health check and background work. */
function createService(image: string, alias: string | undefined, name = 'api'): Template {
  const template = JSON.parse(
    JSON.stringify(createCopilotService({ name, isPrivate: true, ...(alias && { alias }) })),
  );
  const { Service, InstanceRole, EnvControllerAction } = template.Resources;
  const { SourceConfiguration, NetworkConfiguration } = Service.Properties;
  template.Parameters.ContainerImage.Default = image;
  delete template.Resources.AppRunnerVpcIngressConnection;
  Service.Properties.Tags = toTags({ ...TAGS, 'copilot-service': name, 'cost center': 'sales' });
  delete NetworkConfiguration.IngressConfiguration;
  EnvControllerAction.Properties.Parameters = ['NATWorkloads'];
  SourceConfiguration.ImageRepository.ImageConfiguration.RuntimeEnvironmentVariables.push(
    { Name: 'GREETING', Value: HOSTILE_VALUE },
    { Name: 'RUN_JOBS', Value: '1' },
  );
  const Statement = [
    {
      Effect: 'Allow',
      Action: 'sns:Publish',
      Resource: 'arn:aws:sns:us-east-1:123456789012:orders',
    },
  ];
  InstanceRole.Properties.Policies = [
    { PolicyName: 'Publish2SNS', PolicyDocument: { Version: '2012-10-17', Statement } },
  ];
  return template;
}
