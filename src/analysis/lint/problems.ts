import type { FailureDetail, LogicalId, Path } from '../../base/common/index.ts';
import { toHelp } from '../../base/common/index.ts';
import { creationOnly, describeEdit, type FixCandidate } from '../../base/findings/index.ts';
import type { RuleViolation } from '../../cloudformation/resources/index.ts';
import type { LintProblem } from './rule.ts';

/** Returns the path of a resource property from the template root. */
export function toPropertyPath(logicalId: LogicalId, ...steps: Path): Path {
  return ['Resources', logicalId, 'Properties', ...steps];
}

export function suggestDependsOn(
  logicalId: LogicalId,
  ...dependencies: readonly LogicalId[]
): FixCandidate {
  const path = ['Resources', logicalId, 'DependsOn', '-'];
  return {
    summary: `Make ${logicalId} depend on ${dependencies.join(' and ')}`,
    edits: dependencies.map((value) => ({ path, value })),
  };
}

export function toCreationData({
  detail,
}: {
  readonly message: string;
  readonly detail?: FailureDetail;
}): Pick<LintProblem, 'data'> {
  return detail?.isCreationOnly ? creationOnly.attach('request') : {};
}

/** Reports a service's validation error, with a fix candidate if the correct value is known. */
export function toRequestProblem(logicalId: LogicalId, error: RuleViolation): LintProblem {
  const { message, right: value } = error;
  const path = toPropertyPath(logicalId, ...error.path);
  const problem: LintProblem = {
    code: 'SERVICE-REQUEST',
    path,
    message,
    title: message,
    ...toHelp(error),
    ...(error.symptom && { symptom: error.symptom }),
    ...toCreationData(error),
  };
  if (value === undefined) return problem;
  return {
    ...problem,
    remedies: [{ summary: describeEdit(path, value), edits: [{ path, value }] }],
  };
}
