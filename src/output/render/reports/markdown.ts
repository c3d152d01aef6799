import type { FindingResult, ResultDocument, Verdict } from '../../result/index.ts';
import { getCombinedVerdict } from '../../result/index.ts';
import { describeAcceptance } from '../acceptance-text.ts';
import { findAlert } from '../checklist-text.ts';
import { groupResources } from '../constructs.ts';
import { omitRepeatedFaults } from '../environment-text.ts';
import { omitRepeatedTitle } from '../finding-text.ts';
import { formatFix, omitRepeatedCode } from '../fix-text.ts';
import { describeNextStep } from '../proof-text.ts';
import { sortFindings } from '../severities.ts';
import { omitSimulatedIds } from '../simulated-ids.ts';
import { describeSkippedStacks } from '../skipped-stacks.ts';
import { formatCause, formatSourceLocation } from '../source-text.ts';
import { abbreviateAssets, pluralize } from '../text.ts';
import { formatCombinedVerdict, toWords } from '../verdict-text.ts';
import { type LabeledList, listAppendices, summarizeInputs, summarizeProof } from './inputs.ts';
import { escapeMarkdown, toCodeBlock, toCodeSpan, toListItemLines } from './markup.ts';
import {
  createReasonFilter,
  explainStack,
  listUnassignedFindings,
  outlineStacks,
  outlineTotals,
  type ReasonFilter,
  type StackOutline,
} from './outline.ts';
import {
  findStackReason,
  formatFindingLocation,
  formatFindingTitle,
  formatStackSummary,
  selectEvidence,
} from './summaries.ts';

const SEVERITY_MARKS = { error: '❌', warning: '⚠️', note: 'ℹ️' } as const;

/** Renders the result for a pull request comment or a job summary. */
export function renderMarkdownReport(document: ResultDocument): string {
  const result = omitRepeatedFaults(omitSimulatedIds(document));
  const skipped = describeSkippedStacks(result).map(
    ({ stackName, why }) => `## ⏭️ ${escapeMarkdown(stackName)}: skipped\n\n${escapeMarkdown(why)}`,
  );
  const unassigned = listUnassignedFindings(result).map(renderFinding);
  if (
    result.stacks.length + skipped.length + unassigned.length === 0 &&
    result.verdict === 'stable' &&
    findAlert(result) === undefined
  )
    return 'Nothing to do.\n';
  const filterReason = createReasonFilter(
    result.diagnosis.flatMap((finding) => [
      finding.title,
      finding.hint ?? '',
      ...selectEvidence(finding),
    ]),
  );
  const outlines = outlineStacks(result);
  const render = (outline: StackOutline) => renderStack(outline, result, filterReason);
  const sections = [...outlines.filter(({ isFolded }) => !isFolded).map(render), ...skipped];
  const folded = outlines.filter(({ isFolded }) => isFolded).map(render);
  if (folded.length > 0) {
    sections.push(
      renderCollapsible(pluralize(folded.length, 'stable stack'), [folded.join('\n\n')]),
    );
  }
  const appendices = listAppendices(result).map(({ title, items }) =>
    renderCollapsible(
      title,
      items.flatMap((text) => renderItem('-', text)),
    ),
  );
  const { sentences, block } = describeAcceptance(result);
  const blocks = [
    ...renderTotals(result),
    ...sections,
    ...unassigned,
    ...sentences.map(escapeMarkdown),
    ...(block.length > 0 ? [toCodeBlock(block, 'yaml').join('\n')] : []),
    ...renderProof(result),
    ...appendices,
  ];
  return `${blocks.join('\n\n')}\n`;
}

function renderTotals(result: ResultDocument): readonly string[] {
  const totals = outlineTotals(result);
  if (totals === undefined) return [];
  const hasWarnings = result.diagnosis.some(({ severity }) => severity === 'warning');
  return [
    `# ${getVerdictIcon(result.verdict, hasWarnings || !!totals.alert)} ${totals.alert ?? toWords(totals.verdict).toUpperCase()}`,
    escapeMarkdown(totals.text),
    renderInputs(result),
  ];
}

/** A quotation keeps this list apart from the list of findings that can follow it. */
function renderInputs(result: ResultDocument): string {
  return summarizeInputs(result)
    .flatMap(renderLabeled)
    .map((line) => `> ${line}`)
    .join('\n');
}

function renderLabeled({ label, items }: LabeledList): string[] {
  const head = `- **${label}:**`;
  return items.length === 1
    ? items.flatMap((text) => renderItem(head, text))
    : [head, ...items.flatMap((text) => renderItem('-', text)).map((line) => `  ${line}`)];
}

