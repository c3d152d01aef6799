import { extractName } from '../../base/common/index.ts';
import type { AppRunnerServiceView, ServiceView } from '../../base/events/index.ts';
import { buildAppRunnerRows } from './apprunner-text.ts';
import {
  getResourceName,
  groupResources,
  MAX_UNFOLDED_RESOURCES,
  type ResourceGroup,
} from './constructs.ts';
import {
  type ColorLevel,
  createPaint,
  getStatusColor,
  isFailureStatus,
  type Paint,
} from './paint.ts';
import { pluralize, sanitizeText, truncateText, wrapText } from './text.ts';
import { formatElapsed, formatShortDuration } from './time-text.ts';
import { buildServiceRows, type TreeRow } from './tree-service.ts';

/** A snapshot of a running command. */
export interface TreeView {
  readonly elapsedMs: number; // On the stack's clock.
  readonly stacks: readonly TreeStack[];
}

interface TreeStack {
  readonly stackName: string;
  readonly status: string;
  readonly resources: readonly TreeResource[];
}

interface TreeResource {
  readonly logicalId: string;
  readonly type: string;
  readonly status: string;
  readonly statusReason: string | null;
  readonly constructPath?: string;
  /** Why it failed. Absent if it was only cancelled. */
  readonly failure?: string;
  readonly sinceMs: number; // Time spent in the current status.
  readonly service?: ServiceView;
  readonly appRunner?: AppRunnerServiceView;
}

export interface FrameSize {
  readonly width: number;
  readonly height: number; // At least 1.
  readonly color: ColorLevel;
}

/** The weights of rows. The details of a resource add 1 or 2 to its weight. */
const WEIGHTS = { failing: 0, heading: 1, active: 2, done: 5 } as const;
const REASON_LINES = 3;
/** The columns that a name leaves for the icon, the status and the time. */
const STATUS_WIDTH = 36;

/**
 * Renders the live tree of stacks, resources, deployments and tasks. Failing resources come first,
 * and many others are folded by construct or type. If the tree does not fit, completed resources are
 * dropped first and failing ones last.
 */
export function renderTreeFrame(view: TreeView, { width, height, color }: FrameSize): string[] {
  const paint = createPaint(color);
  const rows = view.stacks
    .toSorted((a, b) => Number(b.resources.some(isFailing)) - Number(a.resources.some(isFailing)))
    .flatMap((stack) => buildStackRows(stack, view.elapsedMs, width, paint));
  return fitToHeight(rows, height).map((row) => {
    const text = truncateText(sanitizeText(row.text).replaceAll('\n', ' '), width);
    return row.color === undefined ? text : row.color(text);
  });
}

/** A service is failing as soon as its tasks do, long before CloudFormation gives up. */
function isFailing({ failure, status, service }: TreeResource): boolean {
  if (failure !== undefined) return true;
  const hasFailedTasks = service?.deployments.some(({ failedTasks }) => failedTasks > 0) === true;
  return hasFailedTasks && status.endsWith('_IN_PROGRESS');
}

function fitToHeight(rows: readonly TreeRow[], height: number): readonly TreeRow[] {
  if (rows.length <= height) return rows;
  const ranked = rows.toSorted((a, b) => a.weight - b.weight);
  const failing = ranked.filter(({ weight }) => weight === WEIGHTS.failing).length;
  // A failing resource also takes the place of the count.
  const kept = new Set(ranked.slice(0, failing === height ? height : height - 1));
  const shown = rows.filter((row) => kept.has(row));
  if (failing === height) return shown;
  const text =
    failing > height
      ? `✗ ${pluralize(failing - shown.length, 'more failing resource')}`
      : `… ${pluralize(rows.length - shown.length, 'more line')}`;
  return [...shown, { text, weight: WEIGHTS.failing }];
}

