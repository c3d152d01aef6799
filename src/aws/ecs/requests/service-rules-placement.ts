import type { JsonObject, JsonValue } from '../../../base/common/index.ts';
import { validatePlacementConstraints, validatePlacementStrategies } from '../placement/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { isSpecified, isUnresolved, list } from './request-values.ts';

/** See ECS rules 1.44, 1.67 to 1.69, 7.6. */
export function validatePlacement(request: JsonObject): readonly EcsRequestError[] {
  const { placementStrategy, placementConstraints } = request;
  const strategies = list(placementStrategy);
  const isKnown = strategies.every((strategy) => Object.values(strategy).every(isResolved));
  return [
    ...(request['launchType'] === 'FARGATE' ? findPlacementSettings(request) : []),
    ...strategies.flatMap(validateRandomField),
    ...list(placementConstraints).flatMap(validateDistinctInstance),
    ...(isKnown ? validatePlacementStrategies(placementStrategy) : []),
    ...validatePlacementConstraints(placementConstraints, 'service'),
  ];
}

function isResolved(value: JsonValue): boolean {
  return typeof value !== 'string' || !isUnresolved(value);
}

/** Returns an error for each placement setting, for a service on Fargate (ECS rule 1.44). */
export function findPlacementSettings(request: JsonObject): readonly EcsRequestError[] {
  const unsupported = (field: string, label: string) =>
    errorIf(
      list(request[field]).length > 0,
      `Placement ${label} are not supported with FARGATE launch type.`,
      [field],
    );
  return [
    ...unsupported('placementStrategy', 'strategies'),
    ...unsupported('placementConstraints', 'constraints'),
  ];
}

/** The `random` strategy takes no field (ECS rule 1.67). */
function validateRandomField(
  { type, field }: JsonObject,
  index: number,
): readonly EcsRequestError[] {
  const isInvalid = type === 'random' && isSpecified(field);
  const path = ['placementStrategy', index, 'field'];
  return errorIf(isInvalid, 'random field should not be specified', path);
}

/** `distinctInstance` takes no expression (ECS rule 1.68). */
function validateDistinctInstance({ type, expression }: JsonObject, index: number) {
  const isInvalid = type === 'distinctInstance' && isSpecified(expression);
  const path = ['placementConstraints', index, 'expression'];
  return errorIf(isInvalid, 'distinctInstance expression should not be specified', path);
}