function renderItem(lead: string, text: string): string[] {
  const [first = '', ...more] = toListItemLines(text);
  return [`${lead} ${first}`, ...more.map((line) => `  ${line}`)];
}

function renderProof(result: ResultDocument): readonly string[] {
  if (result.proof === undefined) return [];
  const items = summarizeProof(result).flatMap(renderLabeled);
  const next = result.proof.next && describeNextStep(result.proof.next);
  return [
    '## What this proves',
    items.join('\n'),
    ...(next ? [escapeMarkdown(next.lead), toCodeBlock([next.code], 'sh').join('\n')] : []),
  ];
}

function renderStack(
  outline: StackOutline,
  result: ResultDocument,
  filterReason: ReasonFilter,
): string {
  const { stack, findings } = outline;
  const name = escapeMarkdown(stack.stackName);
  const hasWarnings = findings.some(({ severity }) => severity !== 'note');
  const resources = renderResources(outline, filterReason);
  const reason = filterReason(findStackReason(stack));
  const isHeadline = outlineTotals(result) === undefined;
  return [
    `${isHeadline ? '#' : '##'} ${getVerdictIcon(getCombinedVerdict(stack), hasWarnings)} ${name}: ${toWords(formatCombinedVerdict(stack))}`,
    escapeMarkdown(formatStackSummary(stack, result)),
    ...explainStack(outline, result).map(escapeMarkdown),
    ...(isHeadline ? [renderInputs(result)] : []),
    ...(reason === undefined ? [] : [`> ${escapeMarkdown(reason)}`]),
    ...omitRepeatedCode(sortFindings(findings)).map(renderFinding),
    ...resources,
  ].join('\n\n');
}

/** Lists each failed resource, and counts the others by construct or type. */
function renderResources({ stack, failed }: StackOutline, filterReason: ReasonFilter): string[] {
  if (failed.length === 0) return [];
  const items = failed.map(({ name, type, status, reason }) => {
    const text = filterReason(reason);
    const head = `- ${toCodeSpan(name)} (${escapeMarkdown(type)}) ${toCodeSpan(status)}`;
    return text === undefined ? head : `${head}  \n  ${toCodeSpan(text)}`;
  });
  const failedIds = new Set(failed.map(({ logicalId }) => logicalId));
  const others = stack.resources.filter(({ logicalId }) => !failedIds.has(logicalId));
  const groups = groupResources(others).map(({ name, resources }) => {
    const statuses = resources.map(({ status }) => status);
    const counts = [...new Set(statuses)].map(
      (status) => `${statuses.filter((other) => other === status).length} ${toCodeSpan(status)}`,
    );
    return `- ${toCodeSpan(name)}: ${counts.join(', ')}`;
  });
  const title = pluralize(others.length, 'other resource');
  return [
    '**Failed resources**',
    items.join('\n'),
    ...(others.length === 0 ? [] : [renderCollapsible(title, groups)]),
  ];
}

export function renderFinding(finding: FindingResult): string {
  const { appSource } = finding;
  const hint = omitRepeatedTitle(finding);
  const cause = formatCause(finding);
  const location = formatFindingLocation(finding);
  const inside =
    finding.constructPath === undefined ? '' : ` in ${toCodeSpan(finding.constructPath)}`;
  const evidence = selectEvidence(finding).map((text) => toCodeSpan(abbreviateAssets(text)));
  const lines = [
    `${SEVERITY_MARKS[finding.severity]} **${escapeMarkdown(formatFindingTitle(finding))}** ${toCodeSpan(finding.code)}`,
    ...(hint === undefined ? [] : [renderItem('→', abbreviateAssets(hint)).join('\n')]),
    ...(location === undefined ? [] : [`${toCodeSpan(location)}${inside}`]),
    ...(appSource === undefined
      ? []
      : [`Defined at ${toCodeSpan(formatSourceLocation(appSource))}`]),
    ...(cause === undefined ? [] : [toCodeSpan(cause)]),
    ...evidence,
  ];
  const fix = formatFix(finding);
  if (fix !== undefined) lines.push(`${fix.mark} ${escapeMarkdown(fix.text)}`);
  const diff = fix === undefined ? [] : ['', ...toCodeBlock(fix.lines, fix.language)];
  return [`- ${lines.join('  \n  ')}`, ...diff.map((line) => `  ${line}`.trimEnd())].join('\n');
}

function getVerdictIcon(verdict: Verdict, hasWarnings: boolean): string {
  if (verdict === 'stable') return hasWarnings ? '⚠️' : '✅';
  return verdict === 'undetermined' || verdict === 'reverted' ? '⚠️' : '❌';
}

export function renderCollapsible(title: string, lines: readonly string[]): string {
  return `<details><summary>${title}</summary>\n\n${lines.join('\n')}\n\n</details>`;
}
