// Reads which stacks outside the project import the exports that an update can change.

import { getOwnMember, jsonEquals } from '../../../base/common/index.ts';
import { ReadError, readAll } from '../../../base/sdk/index.ts';
import { findLateReferences, type StackModel } from '../../../input/language/index.ts';
import type { Facts } from './facts.ts';
import type { Reader } from './reader.ts';

export const importerReader: Reader = {
  actions: ['cloudformation:ListImports'],
  describe: (name) => `the importers of export ${name}`,
  find: listChangingExports,
  async read(facts, ExportName) {
    const { Imports = [] } = await readAll(facts.reader, 'cloudformation', 'ListImports', {
      ExportName,
    }).catch((error: unknown) => {
      if (error instanceof ReadError && /is not imported by any stack/.test(error.message))
        return { Imports: [] };
      throw error;
    });
    // The simulation shows whether a stack of the project still imports it by then.
    const own = [...facts.roots.keys()].map((id) => id.split('/')[1] ?? id);
    facts.importers.set(ExportName, Imports.filter((name) => !own.includes(name)).sort());
  },
};

function listChangingExports({ templates: { base, head }, own }: Facts): readonly string[] {
  const names = base.flatMap(({ target, compiled: { model: before } }) => {
    const after = head.find((one) => one.target.stackName === target.stackName)?.compiled.model;
    const changed = listChangedResources(before, after);
    return Object.values(before.outputs).flatMap(({ exportName, value }) => {
      const next = Object.values(after?.outputs ?? {}).find((one) => one.exportName === exportName);
      const isKept =
        next !== undefined &&
        jsonEquals(next.value, value) &&
        !findLateReferences(value).some(({ logicalId }) => changed.has(logicalId));
      return isKept ? [] : (exportName ?? []);
    });
  });
  return names.filter((name) => getOwnMember(own.world['importers'], name) === undefined);
}

/** Includes the resources that refer to a changed one, because it may be replaced. */
function listChangedResources(
  before: StackModel,
  after: StackModel | undefined,
): ReadonlySet<string> {
  const changed = new Set<string>();
  for (let size = -1; size < changed.size;) {
    size = changed.size;
    for (const { logicalId, properties } of Object.values(before.resources)) {
      const next = after?.resources[logicalId]?.properties ?? null;
      const isAffected = findLateReferences(properties).some((one) => changed.has(one.logicalId));
      if (isAffected || !jsonEquals(properties, next)) changed.add(logicalId);
    }
  }
  return changed;
}
