import { createEvidenceError, readStringField } from '../../analysis/evidence/index.ts';
import { getMember, type JsonValue, toArray } from '../../base/common/index.ts';
import { ROLLOUT_STATES, type Rollout, TASK_OUTLOOKS, type TaskOutlook } from '../account/index.ts';

/** The member of a saved response that holds a `ServiceSubject`. */
export const SUBJECT_MEMBER = 'ExplainedDeployment';

/** The deployment that `--service` explains. Saved evidence persists these keys. */
export type ServiceSubject = {
  readonly deploymentId: string;
  readonly state: Rollout['state'];
  readonly outlook: TaskOutlook;
  /** This and the next three are from the service deployment, and are empty without one. */
  readonly serviceDeploymentArn: string;
  readonly status: string;
  readonly statusReason: string;
  readonly lifecycleStage: string;
  /** One sentence for each failed read that only the cause depends on, and not the verdict. */
  readonly unread: string[];
};

/**
 * Returns undefined for evidence about a stack.
 *
 * @throws UserError if the saved member is invalid
 */
export function findServiceSubject(responses: readonly JsonValue[]): ServiceSubject | undefined {
  const saved = responses
    .flat()
    .map((response) => getMember(response, SUBJECT_MEMBER))
    .find(Boolean);
  if (saved === undefined) return undefined;
  const field = (member: keyof ServiceSubject) => readStringField(saved, member);
  const state = ROLLOUT_STATES.find((item) => item === field('state'));
  const outlook = TASK_OUTLOOKS.find((item) => item === field('outlook'));
  if (state === undefined || outlook === undefined)
    throw createEvidenceError(SUBJECT_MEMBER, 'its state or outlook is not one that --save writes');
  return {
    state,
    outlook,
    deploymentId: field('deploymentId'),
    serviceDeploymentArn: field('serviceDeploymentArn'),
    status: field('status'),
    statusReason: field('statusReason'),
    lifecycleStage: field('lifecycleStage'),
    unread: toArray(getMember(saved, 'unread')).map(String),
  };
}
