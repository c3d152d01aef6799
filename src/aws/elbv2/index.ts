/**
 * Elastic Load Balancing: target group associations and target health. Load balancers, listeners
 * and target groups themselves are in the resource store.
 */

export type { NewTargetProgress } from './early-checks.ts';
export { findLatticeCheck, hasLatticeListener, isLatticeGroup } from './lattice.ts';
export type { TargetGroupSummary } from './listeners.ts';
export {
  findConflictingTargetGroup,
  findTargetGroupSummary,
  getLoadBalancerArn,
  getTargetGroupAttachment,
  listForwardTargets,
  summarizeTargetGroup,
} from './listeners.ts';
export {
  findLoadBalancerLocation,
  isClassic,
  isTargetGroup,
  listGroupLoadBalancers,
} from './load-balancers.ts';
export { findListenerRoute, type ListenerRoute, parseListenerRoute } from './routes.ts';
export {
  type ListenerRouting,
  type LoadBalancerRouting,
  listLoadBalancerRouting,
} from './routing.ts';
export type { RuleAction, RuleCondition, TargetGroupWeight } from './routing-rules.ts';
export { isRoutingAction, parseRuleCondition } from './routing-rules.ts';
export type { LoadBalancingState, TargetChange, TargetKey, TargetState } from './state.ts';
export { createLoadBalancingState } from './state.ts';
export type {
  CheckedPort,
  DelayedProbeResult,
  ProbeResponse,
  ProbeResult,
  TargetCheck,
  TargetProbe,
} from './target-probe.ts';
export {
  delayTargetChecks,
  deregisterTarget,
  describeNewTarget,
  getDrainingMs,
  getTargetHealthCheck,
  type LoadBalancingContext,
  probeTargets,
  recheckIdleTargets,
  registerTarget,
  stepLoadBalancing,
  takeTargetChanges,
} from './targets.ts';
export {
  describeListeners,
  describeLoadBalancers,
  describeTargetGroups,
  describeTargetHealth,
} from './views.ts';
