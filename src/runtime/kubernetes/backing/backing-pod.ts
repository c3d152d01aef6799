import type { V1Pod } from '@kubernetes/client-node';
import {
  type BackingContainer,
  BackingError,
  type CommandResult,
  type ContainerFile,
  LABEL,
} from '../../containers/index.ts';
import { type Cluster, ClusterError, type PortForward } from '../client/cluster.ts';
import { toLabelValue, toObjectName } from '../names.ts';
import type { AddressBook } from './addresses.ts';
import { CLUSTER_HINT, type HostContext, NODE_LOSS_MS, waitForPod } from './context.ts';
import {
  type BackingPodSpec,
  buildRevisionPatch,
  CONTAINER,
  formatFileScript,
  GATE_FILE,
  toRevision,
} from './pod-spec.ts';
import { isPodRunning, isTakenAway, startPod } from './start-pod.ts';

type RunOptions = Parameters<Cluster['run']>[2];

export interface BackingPodContext extends HostContext {
  readonly addresses: AddressBook;
  /** Runs the actions for one key in order. */
  serialize<T>(key: string, action: () => Promise<T>): Promise<T>;
  /** Called when a pod is found lost, and again when its replacement is ready. */
  onDisrupted(key: string): void;
}

/**
 * Returns `ensureContainer` for one key. If the cluster takes the pod away, another one gets the
 * same name, address, files and setup, so the containers that it has returned remain valid.
 */
export function createBackingPod(context: BackingPodContext, key: string) {
  const { cluster, home, pods, closing } = context;
  const name = toObjectName(home, key);
  const of = { pod: name, container: CONTAINER };
  const forwards = createForwards(context, name);
  /** What this command has written, and a replacement must get. */
  let files = new Map<string, ContainerFile>();
  let setup: (() => Promise<CommandResult>) | undefined;
  let current: { uid: string | undefined; lost: AbortController; spec: BackingPodSpec } | undefined;
  let whyTransient: string | undefined;
  let replacement: Promise<unknown> = Promise.resolve();

  const adopt = ({ metadata }: V1Pod, spec: BackingPodSpec) => {
    current = { uid: metadata?.uid, lost: new AbortController(), spec };
  };
  const start = async (spec: BackingPodSpec) => {
    current = undefined;
    forwards.closeDynamic();
    const started = await startPod(context, spec);
    whyTransient = started.whyTransient;
    const all = new Map([...(spec.files ?? []), ...files.values()].map((one) => [one.path, one]));
    if (all.size > 0) await writeFiles(runOnce, [...all.values(), GATE_FILE]);
    await cluster.patch('pods', started.pod, buildRevisionPatch(spec));
    adopt(started.pod, spec);
  };
  pods.subscribe((pod, isDeleted) => {
    if (current === undefined || pod.metadata?.uid !== current.uid) return;
    if (current.lost.signal.aborted || !(isDeleted || isTakenAway(pod))) return;
    const previous = current;
    previous.lost.abort();
    context.onDisrupted(key);
    replacement = context.serialize(key, async () => {
      if (current !== previous) return;
      await start(previous.spec);
      await setup?.();
      context.onDisrupted(key);
    });
    // The next command in the pod reports a failure, and the next `ensure` tries again.
    void Promise.allSettled([replacement]);
  });

  /** An unreachable node is no outage of the cluster. */
  const runOnce = (command: readonly string[], options?: RunOptions) =>
    cluster.run(of, command, { signal: closing, ...options }).catch((error: unknown) => {
      if (!(error instanceof ClusterError) || error.status === undefined) throw error;
      throw new BackingError(error.message, { cause: error, hint: CLUSTER_HINT });
    });
  const run: typeof runOnce = async (command, options) => {
    await replacement;
    const { lost } = current ?? {};
    const signals = [closing, lost?.signal, options?.signal].flatMap((one) => one ?? []);
    try {
      return await runOnce(command, { ...options, signal: AbortSignal.any(signals) });
    } catch (error) {
      const { status = 0 } = ((error as Error).cause ?? {}) as Partial<ClusterError>;
      if (status === 404 || status >= 500)
        await waitForPod(context, name, (pod) => !isPodRunning(pod) || undefined, NODE_LOSS_MS);
      if (!lost?.signal.aborted || lost === (await replacement.then(() => current?.lost)))
        throw error;
      return run(command, options);
    }
  };
  const write = async (listed: readonly ContainerFile[]) => {
    const changed = listed.filter((file) => files.get(file.path)?.content !== file.content);
    for (const file of changed) files.set(file.path, file);
    if (changed.length > 0) await writeFiles(run, changed);
  };

  return async (spec: BackingPodSpec): Promise<BackingContainer> => {
    const pod = pods.find(name);
    const revision =
      current !== undefined && current.uid === pod?.metadata?.uid
        ? toRevision(current.spec)
        : pod?.metadata?.annotations?.[LABEL.revision];
    const isNew = !isPodRunning(pod) || revision !== toRevision(spec);
    if (isNew) {
      files = new Map(spec.files?.map((file) => [file.path, file]));
      setup = undefined;
      await start(spec);
    } else if (current === undefined) {
      // Its files are unknown, so the first write sends all of them.
      adopt(pod, spec);
      const hasClaim = pod.spec?.volumes?.some((one) => one.persistentVolumeClaim);
      if (spec.volumes && !hasClaim) whyTransient = 'no volume was available when it started';
    }
    replacement = Promise.resolve();
    const { listens, aliases = [] } = spec;
    const selector = { [LABEL.backing]: toLabelValue(key) };
    const address =
      listens && (await context.addresses.ensure({ key, selector, aliases, ports: listens }));
    return {
      isNew,
      address: address ?? '',
      ports: await forwards.ensure(spec.ports ?? []),
      whyTransient,
      write,
      run(command, { isSetup, ...options } = {}) {
        if (isSetup) setup = () => runOnce(command, options);
        return run(command, options);
      },
      isRunning: async () => isPodRunning(pods.find(name)),
      readLog: (lines) => cluster.readLog(of, lines),
    };
  };
}

