import { listGroupLoadBalancers } from '../../aws/elbv2/index.ts';
import { filterObjects, toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { buildListenerResults, type StackResult } from '../../output/result/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import { listLocalDatabases } from './local-databases.ts';

/** Returns the listeners, databases and outputs of a stack that answer on this machine. */
export function getLocalListeners(
  world: World,
  stack: Stack,
): Pick<StackResult, 'listeners' | 'databases' | 'localOutputs'> {
  const databases = listLocalDatabases(world, stack);
  return buildListenerResults(listLocalLoadBalancers(world, stack), stack.outputs, databases);
}

/** Describes how the stack's local load balancers differ from those on AWS. */
export function listListenerAssumptions(world: World, stack: Stack): readonly string[] {
  return listLocalLoadBalancers(world, stack).flatMap(
    ({ name, noun = 'Load balancer', error, omitted }) => {
      if (error !== undefined) return `${noun} ${name} does not forward requests: ${error}`;
      return omitted.length > 0
        ? `Load balancer ${name} ignores ${omitted.join(', ')} locally`
        : [];
    },
  );
}

/** Includes those of other stacks that the stack adds a rule or targets to, or names in an output. */
function listLocalLoadBalancers(world: World, stack: Stack) {
  const { loadBalancers = [] } = world.docker[toEnvironmentKey(stack.place)] ?? {};
  if (loadBalancers.length === 0 || stack.deletedAtMs !== null) return [];
  const ids = new Set(Object.values(stack.resources).map(({ physicalId }) => physicalId));
  const { other } = getAccount(world, toEnvironmentKey(stack.place));
  const targets = Object.values(stack.resources).flatMap(({ properties }) =>
    filterObjects(properties['LoadBalancers']),
  );
  for (const { TargetGroupArn: group } of targets)
    for (const id of listGroupLoadBalancers(other, String(group))) ids.add(id);
  const outputs = Object.values(stack.outputs).join(' ').toLowerCase();
  return loadBalancers.filter(
    ({ resources, hostnames }) =>
      resources.some((id) => ids.has(id)) || hostnames.some((name) => outputs.includes(name)),
  );
}
