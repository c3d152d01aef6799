import { extractName, SECOND_MS } from '../../base/common/index.ts';
import { stripTaskIds } from '../../base/events/index.ts';
import type {
  DeploymentResult,
  ServiceEventResult,
  ServiceResult,
  TaskResult,
} from '../result/index.ts';
import { getResourceName } from './constructs.ts';
import { getStatusColor } from './paint.ts';
import type { RenderContext } from './render-context.ts';
import { describeRetries, describeSkippedRetries } from './retry-text.ts';
import { renderStoppedTasks } from './stopped-tasks.ts';
import {
  alignColumns,
  fitsWidth,
  formatPortBinding,
  joinToWidth,
  sanitizeText,
  type TableCell,
  wrapText,
} from './text.ts';

const BRIEF_EVENTS = 3;
const MIN_NAME_WIDTH = 20;
/** CloudFormation joins the stack's name, the logical ID and a random suffix. */
const GENERATED_NAME = /^(.+)-[A-Za-z0-9]{12,13}$/;
/** ECS rollout reasons that only repeat the rollout state. */
const ROUTINE = /^ECS deployment \S+ (?:in progress|completed)\.$/;

/**
 * For example, `ECS service Web  0 of 1 running, 1 pending`, plus any published ports.
 *
 * @param isSuspect - False if the service is known to have recovered from any exits
 * @param omitsGeneratedName - Omits a generated name, as the finding does
 */
export function formatServiceSummary(
  service: ServiceResult,
  isSuspect: boolean,
  page: RenderContext,
  omitsGeneratedName = false,
): string {
  const { desiredCount, pendingCount } = service;
  const restarting = isSuspect ? countRestartingTasks(service) : 0;
  const unproven = restarting === 0 ? countUnprovenTasks(service) : 0;
  const runningCount = service.runningCount - restarting - unproven;
  const isAtDesiredCount = runningCount >= desiredCount;
  const counts = `${runningCount} of ${desiredCount} running${restarting === 0 ? '' : `, ${restarting} restarting after repeated exits`}${unproven === 0 ? '' : `, ${unproven} not working`}`;
  const pending = pendingCount === 0 ? '' : `, ${pendingCount} pending`;
  const id = service.logicalId;
  // An update lists only the resources that it changes, and older results have no path here.
  const construct =
    id && (page.constructNames?.get(id) ?? getResourceName({ ...service, logicalId: id }));
  const physicalName = extractName(service.serviceArn);
  const isGenerated = GENERATED_NAME.exec(physicalName)?.[1]?.endsWith(`-${id}`);
  const name =
    omitsGeneratedName && isGenerated && construct ? sanitizeText(construct) : physicalName;
  const title =
    !construct || id === name || name !== physicalName
      ? name
      : `${sanitizeText(construct)} (${name})`;
  const [first = '', ...rest] =
    fitsWidth(`  ECS service ${title}`, page.width) || !construct || title === name
      ? [title]
      : [sanitizeText(construct), `(${name})`];
  const width = page.width && page.width - 2; // The caller may indent it.
  const retries = isSuspect ? describeRetries(service) : undefined;
  const state =
    retries === undefined
      ? [`${(isAtDesiredCount ? page.paint.good : page.paint.warn)(counts)}${pending}`]
      : wrapText(retries, 0, width && width - 2).map(page.paint.warn);
  const parts = [
    `ECS service ${page.paint.strong(first)}`,
    ...rest,
    ...state,
    ...listAddresses(service),
  ];
  return joinToWidth(parts, width).join('\n');
}

/** Counts the running tasks of a version that has not passed its watch. */
function countUnprovenTasks({ judgment, workingCount = 0, runningCount }: ServiceResult): number {
  const hasFailed = judgment === 'failing' || judgment === 'undetermined';
  return hasFailed ? Math.max(0, runningCount - workingCount) : 0;
}

/** Counts the replacements in a crash loop that have not yet outlived the tasks that exited. */
function countRestartingTasks({ tasks, at, runningCount }: ServiceResult): number {
  const getUptimeMs = ({ startedAt, stoppingAt, stoppedAt }: TaskResult) =>
    startedAt === null ? 0 : Date.parse(stoppingAt ?? stoppedAt ?? at) - Date.parse(startedAt);
  const exits = new Map<TaskResult['deployment'], { count: number; longestMs: number }>();
  for (const task of tasks.filter(({ stopCode }) => stopCode === 'EssentialContainerExited')) {
    const { count = 0, longestMs = 0 } = exits.get(task.deployment) ?? {};
    const uptimeMs = getUptimeMs(task);
    exits.set(task.deployment, { count: count + 1, longestMs: Math.max(longestMs, uptimeMs) });
  }
  const restarting = tasks.filter((task) => {
    const { count = 0, longestMs = 0 } = exits.get(task.deployment) ?? {};
    return (
      task.lastStatus === 'RUNNING' && count >= 2 && getUptimeMs(task) <= longestMs + SECOND_MS
    );
  });
  return Math.min(runningCount, restarting.length);
}

const ADDRESSES_SHOWN = 3;

export function listAddresses({ tasks }: ServiceResult): readonly string[] {
  const all = tasks
    .filter(({ lastStatus }) => lastStatus === 'RUNNING')
    .flatMap(({ containers }) => containers.flatMap(({ networkBindings = [] }) => networkBindings))
    .map(formatPortBinding);
  const more = all.length - ADDRESSES_SHOWN;
  if (more <= 0) return all;
  return [...all.slice(0, ADDRESSES_SHOWN), `and ${more} more`];
}

