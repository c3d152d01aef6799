import type { LocalProblem } from '../../aws/task-runtime/index.ts';
import { quoteError } from '../../base/common/index.ts';
import { listUnsetVariables, showsSymptom } from '../../base/messages/index.ts';
import { findRejectedSetting } from './address-settings.ts';
import { findServerLimit } from './backing/server-limits.ts';
import { listUsedStandIns } from './blame.ts';
import { explainsOutput, isQuoted, missesWithheld, namesEmptyVariable } from './crash-evidence.ts';
import {
  describeEmptyDatabase,
  listEmptyDatabases,
  MIGRATION_HINT,
  namesMigration,
} from './empty-databases.ts';
import { toStandIns } from './stand-ins.ts';
import type { ContainerExit, ContainerTask, UnavailableDependency } from './state.ts';
import { findAddressRangeProblem } from './tasks/address-range.ts';
import { findSurroundingsProblem } from './tasks/surroundings.ts';

/** The shell's exit codes for a program that is missing or not executable. */
const MISSING_PROGRAM_CODES = [126, 127];

const NAMES_SHOWN = 3;

/** What to say in place of a dependency that the output does not show. */
type Wording = Pick<LocalProblem, 'text' | 'hint'>;

/**
 * Names what a failing container has on AWS but not here. Returns undefined if it lacks nothing, or
 * if no dependency can explain the exit.
 */
export function findMissingDependency(
  container: string,
  { exitCode, outOfMemory, logTail = [] }: Omit<ContainerExit, 'logTail'> & Partial<ContainerExit>,
  {
    dependencies,
    containers,
    spec,
    local,
    owner,
  }: Pick<ContainerTask, 'dependencies'> & Partial<ContainerTask>,
  hasExited = false,
  unshown?: Wording,
): LocalProblem | undefined {
  const outputs = [logTail.join('\n'), containers?.[container]?.healthOutput || []].flat();
  const all = [containers?.[container]?.unknownHost ?? [], dependencies?.unavailable ?? []].flat();
  const own = spec?.containers.find(({ name }) => name === container);
  // On AWS, it has the variables that are withheld here.
  const withheld = (local?.[container]?.withheld ?? []).map((name) => ({ name, value: '' }));
  const definition = own && { ...own, environment: [...own.environment, ...withheld] };
  const isNamed = (one: UnavailableDependency) =>
    Number(
      isQuoted(one, logTail) ||
        namesEmptyVariable(one, logTail) ||
        [one.name, one.placeholder?.variable].some(
          (name) => name && outputs.some((output) => output.includes(name)),
        ),
    );
  // What the previous version lacked too explains a failure only if the error shows it.
  const isSuspect = (one: UnavailableDependency): boolean =>
    !owner?.tolerated?.includes(one.name) ||
    !definition ||
    one.symptom !== undefined ||
    missesWithheld(one, logTail) ||
    (one.setsVariables === true && listUnsetVariables(quoteError(logTail)).length > 0) ||
    listUsedStandIns(quoteError(logTail), toStandIns([one], definition)).length > 0;
  const [first, ...rest] = all
    .filter(isSuspect)
    .filter((one) => explainsOutput(one, logTail, definition, hasExited))
    .toSorted((a, b) => isNamed(b) - isNamed(a) || Number(isMadeUp(a)) - Number(isMadeUp(b)))
    .filter(
      (one) =>
        (one.container ?? container) === container &&
        (one.canPreventStart ||
          isQuoted(one, logTail) ||
          !MISSING_PROGRAM_CODES.includes(exitCode)) &&
        outputs.some((output) => new RegExp(one.symptom ?? '', 'i').test(output)),
    );
  if (first === undefined || outOfMemory) return undefined;
  const others = [...new Set(rest.map(({ name }) => name))].filter((name) => name !== first.name);
  const more = others.length > NAMES_SHOWN ? ` and ${others.length - NAMES_SHOWN} more` : '';
  const also =
    others.length === 0 ? '' : `. It also lacks ${others.slice(0, NAMES_SHOWN).join(', ')}${more}`;
  const isShown = isNamed(first) > 0 || first.symptom !== undefined;
  const standIns = definition ? toStandIns([first, ...rest], definition) : [];
  const isUnexplained =
    !isShown && isMadeUp(first) && listUsedStandIns(quoteError(logTail), standIns).length === 0;
  const madeUp = [...new Set([first, ...rest].map((one) => one.placeholder?.variable ?? one.name))];
  return {
    text: `Container ${container} depends on ${first.name}, which is not available locally: ${first.reason}${also}`,
    hint: isShown
      ? first.hint
      : `The output does not show whether that is the cause. ${first.hint}`,
    ...(isUnexplained && {
      text: `The cause is unknown. The output names none of the values that container ${container} gets only here: ${madeUp.join(', ')}`,
      hint: 'Correct what the output names.',
    }),
    ...(!isShown && unshown),
    isDoubt: true,
    ...([first, ...rest].some((one) => one.explainsAnyCheck) && { explainsAnyCheck: true }),
  };
}

/** A withheld address has no placeholder, and its client fails in its own way. */
function isMadeUp({ placeholder, isWithheld }: UnavailableDependency): boolean {
  return placeholder !== undefined && !isWithheld;
}

/**
 * Returns what is different locally and can explain a container's failure.
 *
 * @param hasExited - whether it exited by itself, instead of being stopped or not starting
 */
export function findLocalCause(
  container: string,
  exit: ContainerExit,
  task: ContainerTask,
  hasExited = false,
  unshown?: Wording,
): LocalProblem | undefined {
  return (
    findServerLimit(container, exit, task) ??
    findRejectedSetting(container, exit, task) ??
    findEmptyDatabase(container, exit, task) ??
    findMissingDependency(container, exit, task, hasExited, unshown) ??
    findUnansweredCall(container, exit, task) ??
    findSurroundingsProblem(task, container, exit) ??
    findAddressRangeProblem(task, container, exit.logTail)
  );
}

/** The role need not show that the task makes such a call. */
function findUnansweredCall(
  container: string,
  { logTail }: ContainerExit,
  { spec }: ContainerTask,
): LocalProblem | undefined {
  const isShown = quoteError(logTail).some(
    (line) =>
      showsSymptom(line, 'unanswered-aws-call') ||
      (spec.hasCredentials && showsSymptom(line, 'unemulated-resource')),
  );
  if (!isShown) return undefined;
  return {
    text: `Container ${container} calls an AWS service or resource that does not run locally`,
    hint: 'If a variable turns the call off, give it a test value. Otherwise, use an emulator that has the resource with --aws-endpoint.',
    isDoubt: true,
  };
}

/** A throwaway account lacks the tables that a pipeline creates. A deployed stack can be migrated. */
function findEmptyDatabase(
  container: string,
  { logTail }: ContainerExit,
  task: ContainerTask,
): LocalProblem | undefined {
  const key = task.local?.[container]?.key;
  const empty = listEmptyDatabases(task);
  if (key === undefined || empty.length === 0) return undefined;
  // The previous version has run with the test server as it is.
  if (empty.every((host) => task.owner.tolerated?.includes(host))) return undefined;
  if (!quoteError(logTail).some((line) => showsSymptom(line, 'missing-table'))) return undefined;
  // A migration is what fills the database. A probed start is compared with its base instead.
  const { essential, command } = task.spec.containers.find(({ name }) => name === container) ?? {};
  if (!task.isProbed && !essential && namesMigration(container, command)) return undefined;
  return {
    text: describeEmptyDatabase(container),
    hint: MIGRATION_HINT,
    isDoubt: true,
  };
}
