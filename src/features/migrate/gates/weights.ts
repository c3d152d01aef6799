/** The rules for a change of the two DNS weights, which Terraform makes in separate calls. */
import {
  INITIAL_WEIGHTS,
  WEIGHT_ROLLBACK,
  WEIGHT_SEQUENCE,
  type WeightPair,
} from '../manifest/layout.ts';
import type { Gate, WeightStep } from '../manifest/model.ts';
import type { Blocker } from '../report.ts';
import { reject } from './blockers.ts';
import { checkPlan } from './engine.ts';
import type { Plan } from './plan.ts';

export const WEIGHT_PATH = 'weighted_routing_policy.0.weight';

const isSame = (a: WeightPair, b: WeightPair) => a[0] === b[0] && a[1] === b[1];
const format = (pair: WeightPair) => `(${pair.join(', ')})`;

/** Lists the pairs that can be live during or after a change. */
function listVisited(from: WeightPair, to: WeightPair): WeightPair[] {
  return [[to[0], from[1]], [from[0], to[1]], to];
}

/** Route 53 answers with both records equally often if both weights are 0. */
function passesZero(from: WeightPair, to: WeightPair): boolean {
  const isZero = (pair: WeightPair) => isSame(pair, [0, 0]);
  return !isZero(from) && listVisited(from, to).some(isZero);
}

/**
 * A rollback starts from any pair, including its own target, because weights can be set by hand.
 * Its waypoint is only for the pairs that need it: from others, it would move traffic back to ECS.
 */
function canStart({ from, to }: WeightStep, live: WeightPair): boolean {
  if (isSame(to, INITIAL_WEIGHTS)) return !passesZero(live, to);
  const isWaypoint = WEIGHT_ROLLBACK.some((pair) => isSame(pair, to));
  if (isWaypoint) return isSame(live, to) || passesZero(live, INITIAL_WEIGHTS);
  return from.some((pair) => isSame(pair, live));
}

/** A rollback can also start from a pair that an interrupted apply has left. */
export function listWeightSteps(isRollback: boolean): WeightStep[] {
  const forward = WEIGHT_SEQUENCE.map((to, index) => ({
    from: WEIGHT_SEQUENCE[index - 1] ?? INITIAL_WEIGHTS,
    to,
  }));
  if (!isRollback) return forward.map(({ from, to }) => ({ from: [from], to }));
  const [waypoint = INITIAL_WEIGHTS] = WEIGHT_ROLLBACK;
  const reached = forward.flatMap(({ from, to }) => listVisited(from, to));
  const needsWaypoint = (pair: WeightPair) => passesZero(pair, INITIAL_WEIGHTS);
  const indirect = reached.filter(needsWaypoint);
  const direct = [...reached, ...indirect.flatMap((pair) => listVisited(pair, waypoint))]
    .filter((pair) => !needsWaypoint(pair))
    .flatMap((pair) => [pair, ...listVisited(pair, INITIAL_WEIGHTS)])
    .filter((pair) => !isSame(pair, INITIAL_WEIGHTS));
  return [
    { from: indirect, to: waypoint },
    {
      from: [...new Map(direct.map((pair) => [format(pair), pair])).values()],
      to: INITIAL_WEIGHTS,
    },
  ];
}

/** Checks a plan of a gate whose changes are the records of App Runner and ECS, in this order. */
export function checkWeightPlan(
  plan: Plan,
  gate: Gate,
  step: WeightStep,
  live: WeightPair,
): Blocker[] {
  const { from, to } = step;
  const changes = gate.changes.map((change, side) => ({
    ...change,
    action: live[side] === to[side] ? ('no-op' as const) : ('update' as const),
    before: { ...change.after, [WEIGHT_PATH]: live[side] ?? null },
  }));
  const start = isSame(to, INITIAL_WEIGHTS)
    ? 'a weight above 0 for App Runner'
    : from.map(format).join(' or ');
  const path = `The live weights are ${format(live)}, but the step to ${format(to)} starts from ${start}.`;
  const zero = `A change from ${format(live)} to ${format(to)} can pass through (0, 0), which sends half of the traffic to each side.`;
  return [
    ...(canStart(step, live) ? [] : [reject('weight_path', path)]),
    ...(passesZero(live, to) ? [reject('zero_weights', zero)] : []),
    ...checkPlan(plan, { ...gate, changes }),
  ];
}
