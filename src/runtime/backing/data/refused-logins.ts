// Finds the logins that a local database has refused, because an application can hide that error.

import { showsSymptom } from '../../../base/messages/index.ts';
import { type BackingContainer, BackingError, type ContainerTask } from '../../containers/index.ts';
import { createLineWriter, type LineWriter } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';

const LOG_LINES = 100;
/** PostgreSQL also refuses a login for its database, or for the lack of TLS. */
const REFUSAL =
  /FATAL: +(database .* does not exist|no pg_hba|pg_hba.conf rejects)|"msg":"(Failed to authenticate|Authentication failed)"/;
/** What precedes the message: the time, the process and the level. */
const PREFIX = /^.*(FATAL: +|\[(Warning|Note|Server)\] )/;

interface WatchedServer {
  readonly server: BackingContainer;
  /** The refusals that precede the tasks of this command. */
  readonly earlier: readonly string[];
  /** By the service that uses it. */
  readonly writers: Map<string, LineWriter>;
}

export interface LoginWatch {
  /** Call this before the containers of the task start. */
  add(name: string, server: BackingContainer, task: ContainerTask): Promise<void>;
  /** Gives the first refusal of each server to the services that use it. A server ends with its last task. */
  observe(): Promise<void>;
}

export function createLoginWatch({ world, values }: BackingContext): LoginWatch {
  const watched = new Map<string, WatchedServer>();
  return {
    async add(name, server, { spec }) {
      if (spec.owner === null) return;
      const earlier = watched.get(name)?.earlier ?? (await readRefusals(server));
      const writers = watched.get(name)?.writers ?? new Map<string, LineWriter>();
      writers.set(spec.owner, createLineWriter(world, spec, name));
      watched.set(name, { server, earlier, writers });
    },
    async observe() {
      for (const [name, { server, earlier, writers }] of watched) {
        // A client can try again without TLS, which is refused for another reason.
        const line = (await readRefusals(server)).find((one) => !earlier.includes(one));
        if (line === undefined) continue;
        const message = line.startsWith('{') ? 'Authentication failed' : line.replace(PREFIX, '');
        const quote = values.mask?.(message, true) ?? message;
        for (const write of writers.values())
          write({ text: `${name} refused a login: ${quote}`, quote });
      }
    },
  };
}

/** A server that is gone has no log. */
async function readRefusals(server: BackingContainer): Promise<readonly string[]> {
  try {
    const lines = await server.readLog(LOG_LINES);
    return lines.filter((line) => showsSymptom(line, 'rejected-login') || REFUSAL.test(line));
  } catch (error) {
    if (error instanceof BackingError) return [];
    throw error;
  }
}
