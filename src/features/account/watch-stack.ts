import { setTimeout as sleep } from 'node:timers/promises';
import type { AccountReader, Aws } from '../../base/sdk/index.ts';
import type { AwsExplainRequest } from '../../deploy/requests/index.ts';
import { assessDeployment, type Outlook } from './deployment-outlook.ts';
import { POLL_INTERVAL_MS } from './patient-reader.ts';
import { type StackSnapshot, takeSnapshot } from './stack-snapshot.ts';
import { flattenStacks, requireStack } from './stack-tree.ts';

const MAX_FAILED_POLLS = 3;

/**
 * Yields each snapshot in which the operation has ended or is in trouble.
 *
 * @throws UserError if the stack cannot be read
 */
export async function* watchStack(
  reader: AccountReader,
  first: Aws.Stack,
  { note, pollIntervalMs = POLL_INTERVAL_MS }: AwsExplainRequest,
): AsyncGenerator<{ readonly snapshot: StackSnapshot; readonly outlook: Outlook }> {
  const printed = new Set<string>();
  let failedPolls = 0;
  for (let description = first; ;) {
    const snapshot = await takeSnapshot(reader, description);
    for (const line of describeProgress(snapshot)) {
      if (!printed.has(line)) note?.(line);
      printed.add(line);
    }
    const outlook = assessDeployment(snapshot);
    // A read that is incomplete for a moment must not decide the exit code.
    const isRetried =
      outlook === 'ended' && snapshot.gaps.length > 0 && ++failedPolls < MAX_FAILED_POLLS;
    if (outlook !== 'open' && !isRetried) yield { snapshot, outlook };
    await sleep(pollIntervalMs);
    description = await requireStack(reader, first.StackId ?? '');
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
