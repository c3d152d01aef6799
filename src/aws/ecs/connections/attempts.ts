import type { BlockedConnection, ContainerView } from '../../../base/events/index.ts';

const FAILURE =
  /refused|ECONNRESET|ETIMEDOUT|timed? ?out|reset by peer|connection reset|(can|could)(n't| ?not) connect|(failed|unable) to connect|can't reach|closed the connection/i;
const LOOPBACK = /localhost|127\.0\.0\.1|::1\b/;
const ANY_PORT = /[a-z][\w-]*\.[a-z]+:\d{2,5}\b|(\d+\.){3}\d+:\d|\bport \d/i;

/**
 * Omits the connections to stored addresses that no container has tried, according to its output.
 * A role can often read more addresses than its application uses.
 */
export function omitUnattempted(
  blocked: readonly BlockedConnection[],
  containers: readonly Pick<ContainerView, 'name' | 'logTail' | 'healthOutput'>[],
  hasOtherEndpoints: boolean,
): readonly BlockedConnection[] {
  return blocked.filter(({ storedIn, container, host, port }) => {
    if (storedIn === undefined) return true;
    const failures = containers
      .filter(({ name }) => name === container)
      .flatMap(({ logTail, healthOutput }) => [...logTail, healthOutput ?? ''])
      .filter((line) => FAILURE.test(line) && !LOOPBACK.test(line));
    const named = failures.filter((line) => /\.amazonaws\./.test(line));
    if (failures.some((line) => line.includes(host))) return true;
    if (named.length > 0) return false;
    if (failures.some((line) => new RegExp(`(:|port )${port}\\b`).test(line))) return true;
    // Some clients, such as PDO and Connector/J, do not say where they connect to.
    const isAnonymous = failures.length > 0 && !failures.some((line) => ANY_PORT.test(line));
    return isAnonymous && !hasOtherEndpoints;
  });
}
