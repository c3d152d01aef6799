import type { ExpectedChange, Gate } from '../manifest/model.ts';

/**
 * The account does not show whether the first four were applied, so `status` names them again if
 * the log lacks them. The emergency command makes the change of the last one.
 */
const REPEATABLE = [
  'adopt-validation',
  'convert',
  'convert-rollback',
  'taskdef-on',
  'switch-rollback',
];

/** Returns a gate that also accepts a plan in which the phase's change is already made. */
export function acceptRepetition(phaseId: string, gate: Gate): Gate {
  if (!REPEATABLE.includes(phaseId)) return gate;
  const relax = (change: ExpectedChange): ExpectedChange =>
    change.action === 'forget'
      ? { ...change, isOptional: true }
      : { ...change, mayBeApplied: true };
  return { ...gate, changes: gate.changes.map((it) => (it.action === 'no-op' ? it : relax(it))) };
}
