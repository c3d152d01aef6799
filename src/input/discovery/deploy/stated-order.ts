// Says whether the commands of a project certainly deploy one stack before another.

import { memoizeWeakly, type SourceSpan, UNKNOWN_PART } from '../../../base/common/index.ts';
import { listProjectCommands } from '../commands/list-commands.ts';
import type { ProjectCommand } from '../commands/model.ts';
import { readCommandFile } from '../commands/sources.ts';
import { type DeployCommand, listDeployCommands } from '../deploy-commands.ts';
import { findSurvey } from '../environments/survey.ts';
import type { ProjectFiles, ProjectStack } from '../model.ts';
import { redactCommand } from './redact-command.ts';

const listCommands = memoizeWeakly((files: ProjectFiles) =>
  listDeployCommands(files, findSurvey(files)?.templates ?? []),
);

/** Returns the command of `first`, if every command that can deploy `second` runs after one. */
export function findEarlierCommand(
  files: ProjectFiles,
  first: ProjectStack,
  second: ProjectStack,
): SourceSpan | undefined {
  const all = listCommands(files);
  const select = (stack: ProjectStack): readonly DeployCommand[] => listOwnCommands(files, stack);
  const earlier = select(second).map((later) => {
    const own = select(first).filter(({ command }) => command.entry === later.command.entry);
    const isCertain = own.every(
      (one) =>
        one.template &&
        all.indexOf(one) < all.indexOf(later) &&
        runInSequence(one.command, later.command),
    );
    return isCertain ? own[0]?.command : undefined;
  });
  const [command] = earlier;
  if (command === undefined || earlier.includes(undefined)) return undefined;
  return locateCommand(files, command);
}

/**
 * Whether one script or pipeline lists `first` before `second`, and none lists them the other way.
 * Conditions and parallel jobs can leave that order uncertain, but nothing suggests another.
 */
export function isListedBefore(
  files: ProjectFiles,
  first: ProjectStack,
  second: ProjectStack,
): boolean {
  const all = listCommands(files);
  const isOneRun = ({ entry: a }: ProjectCommand, { entry: b }: ProjectCommand): boolean =>
    a === b || (a.file === b.file && /^(workflow|job|declared)$/.test(a.kind));
  const orders = listOwnCommands(files, first).flatMap((a) =>
    listOwnCommands(files, second)
      .filter((b) => isOneRun(a.command, b.command))
      .map((b) => all.indexOf(a) < all.indexOf(b)),
  );
  return orders.length > 0 && orders.every(Boolean);
}

/** Returns the command of `user`, if commands deploy all of `others`, and none can deploy `provider`. */
export function findCommandWithout(
  files: ProjectFiles,
  user: ProjectStack,
  provider: ProjectStack,
  others: readonly ProjectStack[],
): SourceSpan | undefined {
  const { unread, unreadDeployers } = listProjectCommands(files);
  const isOmitted =
    unread.length + unreadDeployers.length === 0 &&
    listCommands(files).every(({ template }) => template && template.path !== provider.template) &&
    !findSurvey(files)?.settings.some(
      ({ template, match }) => template === provider.template && /samconfig|git-sync/.test(match),
    ) &&
    others.every((one) => listOwnCommands(files, one).length > 0);
  const [own] = isOmitted ? listOwnCommands(files, user) : [];
  return own && locateCommand(files, own.command);
}

function listOwnCommands(files: ProjectFiles, stack: ProjectStack): readonly DeployCommand[] {
  return listCommands(files).filter(({ stackName, template }) =>
    stackName && !stackName.text.includes(UNKNOWN_PART)
      ? stackName.text === stack.name
      : (template?.path ?? stack.template) === stack.template,
  );
}

function locateCommand(files: ProjectFiles, { file, line }: ProjectCommand): SourceSpan {
  const lineText = redactCommand(readCommandFile(files, file).split('\n')[line - 1] ?? '');
  return { file, line, column: 1, lineText };
}

/** A user can select the branches of a script in any order, and the jobs of a matrix run in parallel. */
function runInSequence(a: ProjectCommand, b: ProjectCommand): boolean {
  const { kind } = a.entry;
  const isMatrix = /^(workflow|job)$/.test(kind) && a.file === b.file && a.line === b.line;
  return (
    kind !== 'declared' && !isMatrix && [a, b].every((one) => !one.isConditional && !one.unread)
  );
}
