import {
  type CdkChange,
  type FindingResult,
  type Fix,
  formatParameterOverrides,
} from '../result/index.ts';
import { layOutCode } from './code-layout.ts';
import { sanitizeText, wrapText } from './text.ts';

/** With the indentation of a fix, and the mark of a comment, these fill 80 columns. */
const CODE_WIDTH = 76;
const COMMENT_WIDTH = 72;

/** A finding's fix, as every output format shows it. */
export interface FixText {
  /** `✓` if a trial deployment verified the fix. */
  readonly mark: '✓' | '→';
  readonly text: string;
  readonly language: 'diff' | 'ts' | 'python';
  readonly lines: readonly string[];
}

/** Prefers the change to a CDK app, because its template is generated. */
export function formatFix({ fix, suggestedFix, cdkFix }: FindingResult): FixText | undefined {
  const change = fix ?? suggestedFix;
  const mark = fix === undefined ? '→' : '✓';
  if (cdkFix !== undefined) {
    const lines = [...cdkFix.flatMap(renderCdkChange), ...renderFixDiff({ ...change, diff: '' })];
    const summary = 'change the CDK app as follows';
    const text =
      fix === undefined
        ? describeSuggestion(summary, suggestedFix?.reason ?? 'no trial deployment confirmed it')
        : `Verified fix: ${summary}. With the equivalent template change, the stack is ${fix.tried.verdict} (${fix.tried.status}).`;
    const language = cdkFix.find((one) => one.language)?.language ?? 'ts';
    return { mark, text, language, lines };
  }
  if (change === undefined) return undefined;
  const { summary, file, tried } = change;
  const located = file === undefined ? summary : `${summary} (in ${file})`;
  const text =
    suggestedFix === undefined
      ? describeVerifiedFix(located, tried)
      : describeSuggestion(located, suggestedFix.reason);
  return { mark, text, language: 'diff', lines: renderFixDiff(change) };
}

function describeSuggestion(summary: string, reason: string): string {
  return `Suggested fix: ${summary}. Not verified: ${reason}.`;
}

function renderCdkChange({ kind, summary, code, language, variables = {} }: CdkChange): string[] {
  const creation = language === 'python' ? `…(self, ${code}, …)` : `new …(scope, ${code}, …)`;
  const source = kind === 'id' && code !== undefined ? creation : code;
  const lines = source === undefined ? [] : sanitizeText(source).split('\n');
  const legend = Object.entries(variables).map(([name, path]) => `${name} is ${path}`);
  const comments = [summary, ...(legend.length === 0 ? [] : [legend.join(', ')])];
  return [
    ...comments
      .flatMap((text) => wrapText(text, 0, COMMENT_WIDTH))
      .map((line) => `${kind === 'dockerfile' || language === 'python' ? '#' : '//'} ${line}`),
    ...(kind === 'dockerfile' ? lines : lines.flatMap((line) => layOutCode(line, CODE_WIDTH))),
  ];
}

function describeVerifiedFix(change: string, tried: Fix['tried']): string {
  if (tried.status === 'DELETE_COMPLETE') {
    return `Verified fix: ${change}. A stack created with this change can be deleted.`;
  }
  return `Verified fix: ${change}. The stack is then ${tried.verdict} (${tried.status}).`;
}

/** Renders the diff, followed by any parameter overrides that the fix needs. */
export function renderFixDiff({ diff, parameters }: Pick<Fix, 'diff' | 'parameters'>): string[] {
  const lines = diff === '' ? [] : sanitizeText(diff).split('\n');
  return parameters === undefined ? lines : [...lines, ` ${formatParameterOverrides(parameters)}`];
}

export function renderAppliedFix(applied: {
  readonly file: string;
  readonly summary: string;
  readonly diff: string;
  readonly next: string;
}): string {
  const { file, summary, diff, next } = applied;
  const head = diff === '' ? `${file} needs no change: ${summary}` : `${file}: ${summary}`;
  return `${[head, ...renderFixDiff({ diff })].join('\n')}\n\nNext: ${next}\n`;
}
