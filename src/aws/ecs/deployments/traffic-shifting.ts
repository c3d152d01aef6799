import {
  asNumber,
  asText,
  type JsonObject,
  type JsonValue,
  MINUTE_MS,
  toObject,
} from '../../../base/common/index.ts';
import type {
  DeploymentStrategy,
  LifecycleHook,
  LifecycleStep,
  TrafficShifting,
} from '../model.ts';
import { asStringList, list } from '../requests/request-values.ts';

const HOOK_TIMEOUT_MINUTES = 1440;
const DEFAULTS: Omit<TrafficShifting, 'strategy'> = {
  bakeMinutes: 0,
  linear: { stepPercent: 10, stepBakeMinutes: 6 },
  canary: { percent: 5, bakeMinutes: 10 },
  hooks: [],
};
/** Merges a `deploymentConfiguration` into `before`. Returns null for rolling without hooks. */
export function parseTrafficShifting(
  input: JsonObject,
  before: TrafficShifting | null,
): TrafficShifting | null {
  const strategy = parseStrategy(input['strategy'], before);
  const { bakeMinutes, hooks, ...current } = before ?? DEFAULTS;
  const { bakeTimeInMinutes, linearConfiguration, canaryConfiguration, lifecycleHooks } = input;
  // A block replaces the current one, so its omitted members take their defaults (ECS rule 2.34).
  const { linear } = linearConfiguration === undefined ? current : DEFAULTS;
  const { canary } = canaryConfiguration === undefined ? current : DEFAULTS;
  const { stepPercent, stepBakeTimeInMinutes } = toObject(linearConfiguration);
  const { canaryPercent, canaryBakeTimeInMinutes } = toObject(canaryConfiguration);
  const nextHooks = lifecycleHooks === undefined ? hooks : list(lifecycleHooks).map(parseHook);
  if (strategy === 'ROLLING' && nextHooks.length === 0) return null;
  return {
    strategy,
    bakeMinutes: asNumber(bakeTimeInMinutes) ?? bakeMinutes,
    linear: {
      stepPercent: asNumber(stepPercent) ?? linear.stepPercent,
      stepBakeMinutes: asNumber(stepBakeTimeInMinutes) ?? linear.stepBakeMinutes,
    },
    canary: {
      percent: asNumber(canaryPercent) ?? canary.percent,
      bakeMinutes: asNumber(canaryBakeTimeInMinutes) ?? canary.bakeMinutes,
    },
    hooks: nextHooks,
  };
}

function parseStrategy(
  input: JsonValue | undefined,
  before: TrafficShifting | null,
): DeploymentStrategy {
  const isKnown = input === 'BLUE_GREEN' || input === 'LINEAR' || input === 'CANARY';
  return isKnown || input === 'ROLLING' ? input : (before?.strategy ?? 'ROLLING');
}

function parseHook(input: JsonObject): LifecycleHook {
  const { timeoutInMinutes, action } = toObject(input['timeoutConfiguration']);
  const roleArn = asText(input['roleArn']);
  return {
    targetType: input['targetType'] === 'PAUSE' ? 'PAUSE' : 'AWS_LAMBDA',
    targetArn: asText(input['hookTargetArn']) ?? '',
    ...(roleArn !== undefined && { roleArn }),
    stages: asStringList(input['lifecycleStages']),
    timeoutMinutes: asNumber(timeoutInMinutes) ?? HOOK_TIMEOUT_MINUTES,
    onTimeout: action === 'CONTINUE' ? 'CONTINUE' : 'ROLLBACK',
  };
}

/**
 * The reconciler takes over at the last step. Without blue, green gets all traffic at once and
 * nothing bakes. A rolling deployment only waits for hooks before its first task (ECS rule 4.47).
 *
 * @param has.reconciles - whether a third revision has tasks that must stop first
 */
export function planLifecycleSteps(
  shifting: TrafficShifting,
  has: { readonly blue: boolean; readonly reconciles: boolean },
): readonly LifecycleStep[] {
  if (shifting.strategy === 'ROLLING') return [{ stage: 'PRE_SCALE_UP' }, { stage: 'SCALE_UP' }];
  const shifts = has.blue ? planProductionShifts(shifting) : [{ percent: 100, bakeMinutes: 0 }];
  return [
    ...(has.reconciles ? [{ stage: 'RECONCILE_SERVICE' as const }] : []),
    { stage: 'PRE_SCALE_UP' },
    { stage: 'SCALE_UP' },
    { stage: 'POST_SCALE_UP' },
    { stage: 'TEST_TRAFFIC_SHIFT', testPercent: 100 },
    { stage: 'POST_TEST_TRAFFIC_SHIFT' },
    ...shifts.flatMap(({ percent: productionPercent, bakeMinutes }) => [
      { stage: 'PRE_PRODUCTION_TRAFFIC_SHIFT' as const },
      {
        stage: 'PRODUCTION_TRAFFIC_SHIFT' as const,
        productionPercent,
        bakeMs: bakeMinutes * MINUTE_MS,
      },
    ]),
    { stage: 'POST_PRODUCTION_TRAFFIC_SHIFT' },
    { stage: 'BAKE_TIME', bakeMs: has.blue ? shifting.bakeMinutes * MINUTE_MS : 0 },
    { stage: 'CLEAN_UP' },
  ];
}

/** Every shift except the last has a bake time (ECS rule 4.45). */
function planProductionShifts({ strategy, linear, canary }: TrafficShifting) {
  const shares = {
    ROLLING: [],
    BLUE_GREEN: [],
    LINEAR: getLinearPercents(linear.stepPercent),
    CANARY: [canary.percent],
  };
  const bakeMinutes = strategy === 'LINEAR' ? linear.stepBakeMinutes : canary.bakeMinutes;
  const partial = shares[strategy].filter((percent) => percent < 100);
  return [
    ...partial.map((percent) => ({ percent, bakeMinutes })),
    { percent: 100, bakeMinutes: 0 },
  ];
}

/** Returns 30, 60, 90 for a step of 30. Works in tenths to avoid rounding errors. */
function getLinearPercents(stepPercent: number): readonly number[] {
  const step = Math.max(1, Math.round(stepPercent * 10));
  const count = Math.ceil(1000 / step) - 1;
  return Array.from({ length: count }, (_, index) => ((index + 1) * step) / 10);
}

export function getTotalBakeMinutes(configuration: JsonObject): number {
  const shifting = parseTrafficShifting(configuration, null);
  const steps =
    shifting === null ? [] : planLifecycleSteps(shifting, { blue: true, reconciles: false });
  return steps.reduce((sum, { bakeMs = 0 }) => sum + bakeMs / MINUTE_MS, 0);
}
