// Says whether the commands of a project certainly deploy one stack before another.

import { memoizeWeakly, type SourceSpan, UNKNOWN_PART } from '../../../base/common/index.ts';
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
  const select = (stack: ProjectStack): readonly DeployCommand[] =>
    all.filter(({ stackName, template }) =>
      stackName && !stackName.text.includes(UNKNOWN_PART)
        ? stackName.text === stack.name
        : (template?.path ?? stack.template) === stack.template,
    );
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
  const { file, line } = command;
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
