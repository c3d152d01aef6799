import type { JsonObject, TaskId } from '../../../base/common/index.ts';
import type { NewTargetProgress } from '../../elbv2/index.ts';

export interface LoadBalancerTarget {
  readonly task: TaskId;
  readonly targetGroup: string; // An ARN, or the name of a Classic Load Balancer.
  readonly container: string;
  readonly port: number;
  /** The listener or rule that ECS uses to shift traffic to the target group. */
  readonly rule?: string;
  /** The health check, as target group properties, if there is no target group to read it from. */
  readonly check?: JsonObject;
  /** The health check grace period, if the target may be judged before its scheduled checks. */
  readonly graceMs?: number;
}

/** A change in a target's health. A target that was healthy early is reported again when its scheduled checks agree. */
export interface TargetObservation {
  readonly task: TaskId;
  readonly targetGroup: string;
  readonly status: 'HEALTHY' | 'UNHEALTHY';
  readonly reason: string | null; // Such as `Health checks failed` (ECS rule 5.50).
}

/** The scheduler's interface to load balancer health checks. */
export interface TargetHealth {
  register(target: LoadBalancerTarget): void;
  deregister(task: TaskId, targetGroup: string): void;
  deregistrationDelayMs(targetGroup: string): number;
  /** Returns undefined unless a real container awaits the scheduled checks that make it healthy. */
  describeNewTarget?(task: TaskId, targetGroup: string): NewTargetProgress | undefined;
  /** Returns the changes since the last call, oldest first. */
  observations(): readonly TargetObservation[];
}
