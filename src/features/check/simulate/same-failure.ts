// Says whether two starts failed in the same way.

import { SIGKILL_EXIT_CODE } from '../../../aws/task-runtime/index.ts';
import type { StartFailure } from '../../../deploy/requests/index.ts';

const ERROR_WORD =
  /error|exception|fatal|panic|fail|cannot|can't|could not|unable|refused|denied|invalid|missing|not found|no such|timed out/i;

/** What differs between two runs of one program, or moves with an unrelated edit. */
const NOISE: readonly RegExp[] = [
  // Times and durations.
  /\b\d{4}[-/]\d\d[-/]\d\d(?!\d)T?|\b\d\d?[/ ][A-Z][a-z]{2}[/ ]\d{4}:?|\b(?:[A-Z][a-z]{2},? )?[A-Z][a-z]{2} +\d\d?,?(?: \d{4})?(?= \d\d?:)/g,
  /(?<!\d)\d\d?:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?/g,
  /\b\d+(?:\.\d+)? ?(?:[nµum]?s|secs?|(?:milli)?seconds?)\b|\b\d{10,}(?:\.\d+)?\b/g,
  // Addresses. A port that the system chose goes with its address.
  /\b\d{1,3}(?:[.-]\d{1,3}){3}\b(?::[3-6]\d{4}\b)?|\b0x[\da-f]+\b/gi,
  // IDs.
  /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|\b(?=[a-f]*\d)[\da-f]{8,}\b|\b(?=[A-Z]*\d)[A-Z\d]{12,}\b/g,
  /(?<=\b(?:pid|process|thread|goroutine|worker)\W{1,3})\d+|\b\d+#\d+|(?<=\[)\d{1,2}(?=\])/gi,
  // Line numbers.
  /(?<=\bline )\d+|(?<=\.[a-z]{1,5}:) ?\d+(?::\d+)?|(?<=^\S*sh: )\d+(?=:)|^#\d+(?: \d+\.\d+)?/gi,
];

/** The container, the kind and the error are equal, apart from times, addresses, IDs and line numbers. */
export function isSameFailure(a: StartFailure, b: StartFailure): boolean {
  // A container that is killed has no last words.
  const hasExited = a.kind === 'exit' && a.exitCode !== SIGKILL_EXIT_CODE;
  return identifyFailure(a) === identifyFailure(b) && (!hasExited || endAlike(a, b));
}

function identifyFailure(failure: StartFailure): string {
  const { container, kind, exitCode, reason } = failure;
  const errors = listMessages(failure).filter((line) => ERROR_WORD.test(line));
  return JSON.stringify([
    container,
    kind,
    exitCode,
    omitNoise(reason),
    [...new Set(errors)].sort(),
  ]);
}

/**
 * The last words of a container that exits are its error, whatever they are. Ordinary output can
 * still follow an error, because Docker does not keep the order between the two streams.
 */
function endAlike(...failures: readonly [StartFailure, StartFailure]): boolean {
  const [a = '', b = ''] = failures.map((one) => listMessages(one).at(-1));
  return a === b || ERROR_WORD.test(a) !== ERROR_WORD.test(b);
}

function listMessages({ output }: StartFailure): readonly string[] {
  const lines = output.filter((line) => line.trim() !== '');
  // The frames of a stack trace are indented, and change with any refactoring.
  const outer = lines.filter((line) => !/^\s/.test(line));
  return (outer.length > 0 ? outer : lines).map(omitNoise);
}

function omitNoise(text: string): string {
  return NOISE.reduce((rest, noise) => rest.replace(noise, '#'), text).replace(/\s+/g, ' ');
}
