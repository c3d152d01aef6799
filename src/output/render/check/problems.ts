// Prints the findings of a check: what is wrong, the user's own line, and what to do.

import type {
  FindingResult,
  Position,
  ProjectSources,
  ResultDocument,
} from '../../result/index.ts';
import { omitResourceStep } from '../constructs.ts';
import { renderAdvice } from '../finding-text.ts';
import { findAppPosition, omitRepeatedCode } from '../fix-text.ts';
import { createPaint } from '../paint.ts';
import { createRenderContext, type TextOptions } from '../render-context.ts';
import { isOld, isProminent, sortFindings } from '../severities.ts';
import { formatCause, formatSourceLocation, renderSourceLine } from '../source-text.ts';
import { joinFirst, joinToWidth, truncateText, wrapText } from '../text.ts';
import { formatAge, needsTotals } from '../verdict-text.ts';

export interface CheckOptions extends TextOptions {
  /** Show only what needs attention. */
  readonly quiet?: boolean | undefined;
  readonly sources?: ProjectSources | undefined;
}

/** Equal findings, of one stack each. */
type Problem = [FindingResult, ...FindingResult[]];

const OLD_SHOWN = 5;

/** Returns a block for each problem, and says which findings are shown in full or not at all. */
export function renderProblemBlocks(result: ResultDocument, options: CheckOptions) {
  const { verbose, quiet } = options;
  const isShown = (one: FindingResult): boolean =>
    quiet ? one.severity !== 'note' : verbose || isProminent(one);
  // An old finding that fails the check still needs its fix.
  const isExcused =
    result.base?.onlyNew &&
    (result.failsLikeBase ||
      result.diagnosis.some((one) => one.introduced && one.severity !== 'note'));
  const isBlocking = ({ severity }: FindingResult): boolean =>
    !isExcused && (severity === 'error' || result.failedOnWarnings === true);
  const shown = sortFindings(result.diagnosis.filter(isShown));
  const full = shown.filter((one) => verbose || !isOld(one) || isBlocking(one));
  const old = groupEqual(shown.filter((one) => !full.includes(one)));
  const problems = verbose ? full.map((one): Problem => [one]) : groupEqual(full);
  const blocks = omitRepeatedCode(problems.map(([first]) => first)).map((first, index) =>
    renderProblem([first, ...(problems[index]?.slice(1) ?? [])], result, options),
  );
  return {
    blocks: [...blocks, renderOldProblems(old.slice(0, OLD_SHOWN), options)],
    full,
    omitted: [...old.slice(OLD_SHOWN).flat(), ...result.diagnosis.filter((one) => !isShown(one))],
  };
}

function groupEqual(findings: readonly FindingResult[]): Problem[] {
  const groups = new Map<string, Problem>();
  for (const finding of findings) {
    const { code, severity, stackName, title, hint = '', where, evidence } = finding;
    // A title such as "Service failed" leaves the reason to the evidence.
    const texts = [title, hint || (evidence[0]?.text ?? '')];
    const general = texts.map((text) => text.replaceAll(`${stackName}/`, ''));
    const place = [where?.path, where?.lineText.trim(), formatAge(finding)];
    let key = JSON.stringify([code, severity, general, place]);
    while (groups.get(key)?.some((one) => one.stackName === stackName)) key += '+';
    groups.set(key, [...(groups.get(key) ?? []), finding] as Problem);
  }
  return [...groups.values()];
}

