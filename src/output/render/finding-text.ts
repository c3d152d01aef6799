import type { EvidenceResult, FindingResult } from '../result/index.ts';
import { omitResourceStep } from './constructs.ts';
import { omitDiffContext } from './diff-text.ts';
import { findErrorEvidence } from './error-evidence.ts';
import { locateFinding, omitSynthesizedDiff, toLine } from './finding-location.ts';
import { type FixText, formatFix, omitRepeatedCode } from './fix-text.ts';
import { formatOrigins, omitProvidedValues } from './origin-text.ts';
import type { Paint } from './paint.ts';
import { describePlace, groupProblems, type Problem, renderOtherPlaces } from './problems.ts';
import type { RenderContext, TextOptions } from './render-context.ts';
import { formatSeverityCounts, groupBySeverity, isProminent } from './severities.ts';
import { formatCause, formatSourceLocation, renderSourceLine } from './source-text.ts';
import { joinToWidth, sanitizeText, truncateText, wrapText } from './text.ts';
import { formatRemarks } from './verdict-text.ts';

const HELP = 'help:';
const BRIEF_ERRORS = 10;
const BRIEF_WARNINGS = 3;
const BRIEF_EVIDENCE = 3;
const SOURCE_LABELS: { readonly [Source in EvidenceResult['source']]: string } = {
  'stack-event': 'Stack event',
  'service-event': 'Service event',
  'container-log': 'Container output',
  'build-log': 'Build output',
  inference: 'Inferred',
  task: 'Task',
  template: 'Template',
  scenario: 'Scenario',
  account: 'Account',
};

/**
 * Renders about one screen of problems, errors first, and gives each further one a line. Notes apply to many valid templates, so most
 * are only counted unless the output is verbose. What a change introduces precedes the rest, and is never cut.
 *
 * @param isOwn - Selects the problems to render by their first finding
 */
export function renderFindings(
  findings: readonly FindingResult[],
  page: RenderContext,
  isOwn: (finding: FindingResult) => boolean = () => true,
): string[] {
  const isShown = (one: FindingResult): boolean => page.verbose || isProminent(one);
  const [errors = [], warnings = [], notes = []] = groupBySeverity(findings.filter(isShown)).map(
    (group) => groupProblems(group, page.verbose).filter(([first]) => isOwn(first)),
  );
  if (page.verbose) return renderList([...errors, ...warnings, ...notes], page);
  const limit = (group: readonly Problem[], count: number): readonly Problem[] =>
    group
      .filter(([{ repeated }]) => !repeated)
      .filter(([{ introduced }], index) => introduced || index < count);
  const kept = [...limit(errors, BRIEF_ERRORS), ...limit(warnings, BRIEF_WARNINGS), ...notes];
  return [
    ...renderList(
      kept.toSorted(([a], [b]) => Number(!a.introduced) - Number(!b.introduced)),
      page,
    ),
    ...[...errors, ...warnings].flatMap((one) =>
      kept.includes(one) ? [] : summarizeProblem(one, page),
    ),
    ...renderOmitted(
      findings.filter((one) => isOwn(one) && !isShown(one)),
      page.paint,
      page.width,
    ),
  ];
}

/** Gives a problem one line, and one more if it has other places. */
export function summarizeProblem(
  problem: Problem,
  { sources, width }: Pick<TextOptions, 'sources' | 'width'>,
  indent = 0,
): string[] {
  const [first] = problem;
  const head = `${first.severity}[${first.code}] ${describePlace(first, sources)}: `;
  const [line = ''] = wrapText(`${head}${first.title}`, indent, undefined);
  return [
    truncateText(line, Math.max(width ?? line.length, head.length + 3)),
    ...renderOtherPlaces(problem, { sources, width }, indent + 2),
  ];
}

export function renderOmitted(
  findings: readonly FindingResult[],
  paint: Paint,
  width?: number,
): string[] {
  const counts = formatSeverityCounts(findings);
  const [only, other] = findings;
  // The count of a single note takes a line, and says nothing about it.
  if (only?.severity === 'note' && other === undefined)
    return wrapText(`note[${only.code}]: ${only.title}`, 0, width, 2).map((line) =>
      paint.faint(line),
    );
  return counts === undefined ? [] : [paint.faint(`Not shown    ${counts} (--verbose)`)];
}