function buildStackRows(
  stack: TreeStack,
  elapsedMs: number,
  width: number,
  paint: Paint,
): TreeRow[] {
  const heading: TreeRow = {
    text: `${formatElapsed(elapsedMs)}  ${stack.stackName}  ${stack.status}`,
    weight: WEIGHTS.heading,
    color: (text) => paint.strong(getStatusColor(stack.status, paint)(text)),
  };
  const rest = stack.resources.filter((resource) => !isFailing(resource));
  const isRollingOut = ({ service, status }: TreeResource) =>
    service !== undefined && status.endsWith('_IN_PROGRESS');
  const others = rest.filter((resource) => !isRollingOut(resource));
  const toSingle = (resource: TreeResource) => ({ name: '', resources: [resource] });
  const groups = [
    ...[...stack.resources.filter(isFailing), ...rest.filter(isRollingOut)].map(toSingle),
    ...(others.length > MAX_UNFOLDED_RESOURCES ? groupResources(others) : others.map(toSingle)),
  ].map(({ name, resources }) => {
    const [only] = resources.length === 1 ? resources : [];
    const label = resources[0]?.constructPath === undefined ? name : `${name}/*`;
    return { name: only === undefined ? label : getResourceName(only), resources, only };
  });
  // One long name does not widen the column for all others.
  const lengths = groups.map(({ name }) => name.length).filter((length) => length <= width / 3);
  const nameWidth = Math.max(0, ...lengths);
  return [
    heading,
    ...groups.flatMap(({ name, resources, only }) => {
      const padded = truncateText(name, Math.max(nameWidth, width - STATUS_WIDTH)).padEnd(
        nameWidth,
      );
      if (only === undefined) return buildGroupRow({ name: padded, resources }, paint);
      return buildResourceRows(only, padded, width, paint);
    }),
  ];
}

/** For example, `● Vpc/* CREATE_IN_PROGRESS 2 of 23 resources`, with the status that matters most. */
function buildGroupRow({ name, resources }: ResourceGroup<TreeResource>, paint: Paint): TreeRow {
  const statuses = resources.map(({ status }) => status);
  const active = statuses.find((entry) => entry.endsWith('_IN_PROGRESS'));
  const status = active ?? statuses.find(isFailureStatus) ?? statuses[0] ?? '';
  const count = statuses.filter((entry) => entry === status).length;
  const share = count === statuses.length ? '' : `${count} of `;
  return {
    text: `  ${getStatusIcon(status)} ${name} ${status} ${share}${statuses.length} resources`,
    weight: active === undefined ? WEIGHTS.done : WEIGHTS.active,
    color: getStatusColor(status, paint),
  };
}

function buildResourceRows(
  resource: TreeResource,
  name: string,
  width: number,
  paint: Paint,
): TreeRow[] {
  const { status, statusReason, failure, sinceMs, service, appRunner, type } = resource;
  const isInProgress = status.endsWith('_IN_PROGRESS');
  const failing = isFailing(resource);
  const weight = failing ? WEIGHTS.failing : isInProgress ? WEIGHTS.active : WEIGHTS.done;
  const cancelled = !failing && isFailureStatus(status) ? statusReason : null;
  const tail = isInProgress ? formatShortDuration(sinceMs) : cancelled || extractName(type);
  const reason = failure === undefined ? [] : wrapText(failure, 6, width);
  const details: readonly TreeRow[] = [
    ...reason.slice(0, REASON_LINES).map((text, index) => ({
      text: index === REASON_LINES - 1 && reason.length > REASON_LINES ? `${text} …` : text,
      weight: 1,
    })),
    // The tasks of a completed service are not of interest.
    ...(service !== undefined && (isInProgress || failing) ? buildServiceRows(service, paint) : []),
    ...(appRunner !== undefined && isInProgress ? buildAppRunnerRows(appRunner, paint) : []),
  ];
  return [
    {
      text: `  ${failing ? '✗' : getStatusIcon(status)} ${name} ${status} ${tail}`,
      weight,
      color: failing ? paint.bad : getStatusColor(status, paint),
    },
    ...details.map((row) => ({ ...row, weight: weight + row.weight })),
  ];
}

function getStatusIcon(status: string): string {
  if (isFailureStatus(status)) return '✗';
  return status.endsWith('_COMPLETE') ? '✓' : '●';
}
