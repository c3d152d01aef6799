// Finds and opens the files that can hold commands.

import { type Document, parseDocument } from 'yaml';
import { type JsonObject, type JsonValue, toObject } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import type { ProjectFiles, UnreadFile } from '../model.ts';
import { markUnread, parseSettingsFile, readOrMark } from '../unread.ts';

export const MENTIONS_TOOL =
  /cloudformation|docker|podman|finch|cdk|put-parameter|create-(secret|log-group|repository)|(register|deploy)-task-definition|\b(sam|rain)\b/i;
const COMMAND_FILE =
  /\.(ya?ml|template|sh|bash|mk|ps1|bat|cmd)$|[Pp]ipeline[^/]*\.json$|[Mm]akefile$|(^|\/)((bin|scripts?)\/[^./]+|package\.json|deploy)$/;
const DOTENV_FILE = /(^|\/)\.env(rc|[._-][^/]*)?$|\.env$/;
const DEPLOYS = /\bcloudformation\s+(deploy|(create|update)-stack|create-change-set)(\s|$)/;
const FILES_MAX = 2000;
const LENGTH_MAX = 250_000;

/** Lists the files that may hold commands, starting with those nearest to the root. */
export function listCommandFiles(files: ProjectFiles): readonly string[] {
  const paths = files.paths
    .filter((path) => COMMAND_FILE.test(path))
    .map((path) => ({ path, depth: path.startsWith('.github/') ? 1 : path.split('/').length }))
    .sort((a, b) => a.depth - b.depth);
  if (paths.length > FILES_MAX) {
    const path = `${paths.length - FILES_MAX} of ${paths.length} scripts and YAML files`;
    markUnread(files, { path, reason: 'too many to search for commands' });
  }
  return paths.slice(0, FILES_MAX).map(({ path }) => path);
}

/** Returns an empty string for a `.env` file, which is never opened, and for a file that is too long. */
export function readCommandFile(files: ProjectFiles, path: string): string {
  const text = DOTENV_FILE.test(path) ? '' : readOrMark(files, path);
  if (text.length <= LENGTH_MAX) return text.replaceAll('\r\n', '\n');
  // Most long YAML files are templates, which mention CloudFormation without running it.
  const isTemplate = /^Resources:/m.test(text) && !text.includes('BuildSpec');
  if (!isTemplate && MENTIONS_TOOL.test(text))
    markUnread(files, { path, reason: 'commands are read only from files up to 250 KB' });
  return '';
}

export function isShellScript(path: string, text: string): boolean {
  return text.startsWith('#!')
    ? /^#!.*\b(ba|da|k|z)?sh\b/.test(text)
    : /(\.(ba)?sh|(^|\/)[^./]+)$/.test(path);
}

/** Returns a function that finds the line of each script in a file. Scripts are usually asked for in order. */
export function createLineFinder(text: string): (script: string) => number {
  const lines = text.split('\n');
  let next = 0;
  return (script) => {
    const start = script.trimStart().split('\n', 1)[0]?.slice(0, 40) ?? '';
    const later = lines.findIndex((line, index) => index >= next && line.includes(start));
    const index = later >= 0 ? later : lines.findIndex((line) => line.includes(start));
    if (index >= 0) next = index + 1;
    return Math.max(next, 1);
  };
}

/** A file is malformed only if two parsers reject it, because CI services are more lenient than one. */
export function parseBuildFile(
  files: ProjectFiles,
  path: string,
  text: string,
): { body: JsonObject; unread?: UnreadFile } {
  const strict = parseYaml(text);
  if (strict !== undefined) return { body: strict };
  const { body, unread } = parseSettingsFile(path, text);
  return { body: toObject(body), ...(unread && { unread: markUnread(files, unread) }) };
}

export function parseYaml(text: string): JsonObject | undefined {
  return toBody(parseDocument(text, { merge: true, uniqueKeys: false, logLevel: 'silent' }));
}

export function toBody(document: Document): JsonObject | undefined {
  try {
    return document.errors.length > 0 ? undefined : toObject(document.toJS());
  } catch (error) {
    // The parser rejects undefined or excessive aliases, and invalid merges, only here.
    if (error instanceof Error && /alias|merge/i.test(error.message)) return undefined;
    throw error;
  }
}

export function toText(value: JsonValue | undefined): string {
  return value === undefined || typeof value === 'object' ? UNKNOWN : String(value);
}

/** Finds a quote in a deploy command that is never closed. Here-documents and nested quotes hide it. */
export function findOpenQuote(path: string, script: string): UnreadFile | undefined {
  if (!DEPLOYS.test(script)) return undefined;
  if (/<<|\$[({][^)}\n$]*["']|\$'|`/.test(script) || /^#!(?!.*sh\b)/.test(script)) return undefined;
  const tokens = script.matchAll(/\\[\s\S]|(?<!\S)#.*|'[^']*'|"(?:\\[\s\S]|[^"\\])*"|(["'])/g);
  const open = [...tokens].find(([, quote]) => quote !== undefined);
  if (open === undefined) return undefined;
  const before = script.slice(0, open.index);
  const command =
    before
      .replace(/\\\r?\n/g, ' ')
      .split('\n')
      .at(-1) ?? '';
  if (!DEPLOYS.test(command)) return undefined;
  const errorAt = {
    line: before.split('\n').length,
    column: open.index - before.lastIndexOf('\n'),
  };
  return { path, reason: `a quotation mark at line ${errorAt.line} is never closed`, errorAt };
}
