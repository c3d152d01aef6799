import {
  type JsonObject,
  type JsonValue,
  type LogicalId,
  toPointer,
} from '../src/base/common/index.ts';
import { checkStatic } from '../src/cloudformation/properties/index.ts';
import type { Registry } from '../src/cloudformation/schemas/index.ts';

/** A property error, normalized so that both validators can be compared. */
export interface PropertyFinding {
  readonly logicalId: LogicalId;
  readonly type: string;
  /** JSON pointer within Properties. Points to the parent of missing or conflicting keys. */
  readonly path: string;
  readonly kind: FindingKind;
}

type FindingKind =
  | 'unknown-key'
  | 'missing-key'
  | 'members'
  | 'type'
  | 'enum'
  | 'pattern'
  | 'length'
  | 'range'
  | 'item-count'
  | 'duplicates'
  | 'alternatives';

/** Compiled resources, with late references still unresolved. */
export interface Resources {
  readonly [logicalId: LogicalId]: { readonly type: string; readonly properties: JsonObject };
}

const KIND_BY_KEYWORD: Readonly<Record<string, FindingKind>> = {
  additionalProperties: 'unknown-key',
  required: 'missing-key',
  members: 'members',
  excluded: 'members',
  type: 'type',
  enum: 'enum',
  pattern: 'pattern',
  minLength: 'length',
  maxLength: 'length',
  minimum: 'range',
  maximum: 'range',
  minItems: 'item-count',
  maxItems: 'item-count',
  uniqueItems: 'duplicates',
  anyOf: 'alternatives',
};

export function collectOwnFindings(
  registry: Registry,
  resources: Resources,
  placeholders: readonly string[] = [],
): readonly PropertyFinding[] {
  return Object.entries(resources).flatMap(([logicalId, { type, properties }]) => {
    const facts = registry.facts(type);
    if (facts === undefined) return [];
    return checkStatic(facts, properties, placeholders).violations.map(({ keyword, path }) => {
      const kind = KIND_BY_KEYWORD[keyword];
      if (kind === undefined) throw new Error(`No finding kind is defined for keyword ${keyword}`);
      const owner = keyword === 'excluded' ? path.slice(0, -1) : path;
      return { logicalId, type, path: toPointer(owner), kind };
    });
  });
}

/** Property rules only. The AWS validator's template rules and recommendations are ignored. */
const KIND_BY_AWS_RULE: Readonly<Record<string, FindingKind>> = {
  F3002: 'unknown-key',
  F3003: 'missing-key',
  F3012: 'type',
  F3014: 'members',
  F3017: 'alternatives',
  F3018: 'alternatives',
  F3020: 'members',
  F3021: 'missing-key',
  F3030: 'enum',
  W3030: 'enum',
  F3031: 'pattern',
  F3032: 'item-count',
  F3033: 'length',
  F3034: 'range',
  F3037: 'duplicates',
  F3058: 'members',
};

/** The fields used from a diagnostic of the AWS validator. */
export interface Diagnostic {
  readonly ruleId: string;
  readonly message: string;
  readonly propertyPath?: string;
  readonly entity?: { readonly logicalId?: string };
}

export function convertAwsDiagnostics(
  diagnostics: readonly Diagnostic[],
  resources: Resources,
): readonly PropertyFinding[] {
  return diagnostics.flatMap(({ ruleId, message, propertyPath = '', entity }) => {
    const { logicalId = '' } = entity ?? {};
    const [, ...steps] = propertyPath.split('.');
    const isCombination = message.includes('Required property combinations');
    const kind = isCombination ? 'members' : KIND_BY_AWS_RULE[ruleId];
    const type = resources[logicalId]?.type;
    if (kind === undefined || type === undefined) return [];
    // F3020 is reported for both mutually exclusive keys, so compare their parent.
    const path = toPointer(ruleId === 'F3020' ? steps.slice(0, -1) : steps);
    return [{ logicalId, type, path, kind }];
  });
}

/** Wraps resources in the input format of the AWS validator. */
export function toValidatorInput(resources: Resources): {
  readonly path: string;
  readBytes(): Uint8Array;
} {
  const entries = Object.entries(resources).map(([logicalId, { type, properties }]) => [
    logicalId,
    { Type: type, Properties: properties satisfies JsonValue },
  ]);
  const text = JSON.stringify({ Resources: Object.fromEntries(entries) });
  return { path: 'template.json', readBytes: () => Buffer.from(text) };
}
