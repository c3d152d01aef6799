import type { ServiceArn } from '../../base/common/index.ts';
import type { TaskRuntime } from '../task-runtime/index.ts';
import type { EcsContext } from './context.ts';
import type { HookTargetType, ServiceState } from './model.ts';
import type { SchedulerRules } from './presets.ts';
import type { TargetHealth } from './tasks/target-health.ts';

/** Supplies the results of deployment lifecycle hooks. */
export interface LifecycleHooks {
  invoke(invocation: HookInvocation): HookResponse;
}

export interface HookInvocation {
  readonly service: ServiceArn;
  readonly targetType: HookTargetType;
  readonly targetArn: string; // Empty for PAUSE.
  readonly stage: string;
}

/** With the outcome `never`, the hook times out. */
export interface HookResponse {
  readonly outcome: 'success' | 'failed' | 'never';
  /** How long the function returns IN_PROGRESS, or the PAUSE lasts. */
  readonly afterMs: number;
}

export interface SchedulerContext extends EcsContext {
  readonly runtime: TaskRuntime;
  readonly targets: TargetHealth;
  /** If absent, function hooks succeed. */
  readonly hooks?: LifecycleHooks;
  /** Returns the rules for a service or standalone task. */
  getRules(owner: Pick<ServiceState, 'timing'>): SchedulerRules;
}
