import type { ProbeResponse, TargetCheck } from '../../aws/elbv2/index.ts';
import type { TaskId } from '../../base/common/index.ts';
import type { BackingCoordinator } from './backing/coordinator.ts';
import {
  describeProtocolAssumption,
  findProtocolMismatch,
  mayBeMismatch,
} from './check-protocols.ts';
import type { TrackedTask } from './context.ts';
import type { TargetAccess } from './engine.ts';
import { isOpenToNetwork, listOpenPorts, listPortsWithoutLoopback } from './listeners.ts';
import type { TargetAddress } from './state.ts';
import type { TaskTracker } from './task-tracker.ts';

const BAD_GATEWAY = 502;

interface UnansweredCheck {
  readonly check: TargetCheck;
  readonly address: TargetAddress;
  readonly answer: ProbeResponse;
}

export interface TargetExaminer {
  /** Sends each check with the `Host` header that it has on AWS. */
  readonly access: TargetAccess;
  /**
   * Reports the ports of an unhealthy task that its own containers cannot reach on localhost, and
   * an open port that does not answer its health check or speaks another protocol.
   */
  examineListeners(tracked: TrackedTask): Promise<void>;
}

export function createTargetExaminer(
  { context, find }: TaskTracker,
  targets: TargetAccess,
  backing: BackingCoordinator,
): TargetExaminer {
  /** The containers whose proxy could not reach its upstream server in the last check. */
  const proxies = new Map<TaskId, string>();
  /** A task's last HTTP check, if it got no response or may not have been understood. */
  const unanswered = new Map<TaskId, UnansweredCheck>();
  const send: TargetAccess['send'] = async (check, address, signal) => {
    const { task, container } = check;
    const tracked = find(task);
    if (tracked === undefined) return targets.send(check, address, signal);
    const { answer, ...found } = await backing.sendCheck({
      task: tracked.task,
      env: tracked.env,
      check,
      signal,
      send: (host, at = address) =>
        targets.send(check, { ...at, ...(host && { authority: host }) }, signal),
    });
    if (signal.aborted || check.isExploratory) return answer;
    if (answer.type === 'code' && answer.code === BAD_GATEWAY) proxies.set(task, container);
    else proxies.delete(task);
    if (mayBeMismatch(answer) && check.request.protocol !== 'TCP')
      unanswered.set(task, { check, address, answer });
    // A response to another target group says nothing about this one.
    else if (unanswered.get(task)?.check.targetGroup === check.targetGroup) unanswered.delete(task);
    const text = describeProtocolAssumption(check, answer);
    if (text !== undefined) context.emit(tracked.env, { type: 'assumed', task, text });
    const { rejectedHost, unknownHost } = tracked.task.containers[container] ?? {};
    const isOutdated = (rejectedHost ?? unknownHost) !== undefined;
    if (isOutdated || Object.keys(found).length > 0)
      context.emit(tracked.env, { type: 'host-examined', task, container, ...found });
    return answer;
  };
  const examineUnanswered = async ({ task, env, closing }: TrackedTask) => {
    const last = unanswered.get(task.spec.task);
    if (last === undefined || task.because?.kind === 'interrupted') return;
    const { early, ...check } = last.check;
    const { container, otherPort } = check;
    if (task.containers[container]?.status !== 'running') return;
    const port = otherPort ?? check.port;
    const found = { type: 'silent-port-found', task: check.task, container, port } as const;
    const repeat = (variant: TargetCheck) => send(variant, last.address, closing);
    const mismatch = await findProtocolMismatch(repeat, check, last.answer);
    if (mismatch !== undefined) return context.emit(env, { ...found, mismatch });
    const { networkMode } = task.spec;
    const isOwnPort = networkMode === 'awsvpc' || (networkMode === 'bridge' && !otherPort);
    if (!isOwnPort || last.answer.type === 'code') return;
    if (!isOpenToNetwork(port, await targets.readSocketTable(task, container, closing))) return;
    // A refused check is repeated, because the port may have opened since.
    if (last.answer.type === 'timeout' || (await repeat(check)).type === 'refuses')
      context.emit(env, found);
  };
  return {
    access: { ...targets, send },
    async examineListeners(tracked) {
      const { task, env, closing } = tracked;
      await examineUnanswered(tracked);
      unanswered.delete(task.spec.task);
      const id = task.spec.task;
      const proxy = proxies.get(id);
      proxies.delete(id);
      if (task.spec.networkMode === 'host' || task.because?.kind === 'interrupted') return;
      for (const [container, { status, healthStatus }] of Object.entries(task.containers)) {
        if (status !== 'running' || (healthStatus !== 'UNHEALTHY' && container !== proxy)) continue;
        const table = await targets.readSocketTable(task, container, closing);
        const [ports, openPorts] = [listPortsWithoutLoopback(table), listOpenPorts(table)];
        if (openPorts.length > 0)
          context.emit(env, { type: 'listeners-examined', task: id, container, ports, openPorts });
      }
    },
  };
}
