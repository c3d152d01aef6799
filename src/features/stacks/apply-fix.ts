import { existsSync, writeFileSync } from 'node:fs';
import {
  decodeText,
  encodeTextLike,
  quoteShellWord,
  suggestName,
  UserError,
} from '../../base/common/index.ts';
import { readBytes } from '../../deploy/targets/read-text.ts';
import { resolveStackName } from '../../deploy/targets/targets.ts';
import {
  createUnifiedDiff,
  editTemplate,
  matchesDiff,
  parseTemplate,
  readPatch,
} from '../../input/template/index.ts';
import {
  type FindingResult,
  type Fix,
  formatParameterOverrides,
  type ResultDocument,
  type StackResult,
} from '../../output/result/index.ts';

/** A verified fix that `applyFix` has written to a template. */
export interface AppliedFix {
  /** The template file. */
  readonly file: string;
  /** A one-line description of the change. */
  readonly summary: string;
  /** The change as a unified diff. Empty if only parameter values change. */
  readonly diff: string;
  /** The command that deploys the fixed template. */
  readonly next: string;
}

type FixedFinding = FindingResult & { readonly fix: Fix };

/**
 * Writes the verified fix of a finding to the template file.
 *
 * @param code - The finding code, such as `ESSENTIAL-ENDED`
 * @param command - The arguments of the original deploy command, which `next` repeats
 * @throws UserError unless exactly one finding with this code has a fix and the affected lines are
 * unchanged. Nothing is written in that case.
 */
export async function applyFix(
  result: ResultDocument,
  code: string,
  command?: readonly string[],
): Promise<AppliedFix> {
  const finding = findFixedFinding(result, code);
  const { fix, locatedIn: stackName = finding.stackName } = finding;
  const { summary, parameters } = fix;
  const templateFile = resolveTemplateFile(result, finding);
  const file = fix.file ?? templateFile;
  const deployCommand =
    command === undefined
      ? buildDeployCommand(result, templateFile, stackName)
      : ['overcast-cfn', ...command.map(quoteShellWord)].join(' ');
  const next =
    parameters === undefined
      ? deployCommand
      : `${deployCommand} ${formatParameterOverrides(parameters)}`;
  if (fix.patch.length === 0) return { file, summary, diff: '', next };
  const original = readBytes(file, 'Run this command in the directory you deployed from.');
  const template = parseTemplate(decodeText(original), file);
  if (template.wrapper === 'string') {
    throw new UserError(
      'InvalidTarget',
      `Cannot use --apply: ${file} holds the template in a string`,
      {
        hint: 'Save the template itself with "aws cloudformation get-template --query TemplateBody --output text".',
      },
    );
  }
  assertFixApplies(file, template.text, fix);
  const text = await editTemplate(template, readPatch(template, fix.patch));
  if (text === undefined) throw createStaleFixError(file);
  const diff = await createUnifiedDiff(template.text, text);
  const bytes = encodeTextLike(text, original);
  if (bytes === undefined) {
    throw new UserError(
      'InvalidTarget',
      `Cannot use --apply: ${file} is not valid UTF-8 or UTF-16`,
      {
        hint: 'Nothing was written, because some characters would be lost. Save the file as UTF-8.',
      },
    );
  }
  writeFileSync(file, bytes);
  return { file, summary, diff, next };
}

/** A nested stack is deployed through its root stack. */
function buildDeployCommand({ stacks }: ResultDocument, file: string, stackName: string): string {
  let stack = stacks.find((result) => result.stackName === stackName);
  while (stack?.parent) {
    const { parent } = stack;
    stack = stacks.find((result) => result.stackId === parent);
  }
  const name = stack?.stackName ?? stackName;
  const target = stack === undefined || name === stackName ? file : (findStackFile(stack) ?? file);
  const isDefaultName = resolveStackName({ target }) === name;
  return `overcast-cfn deploy ${target}${isDefaultName ? '' : ` --stack-name ${name}`}`;
}

function findStackFile({ resources }: StackResult): string | undefined {
  return resources.flatMap(({ source }) => source ?? [])[0]?.file;
}

function findFixedFinding({ diagnosis }: ResultDocument, code: string): FixedFinding {
  const fixed = diagnosis.filter((other): other is FixedFinding => other.fix !== undefined);
  const [finding, ...others] = fixed.filter((other) => other.code === code);
  if (finding === undefined) throw createNoFixError(diagnosis, fixed, code);
  if (others.length === 0) return finding;
  const all = [finding, ...others].map(
    ({ stackName, logicalId }) => `${logicalId} in ${stackName}`,
  );
  throw new UserError(
    'InvalidOption',
    `Cannot use --apply: ${all.length} findings have the code ${code}`,
    {
      hint: `They concern ${all.join(', ')}. Specify the stack, or make the change manually.`,
    },
  );
}

function createNoFixError(
  all: readonly FindingResult[],
  fixed: readonly FixedFinding[],
  code: string,
): UserError {
  const codes = [...new Set(fixed.map((finding) => finding.code))];
  const exists = all.some((finding) => finding.code === code);
  const problem = exists ? `${code} has no verified fix` : `no finding has the code ${code}`;
  const { reason } = all.find((one) => one.code === code && one.suggestedFix)?.suggestedFix ?? {};
  if (reason !== undefined) {
    return new UserError('InvalidOption', `Cannot use --apply: ${problem}`, {
      hint: `Its fix is only suggested: ${reason}. Review it, and make the change manually.`,
    });
  }
  const suggestion = suggestName(code, codes);
  const known = codes.length === 0 ? 'none' : codes.join(', ');
  return new UserError('InvalidOption', `Cannot use --apply: ${problem}`, {
    hint:
      suggestion === undefined
        ? `Findings with a verified fix: ${known}.`
        : `Did you mean ${suggestion}?`,
  });
}

/** Rejects CDK output, which the next synth would overwrite. */
function resolveTemplateFile({ stacks }: ResultDocument, finding: FindingResult): string {
  const { where, constructPath, locatedIn: stackName = finding.stackName } = finding;
  const stack = stacks.find((result) => result.stackName === stackName);
  const file = where?.file ?? (stack && findStackFile(stack));
  if (constructPath !== undefined) {
    throw new UserError(
      'NotAvailable',
      `Cannot use --apply: ${file ?? 'the template'} is generated by a CDK app`,
      {
        hint: `Change the construct ${constructPath} in the app, then synthesize it again.`,
      },
    );
  }
  if (file !== undefined && existsSync(file)) return file;
  throw new UserError(
    'InvalidTarget',
    `Cannot use --apply: ${file ?? 'the template'} does not exist`,
    {
      hint: 'Paths are relative to the directory you deployed from. Run this command there.',
    },
  );
}

function assertFixApplies(file: string, text: string, { diff }: Fix): void {
  if (matchesDiff(text, diff, 'before')) return;
  if (!matchesDiff(text, diff, 'after')) throw createStaleFixError(file);
  throw new UserError('InvalidTarget', `Cannot use --apply: ${file} already contains this fix`, {
    hint: `Run "overcast-cfn deploy ${file}".`,
  });
}

function createStaleFixError(file: string): UserError {
  return new UserError(
    'InvalidTarget',
    `Cannot use --apply: the affected lines of ${file} have changed`,
    {
      hint: 'Nothing was written. Deploy again to get a fix for the current template.',
    },
  );
}
