import type { SchemaValidator } from '@aws/cloudformation-validate';
import {
  containsPlaceholder,
  type JsonObject,
  parsePointer,
  UserError,
} from '../src/base/common/index.ts';
import { getOwnValue } from '../src/cloudformation/properties/unresolved.ts';
import type { Registry } from '../src/cloudformation/schemas/index.ts';
import { checkRequest } from '../src/deploy/planning/check-request.ts';
import { DEFAULTS } from '../src/deploy/requests/index.ts';
import { openTargets } from '../src/deploy/targets/targets.ts';
import { createWorld } from '../src/runtime/world/index.ts';
import { type Difference, findDifferences } from './compare-differences.ts';
import {
  collectOwnFindings,
  convertAwsDiagnostics,
  type PropertyFinding,
  type Resources,
  toValidatorInput,
} from './compare-findings.ts';

export interface Comparison {
  readonly agreed: number;
  readonly differences: readonly Difference[];
}

/**
 * Compares our property findings with the AWS validator's. Parameters, conditions and mappings are
 * evaluated first, so only property validation is compared. Placeholder values are ignored.
 *
 * @returns undefined if the template is rejected before property validation
 */
export function compareTemplate(
  file: string,
  registry: Registry,
  validator: SchemaValidator,
): Comparison | undefined {
  const compiled = compile(file, registry);
  if (compiled === undefined) return undefined;
  const { resources, invented = [] } = compiled;
  const isComparable = ({ logicalId, path, kind }: PropertyFinding) =>
    KEY_FINDINGS.has(kind) ||
    !hasPlaceholder(resources[logicalId]?.properties ?? {}, path, invented);
  const own = collectOwnFindings(registry, resources, invented).filter(isComparable);
  const diagnostics = validator.validate(toValidatorInput(resources));
  const theirs = convertAwsDiagnostics(diagnostics, resources).filter(isComparable);
  const found = findDifferences(own, theirs);
  const oursOnly = found.filter(({ side }) => side === 'ours').length;
  return { agreed: own.length - oursOnly, differences: found };
}

/** Findings that do not depend on a value. */
const KEY_FINDINGS = new Set<PropertyFinding['kind']>(['unknown-key', 'missing-key', 'members']);

function hasPlaceholder(
  properties: JsonObject,
  path: string,
  invented: readonly string[],
): boolean {
  return containsPlaceholder(getOwnValue(parsePointer(properties, path), properties), invented);
}

function compile(
  file: string,
  registry: Registry,
): { readonly resources: Resources; readonly invented?: readonly string[] } | undefined {
  try {
    const request = { ...DEFAULTS.validate, target: file, invent: true };
    const [target] = openTargets(request, undefined).stacks;
    return target && checkRequest(createWorld(), registry, target, request).compiled.model;
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}
