// Reports the containers that fail without failing their stack, as a migration can.

import { RUN_SUFFIX, type TaskState } from '../../aws/ecs/index.ts';
import type { LocalProblem } from '../../aws/task-runtime/index.ts';
import { filterObjects, summarizeOutput, toEnvironmentKey } from '../../base/common/index.ts';
import type { ContainerView } from '../../base/events/index.ts';
import type { Finding, RawFinding } from '../../base/findings/index.ts';
import { toFindingTarget } from '../../base/findings/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { type FindingResult, getFaults } from '../../output/result/index.ts';
import {
  describeEmptyDatabase,
  listEmptyDatabases,
  namesMigration,
} from '../../runtime/containers/empty-databases.ts';
import { isOmitted } from '../../runtime/containers/state.ts';
import type { World } from '../../runtime/world/index.ts';
import { getAccount } from '../../runtime/world/index.ts';
import { toStarterName } from '../handlers/one-off-tasks.ts';
import { mayRunTask } from '../handlers/stated-runs.ts';
import { toStackFinding } from './findings.ts';
import type { StackService } from './stack-services.ts';
import { findServiceTask } from './stack-services.ts';

type EndedContainer = Pick<ContainerView, 'name' | 'exitCode' | 'logTail'>;

const QUOTED_LINES = 10;

/** Describes each nonessential container of a running task that has exited with an error. */
export function diagnoseNonessentialExits(world: World, service: StackService): readonly Finding[] {
  const task = findServiceTask(world, service);
  if (task === undefined) return [];
  return task.spec.containers.flatMap(({ name, essential }) => {
    const { status, exitCode, logTail = [], onlyHere } = task.containers[name] ?? {};
    if (essential || status !== 'stopped' || !exitCode || isOmitted(task, name)) return [];
    const { isSidecar, isCompanion } = task.local?.[name] ?? {};
    const excuse =
      findExcuse(name, onlyHere) ??
      ((isSidecar || isCompanion) &&
        'It comes from a vendor, and may need a service that is absent here');
    const finding = toStackFinding(service.stack, {
      ...describeExit(service, task.spec.taskDefinition, { name, exitCode, logTail }),
      severity: excuse ? 'note' : 'warning',
      hint: excuse
        ? `${excuse}.`
        : 'It is not essential, so ECS keeps the task running. If the application needs it, correct the error, and make the other containers depend on it with the condition SUCCESS.',
    });
    const hasWorked = world.base?.services?.[service.arn]?.jobs.includes(name);
    return hasWorked && !excuse ? markBrokenJob(finding) : finding;
  });
}

/** A job that the change has broken stops no rollout on ECS, so nothing else would stop the change. */
export function markBrokenJob({ restsOn, ...finding }: Finding): Finding {
  return { ...finding, harm: 'failed-start', title: `${finding.title}; it succeeds in the base` };
}

const NO_ROWS = 'empty database';

/** Such a note is wrong in a command that has run the migration on rows too. */
export function isEmptyMigrationNote(finding: FindingResult): boolean {
  return finding.severity === 'note' && getFaults(finding).some(({ key }) => key === NO_ROWS);
}

/** Says that a migration of a throwaway account has met no rows, on which it could fail. */
export function noteEmptyMigration(world: World, service: StackService): readonly Finding[] {
  const task = findServiceTask(world, service);
  if (task === undefined || listEmptyDatabases(task).length === 0) return [];
  const migration = task.spec.containers.find(({ name, command = [] }) => {
    const { status, exitCode } = task.containers[name] ?? {};
    const hasRun = status === 'running' || exitCode === 0;
    return hasRun && namesMigration(name, command);
  });
  if (migration === undefined) return [];
  const ended = { name: migration.name, exitCode: 0, logTail: [] };
  const finding = toStackFinding(service.stack, {
    ...describeExit(service, task.spec.taskDefinition, ended),
    code: 'ONLY-HERE',
    severity: 'note',
    title: `The migration in container ${migration.name} of ${service.logicalId} ran only on an empty database`,
    key: NO_ROWS,
    hint: 'It can still fail on existing rows. To try that, create rows in the base with --before-update <command>.',
  });
  return [finding];
}

/** Describes the latest task of each custom resource, if it has failed. */
export function diagnoseStatedTasks(
  world: World,
  stack: Stack,
  formatCommand?: (logicalId: string) => string,
): readonly Finding[] {
  const stopped = Object.values(getAccount(world, toEnvironmentKey(stack.place)).ecs.stoppedTasks);
  return Object.values(stack.resources)
    .filter(mayRunTask)
    .flatMap(({ logicalId }) => {
      const starter = toStarterName(stack, logicalId);
      const task = stopped.findLast(({ standalone }) =>
        [starter, `${starter}${RUN_SUFFIX}`].includes(standalone?.startedBy ?? ''),
      );
      if (task === undefined) return [];
      const { container, problem } = readTaskEnd(world, task);
      if (container?.exitCode === 0) return [];
      const excuse = findExcuse(container?.name ?? '', problem);
      const command = formatCommand?.(logicalId);
      return toStackFinding(stack, {
        ...describeExit(
          { stack, logicalId },
          task.taskDefinition,
          container ?? {
            name: '',
            exitCode: null,
            logTail: task.containers.flatMap(({ logTail }) => logTail),
          },
        ),
        ...(!container && {
          title: `The task of ${logicalId} did not complete: ${task.stop?.reason}`,
        }),
        severity: excuse || task.stop?.code === 'UserInitiated' ? 'note' : 'warning',
        hint: `${excuse ?? 'The custom resource only starts the task, so the stack completes on AWS too'}.${command ? ' To run the task again:' : ''}`,
        ...(command && { command }),
      });
    });
}

/** Returns the container whose exit ended a task, and what this machine may have contributed. */
export function readTaskEnd(
  { docker }: World,
  { id, stop, containers }: TaskState,
): { readonly container: ContainerView | undefined; readonly problem: LocalProblem | undefined } {
  return {
    container: containers.find(({ name }) => name === stop?.essentialExit?.container),
    problem: Object.values(docker)
      .flatMap(({ oneOffProblems = [] }) => oneOffProblems)
      .find(({ task }) => task === id)?.onlyHere,
  };
}

/** An empty database excuses nothing, because a migration is what fills it. */
function findExcuse(container: string, problem: LocalProblem | undefined): string | undefined {
  return problem?.text === describeEmptyDatabase(container) ? undefined : problem?.text;
}

function describeExit(
  { stack, logicalId }: Pick<StackService, 'stack' | 'logicalId'>,
  taskDefinition: string,
  { name, exitCode, logTail }: EndedContainer,
): Omit<RawFinding, 'severity'> {
  const definition = Object.values(stack.resources).find(
    ({ physicalId }) => physicalId === taskDefinition,
  );
  const index = filterObjects(definition?.properties['ContainerDefinitions']).findIndex(
    ({ Name }) => Name === name,
  );
  const id = definition?.logicalId ?? logicalId;
  const path = [
    'Resources',
    id,
    ...(index < 0 ? [] : ['Properties', 'ContainerDefinitions', index]),
  ];
  return {
    code: 'JOB-FAILED',
    ...toFindingTarget(stack.model.resources[id]?.source, path),
    key: name,
    title: `Container ${name} of ${logicalId} exited with code ${exitCode}`,
    evidence: summarizeOutput(logTail, QUOTED_LINES).map((text) => ({
      source: 'container-log',
      atMs: null,
      text,
    })),
  };
}
