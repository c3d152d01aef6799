import { suggestCycleFixes } from '../../analysis/diagnosis/index.ts';
import type { StackReport } from '../documents/result-document.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';
import { runsStage } from '../requests/purpose.ts';
import type { StackTarget } from '../targets/targets.ts';
import { getRegistry } from '../workspace/transaction.ts';
import { hasSpelling } from './fixable.ts';
import { addVerifiedFix } from './try-fixes.ts';

/** Adds a fix to a rejected deployment if one passes validation and stabilizes. */
export async function addValidationFix(
  context: DeployContext,
  targets: readonly StackTarget[],
  rejection: StackReport,
): Promise<StackReport> {
  const target = targets.find(({ stackName }) => stackName === rejection.result.stackName);
  if (target === undefined) return rejection;
  const findings = rejection.findings.map((finding) => ({
    ...finding,
    remedies: suggestCycleFixes(finding.message ?? '', target.template.body, getRegistry()),
  }));
  if (
    findings.every(
      (one) =>
        one.remedies.length === 0 &&
        (!runsStage(context.request, 'fixes') || !hasSpelling(context, one)),
    )
  )
    return rejection;
  const tried = await addVerifiedFix(context, context.tx, { target, findings, targets });
  // An untried candidate must not become CDK advice.
  return { ...rejection, findings: tried.map(({ remedies, ...finding }) => finding) };
}
