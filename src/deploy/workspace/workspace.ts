import {
  type Clock,
  type EpochMs,
  enableRegExpFallback,
  systemClock,
  virtualClock,
} from '../../base/common/index.ts';
import type { AccountOptions, AccountReader } from '../../base/sdk/index.ts';
import { createMemoryStore, openFileStore, type Store } from '../../base/store/index.ts';
import type { Backend } from '../../runtime/backends/backend.ts';
import { BACKENDS } from '../../runtime/backends/backends.ts';
import { maskSavedOutput } from '../../runtime/backends/containers/saved-output.ts';
import { simulationBackend } from '../../runtime/backends/simulation/backend.ts';
import type { World } from '../../runtime/world/index.ts';
import { type CommonOptions, DEFAULTS } from '../requests/index.ts';

/** The long-lived dependencies of commands. Workspaces share no state and can run in parallel. */
export interface Workspace {
  readonly store: Store<World>;
  /** Identifies the store in container labels and messages. Empty for a store in memory. */
  readonly stateDir: string;
  readonly clock: WorkspaceClock;
  /** The runtimes that commands may use. */
  readonly backends: readonly Backend[];
  /** Replaces the AWS client of `deploy --from-aws`. */
  readonly openAccountReader?: (options: AccountOptions) => Promise<AccountReader>;
  /** Scales the waits between the attempts of a read from AWS. */
  readonly pollIntervalMs?: number;
}

export interface WorkspaceClock {
  /** Returns the wall-clock time. */
  now(): EpochMs;
  readonly realTime: Clock;
  readonly simulated: Clock;
}

export const DEFAULT_CLOCK: WorkspaceClock = {
  now: () => Date.now() as EpochMs,
  realTime: systemClock,
  simulated: virtualClock,
};

/** Creates a workspace that, by default, keeps its state in memory and only simulates. */
export function createWorkspace(overrides: Partial<Workspace> = {}): Workspace {
  // Saved state can contain user-supplied patterns.
  enableRegExpFallback();
  const store = createMemoryStore<World>();
  return { store, stateDir: '', clock: DEFAULT_CLOCK, backends: [simulationBackend], ...overrides };
}

/** Opens a state directory with every runtime enabled. Creates no files. */
export function openWorkspace({
  stateDir = DEFAULTS.common.stateDir,
}: Pick<CommonOptions, 'stateDir'>): Workspace {
  const files = openFileStore<World>(stateDir);
  const store: Store<World> = {
    ...files,
    commit: (name, world, records, kept) =>
      files.commit(name, maskSavedOutput(world, world), maskSavedOutput(records, world), kept),
  };
  return createWorkspace({ store, stateDir, backends: BACKENDS });
}
