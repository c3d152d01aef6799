import { type JsonObject, jsonEquals } from '../../../base/common/index.ts';
import { NAME_CONFLICT } from '../../../base/events/index.ts';
import type { ProgressEvent } from '../../schemas/index.ts';
import { toFailedEvent } from './handlers.ts';

type Failed = Extract<ProgressEvent, { status: 'FAILED' }>;

/** All resource types share the wording of these errors (CloudFormation rule R17). */
export function notFound(type: string, identifier: string): Failed {
  const message = `Resource of type '${type}' with identifier '${identifier}' was not found.`;
  return { status: 'FAILED', errorCode: 'NotFound', message };
}

export function alreadyExists(type: string, identifier: string): Failed {
  return toFailedEvent(NAME_CONFLICT.create({ type, name: identifier }), 'AlreadyExists');
}

/** The update changes a property that requires replacement (CloudFormation rule R7). */
export function notUpdatable(type: string, identifier: string): Failed {
  const message = `Resource of type '${type}' with identifier '${identifier}' is not updatable with parameters provided.`;
  return { status: 'FAILED', errorCode: 'NotUpdatable', message };
}

/** Ignores properties that `desired` omits. */
export function hasPropertyChange(
  properties: readonly string[],
  desired: JsonObject,
  model: JsonObject,
): boolean {
  return properties.some(
    (name) => desired[name] !== undefined && !jsonEquals(desired[name], model[name]),
  );
}
