// Follows scripts from the build context into an image, and finds those with CRLF line endings.

import { posix } from 'node:path';
import type { ContextReader } from './build-context.ts';
import type { CrlfScript } from './profile.ts';
import { UNKNOWN } from './shell.ts';

/** One source of a `COPY` or `ADD` instruction. */
export interface CopiedSource {
  /** Undefined if it comes from another stage. */
  readonly source: string | undefined;
  readonly destination: string;
  /** Whether a build tool ran afterward. */
  readonly mayBeChanged?: true;
}

const CONVERTS = /dos2unix|fromdos|\\r|crlf|\b(sed|tr|awk|perl|mv|cp|ln|find|prettier)\s/i;
const KEEPS_CONTENT = /^(ch(mod|own)|mkdir|rm|set|ap[kt]|apt-get|pip3?|(add)?(user|group)(add)?)$/;
/** Other interpreters can ignore a carriage return after an option. */
const BROKEN_SHEBANG = /^#! *(\S+|\S*\/env +\w[\w.]*|\S*sh +-\w+)\r\n/;
const PATH = ['/usr/local/bin', '/usr/bin', '/bin'];
const SCRIPTS_MAX = 20;

export function mayConvertLineEndings(script: string): boolean {
  return CONVERTS.test(script);
}

/** Returns what is still known about the copies after a `RUN` of known programs. */
export function keepCopies(
  copies: readonly CopiedSource[],
  script: string,
  programs: readonly string[],
): readonly CopiedSource[] {
  if (mayConvertLineEndings(script)) return [];
  return programs.every((one) => KEEPS_CONTENT.test(one))
    ? copies
    : copies.map((one) => ({ ...one, mayBeChanged: true }));
}

/** @param words - What commands may run, relative to the image's working `directory` */
export function findCrlfScripts(
  words: readonly string[],
  directory: string,
  copies: readonly CopiedSource[],
  read: ContextReader,
): readonly CrlfScript[] {
  const names = [...new Set(words)].filter((word) => /^[\w./][\w./-]{0,200}$/.test(word));
  return names.slice(0, SCRIPTS_MAX).flatMap((name) => {
    const folders = name.includes('/') ? [directory] : [...PATH, directory];
    const [file] = folders.flatMap((one) => readCopy(posix.resolve(one, name), copies, read) ?? []);
    if (file === undefined) return [];
    const { text, ...place } = file;
    const breaksExec = BROKEN_SHEBANG.test(text);
    const breaksShell = /\b(then|do)\r\n|\r\n$/.test(text);
    return breaksExec || breaksShell ? { name, ...place, breaksExec, breaksShell } : [];
  });
}

/** Reads the file of the build context that was last copied to a path. */
function readCopy(path: string, copies: readonly CopiedSource[], read: ContextReader) {
  for (const { source: written, destination, mayBeChanged } of copies.toReversed()) {
    if (destination.includes(UNKNOWN)) return undefined;
    const rest = posix.relative(destination, path);
    if (rest.startsWith('..')) continue;
    if (written === undefined || written.includes(UNKNOWN)) return undefined;
    const [start = '', end] = posix.basename(written).split('*');
    const isNamed =
      end === undefined ? rest === start : rest.startsWith(start) && rest.endsWith(end);
    const source = posix.join('/', isNamed ? posix.dirname(written) : written, rest).slice(1);
    // Any other file is probably a large binary or no script.
    const text = /(^|\/)[^./]+$|\.((ba)?sh|py|rb|[cm]?js)$/.test(source) ? read(source) : undefined;
    if (text !== undefined) return { text, path, source, isCertain: !mayBeChanged };
  }
  return undefined;
}