function renderList(problems: readonly Problem[], page: RenderContext): string[] {
  return omitRepeatedCode(problems.map(([first]) => first)).flatMap((finding, index) => {
    page.printed.add(finding.title);
    const others = problems[index]?.slice(1).map((one) => shortenPaths(one, page)) ?? [];
    return ['', ...renderProblem([shortenPaths(finding, page), ...others], page)];
  });
}

/** Text from AWS and from containers stays as it is. */
function shortenPaths(finding: FindingResult, { shortenPaths }: RenderContext): FindingResult {
  const { title, hint, command, evidence, cdkFix } = finding;
  return {
    ...finding,
    title: shortenPaths(title),
    ...(hint !== undefined && command === undefined && { hint: shortenPaths(hint) }),
    evidence: evidence.map((item) =>
      item.source === 'inference' || item.source === 'template'
        ? { ...item, text: shortenPaths(item.text) }
        : item,
    ),
    ...(cdkFix && {
      cdkFix: cdkFix.map(({ summary, variables = {}, ...change }) => ({
        ...change,
        summary: shortenPaths(summary),
        ...(change.description && { description: shortenPaths(change.description) }),
        variables: Object.fromEntries(
          Object.entries(variables).map(([name, path]) => [name, shortenPaths(path)]),
        ),
      })),
    }),
  };
}

/** Renders one problem as every command prints it: what is wrong, the user's line, and what to do. */
export function renderProblem(problem: Problem, page: RenderContext): string[] {
  const [finding] = problem;
  const { sources, namesStack } = page;
  const { severity, code, title, stackName, constructPath, logicalId } = finding;
  const { paint, width } = page;
  page.printed.add(title);
  const label = `${severity}[${code}]`;
  const color = { error: paint.bad, warning: paint.warn, note: paint.faint }[severity];
  const [first = '', ...more] = wrapText(
    `${label}: ${title}${formatRemarks(finding)}`,
    0,
    width,
    2,
  );
  const { at, own, lineText } = locateFinding(finding, sources);
  const path =
    finding.cdkFix?.find((one) => at && one.appSource === at)?.constructPath ?? constructPath;
  // A pasted text can leave the resource unknown.
  const known = logicalId?.startsWith('<') ? null : logicalId;
  const resource = path ? omitResourceStep(path) : known;
  const needsStack = namesStack && !resource?.startsWith(`${stackName}/`);
  const owner = [resource, needsStack && `stack ${stackName}`].filter(Boolean).join(' in ');
  const heading = [
    at && formatSourceLocation(at),
    owner && paint.faint(sanitizeText(owner)),
  ].flatMap((part) => part || []);
  const remarks = [
    formatCause(finding, at),
    own && at && toLine(own) !== toLine(at) && `This change affects ${toLine(own)}`,
  ];
  return [
    paint.strong(`${color(label)}${first.slice(label.length)}`),
    ...more.map((line) => paint.strong(line)),
    ...joinToWidth(heading, width && width - 6).map(
      (line, index) => `  ${index === 0 ? paint.faint('-->') : ' '} ${line}`,
    ),
    ...(at && lineText && !page.omits.includes('source-line')
      ? renderSourceLine({ ...at, lineText }, 2, paint, width)
      : []),
    ...remarks.flatMap((text) => (text ? wrapText(text, 2, width, 2) : [])),
    ...renderOtherPlaces(problem, page, 2),
    ...renderAdvice(omitSynthesizedDiff(finding, sources), page),
  ];
}

/** Renders the evidence, the hint, and the fix. */
function renderAdvice(finding: FindingResult, page: RenderContext): string[] {
  const restsOn = formatOrigins(page.verbose ? finding : omitProvidedValues(finding));
  const docs = finding.docs === undefined ? [] : [`  ${page.paint.faint(finding.docs)}`];
  return [
    ...(finding.code === 'TEST-FAILED'
      ? renderTestOutput(finding, page)
      : renderEvidence(finding.evidence, page)),
    ...(restsOn === undefined ? [] : wrapText(restsOn, 2, page.width, 2)),
    ...renderHint(finding, page),
    ...renderFix(finding, page),
    ...(page.verbose ? docs : []),
  ];
}

