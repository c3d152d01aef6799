import { parseDurationMs } from '../../../base/common/index.ts';
import type { FindingResult, ResultDocument, StackResult, TestResult } from '../../result/index.ts';
import {
  areTolerated,
  findPassReason,
  getBlockingRules,
  getCombinedVerdict,
  isBlockingEntry,
  isFailingWarning,
  mapCauses,
} from '../../result/index.ts';
import { describeEntry, listShownEntries } from '../checklist-text.ts';
import { formatFix } from '../fix-text.ts';
import { NOT_CHECKED } from '../not-checked.ts';
import { formatOrigins } from '../origin-text.ts';
import { describePrediction } from '../prediction-text.ts';
import { omitSimulatedIds } from '../simulated-ids.ts';
import { describeSkippedStacks } from '../skipped-stacks.ts';
import { sanitizeText } from '../text.ts';
import { escapeMarkup } from './markup.ts';
import {
  formatFindingLocation,
  formatFindingTitle,
  formatStackSummary,
  listFindingsBySeverity,
} from './summaries.ts';

const SMOKE_TEST = 'Smoke test';

interface TestCase {
  readonly name: string;
  readonly failure: {
    readonly type: string;
    readonly message: string;
    readonly text: string;
  } | null;
  /** The findings that do not fail the test case. */
  readonly output: string;
}

/**
 * Renders a test suite per stack, with a test case for the stack itself and one for each resource.
 */
