import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  chainCommands,
  computeDigest,
  decodeText,
  encodeTextLike,
  formatCommandLine,
  quoteShellWord,
  suggestName,
  UserError,
} from '../../base/common/index.ts';
import { isSolvedBy, restoreEdits } from '../../base/findings/index.ts';
import { maskLikeResult } from '../../deploy/masking/masked-call.ts';
import { readBytes } from '../../deploy/targets/read-text.ts';
import { resolveStackName } from '../../deploy/targets/targets.ts';
import {
  applyTextEdits,
  createUnifiedDiff,
  editTemplate,
  listTextEdits,
  matchesDiff,
  parseTemplate,
  readPatch,
} from '../../input/template/index.ts';
import {
  type FindingResult,
  type Fix,
  formatParameterOverrides,
  omitDiffHeaders,
  type ResultDocument,
  type StackResult,
} from '../../output/result/index.ts';
import {
  describeSubject,
  type FixedFinding,
  mergeParameters,
  mergePatches,
} from './merge-fixes.ts';
import { listRecoveryCommands } from './recovery-command.ts';
import { createStaleFixError, type Rewrite, rewriteFiles } from './rewrite-files.ts';

/** The verified fixes that `applyFix` has written. `file`, `summary` and `diff` describe the first template. */
export interface AppliedFix {
  /** The template file. */
  readonly file: string;
  /** A one-line description of the change. */
  readonly summary: string;
  /** The change as a unified diff. Empty if only parameter values change. */
  readonly diff: string;
  /** Set if the change to the first template restores a value of the base. */
  readonly dropsChange?: true;
  /** The command that deploys the fixed templates. */
  readonly next: string;
  /** The changes to further templates. */
  readonly others?: readonly {
    readonly file: string;
    readonly summary: string;
    readonly diff: string;
    readonly dropsChange?: true;
  }[];
  /** The subjects of the findings that have the code but no verified fix, such as `Task in web`. */
  readonly remaining?: readonly string[];
}

interface TemplateFixes {
  readonly file: string;
  readonly findings: FixedFinding[];
}

type TemplateChange = Pick<AppliedFix, 'file' | 'summary' | 'diff' | 'dropsChange'> & {
  readonly rewrite?: Rewrite;
};

/** Implements the public `applyFix`. */
export async function applyFix(
  result: ResultDocument,
  code: string,
  command?: readonly string[],
): Promise<AppliedFix> {
  const fixed = result.diagnosis.filter((one): one is FixedFinding => one.fix !== undefined);
  const shown = fixed.filter((one) => one.code === code);
  const findings = shown.map((one) => ({ ...one, fix: restoreEdits(one.fix) }));
  const changes: TemplateChange[] = [];
  for (const fixes of groupByTemplate(result, findings)) {
    const isUndo = fixes.findings.some(({ fix }) => fix.dropsChange);
    changes.push({ ...(await prepareChange(fixes)), ...(isUndo && { dropsChange: true }) });
  }
  const [first, ...others] = changes.map(({ rewrite, ...change }) => change);
  if (first === undefined) throw createNoFixError(result.diagnosis, fixed, code);
  const next = buildNextCommand(result, findings, command);
  rewriteFiles(changes.flatMap(({ rewrite }) => rewrite ?? []));
  const remaining = result.diagnosis
    .filter((one) => one.code === code && !shown.some((own) => isSolvedBy(one, own)))
    .map(describeSubject);
  const applied = {
    ...first,
    next,
    ...(others.length > 0 && { others }),
    ...(remaining.length > 0 && { remaining }),
  };
  return maskLikeResult(applied, result);
}

/** Links can give one file several paths. */
function groupByTemplate(
  result: ResultDocument,
  findings: readonly FixedFinding[],
): Iterable<TemplateFixes> {
  const groups = new Map<string, TemplateFixes>();
  for (const finding of findings) {
    const templateFile =
      (finding.fix.textEdits && finding.fix.file) ?? resolveTemplateFile(result, finding);
    const file = finding.fix.file ?? templateFile;
    const stats = existsSync(file) ? statSync(file, { bigint: true }) : undefined;
    const key = stats?.ino ? `${stats.dev} ${stats.ino}` : resolve(file);
    const group = groups.get(key) ?? { file, findings: [] };
    group.findings.push(finding);
    groups.set(key, group);
  }
  return groups.values();
}

