// Runs `check --init`, and says what it wrote.

import type { CheckRequest } from '../features/index.ts';
import { pluralize, sanitizeText } from '../output/render/index.ts';
import type { App, CliContext } from './app.ts';
import { EXIT_INTERRUPTED } from './exit-codes.ts';
import type { CheckFlags } from './flags.ts';
import { createNotePrinter, isText } from './print-result.ts';
import { runStacks } from './run-stacks.ts';

type InitResult = Awaited<ReturnType<App['initProject']>>;

const LABELS = { waived: 'Waived', fault: 'Fault', machine: 'Not on this machine' } as const;

export async function runInit(
  request: CheckRequest,
  flags: CheckFlags,
  context: CliContext,
): Promise<void> {
  const { terminal, setExitCode } = context;
  const results: InitResult[] = [];
  if (request.runtime === 'docker')
    await runStacks('.', { ...flags, report: [] }, context, async (app, progress) => {
      results.push(await app.initProject({ ...request, ...progress }));
      return undefined;
    });
  else {
    const note = createNotePrinter(flags, terminal, '');
    const quiet = !flags.verbose && { step: () => undefined };
    results.push(await (await context.loadApp()).initProject({ ...request, note, ...quiet }));
  }
  for (const result of results) {
    if (!result.isWritten && !result.setup) setExitCode(EXIT_INTERRUPTED);
    const lines = describeResult(result).map((line) => `${sanitizeText(line)}\n`);
    (isText(flags) ? terminal.stdout : terminal.stderr).write(lines.join(''));
  }
}

function describeResult({ file, isWritten, setup }: InitResult): readonly string[] {
  if (setup === undefined)
    return isWritten
      ? [`Wrote ${file}. Read its comments, which name what was guessed, and then commit the file.`]
      : ['The command was interrupted, and wrote nothing'];
  const { block, open, services, started, settings } = setup;
  const count = (kind: keyof typeof LABELS): number =>
    open.filter((one) => one.kind === kind).length;
  const counts = [
    `${started} of ${pluralize(services, 'service')} started`,
    pluralize(settings, 'setting'),
    pluralize(count('waived'), 'waiver'),
    pluralize(count('fault'), 'fault'),
    ...(count('machine') > 0 ? [`${pluralize(count('machine'), 'obstacle')} of this machine`] : []),
  ];
  const printsBlock = !isWritten && block !== '';
  return [
    ...(printsBlock ? [`Append this to ${file}:`, '', ...block.split('\n')] : []),
    ...open.map(({ subject, kind, reason }) => `${LABELS[kind]}: ${subject}: ${reason}.`),
    ...(open.length > 0
      ? ['For details, run "overcast-cfn check --all-environments --runtime docker".']
      : []),
    `${isWritten ? `Wrote ${file}` : `Did not change ${file}`}: ${counts.join(', ')}`,
  ];
}
