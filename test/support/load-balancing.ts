import {
  createLoadBalancingState,
  type LoadBalancingContext,
  type ProbeResponse,
  type ProbeResult,
  registerTarget,
  stepLoadBalancing,
  type TargetCheck,
  takeTargetChanges,
} from '../../src/aws/elbv2/index.ts';
import { createResourceStore, putResource } from '../../src/aws/resources/index.ts';
import {
  addMs,
  type EpochMs,
  getNextWakeMs,
  type JsonObject,
  SIMULATION_START_MS,
  type TaskId,
} from '../../src/base/common/index.ts';

export const GROUP = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';
export const TASK = '0123456789abcdef0123456789abcdef' as TaskId;

/** A container's responses, by seconds since its registration. */
export type ResponseSchedule = readonly (readonly [fromSeconds: number, answer: ProbeResponse])[];

/** Creates a target group behind a listener, or an external one if `properties` is null. */
export function createTargetGroupFixture(properties: JsonObject | null, answers: ResponseSchedule) {
  const store = createResourceStore();
  const state = createLoadBalancingState();
  const asked: TargetCheck[] = [];
  const context: {
    -readonly [Member in keyof LoadBalancingContext]: LoadBalancingContext[Member];
  } = {
    state,
    store,
    nowMs: SIMULATION_START_MS,
    reaches: () => true,
    probe: {
      takeResults: () => [],
      send(check) {
        asked.push(check);
        return getResponseAt(answers, context.nowMs);
      },
    },
  };
  if (properties !== null) {
    putResource(store, 'AWS::ElasticLoadBalancingV2::TargetGroup', GROUP, properties);
    putResource(store, 'AWS::ElasticLoadBalancingV2::Listener', 'arn:listener', {
      LoadBalancerArn: 'arn:balancer',
      DefaultActions: [{ Type: 'forward', TargetGroupArn: GROUP }],
    });
  }
  return { turn: context, asked };
}

function getResponseAt(answers: ResponseSchedule, nowMs: EpochMs): ProbeResult {
  const seconds = (nowMs - SIMULATION_START_MS) / 1000;
  const index = answers.findLastIndex(([from]) => from <= seconds);
  const next = answers[index + 1];
  return {
    answer: answers[index]?.[1] ?? { type: 'refuses' },
    untilMs: next === undefined ? null : addMs(SIMULATION_START_MS, next[0] * 1000),
  };
}

/** Registers the target and returns its health changes as `<seconds> <status> <reason>`. */
export function registerAndWatch(
  context: { nowMs: EpochMs } & Omit<LoadBalancingContext, 'nowMs'>,
  seconds: number,
): readonly string[] {
  registerTarget(context, { task: TASK, targetGroup: GROUP, container: 'app', port: 80 });
  return passSeconds(context, seconds);
}

export function passSeconds(
  context: { nowMs: EpochMs } & Omit<LoadBalancingContext, 'nowMs'>,
  seconds: number,
): readonly string[] {
  const changes: string[] = [];
  const endMs = addMs(context.nowMs, seconds * 1000);
  for (;;) {
    stepLoadBalancing(context);
    for (const { status, reason } of takeTargetChanges(context.state)) {
      const at = (context.nowMs - SIMULATION_START_MS) / 1000;
      changes.push([at, status, ...(reason === null ? [] : [reason])].join(' '));
    }
    const due = getNextWakeMs(context.state, context.nowMs);
    if (due === undefined || due > endMs) break;
    context.nowMs = due;
  }
  context.nowMs = endMs;
  return changes;
}
