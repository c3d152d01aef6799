import { getExpressNames } from '../../aws/ecs/index.ts';
import {
  EXPRESS_SERVICE,
  type JsonValue,
  type ServiceArn,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';

/**
 * Returns an expression with which a stack's template can refer to a security group: its own
 * resource, a parameter, or an export of a stack that it already imports from.
 */
export function referToGroup(world: World, stack: Stack, group: string): JsonValue | undefined {
  for (const { logicalId, type, physicalId, model } of Object.values(stack.resources)) {
    if (type === 'AWS::EC2::SecurityGroup' && physicalId === group) {
      return { 'Fn::GetAtt': [logicalId, 'GroupId'] };
    }
    if (
      type === EXPRESS_SERVICE &&
      getExpressNames(`${physicalId}` as ServiceArn).securityGroup === group
    ) {
      const arns = { 'Fn::GetAtt': [logicalId, 'ECSManagedResourceArns.ServiceSecurityGroups'] };
      return { 'Fn::Select': [1, { 'Fn::Split': ['/', { 'Fn::Select': [0, arns] }] }] };
    }
    if (model['DefaultSecurityGroup'] === group) {
      return { 'Fn::GetAtt': [logicalId, 'DefaultSecurityGroup'] };
    }
  }
  const { parameters, imports } = stack.model;
  const parameter = Object.keys(parameters).find((name) => parameters[name]?.value === group);
  if (parameter !== undefined) return { Ref: parameter };
  const name = Object.values(world.engine.stacks)
    .filter(({ place }) => toEnvironmentKey(place) === toEnvironmentKey(stack.place))
    .filter(({ exports }) => imports.some((imported) => Object.hasOwn(exports, imported)))
    .flatMap(({ exports }) => Object.keys(exports).filter((key) => exports[key] === group))[0];
  return name === undefined ? undefined : { 'Fn::ImportValue': name };
}
