import { SECOND_MS } from '../../../base/common/index.ts';
import type { BackingContainer } from '../../containers/index.ts';

/** Fails if a socket that matches `$1` is still open after about a second. */
const WAIT_SCRIPT = `for attempt in 1 2 3 4 5 6 7 8 9 10; do
  grep -q "$1" /proc/net/tcp || exit 0
  sleep 0.1
done
exit 1`;

/**
 * Waits until the proxy has no connection to `address`, or for `limitMs`.
 *
 * @param onWait - called once, with the remaining seconds, if a connection stays open
 */
export async function waitForConnections(
  proxy: Pick<BackingContainer, 'run'>,
  address: string,
  limitMs: number,
  onWait: (seconds: number) => void,
): Promise<void> {
  const untilMs = performance.now() + limitMs;
  // The remote address in little-endian order, any port, and the state ESTABLISHED or SYN_SENT.
  const hex = Buffer.from(address.split('.').map(Number)).reverse().toString('hex');
  const socket = ` ${hex.toUpperCase()}:[0-9A-F]* 0[12] `;
  for (let round = 1; performance.now() < untilMs; round += 1) {
    if (round === 2) onWait(Math.ceil((untilMs - performance.now()) / SECOND_MS));
    const { exitCode } = await proxy.run(['sh', '-c', WAIT_SCRIPT, 'sh', socket]);
    if (exitCode !== 1) return;
  }
}
