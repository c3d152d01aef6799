// Error annotations make the CDK CLI refuse the stacks that it selects, unless it gets --ignore-errors.

import { UserError } from '../../../base/common/index.ts';
import { assignToStack, type Finding, isSuppressed } from '../../../base/findings/index.ts';
import type { SynthesisProblems } from '../../../input/assembly/index.ts';

const CODE = 'CDK-ERROR-ANNOTATION';

/** A stack that the CDK CLI would not send to CloudFormation. */
export class AnnotationError extends UserError {
  readonly findings: readonly Finding[];

  constructor(first: Finding, findings: readonly Finding[]) {
    super('InvalidAssembly', first.title, { hint: first.hint ?? '' });
    this.findings = findings;
  }
}

export interface AnnotationOptions {
  /** Whether errors make a stack invalid. Otherwise they are warnings. */
  readonly rejectsAnnotations?: boolean;
  /** The codes of warnings to suppress. */
  readonly ignore?: readonly string[] | undefined;
}

/** Returns a finding for each error annotation of a stack. */
export function listAnnotationFindings(
  { errors, missingKeys }: SynthesisProblems,
  { id, stackName }: { readonly id: string; readonly stackName: string },
  { rejectsAnnotations, ignore }: AnnotationOptions,
): readonly Finding[] {
  const isCertain = missingKeys.length === 0;
  const isError = rejectsAnnotations && isCertain && !isSuppressed(CODE, ignore);
  const hint = isCertain
    ? `cdk deploy refuses this stack. Correct the construct. If you deploy with --ignore-errors, pass --ignore ${CODE}.`
    : 'cdk deploy refuses this stack, unless the dummy value of a lookup causes the error. Run `cdk synth` with credentials, and commit cdk.context.json.';
  return errors
    .filter(({ artifactId }) => artifactId === id)
    .map(({ path, message }) => {
      const [summary = '', ...details] = message.trim().split(/\s*\n\s*/);
      const finding = {
        code: CODE,
        severity: isError ? 'error' : 'warning',
        logicalId: null,
        title: `The CDK reports an error at ${path}: ${summary}`,
        where: null,
        evidence: [],
        hint: [...details, hint].join('\n'),
        key: `${path} ${message}`,
      } as const;
      return assignToStack(finding, stackName, path);
    });
}

/** @throws AnnotationError if one of the findings is an error */
export function validateAnnotations(findings: readonly Finding[]): void {
  const first = findings.find(({ severity }) => severity === 'error');
  if (first !== undefined) throw new AnnotationError(first, findings);
}
