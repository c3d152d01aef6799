// Says whether an error of the evidence is a cause, or only a symptom.

import {
  openQuestion,
  particularCause,
  unknownMessage,
} from '../../../analysis/diagnosis/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import { hasTrait, isErrorFinding, listAwsWords } from '../../../base/findings/index.ts';
import { findOutputCause, SYMPTOM } from '../../../base/messages/index.ts';
import { CUT_SHORT } from '../paste-advice.ts';
import { findPrintedError, isTaskFault, readDetails, toSymptomCode } from './symptoms.ts';

/** The resource or the stack waited in vain. */
export const UNANSWERED =
  /resource signal|FAILURE signal|did not receive a response|did not stabilize|Exceeded attempts/i;

/** These reasons say where to look, and not what is wrong. */
export const REFERRAL =
  /The following (resource|hook)|^Embedded stack|^Validation failed with \d+ error|^$/;

/** No answer and a 5xx status say that the server fails, and not why. */
const SYMPTOM_ANSWER = /^(timed out|5\d\d|)$/;

/** Whether an error says why the deployment failed, as opposed to how. */
export function statesCause(finding: Finding): boolean {
  const { code, cause, support } = finding;
  if (support !== undefined) return support === 'confirmed';
  if (!isErrorFinding(finding) || openQuestion.read(finding)) return false;
  if (findOutputCause([findPrintedError(finding) ?? '']) || particularCause.read(finding))
    return true;
  if (toSymptomCode(finding) === 'TARGET-UNHEALTHY')
    return !SYMPTOM_ANSWER.test(readDetails(finding).answer ?? '');
  if (hasTrait(code, 'symptom')) return false;
  if (isTaskFault(finding)) return true;
  const reason = cause?.reason ?? listAwsWords(finding).find(Boolean);
  // Our own words name a cause.
  if (reason === undefined) return true;
  return (
    !REFERRAL.test(reason) &&
    !UNANSWERED.test(reason) &&
    cause?.limit === undefined &&
    !(unknownMessage.read(finding) && (SYMPTOM.test(reason) || CUT_SHORT.test(reason)))
  );
}
