import type {
  ContainerResult,
  DeploymentResult,
  ServiceResult,
  StackEventResult,
  TaskResult,
} from '../../result/index.ts';
import { getResourceName, groupResources, MAX_UNFOLDED_RESOURCES } from '../constructs.ts';
import { pluralize, sanitizeText, shortenTaskId } from '../text.ts';
import type { StackOutline } from './outline.ts';

/** A time span, or an instant if `from` equals `to`. */
export interface TimelineBar {
  readonly from: string;
  readonly to: string;
  readonly tone: 'good' | 'bad' | 'back' | 'busy' | 'skipped';
  /** The multiline tooltip. */
  readonly text: string;
}

/** Matches the ECS stop codes and reasons of tasks that stopped unexpectedly. */
const FAILED_TASK = /fail|exited|error/i;

const SIGTERM_EXIT_CODE = 143;

const SKIPPED_TEXT = 'Not simulated: ECS keeps starting tasks, which fail in the same way';

/** A row of the timeline. */
export interface TimelineLane {
  readonly name: string;
  readonly depth: number;
  readonly bars: readonly TimelineBar[];
  /** The lanes that are folded into this one. */
  readonly members?: readonly TimelineLane[];
}

/**
 * Builds lanes for the stack and its resources. Failed resources and those with a finding come first,
 * and many others are folded. A service is followed by its events, deployments, tasks and containers.
 */
export function buildLanes({ stack, failed, findings }: StackOutline): readonly TimelineLane[] {
  const [first] = stack.events;
  const endedAt = stack.finishedAt ?? stack.events.at(-1)?.at ?? first?.at;
  if (first === undefined || endedAt === undefined) return [];
  // A resource may have the same name as its stack.
  const isStackEvent = ({ physicalId }: StackEventResult) => physicalId === stack.stackId;
  const events = new Map<string, StackEventResult[]>();
  for (const event of stack.events.filter((entry) => !isStackEvent(entry))) {
    const related = events.get(event.logicalId);
    if (related === undefined) events.set(event.logicalId, [event]);
    else related.push(event);
  }
  const services = new Map(stack.services.map((service) => [service.logicalId, service]));
  const paths = new Map(stack.resources.map((entry) => [entry.logicalId, entry.constructPath]));
  const resources = [...events].map(([logicalId, related]) => ({
    logicalId,
    type: related[0]?.type ?? '',
    constructPath: paths.get(logicalId),
    bars: buildStatusBars(related),
  }));
  const toLanes = (resource: (typeof resources)[number]): readonly TimelineLane[] => {
    const service = services.get(resource.logicalId);
    const lane = { name: getResourceName(resource), depth: 1, bars: resource.bars };
    return [lane, ...(service === undefined ? [] : buildServiceLanes(service, endedAt))];
  };
  const leadingIds = new Set([
    ...failed.map(({ logicalId }) => logicalId),
    ...findings.flatMap(({ severity, logicalId }) => (severity === 'note' ? [] : [logicalId])),
    ...(failed.length === 0 ? services.keys() : []),
  ]);
  const others = resources.filter(({ logicalId }) => !leadingIds.has(logicalId));
  return [
    { name: stack.stackName, depth: 0, bars: buildStatusBars(stack.events.filter(isStackEvent)) },
    ...[...leadingIds].flatMap((id) =>
      resources.filter(({ logicalId }) => logicalId === id).flatMap(toLanes),
    ),
    ...(others.length <= MAX_UNFOLDED_RESOURCES
      ? others.flatMap(toLanes)
      : groupResources(others).flatMap(({ name, resources: members }) =>
          members.length === 1
            ? members.flatMap(toLanes)
            : foldLanes(name, members.flatMap(toLanes)),
        )),
  ];
}

