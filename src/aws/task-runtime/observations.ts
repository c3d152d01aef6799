import { dequeue, enqueue, type Queue } from '../../base/common/index.ts';
import type { AssumptionTopic } from '../../base/events/index.ts';
import type { TaskObservation } from './task-runtime.ts';

/** The state that every runtime persists in order to report observations. */
export interface ObservationState {
  /** Observations that the scheduler has not consumed yet. */
  readonly seen: Queue<TaskObservation>;
  /** Assumptions already reported in the current operation. */
  assumed: { [text: string]: true };
}

/** Reports an assumption made in the user's favor, once per operation. */
export function reportAssumption(
  state: ObservationState,
  text: string,
  kind?: AssumptionTopic,
): void {
  if (state.assumed[text] === true) return;
  state.assumed[text] = true;
  enqueue(state.seen, { type: 'assumed', text, ...(kind && { kind }) });
}

export function drainQueue<Item>(queue: Queue<Item>): readonly Item[] {
  const items: Item[] = [];
  for (let item = dequeue(queue); item !== undefined; item = dequeue(queue)) items.push(item);
  return items;
}
