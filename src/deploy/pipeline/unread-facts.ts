import { getMember, isObject, toArray, toStrings } from '../../base/common/index.ts';
import {
  excuseFinding,
  type Finding,
  isErrorFinding,
  omitFixes,
} from '../../base/findings/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import {
  findOwningStack,
  type ResultDocument,
  type UncheckedFact,
} from '../../output/result/index.ts';
import type { StackReport } from '../documents/result-document.ts';

/** Whether the scenario has the sections of `--save-scenario` that change how `deploy` runs. */
export function describesAccount(scenario: Scenario | undefined): scenario is Scenario {
  return (scenario?.world['stacks'] ?? scenario?.world['unread']) !== undefined;
}

const QUOTAS: UncheckedFact = { subject: 'account quotas', reason: "left to AWS's change sets" };

/** Returns the member of a result that says what was not checked in the account. */
export function describeUncheckedFacts(
  scenario: Scenario | undefined,
): Pick<ResultDocument, 'uncheckedFacts'> {
  const listed = toArray(scenario?.world['unchecked']) as unknown as readonly UncheckedFact[];
  const uncheckedFacts = [...listed, ...(describesAccount(scenario) ? [QUOTAS] : [])];
  return uncheckedFacts.length === 0 ? {} : { uncheckedFacts };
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
    hint: 'If a call was denied, grant the read-only policy in docs/reference/account.md and run --from-aws again. Otherwise, describe these items in a scenario.',
  };
  return doubtCreations(reports, scenario?.world ?? {}).map((report, index) =>
    index === reports.length - 1 ? { ...report, findings: [...report.findings, finding] } : report,
  );
}

/**
 * A stack whose deployed version was not read is tried as a new one. Its update would have other
 * parameter values, own its names and leave most resources alone, so no such failure is certain.
 */
function doubtCreations(
  reports: readonly StackReport[],
  world: Scenario['world'],
): readonly StackReport[] {
  if (toArray(getMember(world['unread'], 'stacks')).length === 0) return reports;
  const absent = toStrings(getMember(world['missing'], 'stacks'));
  const roots = reports.map(({ result }) => result).filter(({ parent }) => parent === null);
  return reports.map((report) => {
    const name = findOwningStack(report.result, roots);
    const isCreated = roots.some((one) => one.stackName === name && one.operation === 'CREATE');
    if (!isCreated || absent.includes(name)) return report;
    const findings = report.findings.map((one) => (isErrorFinding(one) ? doubt(one, name) : one));
    return { ...report, findings };
  });
}

function doubt(error: Finding, stack: string): Finding {
  return {
    ...excuseFinding(omitFixes(error), 'unread-stack'),
    code: 'VALUE-INVENTED',
    title: `Stack ${stack} fails as a new stack, but its deployed version could not be read`,
    evidence: [{ source: 'inference', atMs: null, text: error.title }, ...error.evidence],
    hint: 'Grant the read-only policy in docs/reference/account.md and run --from-aws again.',
  };
}
