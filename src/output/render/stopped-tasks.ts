import { findErrorLines, summarizeOutput } from '../../base/common/index.ts';
import { isFailedTask, maskNumbers } from '../../base/events/index.ts';
import type { TaskResult } from '../result/index.ts';
import type { RenderContext } from './render-context.ts';
import { pluralize, shortenTaskId, wrapText } from './text.ts';

const BRIEF_GROUPS = 3;
const BRIEF_LOG_LINES = 5;
const BRIEF_FRAMES = 4;
const FRAME = /^\s+(at|from|File) |^#\d+ /;
/** Adds nothing to the stop code EssentialContainerExited. */
const ESSENTIAL_EXIT_REASON = 'Essential container in task exited';

/** Renders stopped tasks grouped by cause. */
export function renderStoppedTasks(tasks: readonly TaskResult[], page: RenderContext): string[] {
  const groups = groupByCause(tasks.filter(({ lastStatus }) => lastStatus === 'STOPPED'));
  const hasFailure = groups.some(([newest]) => isFailedTask(newest));
  const shown = page.verbose ? groups : groups.slice(0, BRIEF_GROUPS);
  const omitted = groups.length - shown.length;
  return [
    ...shown.flatMap((group) => [
      ...renderGroup(group, page),
      // The output of a task that was merely replaced would read as that of the failure.
      ...(page.verbose || !hasFailure || isFailedTask(group[0]) ? renderLogTail(group, page) : []),
    ]),
    ...(omitted > 0
      ? [`  and tasks that stopped for ${pluralize(omitted, 'other reason')} (--verbose)`]
      : []),
  ];
}

/** Tasks with the same cause, newest first. */
type TaskGroup = readonly [TaskResult, ...TaskResult[]];

/** Failures come first, and among them the group with the newest task. */
function groupByCause(stopped: readonly TaskResult[]): TaskGroup[] {
  const newestFirst = stopped.toSorted(
    (a, b) => Number(isFailedTask(b)) - Number(isFailedTask(a)) || getStopTime(b) - getStopTime(a),
  );
  const groups = new Map<string, [TaskResult, ...TaskResult[]]>();
  for (const task of newestFirst) {
    const key = toCauseKey(task);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [task]);
    else group.push(task);
  }
  return [...groups.values()];
}

function toCauseKey(task: TaskResult): string {
  const exits = task.containers.map(({ name, exitCode }) => [name, exitCode]);
  const reason = maskNumbers(task.stoppedReason ?? '');
  return JSON.stringify([task.deployment, task.stopCode, exits, reason]);
}

function renderGroup(group: TaskGroup, page: RenderContext): string[] {
  const [newest] = group;
  const count = newest.alike;
  const label =
    count === 1 ? `Task ${shortenTaskId(newest.taskArn)} stopped` : `${count} tasks stopped`;
  const exits = newest.containers.flatMap(({ name, exitCode }) =>
    exitCode === null ? [] : [`${name} exit code ${exitCode}`],
  );
  const cause = [newest.stopCode ?? 'stopped', ...exits].join(', ');
  const more = renderReasons(newest, page);
  return [...wrapText(`${label}: ${cause}`, 2, page.width).map(page.paint.warn), ...more];
}

function renderReasons(task: TaskResult, page: RenderContext): string[] {
  const reasons = [
    { label: '', reason: task.stoppedReason === ESSENTIAL_EXIT_REASON ? null : task.stoppedReason },
    ...task.containers.map(({ name, reason }) => ({ label: `${name}: `, reason })),
  ];
  return reasons.flatMap(({ label, reason }) => {
    if (reason === null || reason === '') return [];
    if (!page.verbose && [...page.printed].some((printed) => printed.includes(reason))) return [];
    page.printed.add(reason);
    return wrapText(`${label}${reason}`, 4, page.width);
  });
}

/** Uses the newest task that produced any output. Brief output has only the failed containers. */
function renderLogTail(group: TaskGroup, page: RenderContext): string[] {
  const withOutput = group.map(({ containers, failedContainers }) =>
    containers.filter(
      ({ name, logTail }) =>
        logTail.length > 0 && (page.verbose || (failedContainers?.includes(name) ?? true)),
    ),
  );
  return (withOutput.find(({ length }) => length > 0) ?? []).flatMap(({ name, logTail }) =>
    (page.verbose ? logTail : selectBriefLines(logTail, page)).flatMap((line) =>
      wrapText(line, 0, undefined).map((text) => `    ${page.paint.faint(`${name} |`)} ${text}`),
    ),
  );
}

/** Shows an error with its innermost stack frames, even if a finding has quoted the error. */
function selectBriefLines(lines: readonly string[], page: RenderContext): readonly string[] {
  const unseen = summarizeOutput(lines, BRIEF_LOG_LINES).filter((line) => !page.printed.has(line));
  const error = findErrorLines(lines).at(-1);
  if (error === undefined) return unseen;
  const after = lines.slice(error + 1, error + 1 + BRIEF_FRAMES).filter((line) => FRAME.test(line));
  // Python prints the frames first.
  const before = lines.slice(0, error).filter((line) => line.startsWith('  File "'));
  const frames = after.length > 0 ? after : before.slice(-BRIEF_FRAMES);
  if (frames.length === 0) return unseen;
  const wanted = new Set([...unseen, lines[error], ...frames]);
  return lines.filter((line, index) => wanted.has(line) && lines.lastIndexOf(line) === index);
}

function getStopTime({ stoppedAt }: { readonly stoppedAt: string | null }): number {
  return stoppedAt === null ? 0 : Date.parse(stoppedAt);
}