/** The folded lane has one bar for the operation and one for its rollback or cleanup. */
function foldLanes(name: string, lanes: readonly TimelineLane[]): TimelineLane {
  const resources = lanes.filter(({ depth }) => depth === 1);
  const all = resources.flatMap(({ bars }) => bars);
  const bars = [false, true].flatMap((isBack) => {
    const part = all.filter(({ tone }) => (tone === 'back') === isBack);
    const times = part.flatMap(({ from, to }) => [from, to]).sort();
    const [from, to] = [times[0], times.at(-1)];
    if (from === undefined || to === undefined) return [];
    const tone = isBack ? 'back' : part.every((bar) => bar.tone === 'good') ? 'good' : 'busy';
    return [
      { from, to, tone, text: `${name}: ${pluralize(resources.length, 'resource')}` } as const,
    ];
  });
  const members = lanes.map((lane) => ({
    ...lane,
    name: lane.name.startsWith(`${name}/`) ? lane.name.slice(name.length + 1) : lane.name,
    depth: lane.depth + 1,
  }));
  return { name: `${name} (${resources.length})`, depth: 1, bars, members };
}

/** Consecutive events with the same status share one bar. */
function buildStatusBars(events: readonly StackEventResult[]): readonly TimelineBar[] {
  return events.flatMap((event, index) => {
    const { at, status, type } = event;
    if (events[index - 1]?.status === status) return [];
    const next = events.slice(index).find((entry) => entry.status !== status);
    const related = events.slice(index, next && events.indexOf(next));
    const isInProgress = status.endsWith('IN_PROGRESS');
    return {
      from: at,
      to: isInProgress ? (next?.at ?? at) : at,
      tone: chooseTone(status, isInProgress ? next?.status : status),
      text: joinLines(`${status}  ${type}`, ...related.map(({ statusReason }) => statusReason)),
    };
  });
}

function chooseTone(status: string, end: string | undefined): TimelineBar['tone'] {
  if (end?.endsWith('FAILED')) return 'bad';
  if (/^(DELETE|ROLLBACK|UPDATE_ROLLBACK)/.test(status)) return 'back';
  return end?.endsWith('COMPLETE') ? 'good' : 'busy';
}

function buildServiceLanes(service: ServiceResult, endedAt: string): readonly TimelineLane[] {
  const { at, events, deployments, tasks, tasksOmitted } = service;
  const eventBars: TimelineBar[] = events.map(({ at: when, message, shape, count }) => ({
    from: when,
    to: when,
    tone: shape === 'failure' ? 'bad' : 'busy',
    text: joinLines(message, count > 1 ? `${count} times` : null),
  }));
  const skipped = (service.skippedRetries ?? []).map(
    (period): TimelineBar => ({ ...period, tone: 'skipped', text: SKIPPED_TEXT }),
  );
  const toLanes = (task: TaskResult) => buildTaskLanes(task, endedAt, skipped);
  const known = new Set(deployments.map(({ id }) => id));
  const tasksIn = (id: string) =>
    sortByCreation(tasks.filter(({ deployment }) => deployment === id));
  const others = sortByCreation(tasks.filter(({ deployment }) => !known.has(deployment ?? '')));
  return [
    ...(eventBars.length === 0 ? [] : [{ name: 'service events', depth: 2, bars: eventBars }]),
    ...(skipped.length === 0 ? [] : [{ name: 'further retries', depth: 2, bars: skipped }]),
    ...deployments.toReversed().flatMap((entry) => {
      const related = tasksIn(entry.id);
      const lane = { name: 'deployment', depth: 2, bars: buildDeploymentBars(entry, related, at) };
      return [lane, ...related.flatMap(toLanes)];
    }),
    ...others.flatMap(toLanes),
    ...(tasksOmitted > 0 ? [{ name: `and ${tasksOmitted} more tasks`, depth: 3, bars: [] }] : []),
  ];
}

function sortByCreation(tasks: readonly TaskResult[]): readonly TaskResult[] {
  return tasks.toSorted((a, b) => a.createdAt.localeCompare(b.createdAt));
}

