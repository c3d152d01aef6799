import { isObject, type JsonObject, type JsonValue, UserError } from '../../base/common/index.ts';
import {
  findLateReferences,
  hasPendingToken,
  KNOWN_AFTER_APPLY,
  type LateReference,
  type ReferenceResolver,
  resolve,
} from '../../input/language/index.ts';
import { isUnresolvedValue } from '../properties/index.ts';

/** Resolves resource references before a deployment. */
export interface PlannedReferences {
  readonly late: ReferenceResolver;
  /** Whether the referenced resource exists and will not be replaced. */
  isStable(reference: LateReference): boolean;
}

/** Stringifies scalars and resolves stable references, as AWS does (CloudFormation rule C9). */
export function previewProperties(
  properties: JsonObject,
  references?: PlannedReferences,
): JsonObject {
  return Object.fromEntries(
    Object.entries(properties).map(([name, value]) => [name, previewValue(value, references)]),
  );
}

export function previewValue(
  value: JsonValue,
  references: PlannedReferences | undefined,
): JsonValue {
  if (Array.isArray(value)) return value.map((item) => previewValue(item, references));
  if (typeof value === 'string' && isKnownAfterApply(value)) return KNOWN_AFTER_APPLY;
  if (!isObject(value)) return value === null ? null : String(value);
  if (!isUnresolvedValue(value)) return previewProperties(value, references);
  if (references === undefined || !findLateReferences(value).every(references.isStable)) {
    return KNOWN_AFTER_APPLY;
  }
  const resolved = tryResolve(value, references.late);
  return resolved === undefined ? KNOWN_AFTER_APPLY : previewValue(resolved, undefined);
}

function isKnownAfterApply(text: string): boolean {
  return text.includes(KNOWN_AFTER_APPLY) || hasPendingToken(text);
}

/** An invalid function argument fails the resource during deployment, not the change set. */
function tryResolve(value: JsonValue, late: ReferenceResolver): JsonValue | undefined {
  try {
    return resolve(value, late);
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}
