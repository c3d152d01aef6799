import type { LocalProblem } from '../../aws/task-runtime/index.ts';
import { findServerLimit } from './backing/server-limits.ts';
import type { ContainerExit, ContainerTask } from './state.ts';
import { findAddressRangeProblem } from './tasks/address-range.ts';
import { findSurroundingsProblem } from './tasks/surroundings.ts';

/** The shell's exit codes for a program that is missing or not executable. */
const MISSING_PROGRAM_CODES = [126, 127];

const NAMES_SHOWN = 3;

/**
 * Names what a failing container has on AWS but not here. Returns undefined if it lacks nothing, or
 * if no dependency can explain the exit.
 */
export function findMissingDependency(
  container: string,
  { exitCode, outOfMemory, logTail = [] }: Omit<ContainerExit, 'logTail'> & Partial<ContainerExit>,
  { dependencies, containers }: Pick<ContainerTask, 'dependencies'> & Partial<ContainerTask>,
): LocalProblem | undefined {
  const outputs = [logTail.join('\n'), containers?.[container]?.healthOutput || []].flat();
  const all = [containers?.[container]?.unknownHost ?? [], dependencies?.unavailable ?? []].flat();
  const [first, ...rest] = all.filter(
    ({ container: affected = container, symptom = '', canPreventStart }) =>
      affected === container &&
      (canPreventStart || !MISSING_PROGRAM_CODES.includes(exitCode)) &&
      outputs.some((output) => new RegExp(symptom, 'i').test(output)),
  );
  if (first === undefined || outOfMemory) return undefined;
  const others = [...new Set(rest.map(({ name }) => name))].filter((name) => name !== first.name);
  const more = others.length > NAMES_SHOWN ? ` and ${others.length - NAMES_SHOWN} more` : '';
  const also =
    others.length === 0 ? '' : `. It also lacks ${others.slice(0, NAMES_SHOWN).join(', ')}${more}`;
  return {
    text: `Container ${container} depends on ${first.name}, which is not available locally: ${first.reason}${also}`,
    hint: first.hint,
    ...([first, ...rest].some((one) => one.explainsAnyCheck) && { explainsAnyCheck: true }),
  };
}

/** Returns what is different locally and can explain a container's exit. */
export function findLocalCause(
  container: string,
  exit: ContainerExit,
  task: ContainerTask,
): LocalProblem | undefined {
  return (
    findServerLimit(container, exit, task) ??
    findMissingDependency(container, exit, task) ??
    findSurroundingsProblem(task, container, exit) ??
    findAddressRangeProblem(task, container, exit.logTail)
  );
}
