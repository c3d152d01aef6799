import { SIGNAL_COMMANDS } from '../../aws/autoscaling/index.ts';
import type { LogicalId } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { findLateReferences } from '../../input/language/index.ts';
import {
  type ClientSignal,
  findActiveCall,
  getStackSettings,
  type World,
} from '../../runtime/world/index.ts';

const WAIT_CONDITION = 'AWS::CloudFormation::WaitCondition';

/**
 * Returns the signals that API clients sent to a wait condition or its handle, if it waits for them
 * (CloudFormation rule C29). It does so in an operation that the API started, unless the scenario
 * defines signals or another resource might send them.
 */
export function listClientSignals(
  world: World,
  stack: Stack,
  logicalId: LogicalId,
): readonly ClientSignal[] | undefined {
  const { resources } = stack.model;
  const [call, wait] = [findActiveCall(world, stack), resources[logicalId]];
  if (call === undefined || wait?.type !== WAIT_CONDITION) return undefined;
  if (getStackSettings(world, stack)?.scenario?.world['signals'] !== undefined) return undefined;
  const { Handle } = wait.properties;
  const [handle] = findLateReferences(Handle ?? null);
  if (Handle !== undefined && handle === undefined) return undefined; // It is in another stack.
  const address = handle?.logicalId ?? logicalId;
  const others = JSON.stringify(
    Object.values(resources)
      .filter(({ type }) => type !== WAIT_CONDITION)
      .map(({ properties, metadata }) => [properties, metadata]),
  );
  if (others.includes(address) || SIGNAL_COMMANDS.test(others)) return undefined;
  return (call.signals ?? []).filter(
    (signal) => signal.stackId === stack.stackId && [logicalId, address].includes(signal.logicalId),
  );
}
