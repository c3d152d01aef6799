import { type AssumptionKind, append, createAssumptionEvent } from '../../base/events/index.ts';
import type { World } from '../world/index.ts';

export function recordAssumptions(
  world: World,
  assumptions: readonly string[],
  kind?: AssumptionKind,
): void {
  for (const text of assumptions) {
    append(world.record, createAssumptionEvent(world.nowMs, text, kind));
  }
}

/** Avoids duplicates when a create, its rollback and later polls assume the same thing. */
export function recordAssumptionOnce(
  { record, nowMs }: World,
  text: string,
  kind?: AssumptionKind,
): void {
  const isRecorded = record.entries.some(
    (event) => event.type === 'assumption' && event.text === text,
  );
  if (!isRecorded) append(record, createAssumptionEvent(nowMs, text, kind));
}
