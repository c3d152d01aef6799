import type { ProbeResult, TargetCheck } from '../../aws/elbv2/index.ts';
import { type FailureSigns, reportAssumption } from '../../aws/task-runtime/index.ts';
import type { ContainerStepContext } from './context.ts';
import type { ContainerTask, TargetAddress } from './state.ts';
import { describeCpuWait } from './state.ts';

/** Requests a load balancer health check. An unpublished port is assumed to respond. */
export function requestTargetCheck(
  context: ContainerStepContext,
  check: TargetCheck,
): ProbeResult | undefined {
  const task = context.state.tasks[check.task];
  if (task?.because?.kind === 'interrupted') return undefined; // The target is about to be removed.
  if (task?.phase !== 'up') return { answer: { type: 'refuses' }, untilMs: null };
  const at = findPublishedAddress(task, check);
  if (at === undefined) {
    const group = getGroupName(check.targetGroup);
    const port = check.otherPort ?? check.port;
    reportAssumption(
      context.state,
      `Targets in ${group} pass health checks (port ${port} is not published locally)`,
      'health',
    );
    return { answer: { type: 'answers' }, untilMs: null };
  }
  context.request({ type: 'check-target', task: check.task, check, at, askedAtMs: context.nowMs });
  return undefined;
}

export function describeTaskSigns(task: ContainerTask): FailureSigns {
  const { activity = 'unknown', checkEvidence = {}, containers, spec } = task;
  const isUnhealthy = spec.containers.some(
    ({ name, essential }) => essential && containers[name]?.healthStatus === 'UNHEALTHY',
  );
  const evidence = isUnhealthy
    ? 'container-check'
    : Object.values(checkEvidence).find((one) => one !== null);
  return { activity, evidence, ...describeCpuWait(task) };
}

function getGroupName(targetGroup: string): string {
  return targetGroup.split('/').at(-2) ?? targetGroup;
}

export function findPublishedAddress(
  { spec: { networkMode }, containers }: ContainerTask,
  { container, port, otherPort }: TargetCheck,
): TargetAddress | undefined {
  if (networkMode === 'host') return { host: '127.0.0.1', port: otherPort ?? port };
  const own = containers[container]?.bindings ?? [];
  const all = Object.values(containers).flatMap(({ bindings }) => bindings);
  const byHost = networkMode === 'bridge' && otherPort !== undefined;
  const binding = (otherPort === undefined ? own : all).find(
    (candidate) =>
      candidate.protocol === 'tcp' &&
      (byHost ? candidate.hostPort : candidate.containerPort) === (otherPort ?? port),
  );
  return binding && { host: toConnectAddress(binding.bindIP), port: binding.hostPort };
}

/** Maps a wildcard bind address to the loopback address. */
function toConnectAddress(address: string): string {
  if (address === '0.0.0.0' || address === '') return '127.0.0.1';
  return address === '::' ? '::1' : address;
}
