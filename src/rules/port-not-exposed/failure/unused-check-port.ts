import {
  createPropertyFix,
  type FailedServiceSnapshot,
  getKnownBehavior,
  type ServiceFailureCause,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import {
  findCheckSettings,
  readCheckPort,
} from '../../../analysis/diagnosis/ecs/service-targets.ts';
import { addCaveat } from '../../../analysis/diagnosis/fixes/margins.ts';
import { filterObjects, listContainerDefinitions } from '../../../base/common/index.ts';
import type { PreconditionFailure } from '../../../base/events/index.ts';
import { hasUnknownPortVariable, mayUsePort } from '../../../input/images/index.ts';

/**
 * Explains a blocked health check of a port that no container uses. Opening that port would not
 * help, so the mistake is in the target group.
 */
export function explainUnusedCheckPort(
  snapshot: FailedServiceSnapshot,
  { lacks, networkPath }: PreconditionFailure,
): ServiceFailureCause | undefined {
  const port = lacks?.ports[0];
  if (port === undefined || networkPath?.[0]?.kind !== 'load-balancer') return undefined;
  const [found] = filterObjects(snapshot.service.properties['LoadBalancers']).flatMap((target) => {
    const settings = findCheckSettings(snapshot, String(target['TargetGroupArn']));
    return settings && readCheckPort(settings) === port ? { settings, target } : [];
  });
  if (found === undefined || mayListen(snapshot, port)) return undefined;
  const { name, resource, portProperty: path } = found.settings;
  const { Protocol, HealthCheckPath = '/' } = resource.properties;
  // Health checks use TCP or HTTP, so a UDP target needs another port for them.
  if (Protocol === 'UDP') return undefined;
  const traffic = found.target['ContainerPort'];
  const summary = 'Set HealthCheckPort to traffic-port';
  const caveat =
    HealthCheckPath === '/'
      ? undefined
      : `the application must serve ${HealthCheckPath} on port ${traffic}`;
  return {
    code: 'PORT-NOT-EXPOSED',
    key: `${port}`,
    symptom: { port },
    title: `${name} checks port ${port}, which no container maps`,
    resource,
    path,
    hint: `The health checks fail, so ECS replaces every task. ${summary}, so that they reach container port ${traffic}. If the application does answer them on port ${port}, add a port mapping and a security group rule for it instead.`,
    remedies: [addCaveat(createPropertyFix(resource, path, 'traffic-port', summary), caveat)],
  };
}

function mayListen(snapshot: FailedServiceSnapshot, port: number): boolean {
  const containers = listContainerDefinitions(snapshot.definition);
  return (
    containers.length === 0 ||
    mayUsePort(containers, port) ||
    containers.some((container) => {
      const spec = snapshot.findInference(String(container['Name']))?.spec;
      const isUnknown = spec !== undefined && hasUnknownPortVariable(spec);
      return isUnknown || getKnownBehavior(snapshot, container).listens?.port === port;
    })
  );
}
