import { memoizeWeakly, type StackId } from '../common/index.ts';
import type { RecordedEvent } from './event.ts';

/** Stacks that are deployed together share a record, so a search for each would be quadratic. */
interface RecordIndex {
  /** The number of entries that have been indexed. */
  length: number;
  readonly positionsByType: Map<RecordedEvent['type'], number[]>;
  readonly positionsByStack: Map<StackId, number[]>;
  /** The key is null for events that concern neither a stack nor a service. */
  readonly positionsByService: Map<string | null, number[]>;
  readonly stacksByPhysicalId: Map<string, StackId[]>;
  readonly assumptions: Set<string>;
}

type Entries = readonly RecordedEvent[];

interface IndexedRecord {
  readonly entries: Entries;
}

const openIndex = memoizeWeakly<Entries, RecordIndex>(() => ({
  length: 0,
  positionsByType: new Map(),
  positionsByStack: new Map(),
  positionsByService: new Map(),
  stacksByPhysicalId: new Map(),
  assumptions: new Set(),
}));

/** Entries are only appended, so each is indexed once. */
function getIndex(entries: Entries): RecordIndex {
  const index = openIndex(entries);
  for (; index.length < entries.length; index.length += 1) {
    const event = entries[index.length];
    if (event === undefined) continue;
    if (event.type === 'assumption') index.assumptions.add(event.text);
    addItem(index.positionsByType, event.type, index.length);
    if (event.type === 'stack-resource')
      addItem(index.stacksByPhysicalId, event.physicalId, event.stackId);
    if ('stackId' in event) addItem(index.positionsByStack, event.stackId, index.length);
    else addItem(index.positionsByService, 'service' in event ? event.service : null, index.length);
  }
  return index;
}

function addItem<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else if (list.at(-1) !== item) list.push(item);
}

export function selectEvents(
  { entries }: IndexedRecord,
  positions: readonly number[] = [],
): RecordedEvent[] {
  return positions.map((position) => entries[position]).filter((event) => event !== undefined);
}

/** Returns the events of one stack and its resources, oldest first. */
export function listRecordedEvents(record: IndexedRecord, stackId: StackId): Entries {
  return selectEvents(record, getIndex(record.entries).positionsByStack.get(stackId));
}

/** Returns the events of several stacks and their resources, oldest first. */
export function mergeRecordedEvents(record: IndexedRecord, stackIds: Iterable<StackId>): Entries {
  const { positionsByStack } = getIndex(record.entries);
  const positions = [...stackIds].flatMap((id) => positionsByStack.get(id) ?? []);
  return selectEvents(
    record,
    positions.sort((a, b) => a - b),
  );
}

export function listServicePositions(
  { entries }: IndexedRecord,
  service: string,
): readonly number[] {
  return getIndex(entries).positionsByService.get(service) ?? [];
}

/** Returns the entries of a service, without its folded events. */
export function listServiceEntries(record: IndexedRecord, service: string): Entries {
  return selectEvents(record, listServicePositions(record, service));
}

/** Omits the events of other stacks and of their services. */
export function listOwnPositions(
  { entries }: IndexedRecord,
  stackIds: ReadonlySet<StackId>,
): readonly number[] {
  const { positionsByStack, positionsByService, stacksByPhysicalId } = getIndex(entries);
  const lists = [...stackIds].map((id) => positionsByStack.get(id) ?? []);
  for (const [service, positions] of positionsByService) {
    const owners = service === null ? [] : (stacksByPhysicalId.get(service) ?? []);
    if (owners.length === 0 || owners.some((id) => stackIds.has(id))) lists.push(positions);
  }
  return lists.flat().sort((a, b) => a - b);
}

/** The engine records each change to a stack or a resource, so an equal count means no change. */
export function countStatusEvents({ entries }: IndexedRecord): number {
  const { positionsByType } = getIndex(entries);
  const count = (type: RecordedEvent['type']): number => positionsByType.get(type)?.length ?? 0;
  return count('stack') + count('stack-resource');
}

export function listEventsOfType<Type extends RecordedEvent['type']>(
  record: IndexedRecord,
  type: Type,
): readonly Extract<RecordedEvent, { type: Type }>[] {
  return selectEvents(record, getIndex(record.entries).positionsByType.get(type)).filter(
    (event): event is Extract<RecordedEvent, { type: Type }> => event.type === type,
  );
}

export function hasAssumption({ entries }: IndexedRecord, text: string): boolean {
  return getIndex(entries).assumptions.has(text);
}
