// Reads parameter values from files that the user did not name.

import {
  getAtPath,
  getMember,
  isObject,
  isScalar,
  type JsonObject,
  type JsonValue,
  listPipelineTokens,
  toObject,
} from '../../base/common/index.ts';
import { parseData } from '../template/index.ts';
import type { NamedValues, UnreadFile } from './model.ts';
import { parseSettingsFile } from './unread.ts';

/** Null stands for an entry without a usable value. */
export type ParameterEntries = ReadonlyMap<string, string | null>;

/** A way to deploy a template: one parameter file, or one environment of a configuration. */
export interface StackSettings {
  readonly template: string;
  /** The file, and the section if it has several. */
  readonly source: string;
  /** The part of the source that may name an environment. */
  readonly label: string;
  /** Undefined if the source is for no particular environment. */
  readonly environment?: string | undefined;
  readonly entries: ParameterEntries;
  /** Set if `--parameters-file` would read the same entries. */
  readonly file?: string;
  /** Set if the source cannot be read. The other fields are then recovered from its text. */
  readonly unread?: UnreadFile | undefined;
  readonly stackName?: string;
  readonly region?: string;
  /** Why it belongs to the template. Earlier kinds take precedence. */
  readonly match: (typeof MATCH_KINDS)[number];
}

export const MATCH_KINDS = [
  'git-sync',
  'command',
  'samconfig',
  'name',
  'place',
  'keys',
  'taskcat',
] as const;

