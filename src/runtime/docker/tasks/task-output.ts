// Reads what the containers of a task print.

import type { ContainerTask, SecretResolver } from '../../containers/index.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { readLogTail } from '../client/output.ts';

/** A container of a task, or the one that runs its `preStart`. */
export interface OutputSource {
  readonly daemon: DockerDaemon;
  readonly values: Pick<SecretResolver, 'mask'>;
  readonly dockerName: string;
  readonly task: ContainerTask;
}

export async function readTaskOutput(
  { daemon, values, dockerName }: OutputSource,
  count: number,
): Promise<readonly string[]> {
  const lines = await readLogTail(daemon, dockerName, count);
  return lines.map((line) => values.mask?.(line) ?? line);
}
