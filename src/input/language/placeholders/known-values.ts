// Gives an unknown the placeholder that it already has in another revision or stack.

import { getOwnMember, MASK } from '../../../base/common/index.ts';
import type { CompileInputs, PlaceholderTable } from '../compile-types.ts';
import type { StackModel } from '../model.ts';
import type { Demands } from './demands.ts';

const KINDS: readonly string[] = ['parameter', 'export', 'output', 'ssm'];

/** Lists the placeholders of a stack, except those that are masked. */
export function readPlaceholderTable({
  origins,
  inventedAttributes = {},
}: StackModel): PlaceholderTable {
  return Object.fromEntries([
    ...Object.values(origins?.inputs ?? {}).flatMap(({ kind, input, name, value = MASK }) => {
      const isGenerated = kind === 'invented' || (kind === 'assumed' && input === 'ssm');
      return isGenerated && KINDS.includes(input) && value !== MASK
        ? [[`${input} ${name}`, value]]
        : [];
    }),
    ...Object.entries(inventedAttributes).map(([name, value]) => [`attribute ${name}`, value]),
  ]);
}

/**
 * Returns the known placeholder if the uses accept it, or else the generated one.
 *
 * @param key - The key in a `PlaceholderTable`
 */
export function reuseValue(
  key: string,
  generated: string,
  demands: Demands,
  { earlier = {}, substitutions, onUnknown }: CompileInputs,
): string {
  const accepts = (value: string): boolean =>
    value === generated || canReplace(value, generated, demands);
  const known = [earlier, substitutions?.values ?? {}].flatMap(
    (table) => getOwnMember(table, key)?.toString() ?? [],
  );
  const value =
    getOwnMember(substitutions?.equated ?? {}, key)?.toString() ?? known.find(accepts) ?? generated;
  onUnknown?.({ key, value, accepts, fit: demands.fit });
  return value;
}

function canReplace(value: string, generated: string, { fitting, usages, fit }: Demands): boolean {
  const format = getValueFormat(generated);
  // A name, a number or a key can have to equal a literal of the template.
  const listed = /^(number)?$/.test(format)
    ? [...fitting.required, ...usages.flatMap(({ keys }) => keys)]
    : [];
  return (
    (format === '' || format === getValueFormat(value)) &&
    value.split(',').length >= generated.split(',').length &&
    (listed.length === 0 || listed.includes(value)) &&
    fit(value) === value
  );
}

/** Distinguishes the formats that a schema often does not, such as IDs and ARNs. A plain name has none. */
export function getValueFormat(value: string): string {
  if (/^\d+$/.test(value)) return 'number';
  const prefix = /^(arn:[^:]*:[^:]*|[a-z]+-(?=0[\da-f]{16}))/.exec(value)?.[0];
  return prefix ?? [...new Set(value.match(/[^\w,-]/g))].join('');
}
