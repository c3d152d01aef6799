import { type AssumptionKind, append } from '../../base/events/index.ts';
import type { World } from '../world/index.ts';

export function recordAssumptions(world: World, assumptions: readonly string[]): void {
  for (const text of assumptions) {
    append(world.record, { type: 'assumption', atMs: world.nowMs, text });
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
  if (!isRecorded) append(record, { type: 'assumption', atMs: nowMs, text, ...(kind && { kind }) });
}
