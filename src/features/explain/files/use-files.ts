// The two steps in which `explain` uses the files: before the diagnosis of the evidence, and after it.

import { dirname } from 'node:path';
import { findLastObservedOperation, type Paste } from '../../../analysis/evidence/index.ts';
import { UserError } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import { existsSync, join } from '../../../base/host/index.ts';
import type { DocumentParts } from '../../../deploy/documents/result-document.ts';
import { performDryRun } from '../../../deploy/prediction/dry-run.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { isFolder, type StackTarget } from '../../../deploy/targets/targets.ts';
import type { StackResult } from '../../../output/result/index.ts';
import {
  type Analysis,
  isRolledBack,
  keepDeclared,
  type Member,
  type Options,
  openTarget,
  redactSource,
  type TreeExplanation,
} from '../explain-tree.ts';
import { collectClues, findMismatch } from './match-stack.ts';
import { mergeFindings, rankCheckedFiles } from './merge-findings.ts';
import type { RankedFinding } from './rank-findings.ts';
import {
  type CheckedFiles,
  checkDeployedTemplate,
  NO_FILES,
  type StackSelection,
  selectStack,
} from './select-stack.ts';

export interface OpenedFiles {
  readonly selection: StackSelection;
  /** Has a template only if one matches the evidence. */
  readonly root: Member;
  /** What the checks of all templates have in common. */
  readonly request: CheckRequest;
  /** Set if CloudFormation would reject the template file that the user named. */
  readonly rejection?: { readonly error: UserError; readonly target: StackTarget };
}

/**
 * @param stated - What the user or the evidence says about the stack, without any default
 * @throws UserError if the template file that the user named cannot be read
 */
export async function openFiles(
  analysis: Analysis,
  member: Member,
  stated: Pick<Options, 'stackName' | 'region' | 'account'>,
  paste: Paste | undefined,
): Promise<OpenedFiles> {
  const { evidence } = member;
  const { template: given, ...options } = member.options;
  const { scenario, parameterOverrides, parametersFile } = options;
  const { stackName = '', region, account } = stated;
  const request = {
    ...(scenario && { scenario }),
    ...(region && { region }),
    ...(account && { account }),
    command: ['check'],
  };
  const operation = findLastObservedOperation(evidence);
  const clues = collectClues({ stackName }, operation, analysis.services, paste?.names);
  const named =
    given === undefined || isFolder(given)
      ? undefined
      : openTarget(analysis, member, { target: given });
  const isSearched =
    options.project && operation?.kind !== 'DELETE' && !(paste?.isUnrelated && !paste.hasError);
  const directory = findAssembly(given) ?? given;
  const values = {
    ...(directory && { directory }),
    ...(parameterOverrides && { parameterOverrides }),
    ...(parametersFile && { parametersFile }),
  };
  const selection =
    given !== undefined || isSearched
      ? await selectStack(
          { ...request, ...values },
          { ...clues, stackName: options.stackName ?? clues.stackName },
          {
            file: named?.template.file,
            deployed: isRolledBack(operation) ? undefined : evidence.templateBody,
          },
        )
      : NO_FILES;
  const opened = { selection, request, root: { evidence, options } };
  // A project that cannot be checked leaves a named template usable for the locations.
  const own =
    selection.kind === 'selected'
      ? selection.stack.target
      : named && !findMismatch(named, clues, true) && named;
  if (!own) return opened;
  const deployed = keepDeclared({ ...evidence.parameters, ...parameterOverrides }, own);
  const parameters = { ...own.parameters, ...deployed, ...named?.parameters };
  const adopted = stackName || named ? evidence : { ...evidence, stackName: own.stackName };
  const target = {
    ...(named ?? own),
    stackName: adopted.stackName,
    place: analysis.place,
    parameters,
  };
  try {
    const dryRun = await performDryRun(target, analysis.scenario);
    return {
      ...opened,
      root: { evidence: adopted, options: { ...options, template: target.template.file }, dryRun },
    };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    // The check reports the same error for a template that was found.
    return named ? { ...opened, rejection: { error, target } } : opened;
  }
}

/** The assembly around a synthesized template has its assets, and the stacks that it needs. */
function findAssembly(template: string | undefined): string | undefined {
  const directory =
    template?.endsWith('.template.json') && !template.includes('.nested.') && dirname(template);
  return directory && existsSync(join(directory, 'manifest.json')) ? directory : undefined;
}

interface FileFindings {
  readonly findings: readonly Finding[];
  readonly ranked: readonly RankedFinding[];
  readonly checks: readonly CheckedFiles[];
}

/** Checks the selected stack, and each failing stack whose template is only in the evidence. */
export async function checkFiles(
  { selection, request, root }: OpenedFiles,
  runs: TreeExplanation['runs'],
  { stacks, findings }: Pick<DocumentParts, 'stacks' | 'findings'>,
  failedResources: readonly string[],
): Promise<FileFindings> {
  const checks: CheckedFiles[] = [];
  const ranked: RankedFinding[] = [];
  const rank = (checked: CheckedFiles, own: readonly StackResult[]): readonly RankedFinding[] => {
    checks.push(checked);
    return rankCheckedFiles(checked, { stacks: own, findings, failedResources });
  };
  if (selection.kind === 'selected') {
    const { stack } = selection;
    const deployed = root.options.parametersFile === undefined ? root.evidence.parameters : {};
    ranked.push(...rank({ stack, result: await stack.check(deployed) }, stacks));
  }
  for (const stack of selection.kind === 'several' ? selection.stacks : []) {
    const checked = { stack, result: await stack.check({}) };
    const fitting = rankCheckedFiles(checked, { stacks, findings, failedResources }).filter(
      ({ support }) => support !== 'contradicted',
    );
    ranked.push(...fitting);
    if (fitting.length > 0) checks.push(checked);
  }
  for (const { dryRun, redact } of runs) {
    const { target } = dryRun.planned;
    const isOwn = ({ stackName }: Pick<Finding, 'stackName'>): boolean =>
      stackName === target.stackName;
    const checked =
      redact && findings.some(isOwn) && (await checkDeployedTemplate(target, request));
    if (checked)
      ranked.push(
        ...rank(checked, stacks.filter(isOwn)).map((one) => ({
          ...one,
          fault: redactSource(one.fault, redact),
        })),
      );
  }
  return { findings: mergeFindings(findings, ranked), ranked, checks };
}
