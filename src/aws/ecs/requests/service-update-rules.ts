import {
  asNumber,
  asText,
  type DetailedFailure,
  type JsonObject,
  jsonEquals,
} from '../../../base/common/index.ts';
import { ecsFailures } from '../failures.ts';
import { validateLinearSettings } from './deployment-strategy-rules.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { isSpecified } from './request-values.ts';
import { REVISION_FIELDS } from './service-request.ts';
import { runsOnFargate } from './service-rules-capacity.ts';
import { getControllerType } from './service-rules-controllers.ts';
import { findPlacementSettings } from './service-rules-placement.ts';
import { toStrategyJson } from './strategy-items.ts';

const STRATEGY = 'capacityProviderStrategy';

/** UpdateService cannot change these with CODE_DEPLOY or EXTERNAL (ECS rules 2.31, 2.32). */
const TASK_SET_FIELDS = ['taskDefinition', ...REVISION_FIELDS, STRATEGY];

/** Validates an update against the current service (ECS rules 1.56 to 1.60, 2.31, 2.32). */
export function validateServiceUpdate(
  current: JsonObject,
  requested: JsonObject,
): readonly EcsRequestError[] {
  const { deploymentController } = requested;
  const changesController =
    isSpecified(deploymentController) &&
    getControllerType(requested) !== getControllerType(current);
  return [
    ...(changesController ? validateNewController : validateForController)(current, requested),
    ...validateStrategyUpdate(current, requested),
    ...validateMoveToFargate(current, requested),
    ...validateLinearSettings(requested),
  ];
}

/** UpdateService words this differently from CreateService (ECS rule 1.91). */
export function validateUpdatedCount({ desiredCount }: JsonObject): readonly EcsRequestError[] {
  const isNegative = (asNumber(desiredCount) ?? 0) < 0;
  return errorIf(isNegative, 'Task count can not be lesser than 0', ['desiredCount']);
}

/**
 * CODE_DEPLOY refuses a new task definition in the update that selects it (ECS rule 1.56). It is
 * not known to refuse other changes there.
 */
function validateNewController(
  current: JsonObject,
  requested: JsonObject,
): readonly EcsRequestError[] {
  const field = 'taskDefinition';
  const isRefused =
    getControllerType(requested) === 'CODE_DEPLOY' && isChanged(field, current, requested);
  return errorIf(isRefused, createCodeDeployFailure(field), [field]);
}

/** Placement settings block a move to a Fargate capacity provider (ECS rule 2.35). */
function validateMoveToFargate(
  current: JsonObject,
  requested: JsonObject,
): readonly EcsRequestError[] {
  const merged = { ...current, ...requested };
  return runsOnFargate(merged) && !runsOnFargate(current) ? findPlacementSettings(merged) : [];
}

function validateForController(
  current: JsonObject,
  requested: JsonObject,
): readonly EcsRequestError[] {
  switch (getControllerType(current)) {
    case 'CODE_DEPLOY':
      return validateCodeDeployUpdate(current, requested);
    case 'EXTERNAL':
      return validateExternalUpdate(current, requested);
    default:
      return [];
  }
}

/** See ECS rules 1.56 to 1.58, 2.31. AWS's wording for other fields has not been observed. */
function validateCodeDeployUpdate(
  current: JsonObject,
  requested: JsonObject,
): readonly EcsRequestError[] {
  const cannotForce =
    'Cannot force a new deployment on services with a CODE_DEPLOY deployment controller. Use AWS CodeDeploy to trigger a new deployment.';
  return [
    ...TASK_SET_FIELDS.flatMap((field) =>
      errorIf(isChanged(field, current, requested), createCodeDeployFailure(field), [field]),
    ),
    ...errorIf(requested['forceNewDeployment'] === true, cannotForce, ['forceNewDeployment']),
  ];
}

function createCodeDeployFailure(property: string): DetailedFailure {
  if (property === 'taskDefinition') return ecsFailures.codeDeployTaskDefinitionUpdate.create();
  if (property === 'networkConfiguration') return ecsFailures.codeDeployNetworkUpdate.create();
  return ecsFailures.codeDeployPropertyUpdate.create({ property: formatField(property) });
}

function formatField(field: string): string {
  if (field === 'taskDefinition') return 'task definition';
  if (field === 'loadBalancers') return 'load balancers';
  return field === 'networkConfiguration' ? 'network parameters' : field;
}

/** See ECS rule 2.32. AWS's wording has not been observed. */
function validateExternalUpdate(
  current: JsonObject,
  requested: JsonObject,
): readonly EcsRequestError[] {
  return [...TASK_SET_FIELDS, 'deploymentConfiguration'].flatMap((field) => {
    const message = `Unable to update ${formatField(field)} on services with an EXTERNAL deployment controller.`;
    return errorIf(isChanged(field, current, requested), message, [field]);
  });
}

/** An omitted or identical value is not a change (ECS rule 2.30). */
function isChanged(field: string, current: JsonObject, requested: JsonObject): boolean {
  const [before, value] = [current[field], requested[field]];
  if (value === undefined || value === null) return false;
  if (!isSpecified(value) && !isSpecified(before)) return false;
  if (field === 'platformVersion') return (asText(before) ?? 'LATEST') !== asText(value);
  if (field === 'taskDefinition')
    return !matchesTaskDefinition(asText(before) ?? '', asText(value) ?? '');
  return !jsonEquals(before, value);
}

/** Matches an ARN or `family:revision`. A bare family counts as a change (ECS rule 1.56). */
function matchesTaskDefinition(arn: string, name: string): boolean {
  return name === arn || name === arn.split('/').at(-1);
}

const MUST_FORCE =
  'When switching from launch type to capacity provider strategy on an existing service, or making a change to a capacity provider strategy on a service that is already using one, you must force a new deployment.';
const NO_LAUNCH_TYPE =
  'No launch type to fall back to for empty capacity provider strategy. Your service was not created with a launch type.';

/** A new strategy needs a forced deployment; an empty one, a launch type (ECS rules 1.59, 1.60). */
function validateStrategyUpdate(
  current: JsonObject,
  requested: JsonObject,
): readonly EcsRequestError[] {
  const value = requested[STRATEGY];
  const [before, after] = [toStrategyJson(current[STRATEGY]), toStrategyJson(value)];
  if (!Array.isArray(value) || jsonEquals(before, after)) return [];
  const hint =
    after.length === 0 && !isSpecified(current['launchType'])
      ? 'In an update, an empty list asks ECS to remove the strategy, and the service has no launch type to use instead. Remove CapacityProviderStrategy, or name a capacity provider in it.'
      : undefined;
  if (requested['forceNewDeployment'] !== true) return errorIf(true, MUST_FORCE, [STRATEGY], hint);
  return errorIf(hint !== undefined, NO_LAUNCH_TYPE, [STRATEGY], hint);
}
