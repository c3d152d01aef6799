import type { V1Pod, V1PodCondition } from '@kubernetes/client-node';
import type { Interruption } from '../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../base/common/index.ts';
import { ClusterError } from './client/cluster.ts';

const CHECK_NODES = 'Check the nodes with "kubectl get nodes" and "kubectl get events".';
const ADD_CAPACITY = 'Add nodes or free up capacity in the cluster.';

/** By the reason of the pod's `DisruptionTarget` condition. */
const DISRUPTIONS: { readonly [reason: string]: readonly [what: string, hint: string] } = {
  PreemptionByScheduler: ['was preempted by a pod with a higher priority', ADD_CAPACITY],
  EvictionByEvictionAPI: ['was evicted', 'Wait until the nodes are no longer being drained.'],
  DeletionByTaintManager: ['was evicted from a node that is lost or tainted', CHECK_NODES],
  DeletionByPodGC: ['lost its node', CHECK_NODES],
};

/** The kubelet's wording if a pod exceeds a storage limit, which only the cluster can have set. */
const STORAGE_LIMIT = /exceed(s|ed) .*limit/;

/** The reasons of containerd and the kubelet for an exit that they did not observe. */
const LOST_CONTAINER = /^(ContainerStatus)?Unknown$/;

/**
 * Returns why the cluster has ended a pod, if it has. The exits of its containers then say nothing
 * about the task. Do not call it for a pod that this tool is deleting.
 */
export function findClusterProblem(pod: V1Pod, isDeleted = false): Interruption | undefined {
  const { phase, reason, message } = pod.status ?? {};
  const describe = (what: string, hint: string) => ({ text: `${describePod(pod)} ${what}`, hint });
  // Only the kubelet and the node controller set a reason: admission, eviction and shutdown.
  if (reason !== undefined && phase === 'Failed') {
    const hint = STORAGE_LIMIT.test(message ?? '')
      ? "Raise the storage limits in the namespace's LimitRange."
      : CHECK_NODES;
    return describe(`was ended by its node (${reason})${toDetail(message)}`, hint);
  }
  const disruption = findCondition(pod, 'DisruptionTarget');
  if (disruption?.status === 'True') {
    const other = [`was ended by the cluster${toDetail(disruption.message)}`, CHECK_NODES] as const;
    const [what, hint] = DISRUPTIONS[disruption.reason ?? ''] ?? other;
    return describe(what, hint);
  }
  if (isDeleted || pod.metadata?.deletionTimestamp !== undefined)
    return describe('was deleted', 'Find out what deletes pods in the namespace, and stop it.');
  // The kubelet gives a reason when it sets this condition. The node controller does not.
  const ready = findCondition(pod, 'Ready');
  if (reason === 'NodeLost' || (ready?.status === 'False' && !ready.reason))
    return describe('lost its node', CHECK_NODES);
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  // A task has no init containers, so an admission webhook has added them.
  const init = initContainerStatuses.find(({ state }) => state?.terminated?.exitCode);
  const hasNotRun = containerStatuses.every(({ state }) => !state?.terminated?.containerID);
  if (init !== undefined && phase === 'Failed' && hasNotRun) {
    const what = `failed in the init container ${init.name}, which the cluster added`;
    return { ...describe(what, 'Choose another namespace with --namespace.'), isPersistent: true };
  }
  if (containerStatuses.some(({ state }) => LOST_CONTAINER.test(state?.terminated?.reason ?? '')))
    return describe('lost a container, as when its node restarts', CHECK_NODES);
  return findMemoryProblem(pod);
}

/** A container that exceeds its own limit also does so on AWS. */
function findMemoryProblem(pod: V1Pod): Interruption | undefined {
  const defaults = pod.metadata?.annotations?.['kubernetes.io/limit-ranger']?.split('; ') ?? [];
  for (const { name, state } of pod.status?.containerStatuses ?? []) {
    if (state?.terminated?.reason !== 'OOMKilled') continue;
    const { resources } = pod.spec?.containers.find((one) => one.name === name) ?? {};
    const limit = resources?.limits?.['memory'] ?? pod.spec?.resources?.limits?.['memory'];
    const text = `${describePod(pod)} ran out of memory`;
    if (limit === undefined) return { text: `${text} because its node did`, hint: ADD_CAPACITY };
    if (defaults.some((one) => /memory.* limit for/.test(one) && one.endsWith(` ${name}`))) {
      return {
        text: `${text} at the namespace's default limit of ${limit}`,
        hint: "Raise the default in the namespace's LimitRange.",
        isPersistent: true,
      };
    }
  }
  return undefined;
}

