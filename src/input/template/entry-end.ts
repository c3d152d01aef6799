/** A tag or an anchor before a value. */
const PREFIX = /(?:[!&][^\s,[\]{}]*\s+)*/y;
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'(?!')/y;
const PLAIN_IN_BLOCK = /[^\s"'#|>](?:[^\s:]|:(?=\S)|\s+(?=[^\s#:]|:\S))*/y;
const PLAIN_IN_FLOW = /[^\s"'#,\]}](?:[^\s:,[\]{}]|:(?=[^\s,[\]{}])|\s+(?=[^\s#:,[\]{}]))*/y;
const COLON = /\s*:\s*/y;
const SEPARATORS = /[\s,:]*/y;

/**
 * Measures the member or list item that starts a piece of one YAML or JSON line. The result covers
 * the key and the value, or only the key if the value does not end within the piece.
 *
 * @param isInFlow - whether the entry is inside brackets or braces, as everything in JSON is
 */
export function measureEntry(piece: string, isInFlow: boolean): number {
  const first = skipValue(piece, 0, isInFlow);
  if (first === undefined) return piece.trimEnd().length;
  const value = skip(COLON, piece, first);
  return (value === undefined ? undefined : skipValue(piece, value, isInFlow)) ?? first;
}

/** Returns undefined if the value is absent, or continues after the piece. */
function skipValue(piece: string, from: number, isInFlow: boolean): number | undefined {
  const start = skip(PREFIX, piece, from) ?? from;
  if (piece[start] === '!' || piece[start] === '&') return undefined;
  if (piece[start] !== '[' && piece[start] !== '{') {
    const plain = isInFlow ? PLAIN_IN_FLOW : PLAIN_IN_BLOCK;
    return skip(QUOTED, piece, start) ?? skip(plain, piece, start);
  }
  let at: number | undefined = start + 1;
  while (at !== undefined) {
    at = skip(SEPARATORS, piece, at) ?? at;
    if (piece[at] === ']' || piece[at] === '}') return at + 1;
    at = skipValue(piece, at, true);
  }
  return undefined;
}

function skip(pattern: RegExp, piece: string, at: number): number | undefined {
  pattern.lastIndex = at;
  return pattern.test(piece) ? pattern.lastIndex : undefined;
}
