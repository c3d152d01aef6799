import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  type SourceSpan,
  toArray,
  toObject,
} from '../../base/common/index.ts';
import { parseYamlDocument } from '../template/index.ts';

/**
 * What a name means. A `service` is a path of logical IDs, and a `path` is that of a health check.
 * An `external` name is a logical ID, or the name of something outside the templates.
 */
export type ReferenceKind =
  'parameter' | 'resource' | 'service' | 'alarm' | 'artifact' | 'path' | 'external';

/** A reference from a scenario to something in a template. */
export interface ScenarioReference {
  readonly key: string; // world.create_times
  readonly kind: ReferenceKind;
  readonly name: string;
  /** The entry also has a use if one of these names has. */
  readonly alternatives?: readonly string[];
  readonly span: SourceSpan;
}

type Entry = Omit<ScenarioReference, 'span'> & { readonly path: Path };

/** Sections of `world` whose keys or items refer to the templates. The others describe an account. */
const SECTIONS: { readonly [section: string]: ReferenceKind } = {
  create_times: 'resource',
  functions: 'resource',
  not_empty: 'resource',
  pauses: 'resource',
  signals: 'resource',
  alarms: 'alarm',
  artifacts: 'artifact',
};
/** List sections of `world`, with the fields that refer to a resource. */
const REFERENCE_FIELDS = { instances: ['cluster'], running_tasks: ['cluster', 'task_definition'] };

/** `source` must already have passed `parseScenario`. */
export function listScenarioReferences(source: string, file: string): readonly ScenarioReference[] {
  const { body, locate } = parseYamlDocument(source, file);
  const world = toObject(getMember(body, 'world'));
  const toEntry = (path: Path, name: JsonValue | undefined, kind: ReferenceKind): Entry[] =>
    typeof name !== 'string'
      ? []
      : [{ key: `world.${path[0]}`, kind, name, path: ['world', ...path] }];
  const entries: readonly Entry[] = [
    ...Object.keys(toObject(getMember(body, 'parameters'))).map(
      (name): Entry => ({ key: 'parameters', kind: 'parameter', name, path: ['parameters', name] }),
    ),
    ...Object.entries(toObject(getMember(body, 'images'))).flatMap(([image, behavior]) =>
      listImageEntries(toObject(behavior), ['images', image]),
    ),
    ...Object.entries(SECTIONS).flatMap(([key, kind]) =>
      listNames(world[key]).flatMap(([step, name]) => toEntry([key, step], name, kind)),
    ),
    ...Object.entries(REFERENCE_FIELDS).flatMap(([key, members]) =>
      toArray(world[key]).flatMap((entry, index) =>
        members.flatMap((member) =>
          toEntry([key, index, member], isObject(entry) ? entry[member] : undefined, 'external'),
        ),
      ),
    ),
  ];
  return entries
    .filter((entry) => !addsBucket(entry, world))
    .map(({ path, ...entry }) => ({ ...entry, span: locate(path) }));
}

/** An artifact also says that its bucket exists. */
function addsBucket({ kind, name }: Entry, { buckets }: JsonObject): boolean {
  if (kind !== 'artifact' || buckets === undefined || !name.startsWith('s3://')) return false;
  return !toArray(buckets).includes(name.split('/')[2] ?? '');
}

/** The `containers` key `Worker/app` refers to the service `Worker`. */
function listImageEntries(behavior: JsonObject, at: Path): readonly Entry[] {
  const overrides = ['commands', 'containers'].flatMap((section) =>
    Object.entries(toObject(behavior[section])).flatMap(([key, override]): readonly Entry[] => {
      const path = [...at, section, key];
      const paths = listPaths(toObject(override), path);
      if (section === 'commands' || !key.includes('/')) return paths;
      const name = key.slice(0, key.lastIndexOf('/'));
      return [{ key: 'images', kind: 'service', name, path }, ...paths];
    }),
  );
  return [...listPaths(behavior, at), ...overrides];
}

/** A fix can replace a path that is checked with another one that succeeds. */
function listPaths(behavior: JsonObject, at: Path): readonly Entry[] {
  const paths = toObject(behavior['paths']);
  return Object.entries(paths).map(([name, code]) => ({
    key: 'paths',
    kind: 'path',
    name,
    alternatives: Number(code) < 400 ? Object.keys(paths) : [],
    path: [...at, 'paths', name],
  }));
}

/** Lists a mapping's keys or a list's items, each with its path segment. */
function listNames(
  value: JsonValue | undefined,
): readonly (readonly [string | number, JsonValue])[] {
  if (isObject(value)) return Object.keys(value).map((key) => [key, key]);
  return toArray(value).map((item, index) => [index, item]);
}
