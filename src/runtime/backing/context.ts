import type { ContainerEntries, LocalSettings, NoteKind } from '../../base/common/index.ts';
import type { BackingHost, SecretResolver, StateIdentity } from '../containers/index.ts';
import type { World } from '../world/index.ts';

/** The dependencies of a backing service, for one command. */
export interface BackingContext {
  /** The Docker world, which changes while the command runs. */
  readonly world: World;
  /** All worlds of the workspace, which may hold secrets and parameters that tasks read. */
  readonly worlds: readonly World[];
  /** Everything is removed when the command ends, including retained data. */
  readonly isEphemeral?: boolean;
  /** The new version of a service gets all requests once it serves, and not only its share. */
  readonly prefersNewTasks?: boolean;
  /** The command removes or reports the data that policies keep. */
  readonly removesVolumes?: boolean;
  readonly home: StateIdentity;
  readonly host: BackingHost;
  readonly values: SecretResolver;
  /** The settings of the configuration, if the command has read them. */
  readonly known?: {
    readonly containers?: ContainerEntries | undefined;
    readonly local?: LocalSettings | undefined;
  };
  readonly progress: { note?(text: string, kind?: NoteKind): void };
  save(): void;
}
