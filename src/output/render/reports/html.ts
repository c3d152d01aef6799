import { isFailedTask } from '../../../base/events/index.ts';
import type {
  AppRunnerServiceResult,
  ContainerResult,
  FindingResult,
  ResultDocument,
  ServiceResult,
} from '../../result/index.ts';
import { getCombinedVerdict, isFailingWarning } from '../../result/index.ts';
import { describeAcceptance } from '../acceptance-text.ts';
import { getResourceName, omitResourceStep } from '../constructs.ts';
import { omitRepeatedFaults } from '../environment-text.ts';
import { locateFinding, omitSynthesizedDiff } from '../finding-location.ts';
import { omitRepeatedTitle } from '../finding-text.ts';
import { type FixText, formatFix, omitRepeatedCode } from '../fix-text.ts';
import { formatOrigins, omitProvidedValues } from '../origin-text.ts';
import { describeNextStep } from '../proof-text.ts';
import { describeRetries, describeSkippedRetries } from '../retry-text.ts';
import { omitSimulatedIds } from '../simulated-ids.ts';
import { describeSkippedStacks } from '../skipped-stacks.ts';
import { formatCause, formatSourceLocation } from '../source-text.ts';
import { abbreviateAssets, pluralize, sanitizeText, shortenTaskId } from '../text.ts';
import { describeDecision, formatCombinedVerdict, toWords } from '../verdict-text.ts';
import type { ReportContext } from './context.ts';
import { type LabeledList, listAppendices, summarizeInputs, summarizeProof } from './inputs.ts';
import { escapeMarkup } from './markup.ts';
import { DIAGRAM_STYLE, renderNetworkDiagram } from './network-diagram.ts';
import {
  createReasonFilter,
  explainStack,
  listUnassignedFindings,
  outlineStacks,
  outlineTotals,
  type ReasonFilter,
  type StackOutline,
} from './outline.ts';
import { findStackReason, formatFindingTitle, formatStackSummary } from './summaries.ts';
import { renderTimeline, TIMELINE_STYLE } from './timeline.ts';

const STYLE = `
:root { color-scheme: light dark; --bad: #c0262d; --warn: #9a6700; --good: #1a7f37; }
@media (prefers-color-scheme: dark) { :root { --bad: #ff7b72; --warn: #d29922; --good: #3fb950; } }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
code, pre, td { font: 14px/1.5 ui-monospace, monospace; }
pre { white-space: pre-wrap; overflow-wrap: anywhere; margin: .25rem 0; }
header { border-top: 6px solid; margin: 0 0 1.5rem; padding-top: .5rem; }
header > :is(h1, h2) { margin: 0; } header > :is(h1, h2) > span { text-transform: uppercase; }
header > * { color: CanvasText; } header > p { margin: .5rem 0; } h1 { font-size: 1.75rem; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .25rem 1rem; margin: .5rem 0; }
dt { font-weight: bold; } dd { margin: 0; grid-column: 2; }
ins, del { text-decoration: none; } ins { color: var(--good); } del { color: var(--bad); }
article { border-left: 4px solid; padding: .25rem 0 .25rem 1rem; margin: 1rem 0; }
article > h3 { margin: 0; font-size: 1rem; }
table { border-collapse: collapse; } td { padding: .1rem 1rem .1rem 0; vertical-align: top; }
.error, .failed, .invalid, .would-hang { color: var(--bad); }
.warning, .reverted, .undetermined { color: var(--warn); }
.stable { color: var(--good); } .note { color: GrayText; }
article > :not(h3) { color: CanvasText; }
body { overflow-wrap: anywhere; } summary { cursor: pointer; } h3 { font-size: 1rem; margin: 1rem 0 .25rem; }
article p, article ul { margin: .5rem 0; } .failures { margin: 0; padding-left: 1.25rem; }
.stack { margin: .5rem 0; } .stack[open] { margin-bottom: 2rem; }${DIAGRAM_STYLE}${TIMELINE_STYLE}`;

/** Renders a self-contained page without scripts. */
export function renderHtmlReport(
  document: ResultDocument,
  { sources }: Pick<ReportContext, 'sources'> = {},
): string {
  const result = omitRepeatedFaults(omitSimulatedIds(document));
  const skipped = describeSkippedStacks(result);
  const names = [...result.stacks, ...skipped].map(({ stackName }) => stackName).join(', ');
  const title = `${outlineTotals(result)?.alert ?? toWords(result.verdict)}: ${names}`;
  const filterReason = createReasonFilter(
    result.diagnosis.flatMap(({ title, hint = '', evidence }) => [
      title,
      hint,
      ...evidence.map(({ text }) => text),
    ]),
  );
  const stacks = outlineStacks(result).map((outline, index) =>
    renderStack(outline, result, index, filterReason, sources),
  );
  const { sentences, block } = describeAcceptance(result, true);
  return renderPage(title, [
    ...renderTotals(result),
    ...stacks,
    ...skipped.map(
      ({ stackName, why }) =>
        `<header class="warning"><h2><span class="warning">skipped</span> ${escapeMarkup(stackName)}</h2><p>${escapeMarkup(why)}</p></header>`,
    ),
    ...listUnassignedFindings(result).map((finding) => renderFinding(finding, result, sources)),
    ...sentences.map((text) => `<p>${escapeMarkup(text)}</p>`),
    ...(block.length > 0 ? [`<pre>${block.map(escapeMarkup).join('\n')}</pre>`] : []),
    ...renderProof(result),
    ...listAppendices(result).map((list) => renderCollapsible(list.title, renderList(list.items))),
  ]);
}

