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

/** A reference from a scenario to a resource or a parameter of a template. */
export interface ScenarioReference {
  readonly key: string; // world.create_times
  readonly name: string;
  /** False if a physical name is also accepted, as for clusters and alarms. */
  readonly isLogicalId: boolean;
  readonly span: SourceSpan;
}

/** Sections of `world` whose keys or items are logical IDs. */
const BY_LOGICAL_ID = ['create_times', 'functions', 'not_empty', 'pauses', 'signals'] as const;
/** List sections of `world`, with the fields that refer to a resource. */
const REFERENCE_FIELDS = { instances: ['cluster'], running_tasks: ['cluster', 'task_definition'] };

/** `source` must already have passed `parseScenario`. */
export function listScenarioReferences(source: string, file: string): readonly ScenarioReference[] {
  const { body, locate } = parseYamlDocument(source, file);
  const world = toObject(getMember(body, 'world'));
  const toReference = (path: Path, name: JsonValue | undefined, isLogicalId: boolean) =>
    typeof name !== 'string'
      ? []
      : [{ key: `world.${path[0]}`, name, isLogicalId, span: locate(['world', ...path]) }];
  return [
    ...Object.keys(toObject(getMember(body, 'parameters'))).map((name) => {
      return { key: 'parameters', name, isLogicalId: true, span: locate(['parameters', name]) };
    }),
    ...listContainerServices(toObject(getMember(body, 'images'))).map(({ name, path }) => {
      return { key: 'images', name, isLogicalId: true, span: locate(['images', ...path]) };
    }),
    ...BY_LOGICAL_ID.flatMap((key) =>
      listNames(world[key]).flatMap(([step, name]) => toReference([key, step], name, true)),
    ),
    ...listNames(world['alarms']).flatMap(([step, name]) =>
      toReference(['alarms', step], name, false),
    ),
    ...Object.entries(REFERENCE_FIELDS).flatMap(([key, members]) =>
      toArray(world[key]).flatMap((entry, index) =>
        members.flatMap((member) =>
          toReference([key, index, member], isObject(entry) ? entry[member] : undefined, false),
        ),
      ),
    ),
  ];
}

/** The `containers` key `Worker/app` refers to the service `Worker`. */
function listContainerServices(images: JsonObject) {
  return Object.entries(images).flatMap(([image, behavior]) =>
    Object.keys(toObject(getMember(behavior, 'containers'))).flatMap((key) => {
      const [name = '', container] = key.split('/');
      return container === undefined ? [] : [{ name, path: [image, 'containers', key] }];
    }),
  );
}

/** Lists a mapping's keys or a list's items, each with its path segment. */
function listNames(
  value: JsonValue | undefined,
): readonly (readonly [string | number, JsonValue])[] {
  if (isObject(value)) return Object.keys(value).map((key) => [key, key]);
  return toArray(value).map((item, index) => [index, item]);
}
