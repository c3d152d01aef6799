import {
  type DeletionDocument,
  type DeletionResource,
  describeVolume,
  type ResourceAddress,
} from '../result/index.ts';
import { renderFindings } from './finding-text.ts';
import { markAssumption, NOT_CHECKED } from './not-checked.ts';
import { createRenderContext, type TextOptions } from './render-context.ts';
import { alignColumns, pluralize, sanitizeText, wrapText } from './text.ts';

type Action = DeletionResource['action'];

/** Resources without a special consequence that a section lists without `--verbose`. */
const BRIEF_ROWS = 15;

/** Renders the consequences of a deletion, the most serious first. */
export function renderDeletion(document: DeletionDocument, options: TextOptions): string {
  const page = createRenderContext(options, null);
  const { paint, width, verbose } = page;
  const { stacks, resources, handlers, unmanaged, dependents, assumptions } = document;
  const others = stacks.filter(({ role }) => role === 'other');
  const name = (address: ResourceAddress) => formatAddress(address, document);
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : ['', paint.strong(title), ...lines];
  const item = (text: string) => wrapText(text, 2, width, 2);
  const table = (rows: readonly DeletionResource[]) => {
    const count = Math.max(BRIEF_ROWS, rows.filter((row) => describeLoss(row) !== '').length);
    const sorted = rows.toSorted((a, b) => Number(!describeLoss(a)) - Number(!describeLoss(b)));
    const shown = verbose ? sorted : sorted.slice(0, count);
    const cells = shown.map((row) => [
      { text: sanitizeText(name(row)) },
      { text: sanitizeText(row.type), color: paint.faint },
      { text: sanitizeText(describeLoss(row)), color: isGone(row) ? paint.bad : undefined },
    ]);
    const omitted = rows.length - shown.length;
    return [
      ...alignColumns(cells).map((line) => `  ${line}`.trimEnd()),
      ...(omitted === 0 ? [] : [`  ${omitted} more (use --verbose)`]),
    ];
  };
  const isOwn = (row: DeletionResource) => !others.some((s) => s.stackName === row.stackName);
  const own = (title: string, action: Action) => {
    const rows = resources.filter((row) => row.action === action && isOwn(row));
    return section(`${title} (${rows.length})`, table(rows));
  };
  const [headline = '', ...consequences] = summarize(document, name);
  const lines = [
    ...wrapText(headline, 0, width).map(paint.strong),
    ...consequences.flatMap((text) => wrapText(`! ${text}`, 2, width, 2)).map(paint.warn),
    ...section(
      'Would fail to delete',
      resources
        .filter(({ action }) => action === 'fail')
        .flatMap((row) => item(`${name(row)} (${row.type}): ${row.reason}`)),
    ),
    ...section('Diagnosis', renderFindings(document.diagnosis, page)),
    ...section('May fail to delete', renderFindings(document.risks, page)),
    ...section(
      'Local data that is removed',
      (document.volumes ?? []).map(describeVolume).flatMap(item),
    ),
    ...own('Destroyed', 'destroy'),
    ...own('Deleted after a final snapshot', 'snapshot'),
    ...section(
      'Delete handlers that run',
      handlers.flatMap((handler) => {
        const mark = handler.knowledge === 'unknown' ? 'UNKNOWN. ' : '';
        return item(`${name(handler)} (${handler.type}): ${mark}${handler.effect}`);
      }),
    ),
    ...others.flatMap(({ stackName, status, changedParameters }) =>
      section(`Changes in stack ${stackName} (${status})`, [
        ...changedParameters.flatMap((one) =>
          item(`Parameter ${one.name}: "${one.before}" -> "${one.after}"`),
        ),
        ...table(resources.filter((row) => row.stackName === stackName && isGone(row))).map(
          (line) => `  -${line.slice(1)}`,
        ),
      ]),
    ),
    ...section(
      'Removed outside any stack',
      unmanaged.flatMap((one) => item(`${one.name}: ${one.effect}`)),
    ),
    ...section(
      'Affected resources that stay',
      dependents.flatMap((one) =>
        item(`${name(one)} (${one.type}): ${one.effect} (${name(one.loses)})`),
      ),
    ),
    ...own('Not reached because of the failure', 'blocked'),
    ...own('Retained', 'retain'),
    ...section(NOT_CHECKED, assumptions.map(markAssumption).flatMap(item)),
    '',
    paint.faint('Dry run on a copy of the local account. Nothing was changed.'),
  ];
  return `${lines.join('\n')}\n`;
}