async function writeFiles(
  run: (command: readonly string[], options: RunOptions) => Promise<CommandResult>,
  files: readonly ContainerFile[],
): Promise<void> {
  const { exitCode, lines } = await run(['sh'], { input: Buffer.from(formatFileScript(files)) });
  if (exitCode !== 0) throw new BackingError(`cannot write files in a pod: ${lines.at(-1)}`);
}

/** Keeps the local ports of a pod open while the command runs. */
function createForwards({ cluster }: HostContext, pod: string) {
  const open = new Map<string, PortForward & { readonly isDynamic: boolean }>();
  const closeWhere = (test: (id: string, isDynamic: boolean) => boolean) => {
    for (const [id, forward] of open) {
      if (!test(id, forward.isDynamic)) continue;
      forward.close();
      open.delete(id);
    }
  };
  return {
    /** As in Docker, another port shows that the container was replaced. */
    closeDynamic: () => closeWhere((_, isDynamic) => isDynamic),
    async ensure(wanted: NonNullable<BackingPodSpec['ports']>): Promise<BackingContainer['ports']> {
      closeWhere((id) => !wanted.some((one) => JSON.stringify(one) === id));
      const published: Record<string, { HostIp: string; HostPort: string }[]> = {};
      for (const one of wanted) {
        const { port, address, hostPort = 0 } = one;
        const forward =
          open.get(JSON.stringify(one)) ??
          (await cluster
            .forward(() => pod, port, { address, port: hostPort })
            .catch(toListenError));
        open.set(JSON.stringify(one), { ...forward, isDynamic: hostPort === 0 });
        published[`${port}/tcp`] = [{ HostIp: address, HostPort: String(forward.port) }];
      }
      return published;
    },
  };
}

function toListenError(error: NodeJS.ErrnoException): never {
  if (error.syscall === undefined) throw error;
  throw new BackingError(error.message, { hint: 'Choose another address with --publish.' });
}
