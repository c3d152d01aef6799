// Recognizes the parameters that an update renames.

import { getOwnMember, toObject } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { flattenPath } from '../linked-path.ts';
import { findNameUses } from '../transforms/parameter-uses.ts';

/** The name that a parameter had, by its new name. */
export type FormerNames = { readonly [name: string]: string };

/** An added parameter is a removed one of the same type if it is used in most of the same places. */
export function findFormerNames(earlier: Template, template: Template): FormerNames {
  const [parameters = {}, declared = {}] = [earlier, template].map(({ body }) =>
    toObject(body['Parameters']),
  );
  const removed = Object.keys(parameters).filter((name) => !Object.hasOwn(declared, name));
  const added = Object.keys(declared).filter((name) => !Object.hasOwn(parameters, name));
  if (removed.length === 0) return {};
  const pairs = added.flatMap((name) => {
    const places = listPlaces(template, name);
    const type = toObject(getOwnMember(declared, name))['Type'];
    return removed.flatMap((former) => {
      const before = listPlaces(earlier, former);
      const shared = places.filter((place) => before.includes(place)).length;
      const score = (2 * shared) / (places.length + before.length);
      return score >= 0.5 && toObject(parameters[former])['Type'] === type
        ? { name, former, score }
        : [];
    });
  });
  const names = new Map<string, string>();
  for (const { name, former } of pairs.sort((a, b) => b.score - a.score))
    if (!names.has(name) && ![...names.values()].includes(former)) names.set(name, former);
  return Object.fromEntries(names);
}

function listPlaces(template: Template, name: string): readonly string[] {
  return (findNameUses(template).get(name) ?? []).map((at) => flattenPath(at).join('/'));
}
