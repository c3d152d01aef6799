import { assert, asText, type JsonValue } from '../../../base/common/index.ts';
import type { EcsRequestError } from '../requests/request-error.ts';
import { isUnresolved, list } from '../requests/request-values.ts';
import type { QueryExpression } from './expression.ts';
import { parseExpression } from './parse-expression.ts';

/** A mandatory restriction on where a task runs (ECS rule 7.6). */
export type PlacementConstraint = { readonly type: 'distinctInstance' } | MemberOfConstraint;

export interface MemberOfConstraint {
  readonly type: 'memberOf';
  readonly text: string; // source of the expression
  readonly expression: QueryExpression;
}

const CONSTRAINTS_MAX = 10;
const EXPRESSION_LENGTH_MAX = 2000;

/** Parses a validated list, skipping expressions that contain a dynamic reference. */
export function parsePlacementConstraints(
  value: JsonValue | undefined,
): readonly PlacementConstraint[] {
  return list(value).flatMap((constraint): readonly PlacementConstraint[] => {
    if (constraint['type'] === 'distinctInstance') return [{ type: 'distinctInstance' }];
    const source = asText(constraint['expression']) ?? '';
    if (constraint['type'] !== 'memberOf' || isUnresolved(source)) return [];
    const parsed = parseExpression(source);
    assert('expression' in parsed, `The expression must be valid: ${source}`);
    return [{ type: 'memberOf', text: source, expression: parsed.expression }];
  });
}

/**
 * A task definition cannot use `distinctInstance` (ECS rule 7.6). AWS's wording has not been
 * observed.
 */
export function validatePlacementConstraints(
  value: JsonValue | undefined,
  owner: 'service' | 'task definition',
): readonly EcsRequestError[] {
  const path = ['placementConstraints'];
  const constraints = list(value);
  if (constraints.length > CONSTRAINTS_MAX) {
    return [{ message: `Maximum number of constraints is ${CONSTRAINTS_MAX}`, path }];
  }
  return constraints.flatMap(({ type, expression }, index) => {
    const toPath = (field: string) => [...path, index, field];
    if (type === 'memberOf') {
      const message = validateExpression(asText(expression) ?? '');
      return message === undefined ? [] : [{ message, path: toPath('expression') }];
    }
    if (type === 'distinctInstance' && owner === 'service') return [];
    return [
      { message: `constraint.type '${asText(type)}' is not supported.`, path: toPath('type') },
    ];
  });
}

function validateExpression(source: string): string | undefined {
  if (isUnresolved(source)) return undefined;
  if (source.length > EXPRESSION_LENGTH_MAX) {
    return `Placement constraint expression is longer than ${EXPRESSION_LENGTH_MAX} characters.`;
  }
  const parsed = parseExpression(source);
  if ('expression' in parsed) return undefined;
  return `Invalid expression in placement constraint: ${parsed.error}, at character ${parsed.at} of “${source}”.`;
}