/** Something that a pod waits for, and the problem that it becomes after `limitMs`. */
export interface ClusterWait {
  readonly stage: 'scheduling' | 'node' | 'containers';
  readonly limitMs: number;
  readonly problem: Interruption;
}

/** Returns what the cluster still has to do before a pod's containers can start. */
export function findClusterWait(pod: V1Pod): ClusterWait | undefined {
  const { phase = 'Pending', containerStatuses = [] } = pod.status ?? {};
  if (phase !== 'Pending') return undefined;
  const wait = (stage: ClusterWait['stage'], seconds: number, what: string, hint: string) => ({
    stage,
    limitMs: seconds * SECOND_MS,
    problem: {
      text: `${describePod(pod)} ${what.replace('%', `${seconds} s`)}`,
      hint,
      // A replacement can go to another node, but would wait for the same scheduler or registry.
      ...(stage !== 'node' && { isPersistent: true as const }),
    },
  });
  if (!pod.spec?.nodeName) {
    const detail = toDetail(findCondition(pod, 'PodScheduled')?.message);
    // An autoscaler takes a minute or two to add a node.
    return wait('scheduling', 150, `could not be scheduled within %${detail}`, ADD_CAPACITY);
  }
  if (containerStatuses.length === 0)
    return wait('node', 45, 'was not accepted by its node within %', CHECK_NODES);
  const reason = ['ContainerCreating', 'PodInitializing'].find((one) =>
    containerStatuses.every(({ state }) => state?.waiting?.reason === one),
  );
  if (reason === undefined) return undefined;
  const events = 'Find the cause with "kubectl get events".';
  // The status does not tell these causes apart, and reading events would take another permission.
  const what = `stayed in ${reason} for %, waiting for its sandbox, a volume or an image`;
  return wait('containers', 240, what, events);
}

const QUOTA = /exceeded quota|status unknown for quota/;
/** By the API server's wording. The first match applies. */
const POLICIES: readonly (readonly [pattern: RegExp, name: string, hint: string])[] = [
  [/failed quota/, 'A ResourceQuota', 'Add a LimitRange with defaults for what the quota requires'],
  [/violates PodSecurity/, 'Pod Security', 'Label the namespace with a less restrictive level'],
  [/usage per (Container|Pod)|limit to request ratio/, 'A LimitRange', 'Change the LimitRange'],
  [/admission webhook|AdmissionPolicy/, 'An admission policy', 'Ask for an exemption from it'],
];

/** Describes why a task's pod or Secret was not created. Undefined if the error is no rejection. */
export function describeRejection(error: unknown): Interruption | undefined {
  if (!(error instanceof ClusterError)) return undefined;
  const { status = 0 } = error;
  const message = error.message.replace(/^\w+ "[^"]+" is forbidden: /, '');
  const elsewhere = ', or choose another namespace with --namespace.';
  if (QUOTA.test(message)) {
    const text = `The namespace's quota does not allow another task${toDetail(message)}`;
    return { text, hint: `Raise the ResourceQuota${elsewhere}`, needsCapacity: true };
  }
  if (message.includes('failed calling webhook')) {
    const text = `An admission webhook of the cluster does not respond${toDetail(message)}`;
    return { text, hint: "Ask the cluster's administrator to repair the webhook." };
  }
  const policy = POLICIES.find(([pattern]) => pattern.test(message));
  // Missing credentials, permissions and namespaces make the whole cluster unusable.
  const isOutage = /cannot \w+ resource|is being terminated/.test(message);
  if (policy === undefined && (isOutage || ![400, 403, 413, 422].includes(status)))
    return undefined;
  const [, name = 'The cluster', hint = "Check the namespace's policies"] = policy ?? [];
  const text = `${name} rejects the task's pod${toDetail(message)}`;
  return { text, hint: `${hint}${elsewhere}`, isPersistent: true };
}

function findCondition(pod: V1Pod, type: string): V1PodCondition | undefined {
  return pod.status?.conditions?.find((condition) => condition.type === type);
}

/** Omits the pod's name, so that tasks with the same problem are listed together. */
function describePod({ spec }: V1Pod): string {
  return `The task's pod${spec?.nodeName ? ` on node ${spec.nodeName}` : ''}`;
}

function toDetail(message: string | undefined): string {
  return message ? `: ${message.trim().replace(/\.$/, '')}` : '';
}
