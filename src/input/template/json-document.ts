import * as jsonc from 'jsonc-parser';
import { enableRegExpFallback, type JsonValue } from '../../base/common/index.ts';
import { analyzeJson, quoteNumbers } from './json-analysis.ts';
import {
  findValueOffset,
  JSON_CODE,
  type JsonChildren,
  scanChildren,
  skipSpace,
} from './json-scan.ts';
import { createLineIndex } from './lines.ts';
import type { DocumentParseResult } from './parse-result.ts';
import { locateInTree, MAX_DOCUMENT_DEPTH, type PositionTree } from './position.ts';

/**
 * Like `JSON.parse`, but returns syntax errors and provides lazily computed source locations.
 * Numbers that would not round-trip become strings.
 */
export function readJson(text: string, file: string): DocumentParseResult {
  enableRegExpFallback();
  const lines = createLineIndex(text, file);
  let body: JsonValue;
  try {
    body = JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const { offset, problem } = findSyntaxError(text);
    return { problem, span: lines.spanAt(offset) };
  }
  const { duplicates, lossyNumbers, depth, outermost } = analyzeJson(text);
  if (depth > MAX_DOCUMENT_DEPTH) {
    return {
      problem: `The document has more than ${MAX_DOCUMENT_DEPTH} levels of nesting.`,
      span: lines.spanAt(0),
    };
  }
  if (lossyNumbers.length > 0) body = JSON.parse(quoteNumbers(text, lossyNumbers));
  const tree = createPositionTree(text, outermost);
  return {
    body,
    warnings: duplicates.map(({ key, offset }) => {
      return { kind: 'duplicate-key', key, span: lines.spanAt(offset) };
    }),
    locate: (path) => locateInTree(tree, path, lines),
  };
}

const STRICT: jsonc.ParseOptions = { disallowComments: true, allowTrailingComma: false };

/** `JSON.parse` does not always report a position, so parse again to locate the first error. */
function findSyntaxError(text: string): { readonly offset: number; readonly problem: string } {
  const errors: jsonc.ParseError[] = [];
  const onError = (error: jsonc.ParseErrorCode, offset: number, length: number) => {
    errors[0] ??= { error, offset, length };
  };
  try {
    jsonc.visit(text, { onError }, STRICT);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { offset: 0, problem: 'The document is nested too deeply.' };
  }
  const first = errors[0];
  if (first === undefined) return { offset: 0, problem: 'The file is not valid JSON.' };
  return { offset: first.offset, problem: explainError(text, first) };
}

const COMMON_MISTAKES: readonly (readonly [at: RegExp, problem: string])[] = [
  [/^(\/[/*]|#)/, 'JSON does not allow comments. Remove the comment.'],
  [/^['\u2018-\u201f]/, 'Use straight double quotes (") in JSON.'],
  [/^!/, 'JSON does not support short forms. Use {"Ref": "Web"} instead of !Ref Web.'],
  [/^(True|False|None)\b/, 'Use lowercase true, false or null.'],
  [
    /^[\u00a0\u2000-\u200f\u3000\ufeff]/,
    'This is an invisible Unicode character. Replace it with a regular space.',
  ],
  [/^\w+"?\s*:/, 'Enclose the key in double quotes.'],
];

const PARSER_HINTS: { readonly [code: string]: string } = {
  EndOfFileExpected:
    'The document has already ended. Remove the extra closing bracket or the second document.',
  CloseBraceExpected: 'A closing brace is missing. Add a } for every {.',
  UnexpectedEndOfString:
    'A string must end on the line where it starts. Close it, or use \\n for a line break.',
  InvalidCharacter: 'Use \\t for a tab in a string.',
  InvalidEscapeCharacter: 'Use \\\\ for a backslash in a string.',
};

function explainError(text: string, { error, offset }: jsonc.ParseError): string {
  const name = jsonc.printParseErrorCode(error);
  const after = text.slice(offset, offset + CONTEXT_LENGTH);
  const mistake = COMMON_MISTAKES.find(([pattern]) => pattern.test(after));
  if (mistake !== undefined) return mistake[1];
  const before = text.slice(Math.max(0, offset - CONTEXT_LENGTH), offset).trimEnd();
  if (before.endsWith(',') && /^[\]}]/.test(after)) return 'Remove the trailing comma.';
  if (/\D0$/.test(before) && /^\d/.test(after)) {
    return 'A number cannot have a leading 0. Quote the value if it is a string.';
  }
  const description = name.replace(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();
  return PARSER_HINTS[name] ?? `Syntax error: ${description}.`;
}

const CONTEXT_LENGTH = 200;

/** Each node of the tree is the offset of a value in the text. */
function createPositionTree(
  text: string,
  outermost: ReadonlyMap<number, JsonChildren>,
): PositionTree<number> {
  const cache = new Map(outermost);
  const getChildren = (at: number): JsonChildren => {
    const children = cache.get(at) ?? scanChildren(text, at);
    cache.set(at, children);
    return children;
  };
  const start = skipSpace(text, 0);
  return {
    root: { node: start, offset: start },
    isFlow: () => true,
    step(at, step) {
      const offset = getChildren(at).get(String(step));
      if (offset === undefined) return undefined;
      const isList = text.charCodeAt(at) === JSON_CODE.openList;
      return isList
        ? { node: offset, offset: findItemStart(text, offset) }
        : { node: findValueOffset(text, offset), offset };
    },
  };
}

/** Locates a multiline object at its first member, as in YAML, rather than at `{`. */
function findItemStart(text: string, offset: number): number {
  if (text.charCodeAt(offset) !== JSON_CODE.openObject) return offset;
  const first = skipSpace(text, offset + 1);
  const isMultiline = text.slice(offset, first).includes('\n');
  return isMultiline && text.charCodeAt(first) === JSON_CODE.quote ? first : offset;
}
