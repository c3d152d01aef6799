import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Service } from '@kubernetes/client-node';
import { type HostEntry, LABEL, type Labels } from '../../containers/index.ts';
import { readLabel, toLabelValue } from '../names.ts';
import type { HostContext } from './context.ts';
import { toBackingMetadata } from './pod-spec.ts';

const ALIASES = 'overcast-cfn.aliases';
/** By default, kube-proxy applies changes at most once a second. No object reports that it has. */
const ROUTING_MS = 1_000;
/** A Service needs a port, even if nothing listens yet. */
const DISCARD_PORT = 9;

interface AddressSpec {
  readonly key: string;
  readonly selector: Labels;
  readonly aliases: readonly string[];
  readonly ports: readonly number[];
}

/** The Services that give backing pods and host names an address that survives their pods. */
export interface AddressBook {
  /** Adds the ports, and makes no request if it has them. Calls for one key must not overlap. */
  ensure(spec: AddressSpec): Promise<string>;
  listHosts(): Promise<readonly HostEntry[]>;
  /** Lists the keys that stand for a backing pod. */
  listPodKeys(): Promise<readonly string[]>;
}

export function createAddressBook({ cluster, home, closing }: HostContext): AddressBook {
  let loaded: Promise<Map<string, V1Service>> | undefined;
  const load = () => {
    loaded ??= cluster
      .list('services', LABEL.backing)
      .then((all) => new Map(all.map((one) => [readLabel(one, LABEL.backing) ?? '', one])));
    return loaded;
  };
  return {
    async ensure({ key, selector, aliases, ports: listed }) {
      const services = await load();
      let service = services.get(key);
      const before = service?.spec?.ports?.map(({ port }) => port) ?? [];
      const valid = [...before, ...listed].filter(
        (port) => Number.isInteger(port) && port > 0 && port < 2 ** 16,
      );
      const numbers = [...new Set(valid.length > 0 ? valid : [DISCARD_PORT])].sort((a, b) => a - b);
      const ports = numbers.map((port) => ({ name: `tcp-${port}`, port }));
      const annotations = { [ALIASES]: aliases.join(' ') };
      const isCurrent =
        service?.metadata?.annotations?.[ALIASES] === annotations[ALIASES] &&
        before.length === numbers.length;
      if (!isCurrent) {
        const metadata = toBackingMetadata(home, key);
        service &&= await cluster.patch('services', service, {
          metadata: { annotations },
          spec: { ports },
        });
        service ??= await cluster.create('services', {
          metadata: { ...metadata, annotations: { ...metadata.annotations, ...annotations } },
          spec: {
            selector: { ...selector, [LABEL.home]: toLabelValue(home.id) },
            ports,
            // A pod is never ready again after one of its containers has completed.
            publishNotReadyAddresses: true,
          },
        });
        services.set(key, service);
        await sleep(ROUTING_MS, undefined, { signal: closing });
      }
      return service?.spec?.clusterIP ?? '';
    },
    listHosts: async () =>
      [...(await load()).values()].flatMap(({ metadata, spec }) =>
        (metadata?.annotations?.[ALIASES]?.match(/\S+/g) ?? []).map((hostname) => ({
          hostname,
          address: spec?.clusterIP ?? '',
        })),
      ),
    listPodKeys: async () =>
      [...(await load())].flatMap(([key, { spec }]) =>
        spec?.selector?.[LABEL.backing] ? key : [],
      ),
  };
}
