/**
 * Builds `dist/schema-pack/` from the schema snapshot, `data/schema-overrides.json` and
 * `data/service-values.tsv`: an index, one deflated blob per type, and precompiled validators.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import standaloneCode from 'ajv/dist/standalone/index.js';
import { build, type Metafile } from 'esbuild';
import { findPackageRoot, readDataFile } from '../../src/base/data/index.ts';
import type { PackEntry, TypeFacts } from '../../src/cloudformation/schemas/index.ts';
import {
  createAjv,
  formatIndex,
  getValidatorFile,
  PACK_FILES,
} from '../../src/cloudformation/schemas/index.ts';
import { applyOverrides } from './overrides.ts';
import { readSnapshot } from './snapshot.ts';
import { addServiceValues } from './values.ts';

/**
 * Types that are common in ECS stacks and public templates. Their validators are precompiled,
 * because compiling one at run time takes longer than a small simulation.
 */
const PRECOMPILED = [
  /^AWS::(ECS|ElasticLoadBalancingV2|ServiceDiscovery|ApplicationAutoScaling|AppMesh|EFS)::/,
  /^AWS::EC2::(VPC|Subnet|RouteTable|Route|SecurityGroup|InternetGateway|NatGateway|EIP|FlowLog)$/,
  /^AWS::EC2::(SubnetRouteTableAssociation|VPCGatewayAttachment|VPCEndpoint|LaunchTemplate)$/,
  /^AWS::EC2::(SecurityGroup(In|E)gress|Instance)$/,
  /^AWS::IAM::(Role|Policy|ManagedPolicy|InstanceProfile|User|AccessKey)$/,
  /^AWS::AutoScaling::(AutoScalingGroup|LaunchConfiguration|LifecycleHook|ScalingPolicy)$/,
  /^AWS::(Logs::(LogGroup|LogStream)|SSM::Parameter|CloudWatch::Alarm|ECR::Repository)$/,
  /^AWS::(Events::(Rule|EventBus)|S3::(Bucket|BucketPolicy)|SQS::(Queue|QueuePolicy))$/,
  /^AWS::(SNS::(Topic|TopicPolicy|Subscription)|Route53::(RecordSet|RecordSetGroup|HostedZone))$/,
  /^AWS::Lambda::(Function|Permission|Version|EventSourceMapping)$/,
  /^AWS::ApiGateway::(RestApi|Deployment|Stage|Method|Resource|Account)$/,
  /^AWS::(DynamoDB::Table|Kinesis::Stream|KMS::(Key|Alias)|SecretsManager::Secret)$/,
  /^AWS::(RDS::(DBInstance|DBCluster|DBSubnetGroup)|ElasticLoadBalancing::LoadBalancer)$/,
  /^AWS::(Cognito::UserPool(Client|Domain)?|CertificateManager::Certificate|AppRunner::Service)$/,
  /^AWS::(CDK::Metadata|StepFunctions::StateMachine|CodeBuild::Project|CodePipeline::Pipeline)$/,
  /^AWS::CloudFormation::(Stack|WaitCondition|WaitConditionHandle|CustomResource)$/,
];

const ROOT = findPackageRoot();
const target = join(ROOT, 'dist/schema-pack');

const limits = readDataFile<{ entries: Record<string, TypeFacts['apiLimits']> }>('api-limits.json');
const types = addServiceValues(
  applyOverrides(readSnapshot(), readDataFile('schema-overrides.json')),
  readFileSync(join(ROOT, 'data/service-values.tsv'), 'utf8'),
).map((facts) => ({ ...facts, apiLimits: limits.entries[facts.typeName] }));
mkdirSync(target, { recursive: true });
writeTypes(types);
const metafiles = await Promise.all(types.filter(isPrecompiled).map(writeValidator));
// The validators contain Ajv's runtime, which scripts/build.mjs includes in the license notices.
const inputs = Object.assign({}, ...metafiles.map((metafile) => metafile.inputs));
writeFileSync(join(ROOT, 'dist/schema-pack.meta.json'), JSON.stringify({ inputs }));

function isPrecompiled({ typeName }: TypeFacts): boolean {
  return PRECOMPILED.some((pattern) => pattern.test(typeName));
}

function writeTypes(all: readonly TypeFacts[]): void {
  const blobs: Buffer[] = [];
  const entries: PackEntry[] = [];
  let offset = 0;
  for (const facts of all) {
    const blob = deflateRawSync(JSON.stringify(facts), { level: 9 });
    const { typeName } = facts;
    entries.push({ typeName, offset, length: blob.length, precompiled: isPrecompiled(facts) });
    offset += blob.length;
    blobs.push(blob);
  }
  writeFileSync(join(target, PACK_FILES.blobs), Buffer.concat(blobs));
  writeFileSync(join(target, PACK_FILES.index), formatIndex(entries));
}

/** Bundles and minifies the validator, because loading it costs as much as running it. */
async function writeValidator({ typeName, schema }: TypeFacts): Promise<Metafile> {
  const ajv = createAjv('source');
  const { metafile } = await build({
    stdin: { contents: standaloneCode.default(ajv, ajv.compile(schema)), resolveDir: ROOT },
    outfile: join(target, getValidatorFile(typeName)),
    bundle: true,
    minify: true,
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    metafile: true,
  });
  return metafile;
}
