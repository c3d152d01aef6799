// Says whether two starts failed in the same way.

import { SIGKILL_EXIT_CODE } from '../../../../aws/task-runtime/index.ts';
import { findErrorLines } from '../../../../base/common/index.ts';
import type { StartFailure } from '../../../../deploy/requests/index.ts';
import { listVaryingFields, omitFields } from './varying-fields.ts';

const ERROR_WORD =
  /error|exception|fatal|panic|fail|cannot|can't|could not|unable|refused|denied|invalid|missing|not found|no such|timed out/i;

/** What differs between two runs of one program, or moves with an unrelated edit. */
const NOISE: readonly RegExp[] = [
  // Times and durations.
  /\b\d{4}[-/]\d\d[-/]\d\d(?!\d)T?|\b\d\d?[/ ][A-Z][a-z]{2}[/ ]\d{4}:?|\b(?:[A-Z][a-z]{2},? )?[A-Z][a-z]{2} +\d\d?,?(?: \d{4})?(?= \d\d?:)/g,
  /(?<!\d)\d\d?:\d\d?:\d\d?(?:[.,:_]\d+)*(?: ?[AP]M)?(?:Z|[+-]\d\d:?\d\d)?|\b\d{8}[T_-]\d{6}(?:\.\d+)?Z?/gi,
  /(?<=\b(?:time|timestamp|ts|date|elapsed|duration)"?[=:] ?)(?:"[^"]*"|\d\S*)|\b(?:\d+[hm]){1,2}\d+(?:\.\d+)?s\b/gi,
  /\b\d+(?:\.\d+)? ?(?:[nµum]?s|secs?|(?:milli)?seconds?)\b|\b\d{10,}(?:\.\d+)?\b/g,
  // Addresses. A port that the system chose goes with its address.
  /\b\d{1,3}(?:[.-]\d{1,3}){3}\b(?::[3-6]\d{4}\b)?|\b0x[\da-f]+\b/gi,
  // IDs.
  /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|\b(?=[a-f]*\d)[\da-f]{8,}\b|\b(?=[A-Z]*\d)[A-Z\d]{12,}\b/g,
  /(?<=\b(?:pid|process|thread|goroutine|worker)\W{1,3})\d+|\b\d+#\d+|(?<=\[)\d{1,2}(?=\])/gi,
  // Line numbers.
  /(?<=\bline )\d+|(?<=\.[a-z]{1,5}:) ?\d+(?::\d+)?|(?<=^\S*sh: )\d+(?=:)|^#\d+(?: \d+\.\d+)?/gi,
];

/** The numbers that open a line are a time or a counter, unless they are one short code. */
const LINE_PREFIX = /^(?!\W*\d{3,4}\W+[a-z]{2})(?:[^a-z]|(?<![a-z])[TZhms](?![a-z])|\b[AP]M\b)+/i;
/** Stack frames change with any refactoring. */
const FRAME =
  /^\s+(at |File "|from \S+:\d|\.\.\. |\S+\.(go|s):\d|\d+: +\S)|^[\s^~]+$|^#\d+ \S+\(\d+\): |^- \/|^[\w./-]+(\(\*?\w+\))?[\w.[\]]*\(.*0x.*\)$/;
const INDENTED = /^\s/;

/**
 * The container and the kind are equal, and the base printed every error of the change, apart from
 * times, addresses, IDs, line numbers and whatever differs between two tasks of one version.
 */
export function isSameFailure(change: StartFailure, base: StartFailure): boolean {
  if (identifyFailure(change) !== identifyFailure(base)) return false;
  if (change.kind === 'retry') return true;
  const varying = new Set([change, base].flatMap(listVaryingFields));
  const [own = [], old = []] = [change, base].map((one) =>
    listMessages(one).map((line) => omitFields(line, varying)),
  );
  const isIn = (lines: readonly string[]) => (line: string) =>
    lines.map(omitNoise).includes(omitNoise(line));
  // A container that is killed has no last words.
  const hasExited = change.kind === 'exit' && change.exitCode !== SIGKILL_EXIT_CODE;
  return (
    listErrors(own).every(isIn(old)) &&
    findErrorLines(old)
      .flatMap((index) => old[index] ?? [])
      .every(isIn(own)) &&
    (!hasExited || endAlike(own, old))
  );
}

function identifyFailure({ container, kind, exitCode, reason }: StartFailure): string {
  return JSON.stringify([container, kind, exitCode, omitNoise(reason)]);
}

/** A validator lists its details below its error, often without a word that marks them. */
function listErrors(lines: readonly string[]): readonly string[] {
  const final = findErrorLines(lines);
  let isInError = false;
  return lines.filter((line, index) => {
    const isDetail = /^[\s*-]/.test(line) || INDENTED.test(lines[index + 1] ?? '');
    isInError = ERROR_WORD.test(line) || final.includes(index) || (isInError && isDetail);
    return isInError || lines.slice(index).every((one) => INDENTED.test(one));
  });
}

/**
 * The last words of a container that exits are its error, whatever they are. Ordinary output can
 * still follow an error, because Docker does not keep the order between the two streams.
 */
function endAlike(...outputs: readonly (readonly string[])[]): boolean {
  const [a = '', b = ''] = outputs.map((lines) =>
    omitNoise(lines.findLast((line) => !INDENTED.test(line)) ?? lines.at(-1) ?? ''),
  );
  return a === b || ERROR_WORD.test(a) !== ERROR_WORD.test(b);
}

/** Python quotes source lines below a frame, and Node.js above a caret. */
function listMessages({ output }: StartFailure): readonly string[] {
  // The output can begin in the middle of a traceback.
  let isInFrame = output.some((line) => /^\s+File "/.test(line));
  return output.filter((line, index) => {
    isInFrame = /^\s+File "/.test(line) || (isInFrame && /^ {4}/.test(line));
    const isSource = isInFrame || /^\s*\^+\s*$/.test(output[index + 1] ?? '');
    return line.trim() !== '' && !isSource && !FRAME.test(line);
  });
}

function omitNoise(text: string): string {
  return NOISE.reduce((rest, noise) => rest.replace(noise, '#'), text)
    .replace(LINE_PREFIX, '')
    .replace(/\s+/g, ' ');
}
