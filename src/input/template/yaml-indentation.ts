import { type Document, isCollection, isNode, isScalar, parseDocument, visit } from 'yaml';

type Options = NonNullable<Parameters<typeof parseDocument>[1]>;

/** Spaces added before `offset`, which is in the text that includes all earlier insertions. */
interface Insertion {
  readonly offset: number;
  readonly length: number;
}

/** Each repair parses the document again, so their combined input is limited. */
const MAX_REPARSED_LENGTH = 5_000_000;
const MAX_REPAIRS = 200;

/**
 * Parses YAML in which a quoted string or a `[…]` or `{…}` may continue on lines that are not
 * indented. The specification forbids that, but PyYAML and cfn-lint accept it, and published
 * templates contain it. Node ranges refer to `text`.
 */
export function parseLenientDocument(text: string, options: Options): Document {
  const strict: Document = parseDocument(text, options);
  const insertions: Insertion[] = [];
  let [current, document] = [text, strict];
  for (let left = Math.min(MAX_REPAIRS, MAX_REPARSED_LENGTH / text.length); left > 0; left -= 1) {
    const start = findCutNode(document);
    const indented = start === undefined ? undefined : indentNode(current, start, insertions);
    if (indented === undefined || indented.length > MAX_REPARSED_LENGTH) break;
    [current, document] = [indented, parseDocument(indented, options)];
  }
  // A missing quote or bracket looks the same, and the first error locates it best.
  if (document === strict || document.errors.some(({ code }) => code !== 'NON_STRING_KEY')) {
    return strict;
  }
  const restore = (offset: number): number =>
    insertions.reduceRight(
      (at, { offset: from, length }) => (at > from ? Math.max(from, at - length) : at),
      offset,
    );
  visit(document, (_, node) => {
    if (!isNode(node) || !node.range) return;
    node.range = [restore(node.range[0]), restore(node.range[1]), restore(node.range[2])];
  });
  for (const warning of document.warnings) {
    warning.pos = [restore(warning.pos[0]), restore(warning.pos[1])];
  }
  return document;
}

/** Returns the start of the outermost quoted string or flow collection that ended too early. */
function findCutNode(document: Document): number | undefined {
  const cuts = document.errors.filter(
    ({ code }) => code === 'MISSING_CHAR' || code === 'BAD_INDENT',
  );
  if (cuts.length === 0) return undefined;
  const errorOffset = cuts.reduce((first, { pos }) => Math.min(first, pos[0]), Infinity);
  let start: number | undefined;
  visit(document, (_, node) => {
    const isFlow = isCollection(node) ? node.flow : isScalar(node) && node.type?.includes('QUOTE');
    if (!isFlow || !isNode(node)) return undefined;
    if (node.range && node.range[0] < errorOffset) [start] = node.range;
    return visit.SKIP;
  });
  return start;
}

/** Indents the continuation lines of a node. Returns undefined if that changes nothing. */
function indentNode(text: string, start: number, insertions: Insertion[]): string | undefined {
  const end = findNodeEnd(text, start);
  if (end === undefined) return undefined;
  const firstLine = text.slice(text.lastIndexOf('\n', start) + 1, start);
  const width = firstLine.search(/[^ -]|$/) + 1;
  let added = 0;
  const node = text.slice(start, end).replace(/\n */g, (match, index: number) => {
    const length = width - (match.length - 1);
    if (length <= 0) return match;
    insertions.push({ offset: start + index + 1 + added, length });
    added += length;
    return match + ' '.repeat(length);
  });
  return added === 0 ? undefined : text.slice(0, start) + node + text.slice(end);
}

function findNodeEnd(text: string, start: number): number | undefined {
  // Quoted strings, comments and brackets. A quote inside a word does not start a string.
  const tokens = /(?<!\w)(?:"(?:[^"\\]|\\[\s\S])*"|'(?:[^']|'')*')|(?<=\s)#.*|[[\]{}]/g;
  tokens.lastIndex = start;
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(tokens)) {
    if (depth === 0 && index !== start) return undefined;
    if (token === '[' || token === '{') depth += 1;
    if (token === ']' || token === '}') depth -= 1;
    if (depth === 0) return index + token.length;
  }
  return undefined;
}
