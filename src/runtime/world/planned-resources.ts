import { collectDependencies } from '../../analysis/lint/index.ts';
import type { PlannedResource } from '../../aws/resources/index.ts';
import {
  type EnvironmentKey,
  type LogicalId,
  type StackId,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { World } from './world.ts';

/** Types that tasks refer to by name, so that the template implies no dependency. */
const NAME_PROPERTIES: { readonly [type: string]: string } = {
  'AWS::Logs::LogGroup': 'LogGroupName',
  'AWS::SecretsManager::Secret': 'Name',
  'AWS::SSM::Parameter': 'Name',
};

/** Lists the named resources that running operations have not begun to create. */
export function listPlannedResources(
  { engine }: World,
  key: EnvironmentKey,
): readonly PlannedResource[] {
  return engine.active.flatMap((id) => {
    const stack = engine.stacks[id];
    const { phase, imports = {} } = stack?.operation ?? {};
    const isCreating = phase === 'creating' || phase === 'updating';
    if (stack === undefined || !isCreating || toEnvironmentKey(stack.place) !== key) return [];
    return Object.values(stack.model.resources).flatMap(({ logicalId, type, properties }) => {
      const name = properties[NAME_PROPERTIES[type] ?? ''];
      const isPlanned = stack.resources[logicalId]?.physicalId == null && !(logicalId in imports);
      return typeof name === 'string' && isPlanned ? [[type, name] as const] : [];
    });
  });
}

/** Whether a stack has yet to make a subnet public, and does not wait for `subject` to do so. */
export function hasPendingRoutes({ engine }: World, stackId: string, subject: LogicalId): boolean {
  const stack = engine.stacks[stackId as StackId];
  const phase = stack?.operation?.phase;
  if (stack === undefined || (phase !== 'creating' && phase !== 'updating')) return false;
  return Object.values(stack.model.resources).some(
    ({ logicalId, type, properties }) =>
      (type === 'AWS::EC2::SubnetRouteTableAssociation' ||
        (type === 'AWS::EC2::Route' && 'GatewayId' in properties)) &&
      stack.resources[logicalId]?.physicalId == null &&
      !collectDependencies(logicalId, stack.model).has(subject),
  );
}
