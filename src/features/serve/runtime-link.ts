import type { ControllerConfig } from '../../deploy/execution/controllers.ts';
import type { ConnectOptions, RuntimeConnection } from '../../runtime/backends/backend.ts';
import { requireBackend } from '../../runtime/backends/backends.ts';
import { createInbox, type Inbox } from '../../runtime/loop/inbox.ts';
import { createStepper, type Stepper } from './advance.ts';
import type { LoadedState } from './live-state.ts';

interface LinkOptions extends Pick<ConnectOptions, 'known' | 'progress'> {
  readonly config: ControllerConfig;
  readonly speed: number;
  /** Called when the runtime reports an event. */
  onEvent(): void;
  /** Called when the runtime has changed the world outside a step. */
  onChange(): void;
}

/** A runtime connection for one loaded state. A reload requires a new one. */
export interface RuntimeLink extends Stepper {
  readonly state: LoadedState;
  readonly connection: RuntimeConnection;
  readonly inbox: Inbox;
  /** Closes the connection without the cleanup, which needs the lock and the latest state. */
  abandon(): Promise<void>;
}

/** Requires the lock. */
export async function openLink(state: LoadedState, options: LinkOptions): Promise<RuntimeLink> {
  const { session, tx } = state;
  const { world } = session;
  const { backends, stateDir, store } = tx.workspace;
  const { config, speed, known, progress } = options;
  const inbox = createInbox();
  const { write } = inbox;
  inbox.write = (event) => {
    write(event);
    options.onEvent();
  };
  const connection = await requireBackend(backends, world.kind).open({
    world,
    worlds: tx.worlds,
    stateDir,
    journal: store.journal,
    inbox,
    known,
    progress,
    save: options.onChange,
  });
  return {
    ...createStepper(session, { config, connection, inbox, speed }),
    state,
    connection,
    inbox,
    abandon() {
      const events = [{ type: 'engine-lost', why: 'the connection was abandoned' }] as const;
      for (const controller of connection.controllers) controller.step(events);
      return connection.close();
    },
  };
}
