// Proposes the settings that a failed task of `run` lacks.

import { assertDefined, ignoreUserError } from '../../../base/common/index.ts';
import { formatStateCommand, relative, resolve } from '../../../base/host/index.ts';
import { showsSymptom } from '../../../base/messages/index.ts';
import type { OneOffTask } from '../../../deploy/handlers/one-off-tasks.ts';
import { readTaskEnd } from '../../../deploy/outcomes/failed-jobs.ts';
import type { DockerProject } from '../../../deploy/targets/open-app.ts';
import { isFolder } from '../../../deploy/targets/targets.ts';
import type { Transaction } from '../../../deploy/workspace/transaction.ts';
import { isMigration } from '../../../input/discovery/index.ts';
import type { SetupStep } from '../../../output/result/index.ts';
import type { SensitiveValues } from '../../../runtime/backends/sensitive-values.ts';
import { type ContainerSettings, getContainerSettings } from '../../../runtime/world/index.ts';
import type { SelectedTask } from '../one-off/select-task.ts';
import { listSetupContainers } from './containers.ts';
import { describeServers, listMissingValues } from './obstacle.ts';
import { listApplicationObstacles, toSetupStep } from './setup-step.ts';

interface FailedRun {
  readonly tx: Transaction;
  readonly selected: SelectedTask;
  readonly task: OneOffTask;
  readonly command: readonly string[];
  readonly known: SensitiveValues;
  readEntries(source: NonNullable<ContainerSettings['entriesSource']>): Promise<DockerProject>;
}

/** The command deploys the stack again, because a setting can need another stack. */
export async function proposeRunSetup({
  tx,
  selected,
  task,
  command,
  known,
  readEntries,
}: FailedRun): Promise<SetupStep | undefined> {
  const { world, stack, logicalId, definition } = selected;
  const root = world.engine.stacks[stack.rootId ?? stack.stackId] ?? stack;
  const { entriesSource: source } = getContainerSettings(world, root);
  const project = source && (await readEntries(source).catch(ignoreUserError));
  if (!project) return undefined;
  const isOwn = ({ task: { spec } }: { task: { spec: { taskDefinition: string } } }): boolean =>
    spec.taskDefinition === definition.arn;
  const all = listSetupContainers(world, [root], tx.worlds, known);
  const ended = task.findEnd()?.containers ?? [];
  const words = [
    logicalId,
    ...command,
    ...definition.containerDefinitions.flatMap((one) => one.command),
  ];
  // A migration that lacks a table has a fault of its own.
  const logs = ended.map(({ name, logTail }) => ({
    container: name,
    lines: logTail.filter(
      (line) => !(isMigration(words.join(' ')) && showsSymptom(line, 'missing-table')),
    ),
  }));
  const facts = {
    world,
    stacks: [root],
    containers: all.filter((one) => isOwn(one) || !one.service),
    project,
    hints: project.readHints(),
    logs,
    missingValues: listMissingValues(world),
    servers: describeServers(world, known),
  };
  const isLocal =
    readTaskEnd(world, assertDefined(task.findEnd(), 'the task has ended')).problem !== undefined;
  // A command can fail for any reason, so its output must point to a setting.
  const obstacles = listApplicationObstacles(facts, false).map((one) => ({
    ...one,
    isForeseen: one.isForeseen === true || !isLocal,
  }));
  const { stateDir } = tx.workspace;
  const locate = (path: string): string => relative('.', resolve(stateDir, path)) || '.';
  const { target, config, environment } = source;
  const deploy = [
    locate(target),
    ...(!isFolder(locate(target)) ? ['--stack-name', root.stackName] : []),
    ...(getContainerSettings(world, root).inventsSecrets ? ['--invent'] : []),
    ...(config ? ['--config', locate(config)] : []),
    ...(environment ? ['--environment', environment] : []),
  ];
  // The stack that the command named can be another one than that of the task.
  const isAdded = world.settings[root.stackId]?.isAdded;
  return toSetupStep(project, obstacles, () =>
    isAdded ? undefined : formatStateCommand(stateDir, 'deploy', ...deploy),
  );
}

/** The exit code of the task matters more than a configuration that has since become invalid. */
