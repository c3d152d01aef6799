// Interprets and records the probes of a task's health checks.

import type { ProbeResponse, TargetCheck } from '../../../aws/elbv2/index.ts';
import { listDefiniteCodes, matchesStatusCode } from '../../../base/common/index.ts';
import type { ContainerStepContext } from '../context.ts';
import type { ContainerTask, DiscoveredImageFacts } from '../state.ts';
import { handleContainerHealth } from '../tasks/container-lifecycle.ts';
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
    return { summary: `${port} refuses connections${detail}`, isDefinite: Boolean(listens) };
  }
  if (matchesStatusCode(check.request.codes, answer.code)) return undefined;
  const isDefinite = listDefiniteCodes(check.request.codes).includes(answer.code);
  return { summary: `${port} returns ${answer.code}`, isDefinite };
}

export function describeCommandProbe(
  container: string,
  output: string,
  isWrongPort: boolean,
): ProbeFailure {
  return {
    summary: `the health check of container ${container} fails`,
    isDefinite: isWrongPort || DEFINITE_OUTPUT.test(output),
    output,
  };
}

export function recordProbe(
  context: ContainerStepContext,
  task: ContainerTask,
  check: string,
  failure: ProbeFailure | undefined,
): void {
  const before = task.probes?.[check];
  const isSame = before !== undefined && before.failure?.isDefinite === failure?.isDefinite;
  const sinceMs = isSame ? before.sinceMs : context.nowMs;
  const hasPassed = failure === undefined || before?.hasPassed === true;
  task.probes = { ...task.probes, [check]: { failure, sinceMs, hasPassed } };
  // One success makes a new container healthy. Only the daemon's schedule makes it unhealthy.
  if (failure === undefined && task.containers[check]?.healthStatus === 'UNKNOWN')
    handleContainerHealth(context, task, check, { status: 'HEALTHY', output: '' });
}

/** Makes each container with a definite failure unhealthy, as its remaining checks would. */
export function skipContainerChecks(context: ContainerStepContext, task: ContainerTask): void {
  for (const [name, { failure }] of Object.entries(task.probes ?? {}))
    if (failure?.isDefinite && failure.output !== undefined)
      handleContainerHealth(context, task, name, { status: 'UNHEALTHY', output: failure.output });
}
