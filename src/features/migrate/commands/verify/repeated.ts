/**
 * The hints of a step say how to reach the state that it expects. Once the migration is past that
 * state, following them would stop tasks or delete what serves traffic.
 */
import type { Blocker, Staged } from '../../index.ts';

const CONDITION =
  'The migration may be past this step, so run "migrate status" first. Only if it names the block that you ran:';

/** The keys that show a later state of the ECS service. */
const LATER_KEYS: { readonly [step: string]: readonly string[] } = {
  created: ['tasks_not_zero', 'ecs_work_not_off', 'image_not_pinned', 'new_host_taken'],
  ready: ['ecs_work_not_off', 'image_not_pinned'],
  'taskdef-on': ['ecs_work_not_off'],
};

/** Adds a condition to the hints of a step that may have been run again after later steps. */
export function redirectRepeatedStep(
  step: string,
  blockers: readonly Blocker[],
  staged: Staged,
): Blocker[] {
  // Nothing can have started before the evidence of the created step is staged.
  const mayBePast =
    staged['alb-created'] !== undefined &&
    (step === 'pre-create' || blockers.some(({ key }) => LATER_KEYS[step]?.includes(key)));
  return blockers.map(({ key, message, hint }) => ({
    key,
    message,
    hint: mayBePast ? `${CONDITION} ${hint}` : hint,
  }));
}
