import {
  addMs,
  delayDue,
  dequeue,
  type EpochMs,
  enqueue,
  type JsonObject,
  matchesStatusCode,
  popDue,
  pushDue,
  type TaskId,
  toObject,
} from '../../base/common/index.ts';
import { findResource, type ResourceStore } from '../resources/index.ts';
import { getClassicDrainingMs, parseClassicHealthCheck } from './classic.ts';
import {
  describeEarlyCheck,
  describeProgress,
  EARLY_INTERVAL_MS,
  type NewTargetProgress,
  passesEarly,
} from './early-checks.ts';
import {
  getDeregistrationDelayMs,
  parseTargetHealthCheck,
  type TargetHealthCheck,
} from './health-check.ts';
import { applyHealthCheck, UNCHECKED } from './health-state.ts';
import { findLatticeCheck, isLatticeGroup, LATTICE_DRAINING_MS } from './lattice.ts';
import { getLoadBalancerArn, getTargetGroupAttachment, TARGET_GROUP } from './listeners.ts';
import {
  CLASSIC,
  describeOtherTargets,
  isClassic,
  isTargetGroup,
  listGroupLoadBalancers,
} from './load-balancers.ts';
import type {
  EarlyChecks,
  LoadBalancingState,
  TargetChange,
  TargetKey,
  TargetState,
} from './state.ts';
import type {
  CheckedPort,
  DelayedProbeResult,
  ProbeResponse,
  ProbeResult,
  TargetCheck,
  TargetProbe,
} from './target-probe.ts';
import { describeTargetReason, type TargetReason } from './target-reasons.ts';

export interface LoadBalancingContext {
  readonly state: LoadBalancingState;
  readonly store: ResourceStore;
  readonly nowMs: EpochMs;
  readonly probe: TargetProbe;
  /**
   * Whether the network lets any of these load balancers (ARNs or a Classic name) reach the port.
   * If not, the check times out.
   */
  reaches(loadBalancers: readonly string[], check: CheckedPort): boolean;
}

type CheckResult = ProbeResult & Pick<DelayedProbeResult, 'askedAtMs'>;

interface NewTarget extends TargetKey {
  readonly container: string;
  readonly port: number;
  /** The listener or rule that ECS attaches the target group to. */
  readonly rule?: string;
  readonly check?: JsonObject;
  /** The service's health check grace period. Without it, there are no early checks. */
  readonly graceMs?: number;
}

/** The first health check runs one interval after registration. */
export function registerTarget(context: LoadBalancingContext, target: NewTarget): void {
  const { state } = context;
  const { task, targetGroup, container, port, rule = null, graceMs, check } = target;
  const added: TargetState = {
    container,
    port,
    rule,
    ...(check && { check }),
    standing: UNCHECKED,
    reason: null,
    code: null,
    isUnused: false,
    nextCheckMs: null,
  };
  const group = state.targets[targetGroup] ?? {};
  group[task] = added;
  state.targets[targetGroup] = group;
  const { intervalMs } = getTargetHealthCheck(context.store, targetGroup, check);
  scheduleCheck(state, { task, targetGroup }, added, addMs(context.nowMs, intervalMs));
  if (graceMs === undefined || context.probe.isRealTime !== true) return;
  const { nowMs } = context;
  added.early = { registeredAtMs: nowMs, graceMs, nextCheckMs: nowMs, passingSinceMs: null };
  pushDue(state.due, nowMs, { task, targetGroup });
}

export function deregisterTarget({ targets }: LoadBalancingState, key: TargetKey): void {
  delete targets[key.targetGroup]?.[key.task];
}

/** Returns undefined unless the target gets early checks and awaits its scheduled ones. */
export function describeNewTarget(
  { state, store, nowMs }: Pick<LoadBalancingContext, 'state' | 'store' | 'nowMs'>,
  key: TargetKey,
): NewTargetProgress | undefined {
  const target = findTarget(state, key);
  if (target?.early === undefined) return undefined;
  const settings = getTargetHealthCheck(store, key.targetGroup, target.check);
  return describeProgress(target, target.early, settings, nowMs);
}

/** Returns the time that in-flight requests have to finish after deregistration. */
export function getDrainingMs(store: ResourceStore, group: string): number {
  if (isLatticeGroup(group)) return LATTICE_DRAINING_MS;
  return isClassic(group)
    ? getClassicDrainingMs(findResource(store, CLASSIC, group))
    : getDeregistrationDelayMs(findResource(store, TARGET_GROUP, group));
}

