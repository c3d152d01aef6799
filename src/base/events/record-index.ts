import { memoizeWeakly, type StackId } from '../common/index.ts';
import type { RecordedEvent } from './event.ts';

/** Stacks that are deployed together share a record, so a search for each would be quadratic. */
interface RecordIndex {
  /** The number of entries that have been indexed. */
  length: number;
  readonly positionsByStack: Map<StackId, number[]>;
  readonly assumptions: Set<string>;
}

type Entries = readonly RecordedEvent[];

const openIndex = memoizeWeakly<Entries, RecordIndex>(() => ({
  length: 0,
  positionsByStack: new Map(),
  assumptions: new Set(),
}));

/** Entries are only appended, so each is indexed once. */
function getIndex(entries: Entries): RecordIndex {
  const index = openIndex(entries);
  for (; index.length < entries.length; index.length += 1) {
    const event = entries[index.length];
    if (event?.type === 'assumption') index.assumptions.add(event.text);
    if (event === undefined || !('stackId' in event)) continue;
    const positions = index.positionsByStack.get(event.stackId) ?? [];
    index.positionsByStack.set(event.stackId, positions);
    positions.push(index.length);
  }
  return index;
}

/** Returns the events of one stack and its resources, oldest first. */
export function listRecordedEvents(
  { entries }: { readonly entries: Entries },
  stackId: StackId,
): Entries {
  const positions = getIndex(entries).positionsByStack.get(stackId) ?? [];
  return positions.map((position) => entries[position]).filter((event) => event !== undefined);
}

export function hasAssumption({ entries }: { readonly entries: Entries }, text: string): boolean {
  return getIndex(entries).assumptions.has(text);
}
