// Finds a URL that an HTTP client accepts. A network load balancer has a `tcp://` URL, and a task only has a port.

import { filterObjects, type JsonObject, toEnvironmentKey } from '../../../base/common/index.ts';
import type { NetworkBinding } from '../../../base/events/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { findActiveService, listStackServices } from '../../../deploy/outcomes/stack-services.ts';
import type { ContainerTask } from '../../../runtime/containers/index.ts';
import { findStackResource, type World } from '../../../runtime/world/index.ts';

const WEB_PORTS: { readonly [port: number]: string } = { 80: 'HTTP', 443: 'HTTPS' };

/** Returns the URL with the scheme that its targets speak, if the stacks show one. */
export function toWebUrl(world: World, url: string): string {
  if (!url.startsWith('tcp://')) return url;
  const { port } = new URL(url);
  const readProperties = (id: unknown): JsonObject =>
    findStackResource(world, ({ physicalId }) => physicalId === id)?.resource.properties ?? {};
  const [listener] = Object.values(world.docker)
    .flatMap(({ loadBalancers = [] }) => loadBalancers)
    .flatMap(({ listeners, resources }) => {
      const own = listeners.find(({ hostPort }) => String(hostPort) === port);
      return own
        ? resources.map(readProperties).filter((one) => Number(one['Port']) === own.port)
        : [];
    });
  if (listener === undefined) return url;
  const [action] = filterObjects(listener['DefaultActions']);
  const group = readProperties(action?.['TargetGroupArn'] ?? null);
  const { HealthCheckProtocol: checked, HealthCheckPort: checkedPort = 'traffic-port' } = group;
  const checksTraffic = ['traffic-port', String(group['Port'])].includes(String(checkedPort));
  // A TLS listener has no encryption here, whereas a TCP listener passes it through.
  const usual = listener['Protocol'] === 'TLS' && group['Protocol'] !== 'TLS' ? 'HTTP' : undefined;
  const byPort = WEB_PORTS[Number(listener['Port'])];
  const scheme =
    checksTraffic && String(checked).startsWith('HTTP') ? checked : byPort && (usual ?? byPort);
  return scheme ? url.replace('tcp', String(scheme).toLowerCase()) : url;
}

/**
 * Returns the published port of a task, for stacks that have no other URL. A test must not pass by
 * bypassing a load balancer that does not run here, so the tasks behind one do not count.
 */
export function findTaskUrl(world: World, stack: Stack): string | undefined {
  const direct = listStackServices(world, stack).filter((one) => {
    const service = findActiveService(world, one);
    return service !== undefined && filterObjects(service.request['loadBalancers']).length === 0;
  });
  const [binding] = Object.values(world.docker[toEnvironmentKey(stack.place)]?.tasks ?? {})
    .filter(({ spec }) => direct.some(({ arn }) => arn === spec.owner))
    .flatMap(listPublishedPorts);
  if (binding === undefined) return undefined;
  const host = ['0.0.0.0', '::'].includes(binding.bindIP) ? '127.0.0.1' : binding.bindIP;
  return `http://${host.includes(':') ? `[${host}]` : host}:${binding.hostPort}`;
}

/** Lists the TCP ports of a running task, without those of its sidecars. */
export function listPublishedPorts({
  phase,
  containers,
  local,
}: ContainerTask): readonly NetworkBinding[] {
  return Object.entries(phase === 'up' ? containers : {})
    .filter(([name]) => !local?.[name]?.isSidecar && !local?.[name]?.isCompanion)
    .flatMap(([, { bindings }]) => bindings.filter(({ protocol }) => protocol === 'tcp'));
}