/** Each command follows its instruction, and stays on one line so that it can be copied. */
function renderHint(finding: FindingResult, { width, paint, verbose }: RenderContext): string[] {
  const { command } = finding;
  const hint = verbose ? finding.hint : omitRepeatedTitle(finding);
  if (hint === undefined) return [];
  const isInHint = command === undefined || hint.includes(`\n${command}`);
  const parts = (isInHint ? hint : `${hint}\n${command}`).split('\n');
  const [first = '', ...more] = parts.flatMap((part, index) =>
    index > 0 && (part === command || /^(aws|overcast-cfn deploy) /.test(part))
      ? `      ${paint.strong(sanitizeText(part))}`
      : wrapText(part, 4, width && width + 1 - HELP.length),
  );
  return [`  ${paint.good(HELP)} ${first.trimStart()}`, ...more];
}

/** A hint can start with the title and one more name, so that it can be read alone in JSON. */
export function omitRepeatedTitle({ title, hint }: FindingResult): string | undefined {
  const [lead = '', ...rest] = hint?.split(': ') ?? [];
  const words = lead.split(' ');
  const isRepeat =
    words.length === title.split(' ').length + 1 &&
    words.some((_, at) => words.toSpliced(at, 1).join(' ') === title);
  return isRepeat && rest.length > 0 ? rest.join(': ') : hint;
}

function selectFixLines(
  { language, lines }: FixText,
  { omits, fixes, verbose }: RenderContext,
): readonly string[] {
  const text = lines.join('\n');
  if (!verbose && lines.length > 1 && fixes.has(text)) return ['(the change is shown above)'];
  fixes.add(text);
  if (language !== 'diff' || lines.length === 0) return lines;
  if (omits.includes('diff')) return ['(--verbose shows the change)'];
  return omits.includes('diff-context') ? omitDiffContext(lines) : lines;
}

function renderFix(finding: FindingResult, page: RenderContext): string[] {
  const { paint, width } = page;
  const fix = formatFix(finding);
  if (fix === undefined) return [];
  const [first = '', ...more] = wrapText(fix.text, 4, width);
  const lines = selectFixLines(fix, page).map((line) => {
    const text = `    ${line}`.trimEnd();
    if (fix.language !== 'diff')
      return /^(\/\/|#)/.test(line) ? paint.faint(text) : paint.good(text);
    if (line.startsWith('+')) return paint.good(text);
    return line.startsWith('-') ? paint.bad(text) : paint.faint(text);
  });
  const mark = fix.mark === '✓' ? paint.good(fix.mark) : fix.mark;
  return [`  ${mark} ${first.trimStart()}`, ...more, ...lines];
}

/** Each line already starts with the name of its source. */
function renderTestOutput({ evidence }: FindingResult, { width }: RenderContext): string[] {
  return evidence.flatMap(({ text }) =>
    wrapText(sanitizeText(text).replaceAll('\n', ' '), 2, width, 2),
  );
}

/** Brief output omits repeats and starts with container output, the most informative evidence. */
function renderEvidence(evidence: readonly EvidenceResult[], page: RenderContext): string[] {
  const unseen = evidence.filter(({ text }) => !page.printed.has(text));
  const isLog = ({ source }: EvidenceResult) =>
    source === 'container-log' || source === 'build-log';
  const brief = [...unseen.filter(isLog), ...unseen.filter((item) => !isLog(item))];
  const count = page.omits.includes('further-evidence') ? 1 : BRIEF_EVIDENCE;
  const kept = [...new Set([...findErrorEvidence(unseen), ...brief])].slice(0, count);
  const shown = page.verbose ? evidence : brief.filter((item) => kept.includes(item));
  return shown.flatMap((item) => {
    page.printed.add(item.text);
    const elapsed = item.at === null ? '-' : page.elapsed(item.at);
    // Evidence from AWS can be older than the operation.
    const at = elapsed.startsWith('-') ? '' : ` at ${elapsed}`;
    // Each line of output needs the label: CI systems run a line that starts with `::` as a command.
    const lines = isLog(item) ? sanitizeText(item.text).split('\n') : [item.text];
    return lines.flatMap((line) =>
      wrapText(
        `${SOURCE_LABELS[item.source]}${at}: ${line}`,
        2,
        isLog(item) ? undefined : page.width,
        2,
      ),
    );
  });
}
