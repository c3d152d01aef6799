/**
 * Options that take several values. Each consumes the following arguments while they match its
 * pattern. Tag keys can contain almost anything, so one that starts like a path is treated as a
 * path.
 */
export const VARIADIC_OPTIONS = {
  '--capabilities': /^CAPABILITY_/,
  '--parameter-overrides': /^[A-Za-z0-9]+=/,
  '--base-parameters': /^[A-Za-z0-9]+=/,
  '--tags': /^[^-=./\s][^=]*=/,
  '--image': /^([^-=\s][^=\s]*|[^=\s]*[{<][^=]*)=[^=\s]+$/,
  '--ignore': /^[A-Z][A-Z0-9]*([-_,][A-Z0-9]+)+$/,
  '--dockerfile': /^[^-=\s][^=\s]*=./,
  '--build': /^[^-=\s][^=\s]*=./,
  '--scale': /^\w[\w/-]*=\d+$/,
  '--evidence': /^[^-]/,
  '--nested': /^[^-=\s][^=\s]*=./,
  '--not-deployed': /^[A-Za-z0-9]+(\.[A-Z][A-Za-z0-9]*)*$/,
  '--report': /^(json|junit|sarif|markdown|html|github)(=|$)/,
  '--retain-resources': /^[A-Za-z0-9]+$/,
  '--resources-to-skip': /^([A-Za-z][A-Za-z0-9-]*\.)?[A-Za-z0-9]+$/,
} as const satisfies Record<string, RegExp>;

/**
 * Rewrites `--tags a=1 b=2 stack.yml` to `--tags=a=1 --tags=b=2 stack.yml`, so that the target is
 * not consumed as a value. An invalid first value is left for the option's parser to reject.
 */
export function expandVariadicOptions(argv: readonly string[]): string[] {
  const end = argv.indexOf('--');
  const args = end < 0 ? argv : argv.slice(0, end);
  const expanded: string[] = [];
  for (let index = 0; index < args.length;) {
    const option = args[index] ?? '';
    const pattern = isVariadic(option) ? VARIADIC_OPTIONS[option] : undefined;
    const values = pattern === undefined ? [] : takeMatching(args.slice(index + 1), pattern);
    expanded.push(
      ...(values.length === 0 ? [option] : values.map((value) => `${option}=${value}`)),
    );
    index += 1 + values.length;
  }
  return end < 0 ? expanded : [...expanded, ...argv.slice(end)];
}

function isVariadic(arg: string): arg is keyof typeof VARIADIC_OPTIONS {
  return Object.hasOwn(VARIADIC_OPTIONS, arg);
}

function takeMatching(args: readonly string[], pattern: RegExp): readonly string[] {
  const end = args.findIndex((arg) => !pattern.test(arg));
  return end < 0 ? args : args.slice(0, end);
}
