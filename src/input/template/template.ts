import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  MASK,
  memoize,
  type Path,
  type SourceSpan,
  UserError,
} from '../../base/common/index.ts';
import { addCached, findCached, noteText, reuseWork } from '../../base/host/index.ts';
import { findEscapedSlash } from './escaped-slash.ts';
import { readJson } from './json-document.ts';
import { createLineIndex } from './lines.ts';
import { findLookAlikes } from './look-alikes.ts';
import { formatParseWarnings, type ParseWarning } from './parse-warnings.ts';
import { isUnquotedSecret } from './passwords.ts';
import { redactSecretLines } from './redact-lines.ts';
import { readYaml } from './yaml-document.ts';

/** A parsed template with source locations. */
export interface Template {
  readonly file: string;
  readonly text: string;
  readonly format: 'yaml' | 'json';
  /** YAML short forms are expanded: `!GetAtt A.B.C` becomes `{ 'Fn::GetAtt': ['A', 'B.C'] }`. */
  readonly body: JsonObject;
  /**
   * Set if the file is the output of `get-template`. For an `object`, `text` is the whole file. For
   * a `string`, `text` and all locations refer to the template inside.
   */
  readonly wrapper?: 'object' | 'string';
  /** Warnings about misleading syntax, such as duplicate keys. */
  readonly warnings: readonly string[];
  /** The first `\/` in a double-quoted YAML string, which only YAML 1.2 allows. */
  readonly escapedSlash?: SourceSpan;
  /** Locates the key or item at a path in `body`, or its nearest existing ancestor. */
  locate(path: Path): SourceSpan;
}

/** A parsed YAML file with source locations. */
export interface YamlDocument {
  readonly body: JsonValue;
  /** See `Template.locate`. */
  locate(path: Path): SourceSpan;
}

/**
 * Parses a template as JSON if it starts with `{`, otherwise as YAML (CloudFormation rules T14 to
 * T16). The text may also be the output of `aws cloudformation get-template`.
 *
 * @param file - the path to show in messages
 * @throws UserError (ValidationError) with CloudFormation's message
 */
export function parseTemplate(text: string, file: string): Template {
  const template = readCachedTemplate(noteText(text, file), file);
  noteText(text, file, template);
  return template;
}

function readCachedTemplate(text: string, file: string): Template {
  const key = `template ${file}\0${text}`;
  return (
    findCached<Template>(key) ??
    addCached(
      key,
      reuseWork(key, () => readTemplate(text, file)),
    )
  );
}

/** Each revision has a copy of most files, which differs only in its path. */
function readDocument(
  content: string,
  format: Template['format'],
  file: string,
): ReturnType<typeof readYaml> {
  const result = reuseWork(`document ${content}`, () => {
    const read = format === 'json' ? readJson(content, file) : readYaml(content, file, 'template');
    if ('problem' in read) return read;
    // Each search scans the text, and every environment and trial asks for the same paths.
    const locate = memoize((key: string) => read.locate(JSON.parse(key) as Path));
    return { ...read, locate: (path: Path) => locate(JSON.stringify(path)) };
  });
  const move = (span: SourceSpan): SourceSpan => (span.file === file ? span : { ...span, file });
  if ('problem' in result) return { ...result, span: move(result.span) };
  const warnings = result.warnings.map((one) => ({ ...one, span: move(one.span) }));
  return { ...result, warnings, locate: (path) => move(result.locate(path)) };
}

