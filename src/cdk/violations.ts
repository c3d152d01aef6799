// Restates the result of a check as violations of the CDK's report.

import { formatFix } from '../output/render/index.ts';
import type { FindingResult, ResultDocument } from '../output/result/index.ts';
import type { SynthesizedApp, SynthesizedStack } from './app.ts';
import type { Violation } from './report.ts';
import { findExemption } from './stop-policy.ts';

/** The CDK reports these itself. */
const CDK_CODE = 'CDK-ERROR-ANNOTATION';

/** @param template - Stands for the app in a violation that belongs to no stack */
export function listViolations(
  result: ResultDocument,
  app: SynthesizedApp,
  template: string,
): Violation[] {
  const findings = result.diagnosis.filter(
    ({ severity, code }) => severity !== 'note' && code !== CDK_CODE,
  );
  const skipped = (result.skippedStacks ?? []).flatMap(({ stackName, blockedBy }) => {
    const stack = app.stacks.find((one) => one.stackName === stackName);
    const reason = `Stack ${stackName} was skipped${blockedBy ? `, because it needs ${blockedBy}` : ''}`;
    return stack?.isInScope === false ? [] : reportUnchecked(reason, template, undefined, stack);
  });
  const isUnexplained = result.verdict !== 'stable' && findings.length === 0;
  return [
    ...findings.flatMap((finding) => toViolation(finding, result, app, template) ?? []),
    ...skipped,
    ...(isUnexplained ? [reportUnchecked(`The verdict is ${result.verdict}`, template)] : []),
  ];
}

export function reportUnchecked(
  reason: string,
  templatePath: string,
  fix?: string,
  stack?: SynthesizedStack,
): Violation {
  const place = stack && { constructPath: stack.displayName, templatePath: stack.templateFile };
  return {
    ruleName: 'NOT-CHECKED',
    severity: 'warning',
    description: `Services were not checked. ${reason.replace(/\.?$/, '.')}`,
    ...(fix !== undefined && { fix }),
    violatingResources: [{ resourceLogicalId: '', templatePath, locations: [], ...place }],
  };
}

function toViolation(
  finding: FindingResult,
  result: ResultDocument,
  app: SynthesizedApp,
  template: string,
): Violation | undefined {
  const { code, title, logicalId, where, locatedIn } = finding;
  const own = result.stacks.find(({ stackName }) => stackName === finding.stackName);
  // The CDK CLI refuses the stack of the construct, which must be the endangered one.
  const path =
    locatedIn === undefined
      ? finding.constructPath
      : own?.resources.find((one) => one.logicalId === logicalId)?.constructPath;
  const stack = findStack(app, path ?? '', finding.stackName);
  if (stack?.isInScope === false) return undefined;
  const isError = finding.severity === 'error';
  const exemption = isError ? findExemption(finding, stack, app, result) : undefined;
  const constructPath = path ?? stack?.displayName;
  const fix = describeFix(finding);
  const hangs = isError && (own?.onAws ?? own)?.verdict === 'would-hang';
  const sentences = [
    title,
    ...(hangs ? ['A new stack would hang until CloudFormation times out'] : []),
    ...(exemption ? [`This is only a warning, because ${exemption}`] : []),
  ];
  const file = locatedIn === undefined && logicalId !== null ? where?.file : undefined;
  return {
    ruleName: code,
    severity: isError && exemption === undefined ? 'error' : 'warning',
    description: sentences.map((text) => text.replace(/\.?$/, '.')).join(' '),
    ...(fix !== '' && { fix }),
    violatingResources: [
      {
        ...(constructPath !== undefined && { constructPath }),
        resourceLogicalId: logicalId ?? '',
        templatePath: file ?? stack?.templateFile ?? template,
        locations: [],
      },
    ],
  };
}

/** A stack can be a child of another, and stacks in different environments can share a name. */
function findStack(
  { stacks }: SynthesizedApp,
  constructPath: string,
  name: string,
): SynthesizedStack | undefined {
  const [innermost] = stacks
    .filter(({ displayName }) => `${constructPath}/`.startsWith(`${displayName}/`))
    .sort((a, b) => b.displayName.length - a.displayName.length);
  return innermost ?? stacks.find(({ stackName }) => stackName === name);
}

/** A change to the generated template is of no use here, so only CDK code is shown. */
function describeFix(finding: FindingResult): string {
  const { hint, cdkFix } = finding;
  const change = cdkFix && formatFix(finding);
  return [
    ...(hint ? [hint] : []),
    ...(hint && /\s--[a-z]/.test(hint)
      ? ['The options are those of "npx --no overcast-cfn check".']
      : []),
    ...(change ? [change.text, ...change.lines.map((line) => `  ${line}`)] : []),
  ].join('\n');
}
