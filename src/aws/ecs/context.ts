import type { Environment, EpochMs, RandomState } from '../../base/common/index.ts';
import {
  type AssumptionKind,
  append,
  createAssumptionEvent,
  type EventRecord,
} from '../../base/events/index.ts';
import type { EcsState, Timing } from './model.ts';
import type { AccountServices } from './task-start/context.ts';

/** The state and dependencies shared by API operations and the scheduler. */
export interface EcsContext {
  readonly state: EcsState;
  readonly env: Environment;
  readonly nowMs: EpochMs;
  readonly random: RandomState;
  readonly record: EventRecord;
  /** The other AWS services that tasks depend on. */
  readonly account: AccountServices;
  /** The timing preset for new services and tasks. */
  readonly timing: Timing;
}

export function recordEcsAssumption(
  { record, nowMs }: EcsContext,
  text: string,
  kind?: AssumptionKind,
): void {
  append(record, createAssumptionEvent(nowMs, text, kind));
}
