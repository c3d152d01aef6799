import type { V1Pod } from '@kubernetes/client-node';
import { isObject } from '../../src/base/common/index.ts';
import { LABEL, type StateIdentity } from '../../src/runtime/containers/index.ts';
import {
  type Cluster,
  ClusterError,
  type Kind,
  type Objects,
} from '../../src/runtime/kubernetes/client/cluster.ts';
import { createPodCache } from '../../src/runtime/kubernetes/client/pod-cache.ts';

/** The test acts as the kubelet. It can replace a method to make it fail or return something. */
export type FakeCluster = { -readonly [Key in keyof Cluster]: Cluster[Key] } & {
  readonly objects: { readonly [K in Kind]: Map<string, Objects[K]> };
  /** The changes that were requested, such as `create pods web`. */
  readonly calls: string[];
  /** Output by `pod/container`. */
  readonly logs: Map<string, readonly string[]>;
  /** Keeps a pod terminating after `remove` with a grace period, until `deletePod`. */
  holdsDeletions: boolean;
  /** Applies a merge patch, such as `{ status: { phase: 'Running' } }`, and tells the watch. */
  updatePod(name: string, patch: Partial<V1Pod>): void;
  /** Also deletes the Secrets that the pod owns. */
  deletePod(name: string): void;
};

export function createFakeCluster(home: StateIdentity = { id: 'home', folder: '' }): FakeCluster {
  const objects: FakeCluster['objects'] = {
    pods: new Map(),
    secrets: new Map(),
    services: new Map(),
    persistentvolumeclaims: new Map(),
  };
  const watch = createPodCache();
  let version = 0;
  const record = (verb: string, kind: Kind, { metadata }: Objects[Kind]) => {
    cluster.calls.push(`${verb} ${kind} ${metadata?.name}`);
    return metadata?.name ?? '';
  };
  function save<K extends Kind>(kind: K, name: string, ...parts: object[]): Objects[K] {
    version += 1;
    const patches = [...parts, { metadata: { resourceVersion: `${version}` } }];
    const object = patches.reduce<unknown>(merge, objects[kind].get(name)) as Objects[K];
    objects[kind].set(name, object);
    if (kind === 'pods') watch.update(object as V1Pod, false);
    return object;
  }
  const reject = (method: string) => () =>
    Promise.reject(new ClusterError(`The test does not define ${method}`, 501));
  const cluster: FakeCluster = {
    context: 'test',
    namespace: 'default',
    server: 'https://cluster.invalid',
    objects,
    calls: [],
    logs: new Map(),
    holdsDeletions: false,
    updatePod: (name, patch) => void save('pods', name, patch),
    deletePod(name) {
      const pod = objects.pods.get(name);
      if (pod === undefined) return;
      objects.pods.delete(name);
      for (const [key, { metadata }] of objects.secrets)
        if (metadata?.ownerReferences?.some(({ uid }) => uid === pod.metadata?.uid))
          objects.secrets.delete(key);
      watch.update(pod, true);
    },
    async create(kind, object) {
      const name = record('create', kind, object);
      const metadata = { uid: `uid-${version}`, labels: { [LABEL.home]: home.id } };
      const defaults = {
        ...(kind === 'pods' && { status: { phase: 'Pending' } }),
        ...(kind === 'services' && { spec: { clusterIP: `10.96.0.${version + 1}` } }),
      };
      return objects[kind].get(name) ?? save(kind, name, defaults, object, { metadata });
    },
    list: async (kind, selector) =>
      [...objects[kind].values()].filter((object) => matches(object, selector)),
    async patch(kind, object, patch) {
      const name = record('patch', kind, object);
      return objects[kind].has(name) ? save(kind, name, patch) : undefined;
    },
    async remove(kind, object, graceSeconds) {
      const name = record('remove', kind, object);
      if (kind !== 'pods') objects[kind].delete(name);
      else if (!cluster.holdsDeletions || graceSeconds === 0) cluster.deletePod(name);
      else if (objects.pods.has(name))
        cluster.updatePod(name, { metadata: { deletionTimestamp: new Date() } });
    },
    readLog: async ({ pod, container }, lines) =>
      cluster.logs.get(`${pod}/${container}`)?.slice(-lines) ?? [],
    async followLog({ pod, container }, { fromStart, onLine }) {
      if (fromStart) for (const line of cluster.logs.get(`${pod}/${container}`) ?? []) onLine(line);
      return objects.pods.has(pod);
    },
    run: reject('run'),
    attach: reject('attach'),
    forward: reject('forward'),
    proxy: reject('proxy'),
    watchPods: async () => watch,
    close: () => watch.fail(new Error('The cluster is closed')),
  };
  return cluster;
}

/** Supports `key`, `!key`, `key=value` and `key!=value`. */
function matches({ metadata }: Objects[Kind], selector: string | undefined): boolean {
  return (selector?.split(',') ?? []).every((requirement) => {
    const [key = '', value] = requirement.replace('!', '').split('=');
    const actual = metadata?.labels?.[key];
    const isMet = value === undefined ? actual !== undefined : actual === value;
    return isMet !== requirement.includes('!');
  });
}

function merge(target: unknown, patch: unknown): unknown {
  if (!isObject(patch) || patch instanceof Date) return patch;
  const result: { [key: string]: unknown } = isObject(target) ? { ...target } : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else result[key] = merge(result[key], value);
  }
  return result;
}
