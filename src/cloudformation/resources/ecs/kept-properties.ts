import { isSpecified } from '../../../aws/ecs/index.ts';
import { getMember, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { ProgressEvent } from '../../schemas/index.ts';
import { toEcsTemplateValue } from './property-names.ts';

/** A service property that stays in effect when an update omits it (ECS rule 2.34). */
export interface KeptProperty {
  readonly path: readonly string[];
  /** The value that removes or disables it, in YAML. Absent if no value always does. */
  readonly reset?: string;
  /** The member that enables it. Without one, the property is a list. */
  readonly flag?: string;
}

export const KEPT_PROPERTIES: readonly KeptProperty[] = [
  { path: ['LoadBalancers'], reset: '[]' },
  { path: ['ServiceRegistries'], reset: '[]' },
  { path: ['PlacementStrategies'], reset: '[]' },
  { path: ['PlacementConstraints'], reset: '[]' },
  { path: ['VolumeConfigurations'], reset: '[]' },
  { path: ['CapacityProviderStrategy'] },
  { path: ['ServiceConnectConfiguration'], reset: '{Enabled: false}', flag: 'Enabled' },
  {
    path: ['DeploymentConfiguration', 'DeploymentCircuitBreaker'],
    reset: '{Enable: false, Rollback: false}',
    flag: 'Enable',
  },
  {
    path: ['DeploymentConfiguration', 'Alarms'],
    reset: '{AlarmNames: [], Enable: false, Rollback: false}',
    flag: 'Enable',
  },
];

export function isInEffect({ flag }: KeptProperty, value: JsonValue | undefined): boolean {
  return flag === undefined ? isSpecified(value) : String(getMember(value, flag)) === 'true';
}

export function formatResetHint({ path, reset }: KeptProperty): string {
  const instruction =
    reset === undefined
      ? 'Name the capacity providers to use. An empty list works only for a service that was created with a launch type.'
      : `To remove it, set ${path.join('.')} to ${reset}.`;
  return `An update keeps the current value of a property that the template omits. ${instruction}`;
}

/**
 * If ECS rejects an update because of a property that the template omits, advice to correct or
 * remove that property does not apply. Replaces it with how to reset the property.
 *
 * @param service - The service as DescribeServices reports it.
 */
export function explainKeptProperty(
  event: ProgressEvent,
  desired: JsonObject,
  service: JsonObject,
): ProgressEvent {
  if (event.status !== 'FAILED' || event.detail === undefined) return event;
  const { kind, path = [] } = event.detail;
  const name = kind === 'target-group-not-attached' ? 'LoadBalancers' : String(path[0]);
  const kept = KEPT_PROPERTIES.find((property) => property.path.join() === name);
  const current = getMember(toEcsTemplateValue(service), name);
  if (kept?.reset === undefined || name in desired || !isInEffect(kept, current)) return event;
  const detail = { kind: 'property-kept', path: kept.path, hint: formatResetHint(kept) };
  return { ...event, detail };
}
