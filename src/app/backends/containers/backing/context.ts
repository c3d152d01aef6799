import type {
  BackingHost,
  SecretResolver,
  StateIdentity,
} from '../../../../runtime/containers/index.ts';
import type { World } from '../../../../world/index.ts';
import type { ConnectOptions } from '../../backend.ts';

/** The dependencies of a backing service, for one command. */
export interface BackingContext
  extends Pick<ConnectOptions, 'worlds' | 'progress' | 'save' | 'isEphemeral'> {
  /** The Docker world, which changes while the command runs. */
  readonly world: World;
  readonly home: StateIdentity;
  readonly host: BackingHost;
  readonly values: SecretResolver;
}
