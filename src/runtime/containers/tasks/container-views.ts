import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { assertDefined } from '../../../base/common/index.ts';
import type { ContainerView } from '../../../base/events/index.ts';
import type { ContainerTask } from '../state.ts';

const STATUS = {
  waiting: 'PENDING',
  starting: 'PENDING',
  running: 'RUNNING',
  stopped: 'STOPPED',
} as const;

export function toTaskContainerViews({
  spec,
  containers,
  address,
}: ContainerTask): readonly ContainerView[] {
  return spec.containers.map(({ name, image, healthCheck }) => {
    const state = assertDefined(containers[name], 'every defined container has state');
    const { status, exitCode, reason, startedAtMs, healthStatus, healthOutput, logTail } = state;
    const { bindings, rejectedHost, portsWithoutLoopback, openPorts, silentPort, taskMemoryUse } =
      state;
    return {
      name,
      image,
      exitCode,
      reason,
      logTail,
      lastStatus: status === 'starting' && startedAtMs !== null ? 'RUNNING' : STATUS[status], // RUNNING during a restart (ECS rule 6.40)
      ...(healthCheck === undefined ? {} : { healthStatus }),
      ...(healthOutput === null ? {} : { healthOutput }),
      ...(taskMemoryUse && { taskMemoryUse }),
      ...(bindings.length === 0 ? {} : { networkBindings: bindings }),
      ...(address?.ipv4 && { privateIpv4Address: address.ipv4 }),
      ...(rejectedHost && { rejectedHost }),
      ...(portsWithoutLoopback && { portsWithoutLoopback }),
      ...(openPorts && { openPorts }),
      ...(state.isPreStart && { isPreStart: true }),
      ...(state.preStartLine && { preStartLine: state.preStartLine }),
      ...(silentPort && { silentPort }),
      ...(state.protocolMismatch && { protocolMismatch: state.protocolMismatch }),
    };
  });
}

export function getContainerState(task: ContainerTask, name: string) {
  return assertDefined(task.containers[name], 'every defined container has state');
}

export function getContainerDefinition({ spec }: ContainerTask, name: string): ContainerDefinition {
  const found = spec.containers.find((container) => container.name === name);
  return assertDefined(found, 'every container has a definition');
}