/** Applies asynchronous responses and runs the checks that are due. */
export function stepLoadBalancing(context: LoadBalancingContext): void {
  const { state, nowMs, probe } = context;
  for (const { answer, askedAtMs: sentAtMs, early, ...key } of probe.takeResults()) {
    const target = findTarget(state, key);
    if (target === undefined) continue;
    // The interval counts from when the request was sent.
    const result = { answer, untilMs: sentAtMs, askedAtMs: sentAtMs };
    if (early === undefined) applyResult(context, key, target, result);
    else applyEarlyResult(context, key, target, result);
  }
  for (let key = popDue(state.due, nowMs); key !== undefined; key = popDue(state.due, nowMs)) {
    const target = findTarget(state, key);
    const dueMs = target?.nextCheckMs ?? null;
    if (target !== undefined && dueMs !== null && dueMs <= nowMs) runCheck(context, key, target);
    if (target?.early !== undefined && probe.isRealTime && target.early.nextCheckMs <= nowMs)
      runEarlyCheck(context, key, target, target.early);
  }
}

/** Checks the targets of a real container now. The results change neither their state nor their schedule. */
export function probeTargets(context: LoadBalancingContext, task: TaskId): void {
  for (const [targetGroup, { [task]: target }] of Object.entries(context.state.targets)) {
    const key = { task, targetGroup };
    // A new target still gets its early checks.
    const isNew = target?.early !== undefined && target.early.scheduled === undefined;
    if (target === undefined || isNew || isUnused(context.store, key, target)) continue;
    const settings = getTargetHealthCheck(context.store, targetGroup, target.check);
    sendCheck(context, key, target, settings, describeEarlyCheck(settings));
  }
}

export function delayTargetChecks(
  { targets, due }: LoadBalancingState,
  ms: number,
  isSelected: (task: TaskId) => boolean,
): void {
  delayDue(due, ({ item }) => (isSelected(item.task) ? ms : 0));
  for (const group of Object.values(targets)) {
    for (const [task, target] of Object.entries(group) as [TaskId, TargetState][]) {
      if (target.nextCheckMs === null || !isSelected(task)) continue;
      target.nextCheckMs = addMs(target.nextCheckMs, ms);
    }
  }
}

export function takeTargetChanges({ seen }: LoadBalancingState): readonly TargetChange[] {
  const changes: TargetChange[] = [];
  for (let change = dequeue(seen); change !== undefined; change = dequeue(seen))
    changes.push(change);
  return changes;
}

/** Call this after a stack changes listeners or target groups. */
export function recheckIdleTargets(state: LoadBalancingState, nowMs: EpochMs): void {
  for (const [targetGroup, targets] of Object.entries(state.targets)) {
    for (const [task, target] of Object.entries(targets) as [TaskId, TargetState][]) {
      if (target.nextCheckMs === null) scheduleCheck(state, { task, targetGroup }, target, nowMs);
    }
  }
}

function runCheck(context: LoadBalancingContext, key: TargetKey, target: TargetState): void {
  const { state, store, nowMs: sentAtMs } = context;
  target.nextCheckMs = null;
  if (isUnused(store, key, target)) {
    // An unused target counts as healthy until listeners change, because CodeDeploy attaches a
    // target group only after its tasks have started.
    if (!target.isUnused) enqueue(state.seen, { ...key, status: 'HEALTHY', reason: null });
    target.isUnused = true;
    delete target.early;
    return;
  }
  target.isUnused = false;
  const settings = getTargetHealthCheck(store, key.targetGroup, target.check);
  const result = sendCheck(context, key, target, settings);
  if (result !== undefined)
    return applyResult(context, key, target, { ...result, askedAtMs: sentAtMs });
  // Retry if the response never arrives, for example because the command exited.
  scheduleCheck(state, key, target, addMs(sentAtMs, settings.timeoutMs + settings.intervalMs));
}

function isUnused(
  store: ResourceStore,
  { targetGroup }: TargetKey,
  { rule }: TargetState,
): boolean {
  const needsListener = isTargetGroup(targetGroup) && rule === null;
  return needsListener && getTargetGroupAttachment(store, targetGroup) === 'none';
}

/** Returns undefined if the response will arrive asynchronously. */
function sendCheck(
  context: LoadBalancingContext,
  key: TargetKey,
  { container, port, rule }: TargetState,
  { request, timeoutMs, port: otherPort }: TargetHealthCheck,
  early?: TargetCheck['early'],
): ProbeResult | undefined {
  const { store, probe } = context;
  const loadBalancers = [...listGroupLoadBalancers(store, key.targetGroup)];
  if (rule !== null) loadBalancers.push(getLoadBalancerArn(store, rule));
  const checkedPort = { ...key, port, ...(otherPort && { otherPort }) };
  if (!context.reaches(loadBalancers, checkedPort))
    return { answer: { type: 'timeout' }, untilMs: null };
  const subject = describeOtherTargets(key.targetGroup);
  return probe.send({
    ...checkedPort,
    ...(subject && { subject }),
    container,
    request,
    timeoutMs,
    ...(early && { early }),
  });
}

