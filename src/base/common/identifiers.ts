/** A nominal type that keeps primitives with different meanings apart. */
export type Brand<Base, Name extends string> = Base & { readonly __brand: Name };

export type StackId = Brand<string, 'StackId'>; // arn:aws:cloudformation:…:stack/<name>/<uuid>
export type OperationId = Brand<string, 'OperationId'>; // UUID of a stack operation
export type LogicalId = string;
export type ClusterArn = Brand<string, 'ClusterArn'>;
export type ServiceArn = Brand<string, 'ServiceArn'>;
export type TaskDefinitionArn = Brand<string, 'TaskDefinitionArn'>; // includes the revision
export type DeploymentId = Brand<string, 'DeploymentId'>; // ecs-svc/1234567890123456789
export type TaskId = Brand<string, 'TaskId'>; // the 32 hex digits that end the task ARN

/** An AWS account and region. */
export interface Environment {
  readonly accountId: string;
  readonly region: string;
}

/**
 * Used when no region is specified. A template written for another region then looks like an
 * incorrect one, so region mismatches are tolerated.
 */
export const DEFAULT_REGION = 'us-east-1';

/** Used when no account is specified. It stands in for any account that a template mentions. */
export const DEFAULT_ACCOUNT = '000000000000';

/** Identifies an environment in a world, such as `000000000000/us-east-1`. */
export type EnvironmentKey = Brand<string, 'PlaceKey'>;

export function toEnvironmentKey({ accountId, region }: Environment): EnvironmentKey {
  return `${accountId}/${region}` as EnvironmentKey;
}

export function parseEnvironmentKey(key: EnvironmentKey): Environment {
  const [accountId = '', region = ''] = key.split('/');
  return { accountId, region };
}

interface Partition {
  readonly name: string;
  readonly domain: string;
}

const AWS: Partition = { name: 'aws', domain: 'amazonaws.com' };

/** Other partitions, by region prefix. Source: the partitions file of the AWS SDKs. */
const PARTITIONS = [
  { regions: 'cn-', name: 'aws-cn', domain: 'amazonaws.com.cn' },
  { regions: 'us-gov-', name: 'aws-us-gov', domain: 'amazonaws.com' },
  { regions: 'eusc-', name: 'aws-eusc', domain: 'amazonaws.eu' },
  { regions: 'us-iso-', name: 'aws-iso', domain: 'c2s.ic.gov' },
  { regions: 'us-isob-', name: 'aws-iso-b', domain: 'sc2s.sgov.gov' },
  { regions: 'eu-isoe-', name: 'aws-iso-e', domain: 'cloud.adc-e.uk' },
  { regions: 'us-isof-', name: 'aws-iso-f', domain: 'csp.hci.ic.gov' },
];

function findPartition(region: string): Partition {
  return PARTITIONS.find(({ regions }) => region.startsWith(regions)) ?? AWS;
}

export function getPartition(region: string): string {
  return findPartition(region).name;
}

export function getUrlSuffix(region: string): string {
  return findPartition(region).domain;
}

/** Returns `ecs-tasks` for `ecs-tasks.amazonaws.com`, in any AWS partition. */
export function parseServiceHost(host: string): string | undefined {
  const domain = [...PARTITIONS, AWS].find((partition) =>
    host.endsWith(`.${partition.domain}`),
  )?.domain;
  return domain === undefined ? undefined : host.slice(0, -domain.length - 1);
}

/** Returns `web` for both `arn:…:service/shop/web` and `web`. */
export function extractName(arnOrName: string): string {
  return arnOrName.slice(arnOrName.lastIndexOf('/') + 1);
}

export function formatArn(
  service: string,
  { accountId, region }: Environment,
  resource: string,
): string {
  return `arn:${getPartition(region)}:${service}:${region}:${accountId}:${resource}`;
}
