import { load, YAMLException } from 'js-yaml';
import { UNKNOWN } from './shell.ts';

export type DocumentFormat = 'JSON' | 'YAML';

/** Never quotes the text, which may be a secret. */
export interface SyntaxProblem {
  readonly line?: number;
}

const MAX_DOCUMENT_LENGTH = 65_536;
const MAX_INDENTED_LINES = 100;
const DEEP_INDENTATION = ' '.repeat(80);

/** Placeholders that the program or CloudFormation replaces, such as `${env:PORT}`. */
const PLACEHOLDER = /\$\{[^{}\n]*\}|\{\{resolve:[^{}]*\}\}/g;

/** Errors in the block structure or quoting, which lenient parsers reject as well. */
const COMMON_YAML_ERROR =
  /^(bad indentation|can not read a block mapping|end of the stream or|unexpected end of the stream|missed comma|expected (':'|the node)|tab characters)/;

/** Finds a syntax error that exists whatever the unknown parts of the text are. */
export function findSyntaxProblem(text: string, format: DocumentFormat): SyntaxProblem | undefined {
  // A single word is usually a stand-in for a value that is set later.
  if (text.length > MAX_DOCUMENT_LENGTH || /^[^\s{]*$/.test(text.trim())) return undefined;
  const masked = text.replace(PLACEHOLDER, UNKNOWN);
  return format === 'JSON' ? findJsonProblem(masked) : findYamlProblem(masked);
}

function findJsonProblem(text: string): SyntaxProblem | undefined {
  // Outside a string, an unknown part can supply any structure.
  if (text.replace(/"(?:[^"\\\n]|\\.)*"/g, '').includes(UNKNOWN)) return undefined;
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const position = /at position (\d+)/.exec(error.message)?.[1];
    return position ? { line: text.slice(0, Number(position)).split('\n').length } : {};
  }
}

function findYamlProblem(text: string): SyntaxProblem | undefined {
  // At the start of a line, an unknown part can supply any structure.
  if (text.split('\n').some((line) => line.trimStart().startsWith(UNKNOWN))) return undefined;
  const [asWord, asNothing] = ['x', ''].map((value) => parseYaml(text.replaceAll(UNKNOWN, value)));
  return asNothing && asWord;
}

/**
 * Go's parser is more lenient: it accepts tabs within a line, and needs no space before a comment and
 * no indentation inside quotes or brackets.
 */
function parseYaml(text: string): SyntaxProblem | undefined {
  const lines = text
    .replace(/(['"\]}])#/g, '$1 #')
    .split('\n')
    .map((line) => line.replace(/\S.*/, (content) => content.replaceAll('\t', ' ')));
  const indented = new Set<number>();
  while (indented.size < MAX_INDENTED_LINES) {
    const error = findYamlError(lines.join('\n'));
    const index = error?.mark?.line;
    if (error === undefined || index === undefined) return undefined;
    if (COMMON_YAML_ERROR.test(error.reason)) return { line: Math.min(index, ...indented) + 1 };
    if (error.reason !== 'deficient indentation' || indented.has(index)) return undefined;
    indented.add(index);
    lines[index] = `${DEEP_INDENTATION}${lines[index]?.trimStart() ?? ''}`;
  }
  return undefined;
}

function findYamlError(text: string): YAMLException | undefined {
  try {
    load(text, { json: true });
    return undefined;
  } catch (error) {
    if (error instanceof YAMLException) return error;
    // The parser is recursive, so deep nesting overflows the stack.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
