import { inspect, type Members, type Slot, startPeriod, watchMember } from './access-watch.ts';
import { formatChange, type Path } from './changes.ts';

/**
 * Finds the changes to a world by comparing it with a copy, whichever code made them. It skips the
 * members that nothing has accessed, because code must read a member to change what is in it.
 * A change through a reference from before the last call is found only by an exhaustive one.
 */
export interface ChangeTracker {
  /** Returns the serialized changes since the last call, or since the tracker was created. */
  collect(options?: CollectOptions): readonly string[];
  /** Returns the world as it was last collected. Takes constant time. */
  getCheckpoint(): Checkpoint;
}

export interface CollectOptions {
  /** Also compares what was not accessed. */
  readonly isExhaustive?: boolean;
}

/** A copy of a large object, by member. Later copies share its unchanged parts. */
export interface Checkpoint {
  readonly keys: readonly string[];
  readonly members: readonly Member[];
}

/** The copy of a value. Arrays and small objects are JSON. */
type Copy = Checkpoint | string;

interface Member {
  readonly copy: Copy;
  /** The original, if it is not an object. */
  readonly primitive: unknown;
  slot: Slot;
  /** The copy is current unless the slot was accessed in this period or later. */
  period: number;
}

interface Comparison {
  readonly changes: string[];
  /** The period from which compared members count as current. */
  readonly period: number;
  readonly isExhaustive: boolean;
  readonly splitLength: number;
}

const EMPTY: Checkpoint = { keys: [], members: [] };

/** @param splitLength - An object with longer JSON is tracked by member */
export function trackChanges(world: object, splitLength = 1024): ChangeTracker {
  let checkpoint = EMPTY;
  const collect = ({ isExhaustive = false }: CollectOptions = {}) => {
    const period = startPeriod();
    const comparison: Comparison = { changes: [], period, isExhaustive, splitLength };
    checkpoint = inspect(() => compareObject(world as Members, checkpoint, [], comparison));
    return comparison.changes;
  };
  collect();
  return {
    collect,
    getCheckpoint: () => checkpoint,
  };
}

/** Returns the same text as `JSON.stringify` did for the original. */
export function formatCheckpoint({ keys, members }: Checkpoint): string {
  const texts = members.map(({ copy }, index) => `${JSON.stringify(keys[index])}:${toJson(copy)}`);
  return `{${texts.join()}}`;
}

function toJson(copy: Copy): string {
  return typeof copy === 'string' ? copy : formatCheckpoint(copy);
}

/** Returns `before` if nothing has changed. The order of members counts, as it does for the code. */
function compareObject(
  object: Members,
  before: Checkpoint,
  path: Path,
  comparison: Comparison,
): Checkpoint {
  const keys: string[] = [];
  const members: Member[] = [];
  const deleteUntil = (start: number, end: number) => {
    for (const key of before.keys.slice(start, end))
      comparison.changes.push(formatChange('delete', [...path, key]));
  };
  let next = 0;
  let isSame = true;
  for (const key of Object.keys(object)) {
    const slot = watchMember(object, key);
    if (slot.value === undefined) continue;
    // A key that is new or out of order is added at the end, and so is every key after it.
    const found = before.keys[next] === key ? next : before.keys.indexOf(key, next);
    if (found !== next) deleteUntil(next, found === -1 ? before.keys.length : found);
    next = found === -1 ? before.keys.length : found + 1;
    const earlier = found === -1 ? undefined : before.members[found];
    const member = compareMember(slot, earlier, path, key, comparison);
    isSame &&= member === earlier;
    keys.push(key);
    members.push(member);
  }
  deleteUntil(next, before.keys.length);
  return isSame && keys.length === before.keys.length ? before : { keys, members };
}

function compareMember(
  slot: Slot,
  before: Member | undefined,
  parent: Path,
  key: string,
  comparison: Comparison,
): Member {
  const { value } = slot;
  if (before !== undefined && isKnownUnchanged(slot, before, comparison)) return before;
  const copy = compareValue(value, before?.copy, [...parent, key], comparison);
  const { period } = comparison;
  const primitive = typeof value === 'object' && value !== null ? undefined : value;
  if (copy !== before?.copy) return { copy, primitive, slot, period };
  before.slot = slot;
  before.period = period;
  return before;
}

function isKnownUnchanged(slot: Slot, before: Member, { isExhaustive }: Comparison): boolean {
  if (slot.value === before.primitive) return true;
  return slot === before.slot && slot.period < before.period && !isExhaustive;
}

function compareValue(
  value: unknown,
  before: Copy | undefined,
  path: Path,
  comparison: Comparison,
): Copy {
  const isSplittable = typeof value === 'object' && value !== null && !Array.isArray(value);
  if (isSplittable && typeof before === 'object')
    return compareObject(value as Members, before, path, comparison);
  const json = JSON.stringify(value);
  if (json === before) return before;
  comparison.changes.push(formatReplacement(path, before, json));
  if (!isSplittable || json.length <= comparison.splitLength) return json;
  return compareObject(value as Members, EMPTY, path, { ...comparison, changes: [] });
}

/** Lists of events grow at the end, so only their new items are saved. */
function formatReplacement(path: Path, before: Copy | undefined, json: string): string {
  const isExtended =
    typeof before === 'string' &&
    before.startsWith('[') &&
    json.startsWith(`${before.slice(0, -1)},`);
  return isExtended
    ? formatChange('append', path, `[${json.slice(before.length)}`)
    : formatChange('set', path, json);
}
