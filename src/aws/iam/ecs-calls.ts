import {
  type Environment,
  formatArn,
  getPartition,
  getUrlSuffix,
} from '../../base/common/index.ts';
import type { ApiCall } from './authorization.ts';

/**
 * The calls that pull from a private ECR repository, in order. Many policies include
 * `ecr:BatchCheckLayerAvailability`, but only a push needs it.
 * @see https://docs.aws.amazon.com/AmazonECR/latest/APIReference/API_BatchCheckLayerAvailability.html
 */
export function listPullCalls(registry: Environment, repository: string): readonly ApiCall[] {
  const resource = formatArn('ecr', registry, `repository/${repository}`);
  return [
    { action: 'ecr:GetAuthorizationToken', resource: '*' },
    { action: 'ecr:BatchGetImage', resource },
    { action: 'ecr:GetDownloadUrlForLayer', resource },
  ];
}

/**
 * ECR serves layers from S3 through presigned URLs, so only the endpoint policy applies.
 * @see https://docs.aws.amazon.com/AmazonECR/latest/userguide/vpc-endpoints.html
 */
export function listLayerCalls({ region }: Environment): readonly ApiCall[] {
  const bucket = `arn:${getPartition(region)}:s3:::prod-${region}-starport-layer-bucket`;
  return [{ action: 's3:GetObject', resource: `${bucket}/*` }];
}

/**
 * The additional calls of the first pull through an ECR cache.
 * @see https://docs.aws.amazon.com/AmazonECR/latest/userguide/pull-through-cache-iam.html
 */
export function listPullThroughCalls(
  registry: Environment,
  repository: string,
  repositoryExists: boolean,
): readonly ApiCall[] {
  const resource = formatArn('ecr', registry, `repository/${repository}`);
  const create: ApiCall = { action: 'ecr:CreateRepository', resource };
  return [
    { action: 'ecr:BatchImportUpstreamImage', resource },
    ...(repositoryExists ? [] : [create]),
  ];
}

/**
 * The calls that `awslogs` makes before a container starts. IAM checks both against
 * `…:log-group:<group>:log-stream:<stream>`, so the plain log group ARN matches neither.
 * @param group - `isMade` is true if the driver creates it (`awslogs-create-group`)
 */
export function listLoggingCalls(
  env: Environment,
  group: { readonly name: string; readonly isMade: boolean },
  stream: string,
): readonly ApiCall[] {
  const streams = formatArn('logs', env, `log-group:${group.name}:log-stream:`);
  const create: ApiCall = { action: 'logs:CreateLogStream', resource: `${streams}${stream}` };
  return group.isMade ? [{ action: 'logs:CreateLogGroup', resource: streams }, create] : [create];
}

/** The ARN of the customer managed key that encrypts a secret, parameter or file. */
export interface KmsEncryption {
  readonly key: string;
  /** The encryption context, as condition keys. */
  readonly context?: { readonly [key: string]: string };
}

/**
 * Secrets Manager calls KMS on the caller's behalf and hides the reason for a denial.
 * @param valueFrom - a secret ARN with optional suffixes, or a parameter ARN or name
 * @see https://docs.aws.amazon.com/AmazonECS/latest/developerguide/specifying-sensitive-data.html
 */
export function listSecretCalls(
  env: Environment,
  valueFrom: string,
  encryption?: KmsEncryption,
): readonly ApiCall[] {
  if (/^arn:[^:]*:secretsmanager:/.test(valueFrom)) {
    const resource = valueFrom.split(':').slice(0, 7).join(':'); // without JSON key, stage, version
    const decrypt = listDecryptCalls(env, 'secretsmanager', encryption);
    return [
      { action: 'secretsmanager:GetSecretValue', resource },
      ...decrypt.map((call) => ({ ...call, refusal: 'Access to KMS is not allowed' })),
    ];
  }
  const parameter = formatArn('ssm', env, `parameter/${valueFrom.replace(/^\//, '')}`);
  const resource = valueFrom.startsWith('arn:') ? valueFrom : parameter;
  const context = { 'kms:EncryptionContext:PARAMETER_ARN': resource };
  const decrypt = listDecryptCalls(env, 'ssm', encryption && { ...encryption, context });
  return [{ action: 'ssm:GetParameters', resource }, ...decrypt];
}

/**
 * @param file - such as `arn:aws:s3:::bucket/path/web.env`
 * @see https://docs.aws.amazon.com/AmazonECS/latest/developerguide/use-environment-file.html
 */
export function listS3ReadCalls(
  env: Environment,
  file: string,
  encryption?: KmsEncryption,
): readonly ApiCall[] {
  return [
    { action: 's3:GetBucketLocation', resource: file.split('/', 1)[0] ?? file },
    { action: 's3:GetObject', resource: file },
    ...listDecryptCalls(env, 's3', encryption),
  ];
}

/**
 * The `kms:ViaService` domain in other partitions is undocumented. The CDK uses `amazonaws.com` in
 * all of them.
 * @see https://docs.aws.amazon.com/kms/latest/developerguide/conditions-kms.html
 */
function listDecryptCalls(
  env: Environment,
  service: string,
  encryption: KmsEncryption | undefined,
): readonly ApiCall[] {
  if (encryption === undefined) return [];
  const { accountId, region } = env;
  const domain = getUrlSuffix(region);
  const context = {
    'kms:ViaService': `${service}.${region}.${domain === 'amazonaws.com' ? domain : '*'}`,
    'kms:CallerAccount': accountId,
    ...encryption.context,
  };
  return [{ action: 'kms:Decrypt', resource: encryption.key, context }];
}

interface EfsMount {
  readonly fileSystem: string;
  readonly accessPoint?: string | undefined;
  readonly isEncrypted: boolean; // in transit
}

/** @see https://docs.aws.amazon.com/efs/latest/ug/iam-access-control-nfs-efs.html */
export function createMountCall(
  env: Environment,
  { fileSystem, accessPoint, isEncrypted }: EfsMount,
): ApiCall {
  const efs = (resource: string) => formatArn('elasticfilesystem', env, resource);
  const context = {
    'elasticfilesystem:AccessedViaMountTarget': 'true',
    'aws:SecureTransport': String(isEncrypted),
    ...(accessPoint !== undefined && {
      'elasticfilesystem:AccessPointArn': efs(`access-point/${accessPoint}`),
    }),
  };
  return {
    action: 'elasticfilesystem:ClientMount',
    resource: efs(`file-system/${fileSystem}`),
    context,
  };
}

/**
 * The calls with which the agent joins a cluster and polls for tasks.
 * @see https://docs.aws.amazon.com/AmazonECS/latest/developerguide/instance_IAM_role.html
 */
export function listAgentCalls(env: Environment, cluster: string): readonly ApiCall[] {
  const resource = formatArn('ecs', env, `cluster/${cluster}`);
  const instance = formatArn('ecs', env, `container-instance/${cluster}/*`);
  const context = { 'ecs:cluster': resource };
  return [
    { action: 'ecs:RegisterContainerInstance', resource, context },
    { action: 'ecs:DiscoverPollEndpoint', resource: instance, context },
    { action: 'ecs:Poll', resource: instance, context },
  ];
}