function renderTotals(result: ResultDocument): readonly string[] {
  const totals = outlineTotals(result);
  if (totals === undefined) return [];
  const alert = result.failedOnWarnings ? 'failed' : 'undetermined';
  const style = totals.alert ? alert : result.verdict;
  return [
    `<header class="${style}">`,
    `<h1><span class="${style}">${totals.alert ?? toWords(totals.verdict)}</span></h1>`,
    `<p>${escapeMarkup([totals.text, describeDecision(result) ?? []].flat().join('. '))}</p>`,
    renderLabeledList(summarizeInputs(result)),
    '</header>',
  ];
}

function renderLabeledList(lists: readonly LabeledList[]): string {
  const rows = lists.flatMap(({ label, items }) => [
    `<dt>${label}</dt>`,
    ...items.map((text) => `<dd>${escapeMarkup(sanitizeText(text))}</dd>`),
  ]);
  return `<dl>${rows.join('')}</dl>`;
}

function renderProof(result: ResultDocument): readonly string[] {
  if (result.proof === undefined) return [];
  const next = result.proof.next && describeNextStep(result.proof.next);
  return [
    '<h2>What this proves</h2>',
    renderLabeledList(summarizeProof(result)),
    ...(next ? [`<p>${escapeMarkup(next.lead)}</p><pre>${escapeMarkup(next.code)}</pre>`] : []),
  ];
}

