type DefinedFields<T> = { [Key in keyof T]?: Exclude<T[Key], undefined> };

export function omitUndefined<T extends object>(fields: T): DefinedFields<T> {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as DefinedFields<T>; // `filter` does not narrow the type
}
