import { escapeLogCommands, type UserError } from '../base/common/index.ts';
import type { AppliedFix } from '../features/index.ts';
import {
  formatBrief,
  renderAppliedFix,
  renderCheck,
  renderError,
  renderProblems,
  renderResult,
  sanitizeText,
} from '../output/render/index.ts';
import type { ProjectSources, ResultDocument } from '../output/result/index.ts';
import type { CommonFlags } from './flags.ts';
import { localizeCommands, localizeResult } from './invocation.ts';
import { detectColorLevel, type Terminal } from './terminal.ts';

export type OutputFlags = Pick<CommonFlags, 'output' | 'verbose' | 'quiet'>;

interface ResultExtras {
  readonly sources?: ProjectSources | undefined;
  readonly fixOffers?: readonly string[];
}

export function printResult(
  document: ResultDocument,
  flags: OutputFlags,
  terminal: Terminal,
  { sources, fixOffers }: ResultExtras = {},
): void {
  const { stdout } = terminal;
  const result = isText(flags) ? localizeResult(document, terminal) : document;
  const options = { ...toTextOptions(flags, terminal), fixOffers, sources };
  if (flags.output === 'brief') {
    // The guard of the stream would remove the CRLF line endings that a diff needs.
    const parts = formatBrief(result, options).split('\r\n');
    (stdout.unguarded ?? stdout).write(parts.map((part) => escapeLogCommands(part)).join('\r\n'));
  } else if (flags.output === 'text' && result.project) {
    stdout.write(renderCheck(result, { ...options, quiet: flags.quiet }));
  } else if (flags.output === 'text') {
    stdout.write(
      (flags.quiet ? renderProblems : renderResult)(
        flags.quiet ? result : omitTestOutput(result),
        options,
      ),
    );
  } else stdout.write(formatJson(result, flags));
}

/** The progress lines have shown what the test printed. */
function omitTestOutput(result: ResultDocument): ResultDocument {
  const printed = (result.test?.output ?? []).map((line) => `test | ${line}`);
  const diagnosis = result.diagnosis.map((one) =>
    one.code === 'TEST-FAILED' && result.test?.exitCode !== undefined
      ? { ...one, evidence: one.evidence.filter(({ text }) => !printed.includes(text)) }
      : one,
  );
  return { ...result, diagnosis };
}

/** Whether standard output may hold other text than a document. */
export function isText({ output }: OutputFlags): boolean {
  return output === 'text' || output === 'brief';
}

export function createNotePrinter({ quiet }: OutputFlags, terminal: Terminal, prefix = 'note: ') {
  return (text: string): void => {
    if (!quiet)
      terminal.stderr.write(`${prefix}${localizeCommands(sanitizeText(text), terminal)}\n`);
  };
}

export function printError({ message, hint, span }: UserError, terminal: Terminal): void {
  const { stderr, env } = terminal;
  const error = { message, hint: localizeCommands(hint, terminal), ...(span && { span }) };
  stderr.write(renderError(error, detectColorLevel(stderr, env)));
}

export function formatAppliedFix(applied: AppliedFix, terminal: Terminal): string {
  return renderAppliedFix({ ...applied, next: localizeCommands(applied.next, terminal) });
}

export function toTextOptions(flags: OutputFlags, { stdout, env }: Terminal) {
  return {
    color: detectColorLevel(stdout, env),
    verbose: flags.verbose === true,
    width: stdout.isTTY ? stdout.columns : undefined,
  };
}

export function formatJson(document: object, { output }: OutputFlags): string {
  return `${JSON.stringify(document, null, output === 'json' ? 2 : 0)}\n`;
}
