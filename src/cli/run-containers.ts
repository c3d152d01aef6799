import { renderLogLine } from '../output/render/index.ts';
import type { CliContext } from './app.ts';
import type { ExecFlags, QueryFlags } from './flags.ts';
import { toReadOptions } from './run-query.ts';
import { detectColorLevel } from './terminal.ts';

export async function runExec(
  [target = '', ...command]: readonly string[],
  flags: ExecFlags,
  context: CliContext,
): Promise<void> {
  const { loadApp, terminal, setExitCode } = context;
  const app = await loadApp();
  const { stdin, stdout, stderr } = terminal.getStreams();
  const tty = flags.tty && stdin.isTTY === true && terminal.stdout.isTTY;
  const streams = { stdin, stdout, stderr, tty };
  const { container } = flags;
  setExitCode(
    await app.execCommand({
      ...toReadOptions(flags, context),
      target,
      container,
      command,
      streams,
    }),
  );
}

/** Ctrl-C is the normal way to end the command, so it exits with code 0. */
export async function runFollowLogs(
  [target, container]: readonly string[],
  flags: QueryFlags,
  context: CliContext,
): Promise<void> {
  const { loadApp, terminal } = context;
  const app = await loadApp();
  const color = detectColorLevel(terminal.stdout, terminal.env);
  const controller = new AbortController();
  const removeHandler = terminal.onSignal('SIGINT', () => controller.abort());
  try {
    await app.followLogs({
      ...toReadOptions(flags, context),
      target,
      container,
      tail: flags.tail,
      signal: controller.signal,
      onLine(line) {
        const isText = flags.output === 'text';
        terminal.stdout.write(
          isText ? renderLogLine({ ...line }, color) : `${JSON.stringify(line)}\n`,
        );
        if (terminal.stdout.isClosed) controller.abort();
      },
    });
  } catch (error) {
    controller.abort();
    throw error;
  } finally {
    removeHandler();
  }
}