export function renderPage(title: string, body: readonly string[]): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escapeMarkup(title)}</title>
<style>${STYLE}
</style>
</head>
<body>
${body.join('\n')}
</body>
</html>
`;
}

function renderStack(
  outline: StackOutline,
  result: ResultDocument,
  index: number,
  filterReason: ReasonFilter,
  sources: ReportContext['sources'],
): string {
  const { stack, findings, isFolded } = outline;
  const { stackName } = stack;
  const worse = getCombinedVerdict(stack);
  const failures = renderFailedResources(outline, filterReason);
  const reason = filterReason(findStackReason(stack));
  const notes = findings.filter(({ severity }) => severity === 'note');
  const renderAll = (list: readonly FindingResult[]) =>
    omitRepeatedCode(list)
      .map((finding) => renderFinding(finding, result, sources))
      .join('\n');
  const names = new Map(stack.resources.map((entry) => [entry.logicalId, getResourceName(entry)]));
  const name = (logicalId: string): string => names.get(logicalId) ?? logicalId;
  const resources = stack.resources.map(({ logicalId, type, status, statusReason }) => [
    name(logicalId),
    type,
    status,
    statusReason ?? '',
  ]);
  const events = stack.events.map(({ at, logicalId, status, statusReason }) => [
    at,
    name(logicalId),
    status,
    statusReason ?? '',
  ]);
  const isHeadline = outlineTotals(result) === undefined;
  const heading = isHeadline ? 'h1' : 'h2';
  const isBlocked = findings.some((one) => isFailingWarning(one, result));
  const style = isBlocked ? 'failed' : worse;
  const body = [
    `<header class="${style}">`,
    `<${heading}><span class="${style}">${isBlocked ? 'BLOCKED' : toWords(formatCombinedVerdict(stack))}</span> ${escapeMarkup(stackName)}</${heading}>`,
    ...[formatStackSummary(stack, result), ...explainStack(outline, result)].map(
      (text) => `<p>${escapeMarkup(text)}</p>`,
    ),
    isHeadline ? renderLabeledList(summarizeInputs(result)) : '',
    '</header>',
    ...(reason === undefined ? [] : [`<pre>${escapeMarkup(reason)}</pre>`]),
    renderAll(findings.filter((finding) => !notes.includes(finding))),
    failures,
    renderCollapsible(pluralize(notes.length, 'note'), renderAll(notes)),
    renderTimeline(outline, index),
    ...stack.services.map((service) => renderService(service, names.get(service.logicalId ?? ''))),
    ...(stack.appRunnerServices ?? []).map(renderAppRunnerService),
    renderCollapsible('Resources', renderTable(resources)),
    renderCollapsible('Events', renderTable(events)),
  ]
    .filter((part) => part !== '')
    .join('\n');
  if (!isFolded) return body;
  const summary = `<b class="${worse}">${toWords(formatCombinedVerdict(stack))}</b> ${escapeMarkup(stackName)}`;
  return `<details class="stack"><summary>${summary}</summary>${body}</details>`;
}

function renderFailedResources({ failed }: StackOutline, filterReason: ReasonFilter): string {
  if (failed.length === 0) return '';
  const items = failed.map(({ name, type, status, reason }) => {
    const text = filterReason(reason);
    const head = `<b>${escapeMarkup(name)}</b> <code>${escapeMarkup(type)}</code> <code class="error">${status}</code>`;
    return `<li>${head}${text === undefined ? '' : `<pre>${escapeMarkup(text)}</pre>`}</li>`;
  });
  return `<h3>Failed resources</h3><ul class="failures">${items.join('')}</ul>`;
}

function renderAppRunnerService({
  logicalId,
  operations,
  failures,
}: AppRunnerServiceResult): string {
  const rows = [
    ...operations.map(({ startedAt, type, status }) => [startedAt, `${type} ${status}`]),
    ...failures.map(({ at, message }) => [at, message]),
  ];
  return renderCollapsible(
    `App Runner operations of ${escapeMarkup(logicalId)}`,
    renderTable(rows.sort()),
  );
}

function renderService(service: ServiceResult, label: string | undefined): string {
  const { logicalId, serviceArn, events, tasks } = service;
  const retries = [describeRetries(service), describeSkippedRetries(service)].flatMap((text) =>
    text === undefined ? [] : `${escapeMarkup(text)}.`,
  );
  const name = escapeMarkup(label ?? logicalId ?? serviceArn);
  const rows = events.map(({ at, count, message }) => [at, count > 1 ? `${count}×` : '', message]);
  const hasFailure = tasks.some(isFailedTask);
  const renderOutputs = (isMain: boolean) =>
    tasks.flatMap((task) =>
      task.containers
        .filter((one) => isMain === (!hasFailure || isFailedContainer(task, one)))
        .flatMap((container) => renderContainerOutput(task.taskArn, container)),
    );
  return [
    retries.length === 0 ? '' : `<p><b>${name}</b>: ${retries.join(' ')}</p>`,
    renderCollapsible(`Service events of ${name}`, renderTable(rows)),
    renderCollapsible(`Last output of ${name}`, renderOutputs(true).join('\n')),
    renderCollapsible(`Output of the other containers of ${name}`, renderOutputs(false).join('\n')),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function isFailedContainer(
  task: ServiceResult['tasks'][number],
  { name }: ContainerResult,
): boolean {
  return isFailedTask(task) && (task.failedContainers?.includes(name) ?? true);
}

function renderContainerOutput(
  taskArn: string,
  { name, logTail }: ContainerResult,
): readonly string[] {
  if (logTail.length === 0) return [];
  const title = escapeMarkup(`${name}, task ${shortenTaskId(taskArn)}`);
  return [`<p>${title}</p><pre>${escapeMarkup(logTail.map(sanitizeText).join('\n'))}</pre>`];
}

export function renderFinding(
  finding: FindingResult,
  result: ResultDocument,
  sources?: ReportContext['sources'],
): string {
  const { severity, code, constructPath, evidence } = finding;
  const hint = omitRepeatedTitle(finding);
  const fix = formatFix(omitSynthesizedDiff(finding, sources));
  const { at, lineText } = locateFinding(finding, sources);
  const resource = constructPath && omitResourceStep(constructPath);
  const parts = [at && formatSourceLocation(at), resource, formatCause(finding)];
  const location = parts.filter((part) => part !== undefined).join('  ');
  const lines = [location, ...(at && lineText ? [`${at.line} | ${sanitizeText(lineText)}`] : [])];
  return [
    `<article class="${severity}">`,
    `<h3>${escapeMarkup(formatFindingTitle(finding))} <code>${escapeMarkup(code)}</code></h3>`,
    renderNetworkDiagram(finding, result),
    ...(hint === undefined ? [] : [`<p>→ ${escapeMarkup(abbreviateAssets(hint))}</p>`]),
    ...(location === '' ? [] : [`<pre>${escapeMarkup(lines.join('\n'))}</pre>`]),
    renderList(
      evidence
        .map(({ text }) => abbreviateAssets(text))
        .concat(formatOrigins(omitProvidedValues(finding)) ?? []),
    ),
    ...(fix === undefined
      ? []
      : [`<p>${fix.mark} ${escapeMarkup(fix.text)}</p>`, `<pre>${renderDiff(fix)}</pre>`]),
    '</article>',
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function renderDiff(fix: FixText): string {
  const lines = fix.lines.map((line) => {
    const text = escapeMarkup(line);
    if (line.startsWith('+')) return `<ins>${text}</ins>`;
    return line.startsWith('-') ? `<del>${text}</del>` : text;
  });
  return lines.join('\n');
}

function renderList(items: readonly string[]): string {
  if (items.length === 0) return '';
  return `<ul>${items.map((item) => `<li>${escapeMarkup(sanitizeText(item))}</li>`).join('')}</ul>`;
}

function renderTable(rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const cells = (row: readonly string[]) =>
    row.map((cell) => `<td>${escapeMarkup(sanitizeText(cell))}</td>`).join('');
  return `<table>${rows.map((row) => `<tr>${cells(row)}</tr>`).join('\n')}</table>`;
}

function renderCollapsible(title: string, content: string): string {
  return content === '' ? '' : `<details><summary>${title}</summary>${content}</details>`;
}
