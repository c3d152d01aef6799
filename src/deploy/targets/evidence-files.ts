import {
  createEvidenceError,
  isEvidence,
  listObserved,
  type Observation,
  observe,
  type Paste,
  parseCliTable,
  readPaste,
  readStringField,
} from '../../analysis/evidence/index.ts';
import {
  CONFIG_FILES,
  getMember,
  isObject,
  isScalar,
  type JsonValue,
  memoize,
} from '../../base/common/index.ts';
import { existsSync, join, readdirSync, statSync } from '../../base/host/index.ts';
import { isServerLine } from '../../base/messages/index.ts';
import { parseData, parseResponse } from '../../input/template/index.ts';
import type { EvidenceRequest } from '../requests/index.ts';
import { createEvidenceReader } from './evidence-reader.ts';
import { describeFileError } from './read-text.ts';
import { isFolder } from './targets.ts';

interface EvidenceFiles {
  readonly observations: readonly Observation[];
  /** A template that was among the files. */
  readonly template: string | undefined;
  readonly hasText: boolean;
  /** The text of the files. Undefined beside a response that is not a log. */
  readonly paste: (Paste & { readonly text: string }) | undefined;
}

type Parsed =
  | { readonly documents: readonly JsonValue[] }
  | { readonly problem: string; readonly format?: 'JSON' | 'YAML' | 'columns' };