const UNFILLED =
  /^\s*$|^[*?.-]{3,}$|^\[[A-Za-z][\w -]*\]$|\$\[|\$\{|<[^<>]+>|x{4}|\.\.\.|(^|[^a-z])(your|x{3}|tbd|fixme|placeholder|(change|replace|fill)[-_ ]?(me|this|with|in))([^a-z]|$)|^(enter|insert|replace)[-_ ]|[-_ ]here$/i;

/** A reminder, unlike a name such as `todo-list` or `TodoApi`. */
const TODO = /(^|[^A-Za-z])TODO([^A-Za-z]|$)|^\W*[Tt]o[Dd]o(:|\s|\W*$)/;

/** Capitals that say what belongs there, such as `AWS_CLUSTER_NAME`, unlike `FARGATE_SPOT`. */
const DESCRIPTION = /[A-Z]_(NAME|GROUP|KEY|PASSWORD|SECRET|TOKEN|DOMAIN|EMAIL|BUCKET)(?![A-Za-z])/;

/** Reads an object, or a list of ParameterKey objects or `Name=Value` strings. */
export function toEntries(content: JsonValue | undefined): ParameterEntries {
  const pairs = Array.isArray(content) ? content.map(toPair) : Object.entries(toObject(content));
  const entries = new Map<string, string | null>();
  for (const [name, value] of pairs) {
    const parts = Array.isArray(value) ? value : [value];
    const isUsable = parts.every((part) => part !== undefined && part !== null && isScalar(part));
    if (typeof name === 'string') entries.set(name, isUsable ? parts.join(',') : null);
  }
  return entries;
}

function toPair(item: JsonValue): readonly (JsonValue | undefined)[] {
  if (typeof item === 'string') return /^(\w+)=(.*)$/s.exec(item)?.slice(1) ?? [];
  return [getMember(item, 'ParameterKey'), getMember(item, 'ParameterValue')];
}

/**
 * Reads the formats of `--parameters-file`, and lines of `Name=Value`.
 *
 * @returns `isStandard` if the option accepts the file
 */
export function parseParameterFile(
  path: string,
  text: string,
): { entries: ParameterEntries; isStandard: boolean; templatePath?: string; unread?: UnreadFile } {
  const lines = text.split(/\r?\n/).filter((line) => !/^\s*([#;]|$)/.test(line));
  const pairs = lines.map((line) => /^\s*(?:export )?(\w+)\s*=(.*)$/.exec(line));
  if (pairs.every((pair) => pair !== null)) {
    const entries = pairs.map(
      ([, name = '', value = '']) => [name, unquote(value.trim())] as const,
    );
    return { entries: new Map(entries), isStandard: false };
  }
  const { body, unread } = parseSettingsFile(path, text);
  const isData = /\.(json|ya?ml|toml)$/i.test(path) || /^\s*(\{|\[\s*["{])/.test(text);
  if (unread && isData) return { ...recoverParameterFile(text), isStandard: false, unread };
  if (!isData && !isObject(body) && !Array.isArray(body)) {
    // Lines of `Name=Value` have no specification, so another line is not certainly a mistake.
    const other = lines[pairs.indexOf(null)] ?? '';
    const reason = `line ${text.split(/\r?\n/).indexOf(other) + 1} is not Name=Value`;
    return { ...recoverParameterFile(text), isStandard: false, unread: { path, reason } };
  }
  const {
    Parameters: upper,
    parameters: lower,
    'template-file-path': templatePath,
  } = toObject(body);
  const isGitSync = typeof templatePath === 'string';
  const content = upper ?? (isObject(lower) || isGitSync ? lower : body);
  const entries = toEntries(content);
  const values = Array.isArray(content)
    ? content.map((item) => toPair(item)[1])
    : Object.values(toObject(content));
  const isStandard =
    values.length === entries.size &&
    !values.some(Array.isArray) &&
    !path.endsWith('.toml') &&
    'body' in parseData(text);
  return { entries, isStandard, ...(isGitSync && { templatePath }) };
}

/** Finds the names in a file that cannot be parsed, to tell which template it belongs to. */
function recoverParameterFile(text: string): { entries: ParameterEntries; templatePath?: string } {
  const templatePath = /template-file-path["']?\s*:\s*["']?([^\s"',]+)/.exec(text)?.[1];
  const section = text
    .replace(/^[\s\S]*?\b[Pp]arameters["']?\s*:/, '')
    .replace(/\b([Tt]ags|StackPolicy)["']?\s*:[\s\S]*/, '');
  const key = text.includes('ParameterKey')
    ? /ParameterKey\W+(\w+)/g
    : /(?:^|[{[,"])[ \t-]*(?:export )?["'“]?(\w+)(?:["'”]?[ \t]*(?::(?![:/\w])|=)|":|" +")/gm;
  const names = [...section.matchAll(key)].map(([, name = '']) => name);
  const entries = new Map(names.map((name) => [name, null]));
  return { entries, ...(templatePath !== undefined && { templatePath }) };
}

export function unquote(text: string): string {
  return /^(["'])(.*)\1$/s.exec(text)?.[2] ?? text;
}

/** Whether a person or a pipeline would have to replace the value before a deployment. */
export function isUnfilled(value: string): boolean {
  return (
    [UNFILLED, TODO, DESCRIPTION].some((pattern) => pattern.test(value)) ||
    listPipelineTokens(value).length > 0
  );
}

export function isReadByCondition(template: JsonObject, parameter: string): boolean {
  const conditions = JSON.stringify(template['Conditions'] ?? {});
  return conditions.includes(`"${parameter}"`) || conditions.includes(`\${${parameter}}`);
}

/**
 * An empty value that repeats the default and switches nothing off is often left for a pipeline.
 * Without it the parameter is still empty, but gets a placeholder if that causes an error.
 */
export function clearEmptyDefaults(
  entries: ParameterEntries,
  template: JsonObject,
): ParameterEntries {
  const isOpen = (name: string) =>
    getAtPath(template, ['Parameters', name, 'Default']) === '' &&
    !isReadByCondition(template, name);
  return new Map(
    [...entries].map(([name, value]) => [name, value === '' && isOpen(name) ? null : value]),
  );
}

/** Keeps the filled values of declared parameters, and names the other entries. */
export function selectValues(
  entries: ParameterEntries,
  declared: JsonValue | undefined,
): { values: NamedValues; unfilled: string[]; undeclared: string[] } {
  const values: [string, string][] = [];
  const unfilled: string[] = [];
  const undeclared: string[] = [];
  for (const [name, value] of entries) {
    const definition = Object.hasOwn(toObject(declared), name)
      ? getMember(declared, name)
      : undefined;
    const allowed = [
      getMember(definition, 'Default'),
      getMember(definition, 'AllowedValues'),
    ].flat();
    if (definition === undefined) undeclared.push(name);
    else if (value === null || (isUnfilled(value) && !allowed.includes(value))) unfilled.push(name);
    else values.push([name, value]);
  }
  return { values: Object.fromEntries(values), unfilled, undeclared };
}
