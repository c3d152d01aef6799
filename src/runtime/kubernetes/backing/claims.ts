import { setTimeout as sleep } from 'node:timers/promises';
import { BackingError, LABEL } from '../../containers/index.ts';
import { hasStatus } from '../client/errors.ts';
import { toLabelValue } from '../names.ts';
import type { HostContext } from './context.ts';
import { toBackingMetadata } from './pod-spec.ts';

const KIND = 'persistentvolumeclaims';
/** Without a StorageClass, a claim gets an existing volume at once or not at all. */
const BIND_MS = 2_000;

/** The namespace provides no storage for a claim. */
export class NoStorageError extends BackingError {
  constructor(reason: string) {
    super(reason, {
      hint: 'Use a cluster with a default StorageClass, and a namespace whose quota allows claims.',
    });
  }
}

/**
 * Creates a claim, which may be bound only when a pod uses it.
 *
 * @throws NoStorageError
 */
export async function ensureClaim(context: HostContext, key: string): Promise<void> {
  const { cluster, home, closing } = context;
  const claim = await cluster
    .create(KIND, {
      metadata: toBackingMetadata(home, key),
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    })
    .catch((error: unknown) => {
      throw hasStatus(error, 403) ? new NoStorageError(error.message) : error;
    });
  if (claim.spec?.storageClassName || claim.status?.phase === 'Bound') return;
  await sleep(BIND_MS, undefined, { signal: closing });
  if (await removeUnboundClaim(context, key))
    throw new NoStorageError('the cluster has no default StorageClass');
}

/** Returns whether there was such a claim. */
export async function removeUnboundClaim({ cluster }: HostContext, key: string): Promise<boolean> {
  const [claim] = await cluster.list(KIND, `${LABEL.backing}=${toLabelValue(key)}`);
  if (claim === undefined || claim.spec?.volumeName) return false;
  await cluster.remove(KIND, claim);
  return true;
}
