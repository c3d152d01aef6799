import { toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';

/** A load balancer has checks of its own, so a service that has one is never ahead. */
export function passesChecks(world: World, stack: Stack, logicalId: string): boolean {
  const key = toEnvironmentKey(stack.place);
  const { physicalId, properties = {} } = stack.resources[logicalId] ?? {};
  const tasks = Object.values(world.docker[key]?.tasks ?? {}).filter(
    ({ spec }) => physicalId && spec.owner === physicalId,
  );
  return (
    properties['LoadBalancers'] === undefined &&
    tasks.length >= Math.max(1, Number(properties['DesiredCount'] ?? 1)) &&
    tasks.every(({ isRunning, phase, spec, probes = {} }) => {
      const checked = spec.containers.filter((one) => one.essential && one.healthCheck);
      const passes = ({ name }: { readonly name: string }): boolean =>
        probes[name] !== undefined && probes[name].failure === undefined;
      return isRunning && phase === 'up' && checked.length > 0 && checked.every(passes);
    })
  );
}