export function renderJunitReport(document: ResultDocument): string {
  const result = omitSimulatedIds(document);
  const { test } = result;
  const unchecked = listShownEntries(result);
  const failing = unchecked.filter((entry) => isBlockingEntry(entry, result));
  const suites = [
    ...result.stacks.map((stack) => renderSuite(stack, buildCases(stack, result))),
    ...(test && test.status !== 'skipped'
      ? [
          renderSuite({ stackName: SMOKE_TEST, duration: `PT${test.seconds}S` }, [
            buildTestCase(test),
          ]),
        ]
      : []),
    ...failing.map((entry) => {
      const failure = {
        type: entry.status,
        message: sanitizeText(entry.reason),
        text: describeEntry(entry, result),
      };
      return renderSuite({ stackName: entry.subject, duration: null }, [
        { name: NOT_CHECKED, failure, output: '' },
      ]);
    }),
  ];
  const skipped = [
    ...(test?.status === 'skipped'
      ? [renderSkippedSuite(SMOKE_TEST, SMOKE_TEST, `The test ${test.reason}`)]
      : []),
    ...unchecked
      .filter((entry) => !failing.includes(entry))
      .map((entry) => renderSkippedSuite(entry.subject, NOT_CHECKED, describeEntry(entry, result))),
    ...describeSkippedStacks(result).map(({ stackName, why }) =>
      renderSkippedSuite(stackName, 'Stack status', why),
    ),
    ...(result.project?.uncheckedChanges ?? []).map(({ file, reason }) =>
      renderSkippedSuite(file, NOT_CHECKED, reason),
    ),
  ];
  const lines = [...suites.flatMap(({ text }) => text), ...skipped.flat()];
  const tests = suites.reduce((sum, { cases }) => sum + cases.length, skipped.length);
  const failures = suites.reduce((sum, { cases }) => sum + countFailures(cases), 0);
  return `${[
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="overcast-cfn" tests="${tests}" failures="${failures}">`,
    ...lines,
    '</testsuites>',
  ].join('\n')}\n`;
}

function renderSuite(
  stack: Pick<StackResult, 'stackName' | 'duration'>,
  cases: readonly TestCase[],
) {
  const seconds = (parseDurationMs(stack.duration ?? 'PT0S') ?? 0) / 1000;
  const name = escapeMarkup(stack.stackName);
  const text = [
    `  <testsuite name="${name}" tests="${cases.length}" failures="${countFailures(cases)}" time="${seconds}">`,
    ...cases.flatMap((testCase) => renderCase(testCase, name)),
    '  </testsuite>',
  ];
  return { cases, text };
}

function renderSkippedSuite(suite: string, test: string, why: string): readonly string[] {
  const name = escapeMarkup(suite);
  return [
    `  <testsuite name="${name}" tests="1" failures="0" skipped="1" time="0">`,
    `    <testcase classname="${name}" name="${test}">`,
    `      <skipped message="${escapeAttribute(why)}"/>`,
    '    </testcase>',
    '  </testsuite>',
  ];
}

function buildTestCase({ status, reason, output, logs }: TestResult): TestCase {
  const logged = logs.flatMap(({ container, lines }) =>
    lines.map((line) => `${container} | ${line}`),
  );
  const text = [...output, ...logged].map((line) => sanitizeText(line)).join('\n');
  return status === 'passed'
    ? { name: SMOKE_TEST, failure: null, output: text }
    : {
        name: SMOKE_TEST,
        failure: { type: status, message: `The test ${reason}`, text },
        output: '',
      };
}

function buildCases(stack: StackResult, result: ResultDocument): readonly TestCase[] {
  const findings = listFindingsBySeverity(result, stack);
  const types = new Map(stack.resources.map(({ logicalId, type }) => [logicalId, type]));
  const ids = new Set([...types.keys(), ...findings.flatMap(({ logicalId }) => logicalId ?? [])]);
  return [
    buildStackCase(
      stack,
      findings.filter(({ logicalId }) => logicalId === null),
      result,
    ),
    ...[...ids].map((id) => {
      const resourceFindings = findings.filter(({ logicalId }) => logicalId === id);
      const type = types.get(id);
      return {
        name: type === undefined ? id : `${id} (${type})`,
        ...toOutcome(resourceFindings, result),
      };
    }),
  ];
}

function buildStackCase(
  stack: StackResult,
  findings: readonly FindingResult[],
  result: ResultDocument,
): TestCase {
  const { failure, output } = toOutcome(findings, result);
  const summary = formatStackSummary(stack, result);
  const name = 'Stack status';
  const type = getCombinedVerdict(stack);
  const isExcused = () =>
    areTolerated(mapCauses(result).get(stack) ?? [], getBlockingRules(result));
  if (type === 'stable' || result.failsLikeBase || isExcused())
    return { name, failure: result.failedOnWarnings ? failure : null, output };
  const onAws = type === stack.verdict ? undefined : describePrediction(stack, result.diagnosis);
  const message = sanitizeText(stack.failure?.reason ?? onAws ?? summary);
  return {
    name,
    output,
    failure: { type, message, text: failure?.text ?? summary },
  };
}

function toOutcome(
  findings: readonly FindingResult[],
  result: ResultDocument,
): Pick<TestCase, 'failure' | 'output'> {
  const isFailing = (finding: FindingResult) =>
    finding.severity === 'error'
      ? findPassReason(finding, getBlockingRules(result)) === undefined
      : isFailingWarning(finding, result);
  const errors = findings.filter(isFailing);
  const others = findings.filter((finding) => !isFailing(finding));
  const [first] = errors;
  const output = others.map(formatFinding).join('\n');
  if (first === undefined) return { failure: null, output };
  const text = errors.map(formatFinding).join('\n\n');
  return { failure: { type: first.code, message: formatFindingTitle(first), text }, output };
}

function formatFinding(finding: FindingResult): string {
  const evidence = finding.evidence.map(({ text }) => `  ${sanitizeText(text)}`);
  const hint = finding.hint === undefined ? [] : [`→ ${finding.hint}`];
  const head = `${finding.code}: ${formatFindingTitle(finding)}`;
  const shown = formatFix(finding);
  const fix = shown === undefined ? [] : [`${shown.mark} ${shown.text}`, ...shown.lines];
  return [
    formatFindingLocation(finding) ?? [],
    head,
    evidence,
    formatOrigins(finding) ?? [],
    hint,
    fix,
  ]
    .flat()
    .join('\n');
}

function renderCase({ name, failure, output }: TestCase, suite: string): readonly string[] {
  const start = `    <testcase classname="${suite}" name="${escapeMarkup(name)}"`;
  const inside = [
    ...(failure === null
      ? []
      : [
          `      <failure type="${failure.type}" message="${escapeAttribute(failure.message)}">${escapeMarkup(failure.text)}</failure>`,
        ]),
    ...(output === '' ? [] : [`      <system-out>${escapeMarkup(output)}</system-out>`]),
  ];
  return inside.length === 0 ? [`${start}/>`] : [`${start}>`, ...inside, '    </testcase>'];
}

/** XML parsers turn literal newlines in attributes into spaces. */
function escapeAttribute(text: string): string {
  return escapeMarkup(text).replaceAll('\n', '&#10;');
}

function countFailures(cases: readonly TestCase[]): number {
  return cases.filter(({ failure }) => failure !== null).length;
}
