import { asNumber, isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import { computeTaskBounds } from '../deployments/bounds.ts';
import type { EcsRequestError } from './request-error.ts';
import { getMember, isSpecified, isUnresolved } from './request-values.ts';
import { getDefaultPercents } from './service-request.ts';
import { getControllerType } from './service-rules-controllers.ts';

/** A configuration that the API accepts but that causes problems later. */
export interface EcsRequestWarning extends EcsRequestError {
  readonly about: 'rollout-holds' | 'no-breaker';
  readonly hint: string;
}

/** Warns about rolling deployments that cannot make progress or cannot fail fast. */
export function findServiceWarnings(request: JsonObject): readonly EcsRequestWarning[] {
  const isDaemon = request['schedulingStrategy'] === 'DAEMON';
  if (isDaemon || getControllerType(request) !== 'ECS' || !isRolling(request)) return [];
  return [...checkDeploymentBounds(request), ...checkCircuitBreaker(request)];
}

function isRolling({ deploymentConfiguration: configuration }: JsonObject): boolean {
  if (isSpecified(configuration) && !isObject(configuration)) return false; // unresolved
  return (getMember(configuration, 'strategy') ?? 'ROLLING') === 'ROLLING';
}

/** Detects percentages that block every update (ECS rules 3.1, 3.2, 3.10). */
function checkDeploymentBounds({
  desiredCount,
  deploymentConfiguration: configuration,
}: JsonObject) {
  const defaults = getDefaultPercents(false);
  const maximumPercent = readNumber(
    getMember(configuration, 'maximumPercent'),
    defaults.maximumPercent,
  );
  const minimumHealthyPercent = readNumber(
    getMember(configuration, 'minimumHealthyPercent'),
    defaults.minimumHealthyPercent,
  );
  const desired = readNumber(desiredCount, 1);
  if (maximumPercent === undefined || minimumHealthyPercent === undefined) return [];
  if (desired === undefined || desired < 1) return [];
  const { activeMax, healthyMin } = computeTaskBounds(desired, {
    maximumPercent,
    minimumHealthyPercent,
  });
  if (activeMax > desired || healthyMin < desired) return [];
  const suggestedMaximum = Math.ceil((100 * (desired + 1)) / desired);
  const suggestedMinimum = Math.floor((100 * (desired - 1)) / desired);
  const warning: EcsRequestWarning = {
    about: 'rollout-holds',
    message: `maximumPercent ${maximumPercent} and minimumHealthyPercent ${minimumHealthyPercent} block every update`,
    hint: `With a desired count of ${desired}, ECS can run at most ${activeMax} and must keep ${healthyMin} running, so it cannot replace a task. Set MaximumPercent to ${suggestedMaximum} or more, or MinimumHealthyPercent to ${suggestedMinimum === 0 ? '0' : `${suggestedMinimum} or less`}.`,
    path: ['deploymentConfiguration'],
    fixes: [[{ path: ['deploymentConfiguration', 'maximumPercent'], value: suggestedMaximum }]],
  };
  return [warning];
}

/** Returns undefined if the value is unresolved. */
function readNumber(value: JsonValue | undefined, fallback: number): number | undefined {
  return isSpecified(value) ? asNumber(value) : fallback;
}

/** Without the circuit breaker, a failing deployment runs until CloudFormation times out. */
function checkCircuitBreaker({
  deploymentConfiguration: configuration,
}: JsonObject): readonly EcsRequestWarning[] {
  const breaker = getMember(configuration, 'deploymentCircuitBreaker');
  const enabled = getMember(breaker, 'enable');
  const isUnknown = isObject(enabled) || (typeof breaker === 'string' && isUnresolved(breaker));
  if (enabled === true || isUnknown) return [];
  return [
    {
      about: 'no-breaker',
      message: 'The deployment circuit breaker is not enabled',
      hint: "If tasks cannot start, the deployment hangs until CloudFormation's default timeout (3 h for a rolling service without a bake time). Enable DeploymentCircuitBreaker with Rollback in DeploymentConfiguration.",
      path: ['deploymentConfiguration'],
    },
  ];
}
