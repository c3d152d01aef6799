import type { Environment } from '../../../base/common/index.ts';
import { createFakeArn, toShortSlug } from './ids.ts';
import type { PlaceholderUsage, Selection } from './usage.ts';

/** The fields of an ARN from this index on are the Region, the account and the resource. */
const ARN_REGION_INDEX = 3;

/** Whether each Fn::Split in turn yields the part that is selected from it. */
export function hasSelectedParts(value: string, [first, ...rest]: readonly Selection[]): boolean {
  if (first === undefined) return true;
  const part = value.split(first.delimiter)[first.index];
  return part !== undefined && hasSelectedParts(part, rest);
}

/**
 * Lists values that have every selected part: an ARN if the template takes the value apart like
 * one, and the usual value with more parts.
 */
export function listSelectableValues(
  usual: string,
  { name, property, selections }: PlaceholderUsage,
  seed: string,
  env: Environment,
): readonly string[] {
  const isArn = selections.some(
    ([first]) => first?.delimiter === ':' && first.index >= ARN_REGION_INDEX,
  );
  const bases =
    isArn && !usual.startsWith('arn:') ? [createFakeArn([name, property ?? ''], seed, env)] : [];
  return [...bases, usual].map((base) =>
    selections.reduce((value, steps) => addParts(value, steps, toShortSlug(name)), base),
  );
}

/** Repeats a plain value. A URL or an ARN gets `word` as each further part. */
function addParts(value: string, [first, ...rest]: readonly Selection[], word: string): string {
  if (first === undefined) return value;
  const { delimiter, index } = first;
  const parts = value.split(delimiter);
  const filler = parts.length > 1 ? word : value;
  const length = Math.max(parts.length, Math.min(index + 1, PARTS_MAX));
  return Array.from({ length }, (_, at) =>
    addParts(parts[at] ?? filler, at === index ? rest : [], word),
  ).join(delimiter);
}

const PARTS_MAX = 256;