const PROJECT_FILES = [...CONFIG_FILES, 'manifest.json', 'cdk.json', 'Dockerfile', '.git'];
const UNSUPPORTED = 'it is not the output of a supported command';
/** `[10:01:02]` and `[Container]` start lines of a log, not arrays. */
const JSON_START = /^\s*(\{|\[\s*([[{"\]]|$)|")/;
const DEPLOY_LOG = /\| (AWS|Custom)::|\((AWS|Custom)::|CloudFormation events from /;
const YAML_MEMBER = /^(?:\w+:|- \w+:.*)\n[ -]+\w+:|^- - /m;
/** The start of a file shows its format. */
const HEAD_LENGTH = 20_000;
const YAML_START = /^(---|-( |$)|[A-Za-z][\w-]*:( |$))/;

/**
 * Reads files, the files of directories, and standard input.
 *
 * @throws UserError `InvalidTarget` if a named file is not evidence, no file is, or the input is too large
 */
export function readEvidenceFiles({
  evidence,
  standardInput = '',
}: Pick<EvidenceRequest, 'evidence' | 'standardInput'>): EvidenceFiles {
  const responses: (readonly JsonValue[])[] = [];
  const templates: string[] = [];
  const gaps: string[] = [];
  const texts: { readonly printed: string; readonly text: string }[] = [];
  const sources = evidence.flatMap((path) => {
    const isListed = path !== '-' && isFolder(path);
    return (isListed ? listFiles(path) : [path]).map((file) => ({ file, isListed }));
  });
  const read = createEvidenceReader(
    sources.map(({ file }) => file),
    standardInput,
  );
  const readAlone = memoize((text: string) => readPaste(text, true));
  for (const { file, isListed } of sources) {
    const text = read(file);
    const name = file === '-' ? 'standard input' : file;
    if (file !== '-' && isTemplate(text)) {
      templates.push(file);
      continue;
    }
    const parsed = parseEvidence(text, isResponse);
    const isText = 'problem' in parsed || isQuotedText(parsed.documents, text);
    const printed = isText
      ? closeYaml(text, parsed)
      : sources.length === 1 && printLog(parsed.documents);
    if (printed && isRelevant(readAlone(printed), isListed, isPlainText(text, parsed))) {
      if ('problem' in parsed && /^\s*\{/.test(text) && parsed.format === 'JSON')
        gaps.push(`Read only a part of ${name}: ${parsed.problem}`);
      texts.push({ printed, text });
    } else if ('documents' in parsed) responses.push(parsed.documents);
    else if (isListed)
      gaps.push(`Skipped ${file}: ${isPlainText(text, parsed) ? UNSUPPORTED : parsed.problem}`);
    else throw createEvidenceError(name, parsed.problem);
  }
  if (responses.length + texts.length === 0)
    throw createEvidenceError(
      evidence.join(', '),
      ['it has no output of a supported command', ...gaps].join('. '),
    );
  // Texts are read as one, so that it does not matter how they are split into files.
  const [printed = '', text = ''] = (['printed', 'text'] as const).map((form) =>
    texts.map((one) => one[form]).join('\n\n'),
  );
  const isAlone = responses.every((documents) => printLog(documents));
  const paste = printed ? (isAlone ? readAlone(printed) : readPaste(printed, false)) : undefined;
  const [template, ...others] = templates;
  const skipped = others.map((file) => `Skipped ${file}: only one template is used, ${template}`);
  return {
    observations: [
      ...observe(
        'record',
        responses.map((documents) => [...documents]),
      ),
      ...(paste?.observations ?? []),
      ...observe('gap', [...gaps, ...skipped]),
    ],
    template,
    hasText: paste !== undefined,
    paste: paste && isAlone ? { ...paste, text } : undefined,
  };
}

/** A file of a directory must be about a deployment. A named one can be any text. */
function isRelevant(paste: Paste, isListed: boolean, isPlain: boolean): boolean {
  const hasServer = listObserved(paste.observations, 'output').some(isServerLine);
  return !paste.isUnrelated || hasServer || (!isListed && (paste.hasError || isPlain));
}

/** Excludes an empty or binary file, and a response that cannot be read. */
function isPlainText(text: string, parsed: Parsed): boolean {
  if (!('problem' in parsed) || parsed.format === 'columns') return false;
  return (
    /\S/.test(text) && !text.includes('\0') && !/^\s*(?:\[\s*)?(?:\{\s*(?:["}]|$)|\])/.test(text)
  );
}

/** Returns the lines of a log in JSON, if the documents have nothing else. */
function printLog(documents: readonly JsonValue[]): string | undefined {
  const events = documents.flat().flatMap((item) => getMember(item, 'events') ?? item);
  const lines = events.map(
    (event) => getMember(event, 'timestamp') && readStringField(event, 'message'),
  );
  return lines.every((line) => typeof line === 'string' && !line.includes('"detail-type"'))
    ? lines.join('\n')
    : undefined;
}

/** Converts a YAML response that is cut inside its last line to JSON, which that line follows. */
function closeYaml(text: string, parsed: Parsed): string {
  if (!('problem' in parsed && parsed.format === 'YAML')) return text;
  const end = text.trimEnd().lastIndexOf('\n') + 1;
  const start = isYamlResponse(text) ? parseEvidence(text.slice(0, end), isResponse) : parsed;
  if (!('documents' in start && start.documents.every(isObject))) return text;
  return [...start.documents.map((item) => JSON.stringify(item)), text.slice(end)].join('\n');
}

/** Text is left to `readPaste`, which also finds the messages that are not in rows. */
function isResponse(value: JsonValue): boolean {
  const documents = [value].flat();
  const isText = documents.length === 1 && typeof documents[0] === 'string';
  return !isText && isEvidence(value);
}

/** Whether the file is an object of another tool, such as `{"output": "…"}`, around printed text. */
function isQuotedText([document, ...others]: readonly JsonValue[], text: string): boolean {
  // An error below one JSON response is also valid YAML.
  const end = text.slice(Math.max(text.lastIndexOf('}'), text.lastIndexOf(']')));
  if (others.length === 1 && /^\s*\{/.test(text) && /error|fatal/i.test(end)) return true;
  // A bulleted list is too.
  if (Array.isArray(document))
    return (
      /^\s*- /.test(text) &&
      document.every(
        (item) => isScalar(item) || Object.keys(item ?? {}).some((key) => key.includes(' ')),
      )
    );
  if (!isObject(document) || others.length > 0) return false;
  const names = Object.fromEntries(Object.keys(document).map((name) => [name, '']));
  return Object.values(document).every(isScalar) && !isEvidence(names);
}

export function listFiles(directory: string): readonly string[] {
  try {
    const names = readdirSync(directory).filter((name) => !name.startsWith('.'));
    return names
      .sort()
      .map((name) => join(directory, name))
      .filter((file) => !isFolder(file));
  } catch (cause) {
    throw createEvidenceError(directory, describeFileError(cause));
  }
}

/** Whether a path is a template, an assembly or a project, as opposed to evidence. */
export function holdsTemplates(path: string): boolean {
  if (isFolder(path))
    return path === '.' || PROJECT_FILES.some((name) => existsSync(join(path, name)));
  // A named pipe can be read only once.
  return statSync(path).isFile() && isTemplate(createEvidenceReader([path], '')(path));
}

function isTemplate(text: string): boolean {
  if (!/^\s*\{/.test(text)) return /^Resources:/m.test(text);
  const parsed = text.includes('"Resources"') ? parseData(text) : {};
  return 'body' in parsed && getMember(parsed.body as JsonValue, 'Resources') !== undefined;
}

/** Splits text into the responses that it holds. A problem never quotes the content. */
export function parseEvidence(
  input: string,
  isSupported: (value: JsonValue) => boolean = isEvidence,
): Parsed {
  // Concatenated files keep their byte order marks, and a copied command its prompt.
  const text = input
    .replaceAll('\ufeff', '')
    .replace(/\r\n?/g, '\n')
    .replace(/^(```\w*|\/\/ .*|([$%>]|PS [^>\n]*>) aws .*)$/gm, '');
  if (text.trim() === '') return { problem: 'it is empty' };
  if (/^(TASKS|CONTAINERS|TASKDEFINITION|STACKS|TARGETHEALTH)\t/m.test(text))
    return {
      problem: 'the columns of --output text have no names; use --output json',
      format: 'columns',
    };
  const table = parseCliTable(text);
  const firstLine = /^[^#\s].*/m.exec(text)?.[0] ?? '';
  const isYaml =
    table === undefined &&
    YAML_START.test(firstLine) &&
    (text.length <= HEAD_LENGTH || YAML_MEMBER.test(text.slice(0, HEAD_LENGTH)));
  let parsed: Parsed = { documents: [table ?? text] };
  if (JSON_START.test(text)) parsed = parseAll(text, splitJson(text));
  else if (isYaml) parsed = parseAll(text, splitYaml(text));
  if ('documents' in parsed && isSupported([...parsed.documents])) return parsed;
  // A stop reason, such as `CannotPullContainerError: …`, looks like YAML.
  if (isYaml && !isYamlResponse(text) && isSupported(text)) return { documents: [text] };
  return 'problem' in parsed ? parsed : { problem: UNSUPPORTED };
}

/** The log of a deployment can also start like YAML, and have indented `name: value` lines. */
function isYamlResponse(text: string): boolean {
  return !DEPLOY_LOG.test(text) && YAML_MEMBER.test(text.slice(0, HEAD_LENGTH));
}

/** @param starts - The offsets at which the documents after the first begin. */
function parseAll(text: string, starts: readonly number[]): Parsed {
  const documents: JsonValue[] = [];
  for (const [index, start] of [0, ...starts].entries()) {
    const part = text.slice(start, starts[index]);
    if (/^[\s-]*$/.test(part)) continue;
    const result = parseResponse(part);
    if ('body' in result) {
      documents.push(result.body);
      continue;
    }
    // Parses it again at its place in the file, for the line number.
    const located = parseResponse(text.slice(0, start).replace(/[^\n]+/g, '') + part);
    return {
      ...('problem' in located ? located : result),
      format: JSON_START.test(text) ? 'JSON' : 'YAML',
    };
  }
  return { documents };
}

/** Finds the end of each top-level value, as in concatenated pages and JSON Lines. */
function splitJson(text: string): readonly number[] {
  const ends: number[] = [];
  let depth = 0;
  let isInString = false;
  for (let index = 0; index < text.length; index += 1) {
    const character = text.charAt(index);
    if (character === '\\') index += 1;
    else if (character === '"') isInString = !isInString;
    else if (!isInString && '[{'.includes(character)) depth += 1;
    else if (!isInString && ']}'.includes(character)) depth -= 1;
    if (depth === 0 && !isInString && '"]}'.includes(character)) ends.push(index + 1);
  }
  return ends;
}

/** A document starts at a marker, or where concatenated pages repeat a top-level key. */
function splitYaml(text: string): readonly number[] {
  const starts: number[] = [];
  const keys = new Set<string>();
  for (const { 0: key, index } of text.matchAll(/^(---$|[A-Za-z][\w-]*:)/gm)) {
    if (key === '---' || keys.has(key)) {
      starts.push(index);
      keys.clear();
    }
    keys.add(key);
  }
  return starts;
}