function runEarlyCheck(
  context: LoadBalancingContext,
  key: TargetKey,
  target: TargetState,
  early: EarlyChecks,
): void {
  const { state, store, nowMs } = context;
  if (early.scheduled !== undefined || isUnused(store, key, target)) return;
  const settings = getTargetHealthCheck(store, key.targetGroup, target.check);
  early.nextCheckMs = addMs(nowMs, settings.timeoutMs + settings.intervalMs); // Unless it responds.
  pushDue(state.due, early.nextCheckMs, key);
  const result = sendCheck(context, key, target, settings, describeEarlyCheck(settings));
  if (result !== undefined) applyEarlyResult(context, key, target, { ...result, askedAtMs: nowMs });
}

/** A target that passes becomes healthy at once, but keeps the schedule that it has on AWS. */
function applyEarlyResult(
  { state, store }: LoadBalancingContext,
  key: TargetKey,
  target: TargetState,
  result: CheckResult,
): void {
  const { early } = target;
  if (early === undefined || early.scheduled !== undefined) return;
  const settings = getTargetHealthCheck(store, key.targetGroup, target.check);
  const passes = toFailureReason(result.answer, settings) === null;
  early.passingSinceMs = passes ? (early.passingSinceMs ?? result.askedAtMs) : null;
  if (passesEarly(target, early, settings, result.askedAtMs)) {
    early.scheduled = target.standing;
    target.standing = { state: 'healthy', passes, inARow: 1 };
    Object.assign(target, { reason: null, code: null });
    enqueue(state.seen, { ...key, status: 'HEALTHY', reason: null });
    return;
  }
  early.nextCheckMs = addMs(result.askedAtMs, EARLY_INTERVAL_MS);
  pushDue(state.due, early.nextCheckMs, key);
}

function applyResult(
  { state, store }: LoadBalancingContext,
  key: TargetKey,
  target: TargetState,
  { answer, untilMs, askedAtMs: sentAtMs }: CheckResult,
): void {
  const settings = getTargetHealthCheck(store, key.targetGroup, target.check);
  const reason = toFailureReason(answer, settings);
  const before = target.standing.state;
  const outcome = { passes: reason === null, untilMs };
  const { standing, nextMs } = applyHealthCheck(target.standing, outcome, settings, sentAtMs);
  target.standing = standing;
  const { early } = target;
  if (early?.scheduled !== undefined)
    early.scheduled = applyHealthCheck(early.scheduled, outcome, settings, sentAtMs).standing;
  if (early !== undefined && reason !== null) early.passingSinceMs = null;
  const isConfirmed = early !== undefined && (early.scheduled ?? standing).state === 'healthy';
  if (isConfirmed) delete target.early;
  target.nextCheckMs = null;
  if (nextMs !== undefined) scheduleCheck(state, key, target, nextMs);
  const code = answer.type === 'code' && reason !== null ? answer.code : null;
  const isNewReason = reason !== null && (reason !== target.reason || code !== target.code);
  // An unhealthy target keeps its last failure reason until it becomes healthy.
  if (reason !== null || standing.state === 'healthy') Object.assign(target, { reason, code });
  const hasChanged = standing.state !== before || (standing.state === 'unhealthy' && isNewReason);
  if (!hasChanged && !isConfirmed) return;
  const status = standing.state === 'healthy' ? 'HEALTHY' : 'UNHEALTHY';
  const description = target.reason && describeTargetReason(target.reason, target.code);
  enqueue(state.seen, { ...key, status, reason: description });
}

function toFailureReason(
  answer: ProbeResponse,
  { request }: TargetHealthCheck,
): TargetReason | null {
  if (answer.type === 'answers') return null;
  if (answer.type === 'timeout') return 'Target.Timeout';
  if (answer.type === 'refuses') return 'Target.FailedHealthChecks';
  return matchesStatusCode(request.codes, answer.code) ? null : 'Target.ResponseCodeMismatch';
}

function scheduleCheck(
  state: LoadBalancingState,
  key: TargetKey,
  target: TargetState,
  atMs: EpochMs,
) {
  target.nextCheckMs = atMs;
  pushDue(state.due, atMs, key);
}

/** @param group - target group ARN or Classic Load Balancer name */
export function getTargetHealthCheck(
  store: ResourceStore,
  group: string,
  check?: JsonObject,
): TargetHealthCheck {
  if (check !== undefined) return parseTargetHealthCheck(check);
  if (isLatticeGroup(group))
    return parseTargetHealthCheck(toObject(findLatticeCheck(store, group)));
  return isClassic(group)
    ? parseClassicHealthCheck(findResource(store, CLASSIC, group))
    : parseTargetHealthCheck(findResource(store, TARGET_GROUP, group));
}

function findTarget({ targets }: LoadBalancingState, key: TargetKey): TargetState | undefined {
  return targets[key.targetGroup]?.[key.task];
}
