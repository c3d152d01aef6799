let isEnabled = false;

/**
 * Makes V8 switch to its linear-time engine when a regular expression backtracks excessively, as
 * `(a+)+b` does. This protects user-supplied patterns (`AllowedPattern`, placement constraints,
 * wildcards) and our own patterns on long input. V8 has no fallback for some features, including
 * backreferences and the `i` and `u` flags.
 *
 * That engine needs about 500 bytes for each character that it searches. A pattern that can backtrack
 * must therefore never search a whole file, or a line of unlimited length.
 *
 * The setting is process-wide and only affects expressions that have not run yet. Call this before
 * reading user input, never at import.
 */
export function enableRegExpFallback(): void {
  if (isEnabled) return;
  isEnabled = true;
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  setFlagsFromString('--enable-experimental-regexp-engine-on-excessive-backtracks');
}
