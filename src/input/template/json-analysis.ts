import {
  decodeString,
  isClosing,
  isOpening,
  JSON_CODE,
  type JsonChildren,
  skipSpace,
  skipString,
} from './json-scan.ts';

/** Information that `JSON.parse` discards. */
interface JsonAnalysis {
  /** Duplicate keys, with the offset of the later occurrence. */
  readonly duplicates: readonly { readonly key: string; readonly offset: number }[];
  /** Numbers that would not round-trip: `1.10`, `1e3`, integers above 2^53. */
  readonly lossyNumbers: readonly { readonly source: string; readonly offset: number }[];
  /** Maximum nesting depth. */
  readonly depth: number;
  /** Members of the outermost objects by object offset, to speed up location lookups. */
  readonly outermost: ReadonlyMap<number, JsonChildren>;
}

/** Covers the template root and its sections. */
const MAX_INDEXED_DEPTH = 2;

/** Scans valid JSON in a single pass. */
export function analyzeJson(text: string): JsonAnalysis {
  const state: ScanState = {
    duplicates: [],
    lossyNumbers: [],
    outermost: new Map(),
    depth: 0,
    open: [],
  };
  for (let at = skipSpace(text, 0); at < text.length; at = skipSpace(text, at)) {
    const code = text.charCodeAt(at);
    if (code === JSON_CODE.quote) {
      at = scanString(text, at, state);
    } else if (code === JSON_CODE.minus || (code >= 0x30 && code <= 0x39)) {
      at = scanNumber(text, at, state);
    } else {
      if (isOpening(code)) enterContainer(code, at, state);
      else if (isClosing(code)) state.open.pop();
      at += 1;
    }
  }
  return state;
}

interface ScanState extends JsonAnalysis {
  readonly duplicates: JsonAnalysis['duplicates'][number][];
  readonly lossyNumbers: JsonAnalysis['lossyNumbers'][number][];
  readonly outermost: Map<number, JsonChildren>;
  depth: number;
  /** Keys seen so far in each enclosing object; undefined for arrays. */
  readonly open: (Map<string, number> | undefined)[];
}

function enterContainer(code: number, at: number, state: ScanState): void {
  const members = code === JSON_CODE.openObject ? new Map<string, number>() : undefined;
  const depth = state.open.push(members);
  state.depth = Math.max(state.depth, depth);
  if (members !== undefined && depth <= MAX_INDEXED_DEPTH) state.outermost.set(at, members);
}

function scanString(text: string, at: number, { open, duplicates }: ScanState): number {
  const end = skipString(text, at);
  const members = open.at(-1);
  const isKey = text.charCodeAt(skipSpace(text, end)) === JSON_CODE.colon;
  if (members === undefined || !isKey) return end;
  const key = decodeString(text, at, end);
  if (members.has(key)) duplicates.push({ key, offset: at });
  members.set(key, at);
  return end;
}

function scanNumber(text: string, at: number, { lossyNumbers }: ScanState): number {
  NUMBER.lastIndex = at;
  const source = NUMBER.exec(text)?.[0] ?? '';
  if (String(Number(source)) !== source) lossyNumbers.push({ source, offset: at });
  return at + source.length;
}

const NUMBER = /[-+.\deE]+/y;

/** Turns numbers into strings to preserve their notation. */
export function quoteNumbers(text: string, numbers: JsonAnalysis['lossyNumbers']): string {
  let quoted = '';
  let from = 0;
  for (const { source, offset } of numbers) {
    quoted += `${text.slice(from, offset)}"${source}"`;
    from = offset + source.length;
  }
  return quoted + text.slice(from);
}
