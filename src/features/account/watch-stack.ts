import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND_MS, UserError } from '../../base/common/index.ts';
import { type AccountReader, type Aws, ReadError } from '../../base/sdk/index.ts';
import type { AwsExplainRequest } from '../../deploy/requests/index.ts';
import { assessDeployment, type Outlook } from './deployment-outlook.ts';
import { type StackSnapshot, takeSnapshot } from './stack-snapshot.ts';
import { flattenStacks, requireStack } from './stack-tree.ts';

const POLL_INTERVAL_MS = 10 * SECOND_MS;
const MAX_FAILED_POLLS = 3;

/**
 * Yields each snapshot in which the operation has ended or is in trouble.
 *
 * @throws UserError if the stack cannot be read several times in a row
 */
export async function* watchStack(
  reader: AccountReader,
  first: Aws.Stack,
  { note, pollIntervalMs = POLL_INTERVAL_MS }: AwsExplainRequest,
): AsyncGenerator<{ readonly snapshot: StackSnapshot; readonly outlook: Outlook }> {
  const printed = new Set<string>();
  let failedPolls = 0;
  for (let description = first; ; ) {
    const snapshot = await takeSnapshot(reader, description);
    for (const line of describeProgress(snapshot)) {
      if (!printed.has(line)) note?.(line);
      printed.add(line);
    }
    const outlook = assessDeployment(snapshot);
    // A throttled read must not decide the exit code.
    const isRetried =
      outlook === 'ended' && snapshot.gaps.length > 0 && ++failedPolls < MAX_FAILED_POLLS;
    if (outlook !== 'open' && !isRetried) yield { snapshot, outlook };
    description = await pollStack(reader, first.StackId ?? '', pollIntervalMs);
  }
}

async function pollStack(
  reader: AccountReader,
  id: string,
  intervalMs: number,
): Promise<Aws.Stack> {
  for (let attempt = 1; ; attempt += 1) {
    await sleep(intervalMs);
    try {
      return await requireStack(reader, id);
    } catch (error) {
      const cause = error instanceof UserError ? error.cause : undefined;
      const isTransient =
        cause instanceof ReadError && (cause.kind === 'throttled' || cause.kind === 'unreachable');
      if (!isTransient || attempt === MAX_FAILED_POLLS) throw error;
    }
  }
}

function describeProgress({ root, services, gaps }: StackSnapshot): readonly string[] {
  const format = (...cells: (string | undefined)[]) => cells.join('  ').trimEnd();
  const events = [
    ...flattenStacks(root)
      .flatMap((stack) => stack.events.toReversed())
      .map((event) =>
        format(
          event.Timestamp,
          event.LogicalResourceId,
          event.ResourceStatus,
          event.ResourceStatusReason,
        ),
      ),
    ...services
      .flatMap(({ description }) => description?.events ?? [])
      .map((event) => format(event.createdAt, event.message)),
  ];
  const toTime = (line: string) => line.split(' ', 1)[0] ?? '';
  return [...events.sort((a, b) => toTime(a).localeCompare(toTime(b))), ...gaps];
}
