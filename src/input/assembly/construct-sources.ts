import { readFileSync } from 'node:fs';
import {
  decodeText,
  filterObjects,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../base/common/index.ts';

/** The location in a CDK app that creates a construct. */
export interface ConstructSource {
  readonly file: string; // as recorded during synthesis
  readonly line: number;
  readonly column: number;
}

/** Written by CDK versions since 2026. Older ones record a trace with `cdk synth --debug`. */
const CREATION = 'aws:cdk:creationStack';

/** `new Shop (/home/me/shop/lib/shop.ts:12:3)`, or only the location. */
const STACK_FRAME = /^(?:at )?(?:(?<caller>.*?) \()?(?<location>.*?)\)?$/;
/** Python, Java and other languages report no column. */
const LOCATION = /^(?:file:\/\/)?(?<file>.+?):(?<line>\d+)(?::(?<column>\d+))?$/;
/** The CDK truncates anonymous frames, such as top-level code: `/home/me/app.mjs:12 (:)`. */
const TRUNCATED_LOCATION = /^(?:file:\/\/)?(?<file>.+?):(?<line>\d+):?\d*$/;
const LIBRARY_PATH = /node_modules|site-packages|^node:|^internal\//;

/**
 * Returns a lookup of the innermost app frame in a construct's creation trace. If the construct is
 * nested too deeply in library code, it uses another resource of the enclosing construct.
 *
 * @param files - stack metadata files; unreadable ones are ignored
 */
export function readConstructSources(
  files: readonly string[],
): (constructPath: string) => ConstructSource | undefined {
  const metadata: JsonObject = Object.assign({}, ...files.map(readMetadata));
  const paths = Object.keys(metadata).filter((path) => isResource(metadata[path]));
  const findSource = (candidates: readonly string[]) =>
    candidates
      .flatMap((path) => getStackTrace(metadata[path]))
      .map(parseFrame)
      .find((candidate) => candidate !== undefined);
  return (constructPath) => {
    let path = `/${constructPath}`;
    // An annotation can be on a construct whose default child has the trace.
    let source = findSource([path, `${path}/Resource`]);
    // Library constructs have no entry. Stop at the stack, whose children can be created anywhere.
    while (
      source === undefined &&
      getParentPath(path) !== '' &&
      !isStack(metadata[getParentPath(path)])
    ) {
      path = getParentPath(path);
      const prefix = `${path}/`;
      source = findSource(paths.filter((candidate) => candidate.startsWith(prefix)));
    }
    return source;
  };
}

function getParentPath(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

function isResource(entries: JsonValue | undefined): boolean {
  return filterObjects(entries).some(({ type }) => type === 'aws:cdk:logicalId');
}

function isStack(entries: JsonValue | undefined): boolean {
  return entries !== undefined && !isResource(entries);
}

export function readMetadata(file: string): JsonObject {
  try {
    const metadata = JSON.parse(decodeText(readFileSync(file))) as JsonValue;
    return isObject(metadata) ? metadata : {};
  } catch {
    return {}; // source locations are optional
  }
}

function getStackTrace(entries: JsonValue | undefined): readonly string[] {
  const all = filterObjects(entries);
  const calls =
    all.find(({ type }) => type === CREATION)?.['data'] ??
    all.find(({ type }) => type === 'aws:cdk:logicalId')?.['trace'];
  return Array.isArray(calls) ? calls.map(String) : [];
}

function parseFrame(frame: string): ConstructSource | undefined {
  const { caller = '', location = '' } = STACK_FRAME.exec(frame.trim())?.groups ?? {};
  const found = TRUNCATED_LOCATION.exec(caller) ?? LOCATION.exec(location);
  const { file = '', line, column = 1 } = found?.groups ?? {};
  if (file === '' || LIBRARY_PATH.test(file)) return undefined;
  return { file, line: Number(line), column: Number(column) };
}
