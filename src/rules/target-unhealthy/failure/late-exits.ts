import { locateResource } from '../../../analysis/diagnosis/context.ts';
import {
  type FailedServiceSnapshot,
  findContainerDefinition,
  locateContainer,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { LOG_LINES_SHOWN } from '../../../analysis/diagnosis/ecs/task-evidence.ts';
import {
  type EpochMs,
  type LogicalId,
  SECOND_MS,
  type SourceSpan,
  summarizeOutput,
} from '../../../base/common/index.ts';
import {
  getUptimeMs,
  hasFailedChecks,
  listFailedContainers,
  type TaskView,
} from '../../../base/events/index.ts';
import type { RawFinding } from '../../../base/findings/index.ts';
import { findExitedContainer } from '../../container-exited/failure/exited-container.ts';
import { getHealthCheckAdvice } from './health-check-advice.ts';

type LateFailure = Pick<RawFinding, 'code' | 'key' | 'title' | 'evidence' | 'hint' | 'symptom'> & {
  readonly container: string;
  readonly at: readonly string[]; // Relative to the container definition.
};

/** Warns about containers that exited or became unhealthy after the service stabilized. */
export function diagnoseLateFailures(
  service: FailedServiceSnapshot,
  sinceMs: EpochMs,
  findSource: (logicalId: LogicalId) => SourceSpan | undefined,
): readonly RawFinding[] {
  const stopped = service.view.tasks.filter(({ stoppedAtMs }) => (stoppedAtMs ?? 0) > sinceMs);
  const failure =
    findLateExit(service, stopped) ??
    findLateCheckFailure(service, stopped) ??
    findLateTargetFailure(service, stopped);
  if (failure === undefined) return [];
  const { container, at, ...finding } = failure;
  const { resource, path } = locateContainer(service, container, ...at);
  const where = locateResource(findSource(resource.logicalId), resource.logicalId, path);
  return [
    { ...finding, severity: 'warning', logicalId: resource.usedBy ?? resource.logicalId, where },
  ];
}

function findLateExit(
  service: FailedServiceSnapshot,
  stopped: readonly TaskView[],
): LateFailure | undefined {
  const task = stopped.find(({ stopCode }) => stopCode === 'EssentialContainerExited');
  const container =
    task && findExitedContainer(task, service.definition, service.findEssentialExit(task.taskId));
  if (task === undefined || container === undefined) return undefined;
  const { name, exitCode, logTail } = container;
  const seconds = Math.round(getUptimeMs(task) / SECOND_MS);
  const count = stopped.filter(({ stopCode }) => stopCode === task.stopCode).length;
  return {
    code: 'CONTAINER-EXITED',
    container: name,
    at: [],
    key: `${exitCode}`,
    symptom: { exitCode },
    title: `Container ${name} stopped with exit code ${exitCode} after ${seconds} s and was replaced`,
    evidence: summarizeOutput(logTail, LOG_LINES_SHOWN).map((text) => ({
      source: 'container-log',
      atMs: task.stoppedAtMs,
      text,
    })),
    hint:
      count === 1
        ? "Check the container's last log lines. If a dependency was not ready, make the application retry."
        : "Several tasks exited. A stack operation completes once a task counts as healthy, even if ECS then keeps replacing it. Check the container's last log lines.",
  };
}

function findLateCheckFailure(
  service: FailedServiceSnapshot,
  stopped: readonly TaskView[],
): LateFailure | undefined {
  const failing = stopped.flatMap(({ containers, stoppedAtMs: atMs }) =>
    containers.flatMap((container) =>
      container.healthStatus === 'UNHEALTHY' ? [{ ...container, atMs }] : [],
    ),
  );
  const [last] = failing;
  const containerDef = last && findContainerDefinition(service, last.name);
  if (last === undefined || containerDef === undefined) return undefined;
  const { name, healthOutput, atMs } = last;
  const { hint } = getHealthCheckAdvice(containerDef, healthOutput);
  return {
    code: 'CHECK-FAILS',
    container: name,
    at: ['HealthCheck'],
    title: `Container ${name} passes its HealthCheck and fails it later, so ECS keeps replacing tasks`,
    evidence:
      healthOutput === undefined
        ? []
        : [{ source: 'task', atMs, text: `Health check output: ${healthOutput}` }],
    ...(hint !== undefined && { hint }),
  };
}

function findLateTargetFailure(
  { events }: FailedServiceSnapshot,
  stopped: readonly TaskView[],
): LateFailure | undefined {
  const task = stopped.find((one) => hasFailedChecks(one) && one.unconfirmed === undefined);
  const event = events.findLast(({ kind }) => kind === 'unhealthy-target');
  const [container] = task ? listFailedContainers(task) : [];
  if (event === undefined || container === undefined) return undefined;
  const { atMs, message } = event;
  return {
    code: 'TARGET-UNHEALTHY',
    container: container.name,
    at: ['PortMappings'],
    title: `Container ${container.name} passed the load balancer's health check and failed it later, so ECS replaced its task`,
    evidence: [
      { source: 'service-event', atMs, text: message },
      ...summarizeOutput(container.logTail, LOG_LINES_SHOWN).map(
        (text) => ({ source: 'container-log', atMs, text }) as const,
      ),
    ],
    hint: 'Look for something that breaks shortly after the start, such as a connection or a background job.',
  };
}
