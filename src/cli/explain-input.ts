// Decides what the argument of `explain` is: a local stack, evidence or a template.

import { existsSync } from 'node:fs';
import { UserError } from '../base/common/index.ts';
import type { CliContext } from './app.ts';
import type { ExplainFlags } from './flags.ts';
import { runExplain } from './run-stacks.ts';

/** A program can leave standard input open without writing to it. Only `-` waits for longer. */
const PIPE_WAIT_MS = 2_000;
const FORMS =
  'For a deployment on AWS, specify a file with its output, its message in quotes, or - for standard input.';

/** A call that a local stack answers reads no other input. */
export async function explainInput(
  argument: string | undefined,
  flags: ExplainFlags,
  context: CliContext,
): Promise<void> {
  const { terminal } = context;
  const { evidence, template, result, fromAws, service, printScenario } = flags;
  const isPath = argument !== undefined && existsSync(argument);
  if (isPath && evidence && !template)
    return runExplain(undefined, { ...flags, template: argument }, context);
  if (evidence || result || fromAws || service || printScenario)
    return runExplain(argument, flags, context);
  const explain = (file: string, text?: string): Promise<void> =>
    runExplain(undefined, { ...flags, evidence: [file] }, context, text);
  if (argument === '-') return explain('-');
  try {
    await runExplain(argument, flags, context);
    if (argument === undefined && terminal.isPiped?.())
      terminal.stderr.write(
        'note: This is the local stack. To explain standard input, run "explain -"\n',
      );
  } catch (error) {
    if (!(error instanceof UserError) || !lacksSubject(error, argument, flags)) throw error;
    if (isPath && !(await (await context.loadApp()).isProjectPath(argument)))
      return explain(argument);
    if (!isPath && argument !== undefined && /\s/.test(argument.trim()))
      return explain('-', argument);
    if ((argument === undefined || isPath) && (await terminal.hasInput?.(PIPE_WAIT_MS)))
      return explainInput(argument, { ...flags, evidence: ['-'] }, context);
    const hint = isPath
      ? `To use it as the template, add --evidence with the output of the deployment.`
      : FORMS;
    throw new UserError(error.code, error.message, { hint: `${error.hint} ${hint}` });
  }
}

function lacksSubject(
  { code, message }: UserError,
  argument: string | undefined,
  { template }: ExplainFlags,
): boolean {
  return (
    code === 'UnknownStack' ||
    template !== undefined ||
    (argument === undefined && message.startsWith('A stack name is required'))
  );
}
