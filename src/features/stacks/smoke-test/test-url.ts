// A network load balancer has a `tcp://` URL, which an HTTP client refuses.

import { filterObjects, type JsonObject } from '../../../base/common/index.ts';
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
