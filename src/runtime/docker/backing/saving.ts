// Ends a backing container that writes its data to its volume when it is asked to stop.

import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND_MS } from '../../../base/common/index.ts';
import { BackingError, LABEL } from '../../containers/index.ts';
import { inspectContainer, killContainer } from '../client/containers.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { readLogTail } from '../client/output.ts';

const POLL_MS = 100;
/** Process 1 ignores a signal until it has installed its handler, so the signal is repeated. */
const POLLS_PER_SIGNAL = 10;
const LOG_LINES = 200;
const FAILURE = /^\S+ The data was not saved: (.*)/;

/**
 * Resolves when the container has exited. Unlike `docker stop`, this never kills it.
 *
 * @returns false if it runs, and is of a kind that cannot save
 * @throws BackingError if it fails to save
 */
export async function saveContainerData(daemon: DockerDaemon, name: string): Promise<boolean> {
  const { isRunning, labels } = (await inspectContainer(daemon, name)) ?? {};
  if (!isRunning) return true;
  const seconds = labels?.[LABEL.saveSeconds];
  if (seconds === undefined) return false;
  const untilMs = performance.now() + Number(seconds) * SECOND_MS;
  const readLog = (): Promise<readonly string[]> => readLogTail(daemon, name, LOG_LINES, true);
  const earlier = new Set(await readLog());
  for (let poll = 0; performance.now() < untilMs; poll += 1) {
    if (poll % POLLS_PER_SIGNAL === 0)
      await killContainer(daemon, name, new AbortController().signal, 'SIGTERM');
    await sleep(POLL_MS);
    const inspected = await inspectContainer(daemon, name);
    if (inspected?.outOfMemory && !inspected.isRunning)
      throw new BackingError('it ran out of memory');
    if (!inspected?.isRunning) return true;
    for (const line of await readLog()) {
      const reason = earlier.has(line) ? undefined : FAILURE.exec(line)?.[1];
      if (reason !== undefined) throw new BackingError(reason);
    }
  }
  throw new BackingError(`it did not finish within ${seconds} s`);
}
