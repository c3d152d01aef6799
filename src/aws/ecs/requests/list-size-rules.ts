import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { getMember, isSpecified, isUnresolvedIntrinsic, list } from './request-values.ts';

const AWSVPC = ['networkConfiguration', 'awsvpcConfiguration'];

/** Limits that no account can raise (ECS rules 9.2, 9.4, 9.19). */
const LIMITS: readonly (readonly [path: readonly string[], label: string, max: number])[] = [
  [[...AWSVPC, 'subnets'], 'subnets', 16],
  [[...AWSVPC, 'securityGroups'], 'security groups', 5],
  [['capacityProviderStrategy'], 'capacity providers', 20],
  [['loadBalancers'], 'load balancers', 5],
];

/** Checks the lengths of the lists in a service request. */
export function validateListSizes(request: JsonObject): readonly EcsRequestError[] {
  const classic = list(request['loadBalancers']).filter(({ loadBalancerName }) =>
    isSpecified(loadBalancerName),
  );
  return [
    ...validateSubnetsPresent(request),
    ...LIMITS.flatMap(([path, label, max]) => {
      const items = path.reduce<JsonValue | undefined>(getMember, request);
      const count = Array.isArray(items) ? items.length : 0;
      const hint = `The service has ${count} ${label}. Remove at least ${count - max}.`;
      return errorIf(count > max, `${label} can have at most ${max} items.`, path, hint);
    }),
    ...errorIf(
      classic.length > 1, // ECS rule 9.20
      'load balancers can have at most 1 items.',
      ['loadBalancers'],
      'Use one Classic Load Balancer, or use target groups.',
    ),
  ];
}

/** See ECS rule 1.143. */
function validateSubnetsPresent({ networkConfiguration }: JsonObject): readonly EcsRequestError[] {
  if (!isObject(networkConfiguration) || isUnresolvedIntrinsic(networkConfiguration)) return [];
  const { awsvpcConfiguration: awsvpc } = networkConfiguration;
  if (!isObject(awsvpc) || isUnresolvedIntrinsic(awsvpc)) return [];
  const hint = 'List at least one subnet in Subnets.';
  return errorIf(!isSpecified(awsvpc['subnets']), 'subnets can not be empty.', AWSVPC, hint);
}
