import type { AccountReader, ReadInput } from '../../base/sdk/index.ts';

/** GetLogEvents can return empty pages before it reaches the last events of a stream. */
const MAX_LOG_PAGES = 5;

export type LogRequest = ReadInput<'logs', 'GetLogEvents'>;

/** Reads the last events of a log stream. */
export async function readLastEvents(reader: AccountReader, request: LogRequest) {
  const input = { ...request, startFromHead: false };
  for (let page = 1; ; page += 1) {
    const { events = [], nextBackwardToken } = await reader.read('logs', 'GetLogEvents', input);
    const isLast =
      !nextBackwardToken || nextBackwardToken === input.nextToken || page === MAX_LOG_PAGES;
    if (events.length > 0 || isLast) return events;
    input.nextToken = nextBackwardToken;
  }
}
