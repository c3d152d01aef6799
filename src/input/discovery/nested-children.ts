import { posix } from 'node:path';
import {
  getAtPath,
  isScalar,
  type JsonObject,
  type JsonValue,
  toArray,
  toObject,
  wrapInArray,
} from '../../base/common/index.ts';
import {
  describeNestedMismatch,
  listNestedCandidates,
  listNestedReferences,
  type NestedReference,
} from '../template/index.ts';
import type { FoundTemplate } from './find-templates.ts';

/** Stands for a part of a URL that is known only during deployment. Prefixes end with a slash. */
const UNKNOWN = '\0/';

/**
 * Finds the templates that a parent certainly nests. A file that a deployment of the parent would
 * not select is no child, so that it is still checked on its own.
 */
export function findChildren(
  parent: FoundTemplate,
  templates: ReadonlyMap<string, FoundTemplate>,
): readonly FoundTemplate[] {
  const body = parent.template?.body ?? {};
  return listNestedReferences(body).flatMap(
    (reference) =>
      findChild(parent.path, toText(reference.location, body), reference, templates) ?? [],
  );
}

function findChild(
  parent: string,
  location: string,
  { parameters }: NestedReference,
  templates: ReadonlyMap<string, FoundTemplate>,
): FoundTemplate | undefined {
  if (!location.includes('://') && !location.startsWith(UNKNOWN)) {
    return templates.get(posix.join(posix.dirname(parent), location));
  }
  const others = [...templates.keys()].filter((path) => path !== parent);
  const url = location.replace(/[?#].*/, '');
  const fitting = listNestedCandidates([url], others, parent).filter((path) => {
    const body = templates.get(path)?.template?.body;
    return body !== undefined && describeNestedMismatch(body, parameters) === undefined;
  });
  return fitting.length === 1 ? templates.get(fitting[0] ?? '') : undefined;
}

/** Resolves an expression as far as the defaults of parameters allow. */
function toText(value: JsonValue | undefined, body: JsonObject): string {
  if (value !== undefined && isScalar(value)) return String(value);
  const { Ref: name, 'Fn::Sub': sub, 'Fn::Join': join, 'Fn::If': choice } = toObject(value);
  const resolve = (parameter: string) => {
    const fallback = getAtPath(body, ['Parameters', parameter, 'Default']);
    return typeof fallback === 'string' && fallback !== '' ? fallback : UNKNOWN;
  };
  if (typeof name === 'string') return resolve(name);
  if (sub !== undefined) {
    const [text, variables] = wrapInArray(sub);
    const own = toObject(variables);
    return toText(text, body).replace(/\$\{([^}]*)\}/g, (_, variable: string) =>
      Object.hasOwn(own, variable) ? toText(own[variable], body) : resolve(variable),
    );
  }
  if (join !== undefined) {
    const [delimiter, parts] = toArray(join);
    return toArray(parts)
      .map((part) => toText(part, body))
      .join(toText(delimiter, body));
  }
  if (choice === undefined) return UNKNOWN;
  const [first = '', second = ''] = toArray(choice)
    .slice(1)
    .map((branch) => toText(branch, body));
  return posix.basename(first) === posix.basename(second) ? first : UNKNOWN;
}
