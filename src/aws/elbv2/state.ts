import {
  createHeap,
  createQueue,
  type DueHeap,
  type EpochMs,
  type JsonObject,
  type Queue,
  type TaskId,
} from '../../base/common/index.ts';
import type { TargetHealthState } from './health-state.ts';
import type { TargetReason } from './target-reasons.ts';

export interface LoadBalancingState {
  /** Keyed by target group ARN or Classic Load Balancer name, then by task. */
  readonly targets: { [group: string]: { [task: TaskId]: TargetState } };
  readonly due: DueHeap<TargetKey>;
  /** Health changes that ECS has not consumed yet. */
  readonly seen: Queue<TargetChange>;
}

export interface TargetKey {
  readonly task: TaskId;
  readonly targetGroup: string; // ARN, or the name of a Classic Load Balancer
}

export interface TargetState {
  readonly container: string;
  readonly port: number;
  /** ARN of the listener or rule that ECS attaches the group to; null if a template attaches it. */
  readonly rule: string | null;
  /** A gateway's health check, as target group properties. */
  readonly check?: JsonObject;
  standing: TargetHealthState;
  /** Why the target is unhealthy. */
  reason: TargetReason | null;
  /** Status code of the last failed check. */
  code: number | null;
  /** `Target.NotInUse`: no listener forwards to the group, so no checks run. */
  isUnused: boolean;
  /** Null if no check is needed until something changes. */
  nextCheckMs: EpochMs | null;
  /** Set in real time, until the scheduled checks first make the target healthy. */
  early?: EarlyChecks;
}

export interface EarlyChecks {
  readonly registeredAtMs: EpochMs;
  /** The service's health check grace period. */
  readonly graceMs: number;
  nextCheckMs: EpochMs;
  passingSinceMs: EpochMs | null;
  /** The state by scheduled checks alone. Set while early checks have made the target healthy. */
  scheduled?: TargetHealthState;
}

export interface TargetChange extends TargetKey {
  readonly status: 'HEALTHY' | 'UNHEALTHY';
  readonly reason: string | null; // AWS's description; null if healthy
  /** Saved by earlier releases, and ignored. */
  readonly isFinal?: true;
}

export function createLoadBalancingState(): LoadBalancingState {
  return { targets: {}, due: createHeap(), seen: createQueue() };
}
