import type { V1Pod } from '@kubernetes/client-node';
import type { PodWatch } from './cluster.ts';

export interface PodCache extends PodWatch {
  update(pod: V1Pod, isDeleted: boolean): void;
  /** Reports the differences from a new list. */
  replace(pods: readonly V1Pod[]): void;
  /** Rejects current and future waits, because no more changes arrive. */
  fail(error: unknown): void;
}

export function createPodCache(): PodCache {
  const pods = new Map<string, V1Pod>();
  const listeners = new Set<(pod: V1Pod, isDeleted: boolean) => void>();
  const waits = new Set<(error: unknown) => void>();
  let failure: { readonly error: unknown } | undefined;
  const cache: PodCache = {
    find: (name) => pods.get(name),
    all: () => [...pods.values()],
    subscribe(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    async waitFor(name, test, signal) {
      let stop = () => {};
      return new Promise<NonNullable<ReturnType<typeof test>>>((resolve, reject) => {
        const check = () => {
          try {
            const result = test(pods.get(name));
            if (result === undefined) return;
            stop();
            resolve(result as NonNullable<typeof result>);
          } catch (error) {
            reject(error);
          }
        };
        const own = AbortSignal.any([signal]); // a signal warns about more than ten listeners
        const abort = () => reject(signal.reason);
        const unsubscribe = cache.subscribe((pod) => pod.metadata?.name === name && check());
        own.addEventListener('abort', abort);
        waits.add(reject);
        stop = () => {
          unsubscribe();
          own.removeEventListener('abort', abort);
          waits.delete(reject);
        };
        check();
        if (signal.aborted) abort();
        if (failure !== undefined) reject(failure.error);
      }).finally(() => stop());
    },
    update(pod, isDeleted) {
      const name = pod.metadata?.name ?? '';
      if (isDeleted) pods.delete(name);
      else pods.set(name, pod);
      for (const listener of [...listeners]) listener(pod, isDeleted);
    },
    replace(listed) {
      const uids = new Set(listed.map(({ metadata }) => metadata?.uid));
      for (const pod of cache.all()) if (!uids.has(pod.metadata?.uid)) cache.update(pod, true);
      for (const pod of listed) {
        const known = pods.get(pod.metadata?.name ?? '')?.metadata;
        if (known?.resourceVersion !== pod.metadata?.resourceVersion) cache.update(pod, false);
      }
    },
    fail(error) {
      failure ??= { error };
      for (const reject of waits) reject(error);
    },
  };
  return cache;
}
