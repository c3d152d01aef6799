import type { V1ObjectMeta } from '@kubernetes/client-node';
import { createLimiter } from '../../../base/common/index.ts';
import { LABEL, type StateIdentity } from '../../containers/index.ts';
import { toLabelValue } from '../names.ts';
import type { Cluster, Kind, Objects } from './cluster.ts';
import { hasStatus } from './errors.ts';
import { type ApiRequest, readJson, type Transport } from './transport.ts';

const CONCURRENT_REQUESTS = 16;

export function toHomeSelector({ id }: StateIdentity): string {
  return `${LABEL.home}=${toLabelValue(id)}`;
}

/** Every method can be retried after a lost response. */
export function createObjectMethods(
  transport: Transport,
  home: StateIdentity,
): Pick<Cluster, 'create' | 'list' | 'patch' | 'remove'> {
  const limit = createLimiter(CONCURRENT_REQUESTS);
  const call = <T>(request: ApiRequest) => limit(() => transport.send(request, readJson<T>));
  const homeLabel = toLabelValue(home.id);

  async function list<K extends Kind>(kind: K, selector?: string, name?: string) {
    const query = new URLSearchParams({
      labelSelector: [toHomeSelector(home), selector].filter(Boolean).join(','),
      ...(name !== undefined && { fieldSelector: `metadata.name=${name}` }),
    });
    return (await call<{ items: Objects[K][] }>({ path: `/${kind}?${query}` })).items;
  }

  /** Looks up an object that did not come from the server. Returns undefined unless it is ours. */
  async function identify(kind: Kind, metadata: V1ObjectMeta = {}) {
    const { uid, labels, name = '' } = metadata;
    if (uid !== undefined && labels?.[LABEL.home] === homeLabel) return metadata;
    return (await list(kind, undefined, name))[0]?.metadata;
  }

  return {
    list: (kind, selector) => list(kind, selector),
    async create(kind, object) {
      const labels = { ...object.metadata?.labels, [LABEL.home]: homeLabel };
      const body = { ...object, metadata: { ...object.metadata, labels } };
      const create = () => call<typeof object>({ method: 'POST', path: `/${kind}`, body });
      try {
        return await create();
      } catch (error) {
        if (!hasStatus(error, 409)) throw error;
        // Otherwise it has just been deleted, or it is not ours and the request fails again.
        return (await list(kind, undefined, object.metadata?.name ?? ''))[0] ?? create();
      }
    },
    async patch(kind, object, patch: { metadata?: object }) {
      const own = await identify(kind, object.metadata);
      if (own === undefined) return undefined;
      const body = { ...patch, metadata: { ...patch.metadata, uid: own.uid } };
      try {
        return await call<typeof object>({ method: 'PATCH', path: `/${kind}/${own.name}`, body });
      } catch (error) {
        const isReplaced = hasStatus(error, 409, 422) && /\buid\b/i.test(error.message);
        if (isReplaced || hasStatus(error, 404)) return undefined;
        throw error;
      }
    },
    async remove(kind, object, gracePeriodSeconds) {
      const own = await identify(kind, object.metadata);
      if (own === undefined) return;
      const body = { preconditions: { uid: own.uid }, gracePeriodSeconds };
      try {
        await call({ method: 'DELETE', path: `/${kind}/${own.name}`, body });
      } catch (error) {
        if (!hasStatus(error, 404, 409)) throw error; // 409: another object has the name now
      }
    },
  };
}