/** Omits the stack name for the resources of the only requested stack. */
function formatAddress(
  { stackName, logicalId, constructPath }: ResourceAddress,
  { stacks }: DeletionDocument,
): string {
  if (constructPath !== undefined) return constructPath.replace(/\/(Resource|Default)$/, '');
  const full = `${stacks.find((one) => one.stackName === stackName)?.path ?? stackName}/${logicalId}`;
  const [only, ...more] = stacks.filter(({ role }) => role === 'requested');
  const prefix = `${only?.path}/`;
  return more.length === 0 && full.startsWith(prefix) ? full.slice(prefix.length) : full;
}

function isGone({ action }: DeletionResource): boolean {
  return action === 'destroy' || action === 'snapshot';
}

function describeLoss({ action, holdsData, lostEndpoint }: DeletionResource): string {
  if (lostEndpoint !== undefined) return `${lostEndpoint} is gone`;
  if (!holdsData) return '';
  return action === 'destroy' ? 'DATA LOSS' : 'holds data';
}

/** Returns the headline, followed by one line for each kind of consequence. */
function summarize(
  { stacks, resources, handlers, unmanaged, dependents, risks, volumes = [] }: DeletionDocument,
  name: (address: ResourceAddress) => string,
): readonly string[] {
  const requested = stacks.filter(({ role }) => role === 'requested');
  if (requested.length === 0 && volumes.length > 0)
    return [`The deletion would remove ${pluralize(volumes.length, 'volume')} with kept data`];
  const count = (action: Action) => resources.filter((row) => row.action === action).length;
  const gone = resources.filter(isGone);
  const fails = requested.some(({ status }) => status !== 'DELETE_COMPLETE');
  const counts = [
    `destroy ${gone.length === 0 ? 'nothing' : pluralize(gone.length, 'resource')}`,
    ...(count('retain') === 0 ? [] : [`retain ${count('retain')}`]),
  ].join(', ');
  const runs =
    handlers.length === 0 ? 'no Delete handler' : pluralize(handlers.length, 'Delete handler');
  const subject = requested.map(({ stackName }) => stackName).join(', ') || 'the stack';
  const line = (label: string, names: readonly string[]) => {
    const unique = [...new Set(names)];
    const more = unique.length > 5 ? ` and ${unique.length - 5} more` : '';
    return unique.length === 0 ? [] : `${label}: ${unique.slice(0, 5).join(', ')}${more}`;
  };
  const otherStacks = stacks.filter(({ role }) => role === 'other');
  return [
    `Deleting ${subject} would ${fails ? 'end in DELETE_FAILED, but still ' : ''}${counts} and run ${runs}`,
    line(
      'May fail to delete',
      resources
        .filter((row) =>
          risks.some(
            ({ severity, stackName, logicalId }) =>
              severity === 'warning' && stackName === row.stackName && logicalId === row.logicalId,
          ),
        )
        .map(name),
    ),
    line('Data is lost', gone.filter((row) => row.holdsData && row.action === 'destroy').map(name)),
    line('Only a snapshot is left', gone.filter(({ action }) => action === 'snapshot').map(name)),
    line(
      'Gone for good',
      gone.flatMap(({ lostEndpoint }) => lostEndpoint ?? []),
    ),
    line(
      'Other stacks change',
      otherStacks.map(({ stackName }) => {
        const lost = gone.filter((row) => row.stackName === stackName);
        const gateways = lost.filter(({ type }) => type === 'AWS::EC2::NatGateway').length;
        const detail = gateways === 0 ? '' : ` (including ${pluralize(gateways, 'NAT gateway')})`;
        if (lost.length === 0) return stackName;
        return `${stackName} loses ${pluralize(lost.length, 'resource')}${detail}`;
      }),
    ),
    line(
      'Removed outside any stack',
      unmanaged.map((one) => one.name),
    ),
    line('Affected', dependents.map(name)),
    line('Unknown handlers', handlers.filter((one) => one.knowledge === 'unknown').map(name)),
  ].flat();
}
