import type { Command, Option } from 'commander';
import { UserError } from '../base/common/index.ts';
import { explainFindingCode, isFindingCode } from '../base/findings/index.ts';
import { wrapText } from '../output/render/index.ts';
import { formatJson, isText, type OutputFlags, toTextOptions } from './print-result.ts';
import type { Terminal } from './terminal.ts';

/** The options that select something else to explain, or act on a result. */
const CONFLICTS =
  /^--(result|apply|print-scenario|template|evidence|from-aws|service|watch|save|report)$/;

/** Implements `explain --code`. */
export function runExplainCode(command: Command, terminal: Terminal): void {
  const flags = command.opts<OutputFlags & { code: string }>();
  const option = findConflict(command);
  if (option !== undefined || command.args.length > 0) {
    throw new UserError(
      'InvalidOption',
      `Cannot use --code with ${option?.long ?? 'a stack name'}`,
      {
        hint: 'The explanation of a code is the same for every stack. Specify only --code.',
      },
    );
  }
  printExplanation(flags.code, flags, terminal);
}

/** Explains the argument as a finding code if no stack has that name. Rethrows any other error. */
export function explainCodeInstead(error: unknown, command: Command, terminal: Terminal): void {
  const [name = ''] = command.args;
  const isMissing = error instanceof UserError && error.code === 'UnknownStack';
  if (!isMissing || !isFindingCode(name) || findConflict(command) !== undefined) throw error;
  printExplanation(name, command.opts<OutputFlags>(), terminal);
}

function findConflict(command: Command): Option | undefined {
  return command.options.find(
    (one) =>
      CONFLICTS.test(one.long ?? '') && command.getOptionValue(one.attributeName()) !== undefined,
  );
}

function printExplanation(typed: string, flags: OutputFlags, terminal: Terminal): void {
  const explanation = explainFindingCode(typed);
  const code = typed.trim().toUpperCase();
  const { width } = toTextOptions(flags, terminal);
  terminal.stdout.write(
    isText(flags)
      ? `${code}\n\n${formatMarkdown(explanation, width)}\n`
      : formatJson({ schemaVersion: 1, code, explanation }, flags),
  );
}

/** Wraps prose. Code blocks are indented instead, because a line break would make them invalid. */
function formatMarkdown(markdown: string, width: number | undefined): string {
  return markdown
    .split(/^```\w+\n(.*?)\n```$/ms)
    .map((part, index) =>
      index % 2 === 0 ? wrapText(part, 0, width).join('\n') : part.replace(/^(?=.)/gm, '  '),
    )
    .join('');
}
