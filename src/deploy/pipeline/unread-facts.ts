import { isObject } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { StackReport } from '../documents/result-document.ts';

/** Whether the scenario has the sections of `--save-scenario` that change how `deploy` runs. */
export function describesAccount(scenario: Scenario | undefined): scenario is Scenario {
  return (scenario?.world['stacks'] ?? scenario?.world['unread']) !== undefined;
}

/** Names the reads that failed. */
export function markUnreadFacts(
  reports: readonly StackReport[],
  scenario: Scenario | undefined,
): readonly StackReport[] {
  const unread = scenario?.world['unread'];
  const gaps = Object.values(isObject(unread) ? unread : {}).flat();
  if (gaps.length === 0) return reports;
  const finding: Finding = {
    code: 'FACTS-UNREAD',
    severity: 'warning',
    stackName: reports[0]?.result.stackName ?? '',
    logicalId: null,
    title: 'Part of the AWS account was not read, so it is assumed to be correct',
    where: null,
    evidence: gaps.map((gap) => ({ source: 'inference', atMs: null, text: String(gap) })),
    hint: 'If a call was denied, grant the read-only policy in docs/guides/stacks-on-aws.md and run --from-aws again. Otherwise, describe these items in a scenario.',
  };
  return reports.map((report) =>
    report === reports.at(-1) ? { ...report, findings: [...report.findings, finding] } : report,
  );
}
