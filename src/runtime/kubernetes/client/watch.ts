import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Pod, V1PodList } from '@kubernetes/client-node';
import { ClusterError, type PodWatch } from './cluster.ts';
import { hasStatus } from './errors.ts';
import { readLines } from './lines.ts';
import { createPodCache } from './pod-cache.ts';
import { parseJson, readJson, requireSuccess, type Transport } from './transport.ts';

type WatchEvent =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: V1Pod }
  | { readonly type: 'ERROR'; readonly object: { code?: number; message?: string } };

/** Calls `onError` once, and stops, if the server stays unreachable or rejects the watch. */
export async function watchPods(
  transport: Transport,
  labelSelector: string,
  stopping: AbortSignal,
  onError: (error: unknown) => void,
): Promise<PodWatch> {
  const signal = AbortSignal.any([stopping, transport.closing]);
  const { idleMs, backoffMs } = transport.timing;
  const path = `/pods?${new URLSearchParams({ labelSelector })}`;
  const cache = createPodCache();
  let version = '';

  async function list(): Promise<void> {
    const { items, metadata } = await transport.send({ path, signal }, readJson<V1PodList>);
    version = metadata?.resourceVersion ?? '';
    cache.replace(items);
  }

  async function follow(response: IncomingMessage): Promise<void> {
    const idle = setTimeout(() => response.destroy(), idleMs);
    try {
      for await (const line of readLines(response)) {
        idle.refresh();
        const { type, object } = parseJson<WatchEvent>(line);
        if (type === 'ERROR') throw new ClusterError(object.message ?? type, object.code);
        version = object.metadata?.resourceVersion ?? version;
        if (type !== 'BOOKMARK') cache.update(object, type === 'DELETED');
      }
    } finally {
      clearTimeout(idle);
    }
  }

  async function watch(): Promise<never> {
    for (;;) {
      const query = `&watch=true&allowWatchBookmarks=true&resourceVersion=${version}`;
      try {
        await follow(await transport.send({ path: path + query, signal }, requireSuccess));
      } catch (error) {
        // The version is too old, or too new for a server that has restarted.
        if (!hasStatus(error, 410, 429, 500, 504)) throw error;
        await list();
      }
      await sleep(backoffMs, undefined, { signal });
    }
  }

  await list();
  watch().catch((error) => {
    cache.fail(error);
    if (!signal.aborted) onError(error);
  });
  return cache;
}
