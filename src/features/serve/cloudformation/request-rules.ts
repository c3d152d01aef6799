import {
  filterObjects,
  getMember,
  type JsonObject,
  toStrings,
} from '../../../base/common/index.ts';
import { createConstraintError, createValidationError, getString } from './input.ts';

const CAPABILITIES = ['CAPABILITY_AUTO_EXPAND', 'CAPABILITY_NAMED_IAM', 'CAPABILITY_IAM'];
const TAGS_MAX = 50;
const MONITORING_MINUTES_MAX = 180;

/** Checks the members that CreateStack, UpdateStack and CreateChangeSet share. */
export function validateStackRequest(input: JsonObject): void {
  const capabilities = toStrings(input['Capabilities']);
  if (capabilities.some((capability) => !CAPABILITIES.includes(capability))) {
    const rule = `satisfy constraint: [Member must satisfy enum value set: [${CAPABILITIES.join(', ')}]]`;
    throw createConstraintError('Capabilities', `[${capabilities.join(', ')}]`, rule);
  }
  const minutes = Number(getMember(input['RollbackConfiguration'], 'MonitoringTimeInMinutes'));
  if (minutes > MONITORING_MINUTES_MAX) {
    const rule = `have value less than or equal to ${MONITORING_MINUTES_MAX}`;
    throw createConstraintError(
      'RollbackConfiguration.monitoringTimeInMinutes',
      String(minutes),
      rule,
    );
  }
  if (filterObjects(input['Tags']).length > TAGS_MAX) {
    throw createValidationError(`Tags must have length less than or equal to ${TAGS_MAX}`);
  }
  if (capabilities.length > 0 && toStrings(input['ResourceTypes']).length > 0) {
    throw createValidationError(
      'ResourceTypes and Capabilities cannot be specified at the same time.',
    );
  }
  rejectUnsimulated(input);
}

/** Ignoring one of these members could change the outcome. */
function rejectUnsimulated(input: JsonObject): void {
  const used = {
    RollbackTriggers:
      filterObjects(getMember(input['RollbackConfiguration'], 'RollbackTriggers')).length > 0,
    DeploymentMode: getString(input, 'DeploymentMode') !== undefined,
  };
  const [name] = Object.entries(used).find(([, isUsed]) => isUsed) ?? [];
  if (name === undefined) return;
  throw createValidationError(
    `overcast-cfn does not simulate ${name}. Remove it from the request.`,
  );
}

/** An entry of ResourceTypes is a type, or a prefix followed by `*`. */
export function validateResourceTypes(input: JsonObject, types: readonly string[]): void {
  const allowed = toStrings(input['ResourceTypes']);
  const matches = (type: string) => (entry: string) =>
    entry.endsWith('*') ? type.startsWith(entry.slice(0, -1)) : type === entry;
  const denied = types.find((type) => !allowed.some(matches(type)));
  if (allowed.length === 0 || denied === undefined) return;
  throw createValidationError(
    `Resource type ${denied} is not allowed by parameter ResourceTypes [${allowed.join(', ')}]`,
  );
}
