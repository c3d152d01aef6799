import {
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import type { ResourceSnapshot } from '../ecs/service-snapshot.ts';

/** IDs, addresses and compound names, which do not appear in a sentence by chance. */
const DISTINCTIVE = /[\d:/._-]/;

/**
 * Finds the property whose value an AWS error quotes, such as `jobs-1` in `Resource jobs-1 must be
 * in ARN format`. The longest match wins; a tie returns undefined.
 */
export function findQuotedValue(reason: string, properties: JsonObject): Path | undefined {
  const quoted = collectStrings(properties, []).filter(({ text }) => isQuoted(text, reason));
  const longest = Math.max(...quoted.map(({ text }) => text.length));
  const [first, ...others] = quoted.filter(({ text }) => text.length === longest);
  return others.length === 0 ? first?.path : undefined;
}

/** Searches the failed resource, then its launch template if the error mentions one. */
export function findQuotedProperty(
  reason: string,
  failed: ResourceSnapshot,
  resources: readonly ResourceSnapshot[],
): { readonly resource: ResourceSnapshot; readonly path: Path } | undefined {
  const values = collectStrings(failed.properties, []).map(({ text }) => text);
  const templates = resources.filter(
    ({ type, physicalId }) =>
      type === 'AWS::EC2::LaunchTemplate' && values.includes(physicalId ?? ''),
  );
  for (const resource of [failed, ...(reason.includes('launch template') ? templates : [])]) {
    // A message names the controller to say why it rejects another property.
    const { DeploymentController: _controller, ...properties } = resource.properties;
    const path = findQuotedValue(reason, properties);
    if (path !== undefined) return { resource, path };
  }
  return undefined;
}

function isQuoted(text: string, reason: string): boolean {
  if (text.length < 4 || !DISTINCTIVE.test(text)) return false;
  const at = reason.indexOf(text);
  const isInside = (character: string) => /[\w/-]/.test(character);
  return at >= 0 && !isInside(reason.charAt(at - 1)) && !isInside(reason.charAt(at + text.length));
}

function collectStrings(value: JsonValue, path: Path): readonly { text: string; path: Path }[] {
  if (typeof value === 'string') return [{ text: value, path }];
  if (Array.isArray(value))
    return value.flatMap((item, index) => collectStrings(item, [...path, index]));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, member]) =>
    collectStrings(key === 'VolumeSize' ? `size ${String(member)}GB` : member, [...path, key]),
  );
}
