/** Removes the requests of this tool from a container's output, where they would hide everything else. */
import { listAlternativePaths } from './healthy-path.ts';
import type { ContainerTask } from './state.ts';

const REQUEST = /\bGET\b|ELB-HealthChecker/;
const REJECTION = /Not Found|Forbidden|Unauthorized|Bad Request|\b40[0-5]\b/i;
const OTHER_CLIENT = /Mozilla\/|curl\/|Wget/;
const PROBLEM = /error|exception|fatal|panic|denied|refused|failed|invalid/i;
const MATCHED_LENGTH = 1_000;

/** A line that reports a problem with the configured check stays, because it may be the cause. */
export function omitProbeLines(
  lines: readonly string[],
  { checkedPaths = [], hasTriedPaths }: Pick<ContainerTask, 'checkedPaths' | 'hasTriedPaths'>,
): readonly string[] {
  if (checkedPaths.length === 0) return lines;
  const tried = checkedPaths.flatMap(listAlternativePaths).filter((p) => !checkedPaths.includes(p));
  const [checked, guessed] = [toPattern(checkedPaths), toPattern(tried)];
  return lines.filter((whole) => {
    const line = whole.slice(0, MATCHED_LENGTH);
    if (OTHER_CLIENT.test(line)) return true;
    if (checked.test(line)) return !REQUEST.test(line) || PROBLEM.test(line.replace(checked, ''));
    return !(hasTriedPaths && guessed.test(line) && (REQUEST.test(line) || REJECTION.test(line)));
  });
}

/** Matches a whole path, on its own or in a URL. Color codes can surround it. */
function toPattern(paths: readonly string[]): RegExp {
  const literals = paths.map(RegExp.escape);
  return new RegExp(`(?:[\\s"'=]|://[^\\s/]+)(?:${literals.join('|')})(?![\\w/.?%-])`);
}
