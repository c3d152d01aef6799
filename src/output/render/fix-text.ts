import {
  type CdkChange,
  type FindingResult,
  type Fix,
  formatParameterOverrides,
} from '../result/index.ts';
import { type CodeLanguage, layOutCode } from './code-layout.ts';
import { renderDiff } from './diff-text.ts';
import { selectMember } from './nested-member.ts';
import { sanitizeText, wrapText } from './text.ts';

/** With the indentation of a fix, and the mark of a comment, these fill 80 columns. */
const CODE_WIDTH = 76;
const COMMENT_WIDTH = 72;

const DROPS_CHANGE = 'This drops your change';

/** A finding's fix, as every output format shows it. */
export interface FixText {
  /** `✓` if a trial deployment verified the fix, and any CDK code is of a verified kind. */
  readonly mark: '✓' | '→';
  readonly text: string;
  readonly language: 'diff' | 'text' | CodeLanguage;
  readonly lines: readonly string[];
}

/** The languages other than TypeScript and JavaScript, as code blocks name them. */
const LANGUAGES: { readonly [appLanguage: string]: CodeLanguage } = {
  python: 'python',
  java: 'java',
  dotnet: 'csharp',
  go: 'go',
};

/** Returns the line of a CDK app that the fix edits, or else the one that defines the construct. */
export function findAppPosition({ cdkFix, appSource }: FindingResult): FindingResult['appSource'] {
  return cdkFix?.[0]?.appSource ?? appSource;
}

/** Replaces CDK code that an earlier finding shows with a reference to it. */
export function omitRepeatedCode(findings: readonly FindingResult[]): readonly FindingResult[] {
  const shown = new Set<string>();
  const omitRepeat = (change: CdkChange): CdkChange => {
    const { code, ...rest } = change;
    const key = JSON.stringify([change.constructPath, code, change.variables]);
    const isRepeat = code !== undefined && shown.has(key);
    shown.add(key);
    return isRepeat ? { ...rest, summary: `${change.summary}, as shown above` } : change;
  };
  return findings.map((finding) =>
    finding.cdkFix ? { ...finding, cdkFix: finding.cdkFix.map(omitRepeat) } : finding,
  );
}

/** Puts an undo of the cause before the finding's own fix. */
export function formatFix(finding: FindingResult): FixText | undefined {
  const own = formatOwnFix(finding);
  if (finding.suggestedUndo === undefined) return own;
  const { summary, reason, diff = '', command } = finding.suggestedUndo;
  const lines = [
    ...(command === undefined ? renderDiff(diff) : [sanitizeText(command)]),
    ...(own
      ? ['If the change is intended:', ...wrapText(own.text, 0, CODE_WIDTH), ...own.lines]
      : []),
  ];
  const text = describeSuggestion(summarizeFix({ summary, dropsChange: true }), reason, 'undo');
  return { mark: '→', text, language: 'text', lines };
}

/** Prefers the change to a CDK app, because its template is generated. */
function formatOwnFix(finding: FindingResult): FixText | undefined {
  const { fix, suggestedFix, cdkFix } = finding;
  if (cdkFix !== undefined) return formatCdkFix(finding, cdkFix);
  const change = fix ?? suggestedFix;
  const mark = fix === undefined ? '→' : '✓';
  if (change === undefined) return undefined;
  const { tried } = change;
  const noun = change.dropsChange ? 'undo' : 'fix';
  const located = summarizeFix(change);
  const text =
    suggestedFix === undefined
      ? describeVerifiedFix(located, tried, noun)
      : describeSuggestion(located, suggestedFix.reason, noun);
  return { mark, text, language: 'diff', lines: renderFixDiff(change) };
}

/** Says what a fix does, where, and whether it drops the change. */
export function summarizeFix({
  summary,
  file,
  dropsChange,
}: Pick<Fix, 'summary' | 'file' | 'dropsChange'>): string {
  const located = file === undefined ? summary : `${summary} (in ${file})`;
  return dropsChange ? `${located}. ${DROPS_CHANGE}` : located;
}

function describeSuggestion(summary: string, reason: string, noun = 'fix'): string {
  return `Suggested ${noun}: ${summary}. Not verified: ${reason}.`;
}