async function prepareChange({ file, findings }: TemplateFixes): Promise<TemplateChange> {
  const summary = [...new Set(findings.map(({ fix }) => fix.summary))].join('; ');
  if (findings.some(({ fix }) => fix.textEdits))
    return { file, summary, ...(await prepareTextChange({ file, findings })) };
  const patch = mergePatches(findings, file);
  if (patch.length === 0) return { file, summary, diff: '' };
  const before = readBytes(file, 'Run this command in the directory you deployed from.');
  const template = parseTemplate(decodeText(before), file);
  if (template.wrapper === 'string') {
    throw new UserError(
      'InvalidTarget',
      `Cannot use --apply: ${file} holds the template in a string`,
      {
        hint: 'Save the template itself with "aws cloudformation get-template --query TemplateBody --output text".',
      },
    );
  }
  for (const { fix } of findings) assertFixApplies(file, template.text, fix);
  const text = await editTemplate(template, readPatch(template, patch));
  if (text === undefined) throw createStaleFixError(file);
  const diff = await createUnifiedDiff(template, parseTemplate(text, file));
  return { file, summary, diff, rewrite: createRewrite(file, before, text) };
}

/** The patches of other findings become text edits too, so that no fix moves the target of another. */
async function prepareTextChange({
  file,
  findings,
}: TemplateFixes): Promise<Pick<TemplateChange, 'diff' | 'rewrite'>> {
  const before = readBytes(file, 'Run this command in the directory of the check.');
  const text = decodeText(before);
  const { rewrite } = await prepareChange({
    file,
    findings: findings.filter(({ fix }) => !fix.textEdits),
  });
  const own = findings.flatMap(({ fix }) => fix.textEdits ?? []);
  if (!findings.every(({ fix }) => isCurrent(text, fix))) throw createStaleFixError(file);
  const edited = applyTextEdits(text, [
    ...own,
    ...(await listTextEdits(text, decodeText(rewrite?.after ?? before))),
  ]);
  if (edited === undefined) {
    throw new UserError(
      'InvalidOption',
      `Cannot use --apply: two fixes change the same part of ${file}`,
      {
        hint: 'Nothing was written. Make one of the changes manually, and run the command again.',
      },
    );
  }
  const diffs = new Set(findings.map(({ fix }) => omitDiffHeaders(fix.diff).replace(/\n$/, '')));
  return { diff: [...diffs].join('\n'), rewrite: createRewrite(file, before, edited) };
}

/** Offsets hold only for the text that was checked. */
function isCurrent(text: string, { textEdits, textDigest }: Fix): boolean {
  return textEdits === undefined || textDigest === computeDigest('sha256', text);
}

function createRewrite(file: string, before: Uint8Array, text: string): Rewrite {
  const after = encodeTextLike(text, before);
  if (after === undefined) {
    throw new UserError(
      'InvalidTarget',
      `Cannot use --apply: ${file} is not valid UTF-8 or UTF-16`,
      {
        hint: 'Nothing was written, because some characters would be lost. Save the file as UTF-8.',
      },
    );
  }
  return { file, before, after };
}

/** Without the original command, each root stack gets its own. */
function buildNextCommand(
  result: ResultDocument,
  findings: readonly FixedFinding[],
  command: readonly string[] | undefined,
): string {
  const commands = findings.map((finding) => {
    if (command !== undefined) return ['overcast-cfn', ...command.map(quoteShellWord)].join(' ');
    if (finding.fix.textEdits && result.base && result.project)
      return `overcast-cfn check ${quoteShellWord(result.project.directory)} --base ${quoteShellWord(result.base.target)}`;
    const stackName = finding.locatedIn ?? finding.stackName;
    return buildDeployCommand(result, resolveTemplateFile(result, finding), stackName);
  });
  const addParameters = (text: string) => {
    const parameters = mergeParameters(findings.filter((_, index) => commands[index] === text));
    return parameters === undefined ? text : `${text} ${formatParameterOverrides(parameters)}`;
  };
  return chainCommands(
    [...listRecoveryCommands(result, command), ...[...new Set(commands)].map(addParameters)].map(
      (text) => formatCommandLine(text),
    ),
  );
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
  return `overcast-cfn deploy ${quoteShellWord(target)}${isDefaultName ? '' : ` --stack-name ${name}`}`;
}

function findStackFile({ resources }: StackResult): string | undefined {
  return resources.flatMap(({ source }) => source ?? [])[0]?.file;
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
    hint: `Run "overcast-cfn deploy ${quoteShellWord(file)}".`,
  });
}
