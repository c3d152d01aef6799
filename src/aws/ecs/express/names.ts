import { computeDigest, formatArn, type ServiceArn } from '../../../base/common/index.ts';

/** The container that receives requests. A custom task definition must use this name too. */
export const EXPRESS_CONTAINER = 'Main';

/** Identifiers of the resources that ECS manages for one Express service. */
interface ExpressNames {
  readonly family: string;
  /** A task definition ARN without its revision. */
  readonly familyArn: string;
  /** Deployments alternate between the two. */
  readonly targetGroups: readonly [string, string];
  readonly securityGroup: string;
  readonly logGroup: string;
  readonly endpoint: string;
  /** 64 hex digits from which to form further identifiers. */
  readonly digest: string;
}

/** Derives the identifiers from the ARN, so that diagnosis knows them after a rollback. */
export function getExpressNames(arn: ServiceArn): ExpressNames {
  const [, , , region = '', accountId = '', resource = ''] = arn.split(':');
  const [, cluster, name = ''] = resource.split('/');
  const env = { accountId, region };
  const digest = computeDigest('sha256', arn);
  const family = `${cluster}-${name}`.slice(0, 255);
  const toTargetGroup = (id: string) =>
    formatArn('elasticloadbalancing', env, `targetgroup/ecs-gateway-tg-${id}/${id}`);
  const prefix = name.toLowerCase().replaceAll(/[^a-z0-9]/g, '') || 'ex';
  return {
    family,
    familyArn: formatArn('ecs', env, `task-definition/${family}`),
    targetGroups: [toTargetGroup(digest.slice(0, 16)), toTargetGroup(digest.slice(16, 32))],
    securityGroup: `sg-0${digest.slice(32, 48)}`,
    logGroup: `/aws/ecs/${cluster}/${name}-${digest.slice(0, 4)}`,
    endpoint: `${prefix.slice(0, 2)}-${digest.slice(32)}.ecs.${region}.on.aws`,
    digest,
  };
}
