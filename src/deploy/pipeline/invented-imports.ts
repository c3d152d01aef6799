import { getAtPath, isObject, type JsonValue, toArray } from '../../base/common/index.ts';
import type { GeneratedPlaceholder } from '../../input/language/index.ts';

/**
 * Replaces each computed export name with the names of the invented exports that it can produce.
 * The value of such an import does not depend on the parameters in its name.
 */
export function nameInventedImports(
  value: JsonValue,
  inventions: readonly GeneratedPlaceholder[],
): JsonValue {
  if (Array.isArray(value)) return value.map((item) => nameInventedImports(item, inventions));
  if (!isObject(value)) return value;
  const argument = value['Fn::ImportValue'];
  if (isObject(argument)) {
    const parts = listTextParts(argument);
    const names = inventions.filter(({ kind, name }) => kind === 'export' && matches(name, parts));
    if (names.length > 0)
      return { 'Fn::Join': ['', names.map(({ name }) => ({ 'Fn::ImportValue': name }))] };
  }
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, nameInventedImports(item, inventions)]),
  );
}

const VARIABLE = '\0';

/** Lists the literal texts before, between and after the variables of an expression. */
function listTextParts(expression: JsonValue): readonly string[] {
  const toText = (value: JsonValue): string => {
    if (!isObject(value)) return String(value);
    const [text] = toArray(value['Fn::Sub']);
    if (typeof text === 'string') return text.replace(/\$\{[^{}]*\}/g, VARIABLE);
    const items = getAtPath(value, ['Fn::Join', 1]);
    const delimiter = String(getAtPath(value, ['Fn::Join', 0]));
    return Array.isArray(items) ? items.map(toText).join(delimiter) : VARIABLE;
  };
  return toText(expression).split(VARIABLE);
}

function matches(name: string, parts: readonly string[]): boolean {
  let from = 0;
  for (const part of parts) {
    const index = name.indexOf(part, from);
    if (index === -1) return false;
    from = index + part.length;
  }
  return name.startsWith(parts[0] ?? '') && name.endsWith(parts.at(-1) ?? '');
}
