import type { Inventory, RebuildFacts } from '../inventory/model.ts';
import type { Blocker } from '../report.ts';
import type { RebuildDecisions } from './decisions.ts';

/** The inputs from which each part of a migration is resolved, and the blockers found so far. */
export interface Resolver {
  readonly inventory: Inventory;
  readonly facts: RebuildFacts;
  readonly answers: RebuildDecisions;
  readonly blockers: readonly Blocker[];
  block(key: string, message: string, hint: string): undefined;
  /** Returns the address of a resource in the adopted root. Blocks if it has none. */
  findAddress(importId: string): string;
}

export function createResolver(
  inventory: Inventory,
  facts: RebuildFacts,
  answers: RebuildDecisions,
): Resolver {
  const blockers: Blocker[] = [];
  const block: Resolver['block'] = (key, message, hint) => {
    blockers.push({ key, message, hint });
  };
  const findAddress = (importId: string) => {
    const { addresses, root } = facts.handoff;
    if (!Object.hasOwn(addresses, importId))
      block(
        'not_adopted',
        `${root} did not import ${importId}, which the rebuild changes.`,
        'Migrate this service with "migrate translate" instead.',
      );
    return addresses[importId] ?? '';
  };
  return { inventory, facts, answers, blockers, block, findAddress };
}
