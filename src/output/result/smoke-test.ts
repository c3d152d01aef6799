// The result of a smoke test, and what it adds to the result of its deployment.

import { findErrorLines, isGuess, summarizeOutput } from '../../base/common/index.ts';
import { hasTrait } from '../../base/findings/index.ts';
import type { EvidenceResult, FindingResult, ResultDocument, TestResult } from './document.ts';

/** @param cause - Completes a sentence after "because" */
export function skipTest(cause: string): TestResult {
  const reason = `did not run, because ${cause}`;
  return { status: 'skipped', reason, seconds: 0, output: [], logs: [], withheldOutputs: [] };
}

export function hasFailedTest({ test }: Pick<ResultDocument, 'test'>): boolean {
  return test !== undefined && test.status !== 'passed' && !test.isUnneeded;
}

/** The findings of a failed test are errors, which leave the verdict as it is. */
export function addTestResult(
  result: ResultDocument,
  ended: TestResult = skipTest('a deployment did not succeed'),
): ResultDocument {
  const caused = result.diagnosis.filter(
    (one) => ended.status !== 'skipped' && one.causedByTest && !one.restsOn?.some(isGuess),
  );
  const diagnosis = result.diagnosis.map(
    (one): FindingResult => (caused.includes(one) ? { ...one, severity: 'error' } : one),
  );
  const crash = caused.find(({ code }) => hasTrait(code, 'crash'));
  if (ended.status === 'passed' && caused.length > 0) {
    const reason = crash
      ? `failed, because a container of ${crash.logicalId} crashed meanwhile`
      : 'caused a call that would fail on AWS';
    return { ...result, diagnosis, test: { ...ended, status: 'failed', reason } };
  }
  if (ended.status !== 'failed' && ended.status !== 'timed-out')
    return { ...result, diagnosis, test: ended };
  const failure = describeFailedTest(
    ended,
    (crash ?? caused[0])?.stackName ?? findTestedStack(result, ended),
    result.setup,
  );
  // An application can turn a call that AWS refuses into an error that does not name it.
  const calls = diagnosis
    .filter((one) => one.code.startsWith('AWS-CALL-') && one.severity === 'warning')
    .map(({ title }) => ({ source: 'inference', at: null, text: title }) as const);
  const evidence = [...failure.evidence, ...calls];
  return { ...result, diagnosis: [...diagnosis, { ...failure, evidence }], test: ended };
}

/** Prefers the stack whose task logged an error during the test, and then any with a service or a URL. */
function findTestedStack({ stacks }: ResultDocument, { logs }: TestResult): string {
  const failing = logs.filter(({ lines }) => findErrorLines(lines).length > 0);
  const found =
    stacks.find(({ services }) =>
      services.some(({ tasks }) =>
        tasks.some(({ taskArn }) => failing.some(({ task }) => taskArn.endsWith(`/${task}`))),
      ),
    ) ??
    stacks.findLast(({ parent, services }) => parent === null && services.length > 0) ??
    stacks.findLast(({ parent, urls }) => parent === null && urls?.length) ??
    stacks.findLast(({ parent }) => parent === null);
  return found?.stackName ?? '';
}

export function describeFailedTest(
  { status, reason, output, logs, errors = [], hints = [] }: TestResult,
  stackName: string,
  setup: ResultDocument['setup'],
): FindingResult {
  const quote = (
    name: string,
    lines: readonly string[],
    count: number,
  ): readonly EvidenceResult[] =>
    summarizeOutput(lines, count).map((line) => ({
      source: 'container-log',
      at: null,
      text: `${name} | ${line}`,
    }));
  const failing = logs.filter(({ lines }) => findErrorLines(lines).length > 0);
  const shown = [...new Set([...failing, ...logs])].slice(0, 4);
  return {
    code: 'TEST-FAILED',
    severity: 'error',
    stackName,
    logicalId: null,
    title: `The test ${reason}`,
    where: null,
    evidence: [
      ...quote('test', output, 6),
      ...shown.flatMap((one) => quote(one.container, one.lines, failing.includes(one) ? 5 : 3)),
      ...errors.map((text) => ({ source: 'container-log', at: null, text }) as const),
    ],
    hint: [
      ...(setup?.obstacles ?? []).slice(0, 1).map(({ text }) => `${text}.`),
      ...hints,
      ...(status === 'timed-out' ? ['If it needs longer, set --test-timeout.'] : []),
      logs.length > 0
        ? 'The field "test" of --output json has more of the logs.'
        : 'The containers logged nothing meanwhile.',
    ].join(' '),
  };
}
