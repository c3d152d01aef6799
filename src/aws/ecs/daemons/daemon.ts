/**
 * A daemon is stored as a service, so that the scheduler runs its tasks and deployments. Its
 * revision has the settings of CreateDaemon, and its desired count follows the instances.
 */
import { extractName, type JsonObject, SECOND_MS } from '../../../base/common/index.ts';
import type { DaemonState, EcsState, ServiceRevision, ServiceState } from '../model.ts';
import { asStringList } from '../requests/request-values.ts';
import { findPrimaryDeployment } from '../state.ts';

export type Daemon = ServiceState & { readonly daemon: DaemonState };

/** The least time that a deployment or a deletion takes, even without instances. */
export function getTransitionMs({ timing, daemon }: Daemon): number {
  return (timing === 'aws' || daemon.isPolled ? 90 : 5) * SECOND_MS;
}

export function isDaemon(service: ServiceState | undefined): service is Daemon {
  return service?.daemon !== undefined;
}

/** Includes daemons that are being deleted. */
export function listDaemons({ daemons = [], services }: EcsState): readonly Daemon[] {
  return daemons
    .map((arn) => services[arn])
    .filter(isDaemon)
    .filter(({ status }) => status !== 'INACTIVE');
}

/** After a rollback, these are the settings of the restored revision. */
export function getDaemonSettings(daemon: Daemon): JsonObject {
  return findPrimaryDeployment(daemon)?.revision.settings ?? {};
}

export function listProviderNames(settings: ServiceRevision['settings']): readonly string[] {
  return asStringList(settings['capacityProviderArns']).map(extractName);
}