function renderProblem(
  [finding, ...others]: Problem,
  result: ResultDocument,
  options: CheckOptions,
): string[] {
  const { severity, code, title, stackName, constructPath, logicalId } = finding;
  const stack = result.stacks.find((one) => one.stackName === stackName);
  const page = createRenderContext(options, stack?.startedAt ?? null);
  const { paint, width } = page;
  page.printed.add(title);
  const label = `${severity}[${code}]`;
  const color = { error: paint.bad, warning: paint.warn, note: paint.faint }[severity];
  const [first = '', ...more] = wrapText(`${label}: ${title}${formatAge(finding)}`, 0, width, 2);
  const { at, own, lineText } = locate(finding, options);
  const path =
    finding.cdkFix?.find((one) => at && one.appSource === at)?.constructPath ?? constructPath;
  const resource = path ? omitResourceStep(path) : logicalId;
  const isNamed =
    stack === undefined || !needsTotals(result) || resource?.startsWith(`${stackName}/`);
  const owner = [resource, !isNamed && `stack ${stackName}`].filter(Boolean).join(' in ');
  const heading = [at && formatSourceLocation(at), owner && paint.faint(owner)].flatMap(
    (part) => part || [],
  );
  const remarks = [
    formatCause(finding, at),
    own && at && toLine(own) !== toLine(at) && `This change affects ${toLine(own)}`,
    others.length > 0 &&
      `Also in ${others.map((one) => describePlace(one, at, options)).join(', ')}`,
  ];
  return [
    paint.strong(`${color(label)}${first.slice(label.length)}`),
    ...more.map((line) => paint.strong(line)),
    ...joinToWidth(heading, width && width - 6).map(
      (line, index) => `  ${index === 0 ? paint.faint('-->') : ' '} ${line}`,
    ),
    ...(at && lineText ? renderSourceLine({ ...at, lineText }, 2, paint, width) : []),
    ...remarks.flatMap((text) => (text ? wrapText(text, 2, width, 2) : [])),
    ...renderAdvice(omitSynthesizedDiff(finding, options), page, 'help:'),
  ];
}

/** Stacks that share a line are told apart by name. */
function describePlace(
  finding: FindingResult,
  first: Position | undefined,
  options: CheckOptions,
): string {
  const { at } = locate(finding, options);
  return at && toLine(at) !== (first && toLine(first)) ? toLine(at) : `stack ${finding.stackName}`;
}

function renderOldProblems(problems: readonly Problem[], options: CheckOptions): string[] {
  const lines = problems.flatMap((problem) => {
    const [{ severity, code, title, hint }] = problem;
    const places = new Set(problem.map((one) => describePlace(one, undefined, options)));
    const head = `${severity}[${code}] ${joinFirst([...places], 1)}: `;
    const [line = ''] = wrapText(`${head}${title}`, 2, undefined);
    const summary = truncateText(line, Math.max(options.width ?? line.length, head.length + 3));
    // Until it is followed, no change to the service is checked.
    const advice =
      code === 'START-NOT-CHECKED' && hint ? wrapText(`help: ${hint}`, 4, options.width) : [];
    return [summary, ...advice];
  });
  return lines.length === 0 ? [] : [createPaint(options.color).faint('Also in the base'), ...lines];
}

function toLine({ file, line }: Position): string {
  return `${file}:${line}`;
}

/** Chooses the line to quote: the one that the change wrote, or else the finding's `own`. */
function locate(finding: FindingResult, { sources }: CheckOptions) {
  const { where, causedBy = [] } = finding;
  const written = where && !isSynthesized(where.file, finding, sources) ? where : undefined;
  const own = written ?? findAppPosition(finding);
  const read = (position: Position | undefined) => position && sources?.lines.get(toLine(position));
  const changed = causedBy.find(read);
  if (changed === undefined || (own && causedBy.map(toLine).includes(toLine(own))))
    return { at: own, own, lineText: written?.lineText ?? read(own) };
  const lineText = read(changed) ?? '';
  return { at: { ...changed, column: Math.max(0, lineText.search(/\S/)) + 1 }, own, lineText };
}

function isSynthesized(
  file: string,
  { constructPath }: FindingResult,
  sources: ProjectSources | undefined,
): boolean {
  if (constructPath !== undefined && file.endsWith('.template.json')) return true;
  const isInside = (folder: string): boolean =>
    file.startsWith(`${folder}/`) || file.startsWith(`${folder}\\`);
  return sources?.temporaryDirectories.some(isInside) ?? false;
}

function omitSynthesizedDiff(finding: FindingResult, { sources }: CheckOptions): FindingResult {
  const { where, fix, suggestedFix } = finding;
  const omitDiff = <Change extends { readonly file?: string }>(change: Change): Change =>
    isSynthesized(change.file ?? where?.file ?? '', finding, sources)
      ? { ...change, diff: '', file: undefined }
      : change;
  return {
    ...finding,
    ...(fix && { fix: omitDiff(fix) }),
    ...(suggestedFix && { suggestedFix: omitDiff(suggestedFix) }),
  };
}
