// Interprets and records the probes of a task's health checks.

import type { ProbeResponse, TargetCheck } from '../../../aws/elbv2/index.ts';
import { listDefiniteCodes, matchesStatusCode } from '../../../base/common/index.ts';
import type { ContainerStepContext } from '../context.ts';
import type { ContainerTask, DiscoveredImageFacts } from '../state.ts';
import { isOmitted } from '../state.ts';
import { handleContainerHealth, startReadyContainers } from '../tasks/container-lifecycle.ts';
import type { ProbeFailure } from './state.ts';

/** A status code that describes the request, or a program that the image lacks. */
const DEFINITE_OUTPUT =
  /(error|HTTP\/[\d.]+|status)\W{1,3}(30[12378]|40[01345])\b|sh: .{1,200}: (command )?not found|executable file not found/i;

/** @param listens - Where the container listens, if it refused the connection */
export function describeTargetProbe(
  check: TargetCheck,
  answer: ProbeResponse,
  listens: DiscoveredImageFacts['listens'],
): ProbeFailure | undefined {
  const port = `port ${check.otherPort ?? check.port}`;
  if (answer.type === 'answers') return undefined;
  if (answer.type === 'timeout') return { summary: `${port} does not answer`, isDefinite: false };
  if (answer.type === 'refuses') {
    const detail = listens ? ', but the container listens elsewhere' : '';
    const cause = listens?.isLocal
      ? 'it listens only on localhost'
      : `it serves port ${listens?.port}`;
    return {
      summary: `${port} refuses connections${detail}`,
      isDefinite: Boolean(listens),
      ...(listens && { cause }),
    };
  }
  if (matchesStatusCode(check.request.codes, answer.code)) return undefined;
  const isDefinite = listDefiniteCodes(check.request.codes).includes(answer.code);
  return {
    summary: `${port} returns ${answer.code}`,
    isDefinite,
    cause: explainStatus(answer.code, check.request.path),
  };
}

function explainStatus(code: number, path: string): string {
  if (code >= 500) return 'the application is still starting, or lacks a dependency';
  if (code === 404) return `the application does not serve ${path}`;
  if (code === 401 || code === 403) return `${path} requires a login, or rejects the Host header`;
  if (code >= 400) return 'the application rejects the request or its Host header';
  return code >= 300 ? `${path} redirects` : 'the Matcher of the target group lacks that code';
}

export function describeCommandProbe(
  container: string,
  output: string,
  isWrongPort: boolean,
): ProbeFailure {
  const cause = isWrongPort
    ? 'it requests another port than the container serves'
    : DEFINITE_OUTPUT.exec(output)?.[0];
  return {
    summary: `the health check of container ${container} fails`,
    isDefinite: cause !== undefined,
    ...(cause && { cause }),
  };
}

export function recordProbe(
  context: ContainerStepContext,
  task: ContainerTask,
  check: string,
  failure: ProbeFailure | undefined,
): void {
  if (isOmitted(task, check)) return;
  const before = task.probes?.[check];
  const isSame = before !== undefined && before.failure?.isDefinite === failure?.isDefinite;
  const sinceMs = isSame ? before.sinceMs : context.nowMs;
  const hasPassed = failure === undefined || before?.hasPassed === true;
  const passed = hasPassed && { passedAtMs: before?.passedAtMs ?? context.nowMs };
  task.probes = {
    ...task.probes,
    [check]: { ...(failure && { failure }), sinceMs, hasPassed, ...passed },
  };
  // One success makes a new container healthy. Only the daemon's schedule makes it unhealthy.
  if (task.isProbed && failure === undefined && task.containers[check]?.healthStatus === 'UNKNOWN')
    handleContainerHealth(context, task, check, { status: 'HEALTHY', output: '' });
  else if (task.isFirst && task.phase === 'up') startReadyContainers(context, task);
}
