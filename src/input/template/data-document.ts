import { CORE_SCHEMA, load, YAMLException } from 'js-yaml';
import type { JsonValue, SourceSpan } from '../../base/common/index.ts';
import { readJson } from './json-document.ts';
import { readYaml } from './yaml-document.ts';

/**
 * Parses JSON, or YAML 1.2 unless the text starts with a bracket. Numbers that would not round-trip
 * become strings. A problem never quotes the text, which may contain secrets.
 */
export function parseData(
  text: string,
): { readonly body: JsonValue } | { readonly problem: string; readonly span?: SourceSpan } {
  const isJson = /^\s*[[{]/.test(text);
  const result = isJson ? readJson(text, '') : readYaml(text, '', 'data');
  if (!('problem' in result)) return { body: result.body };
  const reason = result.problem.replace(/\.$/, '');
  return {
    problem: `malformed ${isJson ? 'JSON' : 'YAML'} at line ${result.span.line}: ${reason}`,
    span: result.span,
  };
}

/** Above this length, the syntax tree of `parseData` takes more than 50 MB. */
const MAX_TREE_LENGTH = 250_000;

/**
 * Like `parseData`, for the output of a program, which can be large. Large YAML may have no aliases,
 * and its numbers lose their notation.
 */
export function parseResponse(text: string): ReturnType<typeof parseData> {
  if (text.length <= MAX_TREE_LENGTH || /^\s*[[{]/.test(text)) return parseData(text);
  try {
    return { body: load(text, { schema: CORE_SCHEMA, maxAliases: 0, json: true }) as JsonValue };
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    const line = (error.mark?.line ?? 0) + 1;
    return { problem: `malformed YAML at line ${line}: Check the indentation, and use no aliases` };
  }
}
