/** The IDs of a rebuild's steps. They are the headings of the runbook, and values in `status`. */

type ReversibleStepId =
  | 'prepare'
  | 'convert-dns'
  | 'convert'
  | `cutover-${number}`
  | 'switch'
  | 'worker-off'
  | 'worker-on'
  | 'hand-over';

type RunbookStepId =
  | ReversibleStepId
  | `${ReversibleStepId}-rollback`
  | 'cert-request'
  | 'cert-requested'
  | 'adopt-validation'
  | 'rebuild'
  | 'created'
  | 'new-host'
  | 'start'
  | 'ready'
  | 'taskdef-on'
  | 'retire-evidence'
  | 'amend'
  | 'stop-tasks'
  | 'rollback-rebuild';

type RecoveryStepId =
  'emergency' | 'align' | 'scale-up' | 'resume' | 'restore-work' | 'carry-over' | 'remove-rebuild';

/** These follow the deletion of App Runner. */
type EndingStepId =
  | 'prepare-for-ecs'
  | 'import-validation'
  | 'replace-certificate'
  | 'restore-rebuild'
  | 'finish-revision'
  | 'move-traffic'
  | 'deploy-work'
  | 'remove-app-runner'
  | 'confirm-end';

export type StepId = RunbookStepId | RecoveryStepId | EndingStepId;
