import { BackingError } from '../../containers/index.ts';
import type { EmulatorState } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import type { EmulatorAddress } from './client.ts';
import { saveMoto, startMoto } from './moto.ts';
import { hasStoreActions } from './persistence.ts';
import type { ReconcileContext } from './reconcile.ts';
import { fillStores, needsExport, releaseStores } from './store-transfers.ts';
import { hasStoreVolumes, isCurrent, listStores } from './store-volumes.ts';

export interface EmulatorConnection extends Pick<ReconcileContext, 'stores'> {
  readonly started: EmulatorAddress;
}

/**
 * Returns a function that starts moto, and connects its buckets and tables to their volumes. A
 * server of version 0.9.0 is replaced only if one of them needs that, because it loses its messages.
 */
export function createMotoConnector(
  context: BackingContext,
  key: string,
  state: EmulatorState,
): (isEnding: boolean) => Promise<EmulatorConnection> {
  const settled = new Set<string>();
  return async (isEnding) => {
    let started = await startMoto(context, key, state);
    if (!hasStoreVolumes(context, state)) return { started };
    if (!(await hasStoreActions(started.local, context.host.closing))) {
      const waiting = listStores(context, state).filter(
        (one) => needsExport(one, isEnding) || (!isCurrent(one) && one.resource !== undefined),
      );
      if (waiting.length === 0) return { started };
      try {
        await saveMoto(context, key);
      } catch (error) {
        if (!(error instanceof BackingError)) throw error;
        const reason = `the mock did not save its data: ${error.message}`;
        const failures = waiting.map(({ entry }) => ({ resource: entry, reason }));
        return { started, stores: { release: async () => failures, fill: async () => [] } };
      }
      started = await startMoto(context, key, state);
    }
    const holder = { context, state, key, origin: started.local, settled };
    return {
      started,
      stores: { release: () => releaseStores(holder, isEnding), fill: () => fillStores(holder) },
    };
  };
}
