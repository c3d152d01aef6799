// Selects the one remark that explains the outcome of a check, for a last line that has room for no more.

import {
  type FindingResult,
  findManualStep,
  hasFailedTest,
  isFailingWarning,
  type ResultDocument,
} from '../../result/index.ts';
import { countUncheckedEntries, findAlert } from '../checklist-text.ts';
import { pluralize } from '../text.ts';
import { countUncheckedChanges } from '../unchecked-changes.ts';
import { failsCheck, isBaseFailure } from '../verdict-text.ts';

/** If the check fails, the reason is what decides its exit code. */
export function describeMainReason(result: ResultDocument): string {
  return failsCheck(result) ? describeFailure(result) : describePass(result);
}

function describeFailure(result: ResultDocument): string {
  const { diagnosis, base, verdict, failsLikeBase, failedOnUnchecked } = result;
  if (result.interrupted) return 'Interrupted';
  if (isBaseFailure(result)) return 'The update was not tried';
  const [unchecked] = countUncheckedEntries(result);
  if (failedOnUnchecked && unchecked) return unchecked;
  const errors = diagnosis.filter(
    (one) => one.severity === 'error' && !one.accepted && !(base?.onlyNew && !one.introduced),
  );
  const hasFailed = verdict !== 'stable' && !failsLikeBase;
  if (hasFailed && errors.length > 0) return countFindings(errors, 'error');
  if (hasFailed) return unchecked ?? 'The outcome on AWS is not known';
  const warnings = diagnosis.filter((one) => isFailingWarning(one, result));
  if (warnings.length > 0) return countFindings(warnings, 'warning');
  if (!hasFailedTest(result)) return 'A service is down';
  return result.test?.status === 'skipped' ? 'The test did not run' : 'The test failed';
}

function describePass(result: ResultDocument): string {
  const added = result.diagnosis.filter(
    (one) => one.severity === 'warning' && one.introduced !== false && !one.accepted,
  );
  const [unchecked] = [...countUncheckedEntries(result), ...countUncheckedChanges(result)];
  const alert = findAlert(result) ?? '';
  const [step] = result.diagnosis.flatMap((one) => findManualStep(one) ?? []);
  if (alert === 'MANUAL STEP') return `It needs a manual step (${step})`;
  if (unchecked && (alert.startsWith('NOT ') || added.length === 0)) return unchecked;
  if (added.length > 0) return `Review ${countFindings(added, 'warning')}`;
  const accepted = result.diagnosis.filter((one) => one.accepted !== undefined);
  if (accepted.length > 0) return `${countFindings(accepted, 'finding')} accepted`;
  if (result.failsLikeBase) return 'The base fails in the same way';
  const source = result.runtime.kind === 'simulation' ? ' in the simulation' : '';
  return `No ${result.base ? 'new ' : ''}failure${source}`;
}

/** For example, `2 new errors`, or `1 warning (DATA-LOSS)` if all have the same code. */
function countFindings(findings: readonly FindingResult[], noun: string): string {
  const isNew = findings.every(({ introduced }) => introduced);
  const [code, other] = new Set(findings.map((one) => one.code));
  return `${pluralize(findings.length, isNew ? `new ${noun}` : noun)}${other ? '' : ` (${code})`}`;
}