/** @param untilAt - the end time to use for a deployment that is still in progress */
function buildDeploymentBars(
  deployment: DeploymentResult,
  tasks: readonly TaskResult[],
  untilAt: string,
): readonly TimelineBar[] {
  const [first] = tasks;
  if (first === undefined) return [];
  const { id, status, rolloutState, rolloutStateReason, taskDefinition, failedTasks } = deployment;
  const ends = tasks.map((task) => task.stoppedAt ?? untilAt);
  if (rolloutState === 'IN_PROGRESS') ends.push(untilAt);
  return [
    {
      from: first.createdAt,
      to: ends.toSorted().at(-1) ?? untilAt,
      tone: rolloutState === 'FAILED' ? 'bad' : rolloutState === 'COMPLETED' ? 'good' : 'busy',
      text: joinLines(
        `${id}  ${status} ${rolloutState ?? ''}`,
        rolloutStateReason,
        `${taskDefinition.split('/').at(-1)}, ${failedTasks} failed tasks`,
      ),
    },
  ];
}

/** A task that was about to fail when time was skipped spans the skipped period, which covers it. */
function buildTaskLanes(
  task: TaskResult,
  endedAt: string,
  skipped: readonly TimelineBar[],
): readonly TimelineLane[] {
  const { taskArn, createdAt, startedAt, stoppingAt, stoppedAt, containers, alike } = task;
  const { stopCode, stoppedReason } = task;
  const endAt = stoppedAt ?? endedAt;
  const runsUntil = stoppingAt ?? endAt;
  const hasFailed = FAILED_TASK.test(`${stopCode} ${stoppedReason}`);
  const isHealthy = !hasFailed && startedAt !== null && !task.awaitsHealth;
  const tone = hasFailed ? 'bad' : isHealthy ? 'good' : 'busy';
  const getTone = ({ name }: ContainerResult): TimelineBar['tone'] =>
    hasFailed && task.failedContainers?.includes(name) === false ? 'busy' : tone;
  const running = task.awaitsHealth ? 'Running, but not healthy' : 'Running';
  const covering = skipped.filter(({ from, to }) => !isHealthy && from >= createdAt && to <= endAt);
  const ended = joinLines(
    stopCode,
    stoppedReason,
    alike > 1 ? `${alike} tasks stopped for this reason` : null,
  );
  const bars: TimelineBar[] = [
    {
      from: createdAt,
      to: startedAt ?? runsUntil,
      tone: startedAt === null && tone === 'bad' ? tone : 'busy',
      text: joinLines('Starting', startedAt === null ? ended : null),
    },
    ...(startedAt === null
      ? []
      : [{ from: startedAt, to: runsUntil, tone, text: joinLines(running, ended) } as const]),
    ...(stoppingAt === null
      ? []
      : [
          {
            from: stoppingAt,
            to: endAt,
            tone: 'back',
            text: joinLines('Stopping', ended),
          } as const,
        ]),
  ];
  return [
    { name: `task ${shortenTaskId(taskArn)}`, depth: 3, bars: [...bars, ...covering] },
    ...containers.flatMap((container) =>
      startedAt === null
        ? []
        : {
            name: container.name,
            depth: 4,
            bars: [buildContainerBar(container, startedAt, endAt, getTone(container)), ...covering],
          },
    ),
  ];
}

function buildContainerBar(
  container: ContainerResult,
  from: string,
  to: string,
  runningTone: TimelineBar['tone'],
): TimelineBar {
  const { lastStatus, exitCode, reason, logTail } = container;
  const exit = exitCode === null ? null : `exit code ${exitCode}`;
  const usual = exitCode === null && runningTone !== 'good' ? 'busy' : 'good';
  // A container that ECS stopped ran until then, so its exit code says nothing about it.
  const tone = exitCode === SIGTERM_EXIT_CODE ? runningTone : isFailed(container) ? 'bad' : usual;
  return {
    from,
    to,
    tone,
    text: joinLines(lastStatus, exit, reason, ...logTail),
  };
}

function isFailed({ exitCode }: ContainerResult): boolean {
  return exitCode !== null && exitCode !== 0;
}

function joinLines(...parts: readonly (string | null)[]): string {
  return parts.flatMap((part) => (part ? [sanitizeText(part)] : [])).join('\n');
}
