import { addMs, type EpochMs } from './time.ts';

/** A scheduled item. Items due at the same time are popped in insertion order. */
export interface DueEntry<Item> {
  readonly atMs: EpochMs;
  readonly order: number;
  readonly item: Item;
}

/** A binary min-heap ordered by due time. It is plain data, so it can be persisted and cloned. */
export interface DueHeap<Item> {
  readonly entries: DueEntry<Item>[];
  lastOrder: number;
}

export function createHeap<Item>(): DueHeap<Item> {
  return { entries: [], lastOrder: 0 };
}

export function pushDue<Item>(heap: DueHeap<Item>, atMs: EpochMs, item: Item): void {
  heap.lastOrder += 1;
  const { entries } = heap;
  entries.push({ atMs, order: heap.lastOrder, item });
  let child = entries.length - 1;
  while (child > 0) {
    const parent = (child - 1) >> 1;
    if (!swapIfLater(entries, parent, child)) return;
    child = parent;
  }
}

export function peekDueMs<Item>(heap: DueHeap<Item>): EpochMs | undefined {
  return heap.entries[0]?.atMs;
}

export function delayDue<Item>(
  { entries }: DueHeap<Item>,
  getDelayMs: (due: DueEntry<Item>) => number,
): void {
  const delayed = entries.map((due) => ({ ...due, atMs: addMs(due.atMs, getDelayMs(due)) }));
  delayed.sort((a, b) => a.atMs - b.atMs || a.order - b.order); // a sorted array is a heap
  entries.splice(0, entries.length, ...delayed);
}

/** Removes and returns the earliest item that is due by `nowMs`, if any. */
export function popDue<Item>(heap: DueHeap<Item>, nowMs: EpochMs): Item | undefined {
  const { entries } = heap;
  const first = entries[0];
  if (first === undefined || first.atMs > nowMs) return undefined;
  const last = entries.pop();
  if (last !== undefined && entries.length > 0) {
    entries[0] = last;
    siftDown(entries);
  }
  return first.item;
}

function siftDown<Item>(entries: DueEntry<Item>[]): void {
  let parent = 0;
  for (;;) {
    const left = 2 * parent + 1;
    if (left >= entries.length) return;
    const right = left + 1;
    const child = right < entries.length && isBefore(entries, right, left) ? right : left;
    if (!swapIfLater(entries, parent, child)) return;
    parent = child;
  }
}

function isBefore<Item>(entries: readonly DueEntry<Item>[], a: number, b: number): boolean {
  const [x, y] = [entries[a], entries[b]];
  if (x === undefined || y === undefined) return false;
  return x.atMs === y.atMs ? x.order < y.order : x.atMs < y.atMs;
}

function swapIfLater<Item>(entries: DueEntry<Item>[], parent: number, child: number): boolean {
  if (!isBefore(entries, child, parent)) return false;
  const [above, below] = [entries[parent], entries[child]];
  if (above === undefined || below === undefined) return false;
  entries[parent] = below;
  entries[child] = above;
  return true;
}
