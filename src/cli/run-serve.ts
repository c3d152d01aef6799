import { formatExport } from '../base/common/index.ts';
import type { ApiServer, Outcome } from '../features/index.ts';
import type { CliContext } from './app.ts';
import { EXIT_INTERRUPTED } from './exit-codes.ts';
import type { ServeFlags } from './flags.ts';
import { localizeCommands } from './invocation.ts';
import { toCommonOptions, toKubernetesOptions } from './requests.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** A signal is the normal way to end the command, so it exits with code 0. A second one exits at once. */
export async function runServe(
  flags: ServeFlags,
  { loadApp, terminal }: CliContext,
): Promise<void> {
  const app = await loadApp();
  const { port, runtime, speed } = flags;
  const note = (text: string) => terminal.stderr.write(`${localizeCommands(text, terminal)}\n`);
  const server = await app.serve({
    ...toCommonOptions(flags),
    ...toKubernetesOptions(flags),
    port,
    runtime,
    ...(speed !== undefined && { speed }),
    note,
    onOutcome: (outcome) => note(summarizeOutcome(outcome)),
  });
  let isStopping = false;
  const stop = () => {
    if (isStopping) return terminal.exit(EXIT_INTERRUPTED);
    isStopping = true;
    void Promise.allSettled([server.close()]); // `closed` reports an error.
  };
  const removers = SIGNALS.map((signal) => terminal.onSignal(signal, stop));
  const { url, env } = server;
  terminal.stdout.write(
    flags.output === 'text' ? formatGreeting(server) : `${JSON.stringify({ url, env })}\n`,
  );
  try {
    await server.closed;
  } finally {
    for (const remove of removers) remove();
  }
}

function formatGreeting({ url, env }: ApiServer): string {
  const exports = Object.entries(env).map(([name, value]) => `  ${formatExport(name, value)}\n`);
  return `Serving the AWS API at ${url}. Press Ctrl-C to stop.\nTo use it from another shell:\n\n${exports.join('')}\n`;
}

function summarizeOutcome({ result: { stacks, diagnosis, verdict } }: Outcome): string {
  const { stackName, status } = stacks[0] ?? {};
  const line = `Stack ${stackName} is in ${status} (${verdict})`;
  if (verdict === 'stable') return line;
  const cause = diagnosis[0] === undefined ? '' : `: ${diagnosis[0].title}`;
  return `${line}${cause}\n  For details, run: overcast-cfn explain ${stackName}`;
}
