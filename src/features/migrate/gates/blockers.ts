import type { Blocker } from '../report.ts';

const REPLAN = 'Do not apply this plan.';

const HINTS = {
  errored_plan: 'Correct the errors that "terraform plan" reported, and plan again.',
  incomplete_plan: 'Plan the whole root, without -target, -exclude or -refresh-only.',
  empty_plan:
    "Plan in the phase's root, with its state. If that state is empty, there is nothing to apply.",
  data_source: 'Replace it with literal values, and plan again.',
  other_provider: 'Move the resource to another root, and plan again.',
  side_effect: 'Remove it, because a plan does not show what it does, and plan again.',
  deposed_object: 'Finish the interrupted replacement before you continue the migration.',
  moved_address: 'Remove the moved block. The manifest identifies resources by address.',
  replacement: `${REPLAN} Restore the attributes that force the replacement, or untaint the resource.`,
  validation_record_delete: `${REPLAN} Keep the record, or forget it with a removed block.`,
  vanished_resource: 'Find out who deleted it, and restore it before you continue.',
  unexpected_change: `${REPLAN} Make the configuration match the live resource, or check the phase that the change belongs to.`,
  unexpected_resource:
    "Use the phase's root and state. If an earlier apply of the rebuild failed, run the rollback first.",
  missing_change: `If the phase is already applied, check it with --state, or run "migrate status" to find the next step. Otherwise, copy the phase's patch into its root, and plan again.`,
  import_id: 'Restore the generated import block, and plan again.',
  unknown_value: 'Restore the generated literal value, and plan again.',
  wrong_value: `${REPLAN} Restore the generated files of the phase, and plan again.`,
  wrong_start: 'Run "overcast-cfn migrate status" to find the current step.',
  unexpected_attribute: `${REPLAN} Make the configuration match the live value, and plan again.`,
  not_in_state: 'Apply the checked plan, and save the state of the same root again.',
  still_in_state: 'Apply the checked plan, and save the state of the same root again.',
  wrong_state: "Save the state of the phase's root after the apply.",
  weight_path:
    'Run the steps in order. To return from weight 0 for App Runner, run rollback step 1, then step 2.',
  zero_weights: 'Raise one weight in a separate plan before you lower the other.',
  live_records: 'Run "overcast-cfn migrate status", and undo any change made outside the runbook.',
  wrong_batch: 'Specify the generated batch: convert.json, or revert.json with --rollback.',
} as const;

export type GateKey = keyof typeof HINTS;

export function reject(key: GateKey, message: string): Blocker {
  return { key, message, hint: HINTS[key] };
}
