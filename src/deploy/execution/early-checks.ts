import type { ServiceArn } from '../../base/common/index.ts';
import { type EnvironmentKey, filterObjects } from '../../base/common/index.ts';
import type { World } from '../../runtime/world/index.ts';

/**
 * Whether the probes show that the tasks of a service pass their container health checks. A load
 * balancer has checks of its own, so a service that has one never passes here.
 */
export function passesChecks(world: World, key: EnvironmentKey, arn: string): boolean {
  const service = world.accounts[key]?.ecs.services[arn as ServiceArn];
  if (!service || filterObjects(service.request['loadBalancers']).length > 0) return false;
  const tasks = Object.values(world.docker[key]?.tasks ?? {}).filter(
    ({ spec }) => spec.owner === arn,
  );
  return (
    tasks.length >= Math.max(1, service.desiredCount) &&
    tasks.every(({ isRunning, phase, spec, probes = {} }) => {
      const checked = spec.containers.filter((one) => one.essential && one.healthCheck);
      const passes = ({ name }: { readonly name: string }): boolean =>
        probes[name] !== undefined && probes[name].failure === undefined;
      return isRunning && phase === 'up' && checked.length > 0 && checked.every(passes);
    })
  );
}
