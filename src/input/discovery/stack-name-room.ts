// Measures how long a stack name can be before a resource name that contains it is too long.

import { getAtPath, toObject, UNKNOWN_PART } from '../../base/common/index.ts';
import { expandStack, type TemplateSources, viewStack, walkStack } from '../language/index.ts';
import type { Template } from '../template/index.ts';

type Values = { readonly [name: string]: string };

/** Common names of at most 64 characters. The deployment still validates each name. */
const LIMITS: ReadonlyMap<unknown, readonly [property: string, length: number]> = new Map([
  ['AWS::AppRunner::AutoScalingConfiguration', ['AutoScalingConfigurationName', 32]],
  ['AWS::AppRunner::Service', ['ServiceName', 40]],
  ['AWS::AppRunner::VpcConnector', ['VpcConnectorName', 40]],
  ['AWS::ElastiCache::CacheCluster', ['ClusterName', 50]],
  ['AWS::ElastiCache::ReplicationGroup', ['ReplicationGroupId', 40]],
  ['AWS::ElasticLoadBalancing::LoadBalancer', ['LoadBalancerName', 32]],
  ['AWS::ElasticLoadBalancingV2::LoadBalancer', ['Name', 32]],
  ['AWS::ElasticLoadBalancingV2::TargetGroup', ['Name', 32]],
  ['AWS::Events::Rule', ['Name', 64]],
  ['AWS::IAM::Role', ['RoleName', 64]],
  ['AWS::Lambda::Function', ['FunctionName', 64]],
  ['AWS::OpenSearchService::Domain', ['DomainName', 28]],
  ['AWS::RDS::DBCluster', ['DBClusterIdentifier', 63]],
  ['AWS::RDS::DBInstance', ['DBInstanceIdentifier', 63]],
  ['AWS::S3::Bucket', ['BucketName', 63]],
  ['AWS::Serverless::Function', ['FunctionName', 64]],
]);
/** Stands for the stack name. A condition that compares it is unknown. */
const MARK = `${UNKNOWN_PART}\0`;

/** An unknown value counts as one character. A resource name that no stack name fits is ignored. */
export function measureNameRoom(
  root: Template | undefined,
  parameters: Values,
  region: string | undefined,
  sources: TemplateSources,
): number {
  const place = {
    'AWS::AccountId': UNKNOWN_PART.repeat(12),
    'AWS::Region': region ?? UNKNOWN_PART.repeat('us-east-1'.length),
  };
  if (root === undefined) return Number.POSITIVE_INFINITY;
  const view = viewStack(
    expandStack(root, parameters, sources),
    ({ template, parent, path, getPassed }) => {
      const name = [MARK, ...path.map((id) => `${id}-${UNKNOWN_PART.repeat(12)}`)].join('-');
      const values = new Map(
        Object.entries({ ...(!parent && parameters), ...place, 'AWS::StackName': name }),
      );
      return {
        resolve(key, { evaluate }) {
          const { Default: fallback, Type: type } = toObject(
            getAtPath(template.body, ['Parameters', key]),
          );
          const isStored = String(type).startsWith('AWS::SSM::');
          return evaluate(isStored ? null : (getPassed(key)?.text ?? values.get(key) ?? fallback));
        },
        fromLiteral: (text) => (text.includes('{{resolve:') ? UNKNOWN_PART : text),
        mergeBranches: (a, b) => [a, b].find((text) => text.includes(MARK)) ?? UNKNOWN_PART,
      };
    },
  );
  const rooms = walkStack(view).flatMap(({ listResources, evaluate }) =>
    listResources().flatMap((resource) => {
      const [property, length = 0] = LIMITS.get(resource.type) ?? [];
      const parts = property ? evaluate(resource.properties[property]).text.split(MARK) : [];
      const room = parts.length > 1 ? (length - parts.join('').length) / (parts.length - 1) : 0;
      return room >= 1 ? Math.floor(room) : [];
    }),
  );
  return Math.min(...rooms);
}
