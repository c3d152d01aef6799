import { toHelp, UserError } from '../../base/common/index.ts';
import { type Finding, toFindingTarget } from '../../base/findings/index.ts';
import type { Template } from '../../input/template/index.ts';
import {
  buildPrediction,
  buildUndeployedResult,
  type FailureResult,
} from '../../output/result/index.ts';
import type { Outcome } from '../requests/index.ts';
import { AnnotationError } from '../targets/cdk/annotations.ts';
import { buildResultDocument, type StackReport, summarizeRuns } from './result-document.ts';
import { assignToTarget, findEnclosingPath } from './template-paths.ts';

/**
 * Builds the `invalid` outcome of a request that was rejected before anything changed.
 *
 * @param template - the invalid template, if it could be read
 * @throws the error itself if it is a bug or an invalid option; neither has a result document
 */
export function buildRejectedOutcome(
  error: unknown,
  stackName: string,
  seed: number,
  template?: Template,
): Outcome {
  const report = reportRejection(error, stackName, template);
  return {
    result: buildResultDocument({ ...summarizeRuns([], [report]), seed }),
    interrupted: false,
  };
}

/** @throws the error itself if it is a bug or an invalid option */
export function reportRejection(
  error: unknown,
  stackName: string,
  template?: Template,
): StackReport {
  if (!(error instanceof UserError) || error.code === 'InvalidOption') throw error;
  const { failure, findings } = describeRejection(error, stackName, template);
  const stack = buildUndeployedResult(stackName, failure);
  // AWS would reject the request just as quickly and certainly.
  const result =
    error.code === 'ValidationError' ? { ...stack, onAws: buildPrediction(stack) } : stack;
  return { result, findings, assumptions: template?.warnings ?? [] };
}

/** Returns AWS's message, which names only the first error, and a finding for every error. */
export function describeRejection(
  error: UserError,
  stackName: string,
  template?: Template,
): { readonly failure: FailureResult; readonly findings: readonly Finding[] } {
  const failure: FailureResult = {
    logicalId: '<stack>',
    reason: error.message,
    source: 'engine',
    code: error.code,
    then: null,
  };
  if (error instanceof AnnotationError) return { failure, findings: error.findings };
  const findings = assignToTarget(
    [error, ...error.others].map(({ code, message, hint, meant, span, detail }) => ({
      code: code === 'ValidationError' ? 'TEMPLATE-REFUSED' : 'INPUT-UNUSABLE',
      severity: 'error',
      message,
      title: message,
      ...toFindingTarget(span, template && span && findEnclosingPath(template, span)),
      evidence: [],
      ...toHelp({ hint, meant }),
      ...(detail?.kind === 'rejected-value' &&
        detail.origins.length > 0 && { restsOn: detail.origins }),
    })),
    { template, stackName },
  );
  return { failure, findings };
}
