import type { V1Pod } from '@kubernetes/client-node';
import type { LocalProblem } from '../../../aws/task-runtime/index.ts';
import { MINUTE_MS, SECOND_MS, type TaskId } from '../../../base/common/index.ts';
import { ClusterError } from '../client/cluster.ts';
import { toObjectName, toPodName } from '../names.ts';
import type { AddressBook } from './addresses.ts';
import { type HostContext, NODE_LOSS_MS, waitForPod } from './context.ts';
import { CONTAINER } from './pod-spec.ts';
import { isPodRunning } from './start-pod.ts';

/** A task can take this long to fail after it has lost a connection. */
const AFTERMATH_MS = MINUTE_MS;
const PROBE_MS = 20 * SECOND_MS;
/** Messages of glibc, musl, Node.js, Go, Java and curl. */
const UNRESOLVED_NAME =
  /name or service not known|failure in name resolution|name does not resolve|ENOTFOUND|EAI_AGAIN|no such host|UnknownHost|not resolve host|bad address/i;
const GENERATED_NAME = /^[^.]*$|\.(amazonaws|awsapprunner)\./;

/** Finds what the cluster has kept from a task that fails. */
export interface OutageFinder {
  /** Records that a backing pod did not serve the current tasks until now. */
  record(key: string): void;
  /** Returns a problem if a backing pod has recently been lost during the task's life. */
  findLoss(task: TaskId): Promise<LocalProblem | undefined>;
  /** Resolves when the pods on unreachable nodes have been replaced, or have had the time. */
  waitForRepair(): Promise<void>;
  /** Returns a problem if the task uses a host name that is newer than its pod. */
  findLateName(task: TaskId, logTail: readonly string[]): Promise<LocalProblem | undefined>;
}

/** @param settle - resolves when the replacements that have begun are complete */
export function createOutageFinder(
  context: HostContext,
  addresses: AddressBook,
  settle: () => Promise<void>,
): OutageFinder {
  const { cluster, home, pods, closing } = context;
  /** By the name of the affected pod. */
  const losses = new Map<string | undefined, { key: string; atMs: number }>();
  const record = (key: string) => {
    for (const { metadata } of pods.all())
      losses.set(metadata?.name, { key, atMs: performance.now() });
  };
  let unreachable: readonly V1Pod[] = [];
  /** Kubernetes reports a lost node long after tasks notice it, so one pod per node is probed. */
  const probe = async () => {
    const byNode = new Map<string | undefined, [key: string, pod: V1Pod]>();
    for (const key of await addresses.listPodKeys()) {
      const pod = pods.find(toObjectName(home, key));
      if (isPodRunning(pod)) byNode.set(pod.spec?.nodeName, [key, pod]);
      else record(key);
    }
    const probes = [...byNode.values()].map(async ([key, pod]) => {
      const timeout = AbortSignal.timeout(PROBE_MS);
      const of = { pod: toObjectName(home, key), container: CONTAINER };
      try {
        await cluster.run(of, ['true'], { signal: AbortSignal.any([closing, timeout]) });
        return [];
      } catch (error) {
        if (!timeout.aborted && !(error instanceof ClusterError && error.status)) throw error;
        record(key);
        return [pod];
      }
    });
    unreachable = (await Promise.all(probes)).flat();
  };
  let probing: Promise<void> | undefined;
  return {
    record,
    async findLoss(task) {
      probing ??= probe().finally(() => {
        probing = undefined;
      });
      await probing;
      const loss = losses.get(toPodName(home, task));
      if (loss === undefined || performance.now() - loss.atMs > AFTERMATH_MS) return undefined;
      return {
        text: `The cluster lost the pod ${toObjectName(home, loss.key)}, which stands in for an AWS service`,
        hint: 'Check the nodes of the cluster, then deploy again.',
      };
    },
    async waitForRepair() {
      const waits = unreachable.map(({ metadata: { name = '', uid } = {} }) => {
        const isOver = (pod: V1Pod | undefined) => !isPodRunning(pod) || pod.metadata?.uid !== uid;
        return waitForPod(context, name, (pod) => isOver(pod) || undefined, NODE_LOSS_MS);
      });
      await Promise.all(waits);
      await settle();
    },
    async findLateName(task, logTail) {
      const pod = pods.find(toPodName(home, task));
      return pod && findLateName(addresses, pod, logTail.join('\n'));
    },
  };
}

async function findLateName(
  addresses: AddressBook,
  { spec }: V1Pod,
  output: string,
): Promise<LocalProblem | undefined> {
  const known = spec?.hostAliases?.flatMap(({ hostnames = [] }) => hostnames) ?? [];
  const late = (await addresses.listHosts()).filter(({ hostname }) => !known.includes(hostname));
  const text = `${output} ${JSON.stringify(spec?.containers)}`.toLowerCase();
  // An image can contain a Cloud Map name, but not one that AWS generates.
  const { hostname } =
    late.find((one) => text.includes(one.hostname)) ??
    late.find((one) => UNRESOLVED_NAME.test(output) && !GENERATED_NAME.test(one.hostname)) ??
    {};
  if (hostname === undefined) return undefined;
  return {
    text: `The name ${hostname} does not resolve in the task, because it was created after the task's pod`,
    hint: 'Make the service depend on the resource that defines the name, or use --runtime docker.',
  };
}
