import { isGuess } from '../../../base/common/index.ts';
import { type FindingResult, omitDiffHeaders } from '../../result/index.ts';
import { renderDiff } from '../diff-text.ts';
import { findErrorEvidence } from '../error-evidence.ts';
import { findAppPosition, formatFix, omitRepeatedCode } from '../fix-text.ts';
import { formatOrigins } from '../origin-text.ts';
import { formatRemarks } from '../verdict-text.ts';
import type { BriefFinding, BriefFix } from './document.ts';

/** Makes a text safe to print, and limits its length. */
type Shorten = (text: string) => string;

/** @param changeBudget - The number of characters for all diffs and code. A change is never cut. */
export function toBriefFindings(
  findings: readonly FindingResult[],
  shorten: Shorten,
  changeBudget: number,
): BriefFinding[] {
  const shown = new Set<string>();
  let left = changeBudget;
  const limitChange = (fix: BriefFix): BriefFix => {
    const { diff, code, ...rest } = fix;
    const change = diff ?? code;
    if (change === undefined) return fix;
    if (shown.has(diff ?? '')) return { ...rest, summary: `${fix.summary} The diff is above.` };
    if (change.length > left)
      return { ...rest, summary: `${fix.summary} The change is too long to show.` };
    shown.add(change);
    left -= change.length;
    return fix;
  };
  return omitRepeatedCode(findings).map((finding) => {
    const fix = toBriefFix(finding, shorten);
    return { ...describeFinding(finding, shorten), ...(fix && { fix: limitChange(fix) }) };
  });
}

function describeFinding(finding: FindingResult, shorten: Shorten): BriefFinding {
  const { severity, code, stackName, title, hint, command, evidence, restsOn = [] } = finding;
  const position =
    finding.causedBy?.find(({ status }) => !status) ?? findAppPosition(finding) ?? finding.where;
  const resource = finding.constructPath ?? finding.logicalId;
  const observation = [...findErrorEvidence(evidence), ...evidence].find(
    ({ text }) => !title.includes(text),
  );
  const origins = formatOrigins({
    ...finding,
    restsOn: restsOn.toSorted((a, b) => Number(isGuess(b)) - Number(isGuess(a))),
  });
  // Each command must stay complete, and follow its instruction.
  const isCommand = (line: string) => line === command || line.startsWith('aws ');
  const lines = command === undefined ? undefined : hint?.split('\n');
  if (command !== undefined && lines?.includes(command) === false) lines.push(command);
  const advice = lines?.map((line) => (isCommand(line) ? line : shorten(line))).join('\n');
  return {
    severity,
    code,
    stackName,
    title: `${shorten(title)}${formatRemarks(finding)}`,
    ...(position && { location: `${position.file}:${position.line}` }),
    ...(resource !== null && { resource }),
    ...(observation && { evidence: shorten(observation.text) }),
    ...(origins !== undefined && { restsOn: shorten(origins) }),
    ...(hint !== undefined && { hint: advice ?? shorten(hint) }),
  };
}

function toBriefFix(finding: FindingResult, shorten: Shorten): BriefFix | undefined {
  const described = formatFix(finding);
  if (described === undefined) return undefined;
  const { diff = '', parameters, dropsChange } = finding.fix ?? finding.suggestedFix ?? {};
  const fix = {
    verified: described.mark === '✓',
    summary: shorten(described.text),
    ...((dropsChange || finding.suggestedUndo) && { dropsChange: true as const }),
  };
  if (finding.cdkFix || finding.suggestedUndo) return { ...fix, code: described.lines.join('\n') };
  const settings = { ...fix, ...(parameters && { parameters }) };
  if (diff === '') return settings;
  if (diff !== omitDiffHeaders(diff)) return { ...settings, diff: addFileLines(diff) };
  const lead =
    finding.constructPath === undefined
      ? 'Make this change by hand, because "git apply" cannot:'
      : 'Change the CDK app so that it synthesizes this:';
  return { ...settings, code: [lead, ...renderDiff(diff)].join('\n') };
}

/** Gives the diff of a fix the header that `git diff` prints, in which a tab ends a name with spaces. */
function addFileLines(diff: string): string {
  return diff.replace(/^(diff --git a\/(.+) b\/\2\n).*\n/, (_, first: string, path: string) => {
    const name = path.includes(' ') ? `${path}\t` : path;
    return `${first}--- a/${name}\n+++ b/${name}\n`;
  });
}
