/** Checks an internal invariant. Use `UserError` for invalid input. */
export function assert(condition: boolean, invariant: string): asserts condition {
  if (!condition) throw new Error(`Assertion failed: ${invariant}`);
}

/** Makes a `switch` over a union exhaustive at compile time. */
export function assertNever(value: never): never {
  throw new Error(`Assertion failed: unhandled value ${JSON.stringify(value)}`);
}

/** Returns a value that an internal invariant guarantees to be neither null nor undefined. */
export function assertDefined<T>(value: T | undefined | null, invariant: string): T {
  if (value === undefined || value === null) throw new Error(`Assertion failed: ${invariant}`);
  return value;
}
