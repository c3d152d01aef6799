import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createQueue, dequeue, enqueue } from '../../../../src/base/common/index.ts';

test('keeps FIFO order while it grows', () => {
  const queue = createQueue<number>();
  const taken: (number | undefined)[] = [];
  for (let i = 0; i < 500; i += 1) {
    enqueue(queue, i);
    if (i % 3 === 2) taken.push(dequeue(queue));
  }
  while (queue.head < queue.items.length) taken.push(dequeue(queue));
  assert.deepEqual(
    taken,
    Array.from({ length: 500 }, (_, at) => at),
  );
  assert.equal(dequeue(queue), undefined);
});

test('releases dequeued items', () => {
  const queue = createQueue<number>();
  for (let i = 0; i < 10_000; i += 1) {
    enqueue(queue, i);
    dequeue(queue);
  }
  assert(queue.items.length < 100);
});

test('a queue survives serialization', () => {
  const queue = createQueue<string>();
  for (const item of ['a', 'b', 'c']) enqueue(queue, item);
  dequeue(queue);
  const saved = JSON.parse(JSON.stringify(queue)) as typeof queue;
  assert.deepEqual([dequeue(saved), dequeue(saved), dequeue(saved)], ['b', 'c', undefined]);
});
