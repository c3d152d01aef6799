// A fault that can only stop a first creation says so, because the stack may already exist on AWS.

import {
  type CreationFault,
  type Finding,
  getPolicy,
  isErrorFinding,
} from '../../../base/findings/index.ts';
import type { StackReport } from '../../documents/result-document.ts';

const EXPLANATIONS: { readonly [Fault in CreationFault]: string } = {
  request: 'An existing stack is not affected until an update changes or replaces this resource.',
  contents: 'Later deployments are not affected once the resource has its contents.',
  order: 'An existing stack is not affected once both resources exist.',
};

/** Marks the faults of a new stack. An update that has such a fault really repeats the request. */
export function markFirstCreation(report: StackReport, offersBase = true): StackReport {
  const { operation } = report.result;
  if (operation !== null && operation !== 'CREATE') return report;
  const findings = report.findings.map((finding): Finding => {
    const fault = findCreationFault(finding);
    if (fault === undefined) return finding;
    const { hint, command } = finding;
    const scope = `This concerns only the first creation. ${EXPLANATIONS[fault]}${offersBase ? ' To check an existing stack, add --base with its deployed version.' : ''}`;
    // A command stays on the last line of its hint.
    const parts = command === undefined ? [hint, scope] : [scope, hint];
    return { ...finding, firstCreationOnly: true, hint: parts.filter(Boolean).join(' ') };
  });
  return { ...report, findings };
}

function findCreationFault(finding: Finding): CreationFault | undefined {
  const { code, facts, cause, remedies } = finding;
  // The placeholder may be the whole fault, and an idle service stops nothing.
  if (code === 'VALUE-INVENTED' || facts?.isIdle) return undefined;
  const policy = getPolicy(finding);
  // A service whose target group has no listener at all has nothing to wait for.
  const isUnordered = code !== 'SERVICE-BEFORE-LISTENER' || remedies !== undefined;
  if (policy.warning === 'create-risk' && isUnordered && isErrorFinding(finding)) return 'order';
  const isRejectedAsNew = cause?.detail?.isCreationOnly === true;
  return facts?.creationFault ?? (isRejectedAsNew ? 'request' : policy.creationFault);
}