function formatCdkFix(
  { fix, suggestedFix }: FindingResult,
  changes: readonly CdkChange[],
): FixText {
  const isDescribed = changes.some(({ description }) => description !== undefined);
  const [language = 'ts'] = changes.flatMap(
    (one) => LANGUAGES[one.appLanguage ?? one.language ?? ''] ?? [],
  );
  const lines = [
    ...changes.flatMap((change) => renderCdkChange(change, language)),
    ...renderFixDiff({ ...(fix ?? suggestedFix), diff: '' }),
  ];
  const isAssumed = changes.some(
    ({ kind, code, appLanguage }) =>
      kind !== 'dockerfile' && code && !appLanguage && language === 'ts',
  );
  const summary = summarizeFix({
    summary: `change the CDK app as follows${isAssumed ? ' (TypeScript)' : ''}`,
    ...((fix ?? suggestedFix)?.dropsChange && { dropsChange: true }),
  });
  if (fix === undefined) {
    const reason =
      suggestedFix?.reason ?? 'a trial changes only the template, and this needs a new synthesis';
    return { mark: '→', text: describeSuggestion(summary, reason), language, lines };
  }
  const outcome = `With the equivalent template change, the stack is ${fix.tried.verdict} (${fix.tried.status}).`;
  if (changes.every(({ recipeVerified }) => recipeVerified)) {
    return { mark: '✓', text: `Verified fix: ${summary}. ${outcome}`, language, lines };
  }
  const reason = isDescribed
    ? 'CDK code is tested only in TypeScript and Python'
    : 'this kind of change is not tested with the CDK';
  return { mark: '→', text: `${describeSuggestion(summary, reason)} ${outcome}`, language, lines };
}

function renderCdkChange(change: CdkChange, language: CodeLanguage): string[] {
  const { kind, summary, code, appCode, description, variables = {} } = change;
  const mark = kind === 'dockerfile' || language === 'python' ? '#' : '//';
  const toComment = (text: string) =>
    wrapText(text, 0, COMMENT_WIDTH).map((line) => `${mark} ${line}`);
  if (code === undefined) return toComment(summary);
  if (description !== undefined && appCode === undefined) return toComment(description);
  const { source, instructions } = selectMember(change, appCode ?? code, language);
  const start = language === 'python' ? '…(self' : `${language === 'go' ? 'New' : 'new '}…(scope`;
  const lines = sanitizeText(kind === 'id' ? `${start}, ${source}, …)` : source).split('\n');
  const legend = Object.entries(variables).map(([name, path]) => `${name} is ${path}`);
  return [
    ...[summary, ...instructions, ...(legend.length === 0 ? [] : [legend.join(', ')])].flatMap(
      toComment,
    ),
    ...(kind === 'dockerfile'
      ? lines
      : lines.flatMap((line) => layOutCode(line, CODE_WIDTH, language))),
  ];
}

function describeVerifiedFix(change: string, tried: Fix['tried'], noun = 'fix'): string {
  if (tried.status === 'DELETE_COMPLETE') {
    return `Verified ${noun}: ${change}. A stack created with this change can be deleted.`;
  }
  if (tried.verdict !== 'stable' || (tried.status === null && !tried.unchanged))
    return `Verified ${noun}: ${change}. A trial then no longer has this finding.`;
  if (tried.unchanged) return `Verified ${noun}: ${change}. The stack then has nothing to update.`;
  return `Verified ${noun}: ${change}. The stack is then ${tried.verdict} (${tried.status}).`;
}

/** Renders the diff, followed by any parameter overrides that the fix needs. */
export function renderFixDiff({ diff, parameters }: Pick<Fix, 'diff' | 'parameters'>): string[] {
  const lines = renderDiff(diff);
  return parameters === undefined ? lines : [...lines, ` ${formatParameterOverrides(parameters)}`];
}

interface AppliedChange {
  readonly file: string;
  readonly summary: string;
  readonly diff: string;
  readonly dropsChange?: true;
}

export function renderAppliedFix(
  applied: AppliedChange & {
    readonly next: string;
    readonly others?: readonly AppliedChange[];
    readonly remaining?: readonly string[];
  },
): string {
  const { next, others = [], remaining } = applied;
  const changes = [applied, ...others].map(({ file, diff, ...change }) => {
    const summary = summarizeFix(change);
    const head = diff === '' ? `${file} needs no change: ${summary}` : `${file}: ${summary}`;
    return [head, ...renderFixDiff({ diff })].join('\n');
  });
  const notes = remaining ? [`No verified fix for ${remaining.join(', ')}`] : [];
  return `${[...changes, ...notes, `Next: ${next}`].join('\n\n')}\n`;
}