function readTemplate(text: string, file: string): Template {
  const content = stripByteOrderMark(text);
  const format = /^\s*\{/.test(content) ? 'json' : 'yaml';
  if (format === 'yaml' && content.length > MAX_YAML_LENGTH) throw createSizeError();
  const invalid = findInvalidCharacter(content, format);
  if (invalid !== undefined) {
    const { problem, offset } = invalid;
    throw createSyntaxError(format, problem, createLineIndex(content, file).spanAt(offset));
  }
  const result = readDocument(content, format, file);
  if ('problem' in result) {
    if (isUnquotedSecret(content, result.span)) {
      const { line, column } = result.span;
      const hint = 'The value starts with a special character. Put it in quotes.';
      throw createSyntaxError(format, hint, { file, line, column, lineText: MASK });
    }
    const isTruncated = format === 'json' && !content.trimEnd().endsWith('}');
    throw isTruncated
      ? createTruncationError(content, result.problem, result.span)
      : createSyntaxError(format, result.problem, result.span);
  }
  const isWrapped = isGetTemplateOutput(result.body);
  const body = isWrapped ? getMember(result.body, TEMPLATE_BODY) : result.body;
  // `--query TemplateBody` prints only the quoted string.
  if (typeof body === 'string' && (isWrapped || /^\s*"/.test(content))) {
    return { ...parseTemplate(body, file), wrapper: 'string' };
  }
  const locateInBody = (path: Path) => result.locate(isWrapped ? [TEMPLATE_BODY, ...path] : path);
  if (!isObject(body)) {
    throw new UserError('ValidationError', 'Template format error: unsupported structure.', {
      hint:
        content.trim() === ''
          ? EMPTY_FILE_HINT
          : 'A template must be a map with a Resources section.',
      span: result.locate([]),
    });
  }
  const locate = redactSecretLines(locateInBody, body);
  const characterWarnings = findLookAlikes(content, body).map(
    ({ path, ...match }): ParseWarning => {
      return { kind: 'look-alike', ...match, span: locateInBody(path) };
    },
  );
  const warnings = formatParseWarnings([
    ...result.warnings,
    ...characterWarnings,
    ...checkEncoding(content, file),
  ]);
  const escapedSlash = format === 'yaml' ? findEscapedSlash(content, file) : undefined;
  return {
    file,
    text,
    format,
    body,
    warnings,
    locate,
    ...(isWrapped && { wrapper: 'object' }),
    ...(escapedSlash && { escapedSlash }),
  };
}

export const TEMPLATE_BODY = 'TemplateBody';

function isGetTemplateOutput(body: JsonValue): boolean {
  return isObject(body) && TEMPLATE_BODY in body && !('Resources' in body);
}

/**
 * Parses YAML 1.2 with the core schema, in which dates, `yes` and `no` are strings.
 *
 * @throws UserError (InvalidScenario) for the first syntax error
 */
export function parseYamlDocument(text: string, file: string): YamlDocument {
  const result = readYaml(stripByteOrderMark(noteText(text, file)), file, 'scenario');
  if ('problem' in result) throw createScenarioError(result.problem, result.span);
  const duplicate = result.warnings.find((warning) => warning.kind === 'duplicate-key');
  if (duplicate !== undefined)
    throw createScenarioError(`Duplicate key ${duplicate.key}.`, duplicate.span);
  return result;
}

const EMPTY_FILE_HINT = 'The file is empty. Specify the file that contains the template.';

/**
 * Five times AWS's size limit, which only causes a warning here (CloudFormation rule T4). Parsing
 * much more would take minutes.
 */
const MAX_YAML_LENGTH = 5_000_000;

function createSizeError(): UserError {
  const message = 'Template may not exceed 1000000 bytes in size.';
  return new UserError('ValidationError', message, {
    hint: 'Move some of the resources to a separate stack.',
  });
}

/** Characters that YAML 1.1 forbids. */
const UNPRINTABLE = /[^\t\n\r\u0020-\u007e\u0085\u00a0-\ufffd]/;

/** JSON strings may contain unprintable characters, so only NUL is rejected there. */
function findInvalidCharacter(
  content: string,
  format: Template['format'],
): { readonly problem: string; readonly offset: number } | undefined {
  const offset = format === 'yaml' ? content.search(UNPRINTABLE) : content.indexOf('\0');
  if (offset === -1) return undefined;
  if (content[offset] !== '\0')
    return { problem: 'The file contains a control character. Remove it.', offset };
  const problem =
    'The file contains a NUL character, which usually indicates UTF-16. Save the file as UTF-8.';
  return { problem, offset };
}

/** Invalid UTF-8 bytes are decoded as the replacement character. */
function checkEncoding(content: string, file: string): readonly ParseWarning[] {
  const offset = content.indexOf('\uFFFD');
  return offset === -1
    ? []
    : [{ kind: 'encoding', span: createLineIndex(content, file).spanAt(offset) }];
}

function createScenarioError(problem: string, span: SourceSpan): UserError {
  const message = `The file is not well-formed YAML (line ${span.line}, column ${span.column})`;
  return new UserError('InvalidScenario', message, { hint: problem, span });
}

function createSyntaxError(format: 'yaml' | 'json', problem: string, span: SourceSpan): UserError {
  // For JSON, CloudFormation reports the column after the invalid character (CloudFormation rule
  // T14).
  const usesNextColumn = format === 'json' && span.column <= span.lineText.length;
  const position = `(line ${span.line}, column ${span.column + (usesNextColumn ? 1 : 0)})`;
  const message = `Template format error: ${format.toUpperCase()} not well-formed. ${position}`;
  return new UserError('ValidationError', message, {
    hint: problem,
    span,
  });
}

/**
 * CloudFormation reads truncated JSON as YAML and reports that position (CloudFormation rule T14).
 * The hint and the location remain those of the JSON error.
 */
function createTruncationError(content: string, hint: string, span: SourceSpan): UserError {
  const yaml = content.length <= MAX_YAML_LENGTH && readYaml(content, span.file, 'template');
  const { message } = createSyntaxError('yaml', hint, yaml && 'span' in yaml ? yaml.span : span);
  return new UserError('ValidationError', message, { hint, span });
}

function stripByteOrderMark(text: string): string {
  return text.startsWith('\uFEFF') ? text.slice(1) : text;
}
