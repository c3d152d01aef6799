import { type DueHeap, peekDueMs } from './heap.ts';
import type { EpochMs } from './time.ts';

/** A FIFO queue as plain data. Draining a `Set` or using `shift()` would take quadratic time. */
export interface Queue<Item> {
  items: Item[];
  head: number;
}

export function createQueue<Item>(): Queue<Item> {
  return { items: [], head: 0 };
}

export function enqueue<Item>(queue: Queue<Item>, item: Item): void {
  queue.items.push(item);
}

export function dequeue<Item>(queue: Queue<Item>): Item | undefined {
  const item = queue.items[queue.head];
  if (item === undefined) return undefined;
  queue.head += 1;
  if (queue.head > 32 && queue.head * 2 > queue.items.length) {
    queue.items = queue.items.slice(queue.head);
    queue.head = 0;
  }
  return item;
}

/** Returns when a controller must run next: immediately if `seen` has queued events. */
export function getNextWakeMs(
  { seen, due }: { readonly seen: Queue<unknown>; readonly due: DueHeap<unknown> },
  nowMs: EpochMs,
): EpochMs | undefined {
  return seen.head < seen.items.length ? nowMs : peekDueMs(due);
}
