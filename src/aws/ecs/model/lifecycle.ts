import type { DeploymentId, EpochMs } from '../../../base/common/index.ts';

/**
 * Settings for shifting traffic from the current (blue) to the new (green) revision (ECS rule
 * 4.44).
 */
export interface TrafficShifting {
  readonly strategy: DeploymentStrategy;
  /** How long both revisions run after all traffic has shifted. */
  readonly bakeMinutes: number;
  readonly linear: { readonly stepPercent: number; readonly stepBakeMinutes: number };
  readonly canary: { readonly percent: number; readonly bakeMinutes: number };
  readonly hooks: readonly LifecycleHook[];
}

/** `ROLLING` appears only with hooks. The percentages still control task replacement. */
export type DeploymentStrategy = 'ROLLING' | 'BLUE_GREEN' | 'LINEAR' | 'CANARY';

/** Listed in execution order (ECS rule 4.46). */
export type LifecycleStage =
  | 'RECONCILE_SERVICE'
  | 'PRE_SCALE_UP'
  | 'SCALE_UP'
  | 'POST_SCALE_UP'
  | 'TEST_TRAFFIC_SHIFT'
  | 'POST_TEST_TRAFFIC_SHIFT'
  | 'PRE_PRODUCTION_TRAFFIC_SHIFT'
  | 'PRODUCTION_TRAFFIC_SHIFT'
  | 'POST_PRODUCTION_TRAFFIC_SHIFT'
  | 'BAKE_TIME'
  | 'CLEAN_UP';

export type HookTargetType = 'AWS_LAMBDA' | 'PAUSE';

/** A hook that must succeed before the deployment leaves a stage (ECS rule 4.47). */
export interface LifecycleHook {
  readonly targetType: HookTargetType;
  readonly targetArn: string; // Empty for PAUSE.
  readonly roleArn?: string; // Used to invoke the function. Absent for PAUSE.
  readonly stages: readonly string[];
  readonly timeoutMinutes: number;
  readonly onTimeout: 'CONTINUE' | 'ROLLBACK';
}

/** A step shifts traffic, invokes its hooks and then bakes. */
export interface LifecycleStep {
  readonly stage: LifecycleStage;
  readonly testPercent?: number;
  readonly productionPercent?: number;
  readonly bakeMs?: number;
}

/** The progress of a traffic-shifting deployment, or a rolling one with hooks (ECS rule 4.46). */
export interface DeploymentLifecycle {
  readonly strategy: DeploymentStrategy;
  readonly steps: readonly LifecycleStep[];
  readonly hooks: readonly LifecycleHook[];
  /** The deployment that was serving when this one started, if any. */
  readonly blue: DeploymentId | null;
  /** Whether its tasks register with the alternate target groups. */
  readonly alternate: boolean;
  /** The index of the current step. Null before the first. */
  at: number | null;
  stage: LifecycleStage;
  /** Green's share of the traffic. */
  testPercent: number;
  productionPercent: number;
  /** Unfinished hooks of the current stage. */
  pending: readonly PendingHook[];
  /** The end of the current step's bake time. */
  bakesUntilMs: EpochMs | null;
}

type HookAction = 'CONTINUE' | 'ROLLBACK';

export interface PendingHook {
  readonly id: string; // Identifies a PAUSE hook in ContinueServiceDeployment.
  readonly targetType: HookTargetType;
  readonly targetArn: string;
  readonly untilMs: EpochMs;
  readonly onTimeout: HookAction;
  /** The hook's result and when it takes effect. Null if it has not responded. */
  answer: { readonly action: HookAction; readonly atMs: EpochMs } | null;
}

/** `target` is empty for a PAUSE hook. */
export interface HookFailure {
  readonly target: string;
  readonly outcome: 'failed' | 'timed out' | 'was answered with ROLLBACK';
}
