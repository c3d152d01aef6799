// Shows the logs of all saved stacks during `--watch --in-place`.

import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../base/common/index.ts';
import type { LogLine } from '../../features/index.ts';
import { renderLogLine } from '../../output/render/index.ts';
import type { CliContext } from '../app.ts';
import type { CommonFlags } from '../flags.ts';
import { toCommonOptions } from '../requests.ts';
import { detectColorLevel } from '../terminal.ts';
import { createRepeatFilter } from './repeated-output.ts';

const POLL_MS = 500;
const EARLIER_LINES = 20;

/** Resolves after the signal. It takes no lock, so it goes on during each deployment. */
export async function showMergedLogs(
  flags: CommonFlags,
  { loadApp, terminal }: CliContext,
  signal: AbortSignal,
  getEdit: () => number,
): Promise<void> {
  const app = await loadApp();
  const options = toCommonOptions(flags);
  const color = detectColorLevel(terminal.stderr, terminal.env);
  const followed = new Set<string>();
  /** A stack without containers is tried again only when it has changed. */
  const tried = new Map<string, string>();
  const errors: unknown[] = [];
  // The deployment reports unreadable state and a daemon that does not respond.
  const keepDefect = (error: unknown): void => {
    if (!(error instanceof UserError)) errors.push(error);
  };
  const filter = createRepeatFilter(getEdit);
  const onLine = (line: LogLine): void => {
    const text = flags.verbose ? line.text : filter(line);
    if (text !== undefined) terminal.stderr.write(renderLogLine({ ...line, text }, color));
  };
  let hasOmitted = false;
  const onPassedCheck = (): void => {
    if (!hasOmitted)
      terminal.stderr.write(
        'note: health checks that pass are left out of the logs (--verbose shows them)\n',
      );
    hasOmitted = true;
  };
  const followNewStacks = async (): Promise<void> => {
    for (const stack of app.listStacks(options).items) {
      const [target, version] = [`${stack['StackName']}/`, JSON.stringify(stack)];
      if (stack['ParentId'] || followed.has(target) || tried.get(target) === version) continue;
      followed.add(target);
      tried.set(target, version);
      void app
        .followLogs({
          ...options,
          target,
          signal,
          tail: EARLIER_LINES,
          onLine,
          ...(!flags.verbose && { onPassedCheck }),
        })
        .catch(keepDefect)
        .finally(() => followed.delete(target));
    }
  };
  while (!signal.aborted) {
    await followNewStacks().catch(keepDefect);
    if (errors.length > 0) throw errors[0];
    await sleep(POLL_MS);
  }
}