export function isServiceUnstable(service: ServiceResult): boolean {
  return (
    service.runningCount < service.desiredCount ||
    service.deployments.length > 1 ||
    service.deployments.some(({ rolloutState }) => rolloutState !== 'COMPLETED')
  );
}

export function renderService(
  service: ServiceResult,
  isSuspect: boolean,
  page: RenderContext,
): string[] {
  const isSummarized = isSuspect && !page.verbose && describeRetries(service) !== undefined;
  const skipped = isSummarized ? undefined : describeSkippedRetries(service);
  const [events, later] = splitEvents(service);
  return [
    formatServiceSummary(service, isSuspect, page),
    ...renderDeployments(service.deployments, page),
    ...renderEvents(events, page),
    ...renderStoppedTasks(service.tasks, page),
    ...(service.tasksOmitted > 0 ? [`  and ${service.tasksOmitted} more tasks`] : []),
    ...(skipped === undefined ? [] : wrapText(skipped, 2, page.width).map(page.paint.faint)),
    ...(page.verbose && later.length > 0
      ? ['  After CloudFormation stopped waiting:', ...renderEvents(later, page)]
      : []),
  ];
}

/** The routine events after a deployment that did not end are those of the stack's rollback. */
function splitEvents({ events, deployments, at }: ServiceResult) {
  const isStuck = deployments.some(({ rolloutState }) => rolloutState === 'IN_PROGRESS');
  const isLater = (event: ServiceEventResult) =>
    isStuck && event.shape !== 'failure' && event.at >= at;
  return [events.filter((event) => !isLater(event)), events.filter(isLater)] as const;
}

function renderDeployments(
  deployments: readonly DeploymentResult[],
  page: RenderContext,
): string[] {
  if (deployments.length === 0) return [];
  const { faint } = page.paint;
  const headings = ['', 'status', 'rollout', 'desired', 'running', 'failed', 'deployment'];
  const table = [
    headings.map((text, column) => ({ text, color: faint, alignRight: isCount(column) })),
    ...deployments.map((deployment) => toDeploymentRow(deployment, page)),
  ];
  // In a narrow terminal, only verbose output has the deployment IDs.
  const fits =
    page.verbose || alignColumns(table).every((row) => fitsWidth(`  ${row}`, page.width));
  const [heading = '', ...rows] = alignColumns(fits ? table : narrowTable(table, page.width ?? 0));
  const lines = rows.flatMap((row, index) => {
    const reason = deployments[index]?.rolloutStateReason ?? '';
    const isRedundant = reason === '' || ROUTINE.test(reason) || isPrinted(reason, page);
    return isRedundant ? [row] : [row, ...wrapText(reason, 2, page.width)];
  });
  return [heading, ...lines].map((line) => `  ${line}`);
}

/** Omits the deployment IDs, and the start of task definition names that are still too long. */
function narrowTable(table: readonly (readonly TableCell[])[], width: number): TableCell[][] {
  const counts = table.map((row) => row.slice(1, -1).map(({ text }) => ({ text })));
  const used = Math.max(...alignColumns(counts).map((row) => `    ${row}`.length));
  const room = Math.max(MIN_NAME_WIDTH, width - used);
  return table.map(([{ text } = { text: '' }, ...rest]) => [
    { text: text.length > room ? `…${text.slice(1 - room)}` : text },
    ...rest.slice(0, -1),
  ]);
}

function isCount(column: number): boolean {
  return column >= 3 && column <= 5;
}

function toDeploymentRow(deployment: DeploymentResult, { paint }: RenderContext): TableCell[] {
  const rollout = deployment.rolloutState ?? '-';
  const failed = deployment.failedTasks;
  return [
    { text: extractName(deployment.taskDefinition) },
    { text: deployment.status },
    { text: rollout, color: getStatusColor(rollout, paint) },
    { text: String(deployment.desiredCount), alignRight: true },
    { text: String(deployment.runningCount), alignRight: true },
    { text: String(failed), alignRight: true, color: failed > 0 ? paint.bad : undefined },
    { text: deployment.id, color: paint.faint },
  ];
}

interface GroupedEvent {
  readonly message: string;
  readonly at: string; // The latest occurrence.
  readonly count: number;
}

function renderEvents(events: readonly ServiceEventResult[], page: RenderContext): string[] {
  const shown = page.verbose ? events : selectKeyEvents(events, page);
  return shown.flatMap(({ message, at, count }) => {
    page.printed.add(message);
    const times = count === 1 ? '' : ` (${count} times)`;
    const time = `${page.elapsed(at)}  `;
    return wrapText(`${time}${message}${times}`, 2, page.width, time.length);
  });
}

/** Selects the latest failure events or, if there are none (a blocked rollout), routine ones. */
function selectKeyEvents(
  events: readonly ServiceEventResult[],
  page: RenderContext,
): GroupedEvent[] {
  const failures = events.filter(({ shape }) => shape === 'failure');
  return groupEvents(failures.length > 0 ? failures : events)
    .filter(({ message, count }) => count > 1 || !isPrinted(message, page))
    .slice(-BRIEF_EVENTS);
}

function groupEvents(events: readonly ServiceEventResult[]): GroupedEvent[] {
  const groups = new Map<string, GroupedEvent>();
  for (const { message, at, count } of events) {
    const key = stripTaskIds(message);
    const earlier = groups.get(key)?.count ?? 0;
    groups.delete(key); // Moves the entry to the end.
    groups.set(key, { message, at, count: earlier + count });
  }
  return [...groups.values()];
}

function isPrinted(text: string, page: RenderContext): boolean {
  return [...page.printed].some((printed) => printed.includes(sanitizeText(text)));
}
