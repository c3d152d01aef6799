import type { V1Pod } from '@kubernetes/client-node';
import { MINUTE_MS, SECOND_MS, type TaskId } from '../../../base/index.ts';
import type { LocalProblem } from '../../contract/index.ts';
import { ClusterError } from '../client/cluster.ts';
import { toObjectName, toPodName } from '../names.ts';
import type { AddressBook } from './addresses.ts';
import type { HostContext } from './context.ts';
import { CONTAINER } from './pod-spec.ts';
import { isPodRunning } from './start-pod.ts';

/** A task can take this long to fail after it has lost a connection. */
const AFTERMATH_MS = MINUTE_MS;
const PROBE_MS = 10 * SECOND_MS;
/** Messages of glibc, musl, Node.js, Go, Java and curl. */
const UNRESOLVED_NAME =
  /name or service not known|failure in name resolution|name does not resolve|ENOTFOUND|EAI_AGAIN|no such host|UnknownHost|not resolve host|bad address/i;
const GENERATED_NAME = /^[^.]*$|\.(amazonaws|awsapprunner)\./;

export interface OutageFinder {
  /** Records that a backing pod did not serve until now. */
  record(key: string): void;
  /**
   * Returns what the cluster has kept from a failing task: a backing pod that was lost, or a host
   * name that is newer than the task's pod.
   */
  find(task?: TaskId, logTail?: readonly string[]): Promise<LocalProblem | undefined>;
}

export function createOutageFinder(context: HostContext, addresses: AddressBook): OutageFinder {
  const { cluster, home, pods, closing } = context;
  const disrupted = new Map<string, number>();
  const record = (key: string) => void disrupted.set(key, performance.now());
  /** Kubernetes reports a lost node long after tasks notice it, so one pod per node is probed. */
  const probe = async () => {
    const byNode = new Map<string | undefined, string>();
    for (const key of await addresses.listPodKeys()) {
      const pod = pods.find(toObjectName(home, key));
      if (isPodRunning(pod)) byNode.set(pod.spec?.nodeName, key);
      else record(key);
    }
    const probes = [...byNode.values()].map(async (key) => {
      const timeout = AbortSignal.timeout(PROBE_MS);
      const of = { pod: toObjectName(home, key), container: CONTAINER };
      const signal = AbortSignal.any([closing, timeout]);
      await cluster.run(of, ['true'], { signal }).catch((error: unknown) => {
        if (!timeout.aborted && !(error instanceof ClusterError && error.status)) throw error;
        record(key);
      });
    });
    await Promise.all(probes);
  };
  let probing: Promise<void> | undefined;
  return {
    record,
    async find(task, logTail = []) {
      const pod = task && pods.find(toPodName(home, task));
      probing ??= probe().finally(() => {
        probing = undefined;
      });
      await probing;
      const [key] =
        [...disrupted].find(([, atMs]) => performance.now() - atMs < AFTERMATH_MS) ?? [];
      if (key === undefined) return pod && findLateName(addresses, pod, logTail.join('\n'));
      return {
        text: `The cluster lost the pod ${toObjectName(home, key)}, which stands in for an AWS service`,
        hint: 'Check the nodes of the cluster, then deploy again.',
      };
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
