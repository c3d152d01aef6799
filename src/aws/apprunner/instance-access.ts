/** The role of an instance, and which instances receive requests. */
import type { TaskId } from '../../base/common/index.ts';
import { listKnownStrings, listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import { type AppRunnerService, type AppRunnerState, TYPES } from './model.ts';
import { INSTANCE_ROLE, readPort, readString } from './settings.ts';
import { findInstance } from './workload.ts';

/** Returns undefined if the task is not an instance, or has no role. */
export function findInstanceRole(
  state: AppRunnerState | undefined,
  id: TaskId,
): string | undefined {
  const found = findInstance(state, id);
  return found && readString(found.instance.revision.settings, INSTANCE_ROLE);
}

interface ServiceRouting {
  /** The service's default domain, then those of its VPC ingress connections. */
  readonly hostnames: readonly string[];
  readonly port: number;
  /** Requests go to a new revision only when its deployment has succeeded. */
  readonly instances: readonly TaskId[];
}

export function describeServiceRouting(
  store: ResourceStore,
  { arn, url, active, instances }: AppRunnerService,
): ServiceRouting {
  const ingress = listResourcesOfType(store, TYPES.ingress).flatMap(([, model]) =>
    model['ServiceArn'] === arn ? (model['DomainName'] ?? []) : [],
  );
  return {
    hostnames: [url, ...listKnownStrings(ingress)],
    port: readPort(active.settings),
    instances: instances
      .filter(({ revision, status }) => revision.id === active.id && status === 'healthy')
      .map(({ id }) => id),
  };
}
