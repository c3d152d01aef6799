import type { JsonValue, Path } from './json.ts';

interface Match<Value> {
  readonly value: Value;
  readonly path: Path;
}

/** Finds the outermost matches in document order. Allocates paths only for matches. */
export function findDeep<Value extends JsonValue>(
  root: JsonValue,
  predicate: (value: JsonValue) => value is Value,
  skippedKeys?: ReadonlySet<string>,
): readonly Match<Value>[] {
  const found: Match<Value>[] = [];
  const path: (string | number)[] = [];
  const enter = (value: JsonValue, step: string | number) => {
    path.push(step);
    visit(value);
    path.pop();
  };
  const visit = (value: JsonValue) => {
    if (predicate(value)) found.push({ value, path: [...path] });
    else if (Array.isArray(value)) value.forEach(enter);
    else if (typeof value === 'object' && value !== null) {
      for (const name in value) if (!skippedKeys?.has(name)) enter(value[name] ?? null, name);
    }
  };
  visit(root);
  return found;
}
