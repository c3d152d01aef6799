import { getAtPath, type JsonObject } from './json.ts';
import { HOUR_MS } from './time.ts';

const ROLLING_TIMEOUT_MS = 3 * HOUR_MS;
/** The handler's maximum, which leaves room for bake times and traffic shifting. */
export const EXTENDED_TIMEOUT_MS = 36 * HOUR_MS;

/**
 * How long CloudFormation waits for a service or task set to stabilize
 * (`decisions.md#stabilization-timeout`).
 * @param properties - The resource's properties. Only `AWS::ECS::Service` can extend the timeout.
 */
export function getServiceTimeoutMs(properties: JsonObject): number {
  const read = (...path: string[]) => getAtPath(properties, path);
  if ((read('DeploymentController', 'Type') ?? 'ECS') !== 'ECS') return ROLLING_TIMEOUT_MS;
  const strategy = read('DeploymentConfiguration', 'Strategy') ?? 'ROLLING';
  // ECS describes a service without a bake time as having one of 0 minutes.
  const bakeMinutes = Number(read('DeploymentConfiguration', 'BakeTimeInMinutes') ?? 0);
  return strategy === 'ROLLING' && bakeMinutes === 0 ? ROLLING_TIMEOUT_MS : EXTENDED_TIMEOUT_MS;
}
