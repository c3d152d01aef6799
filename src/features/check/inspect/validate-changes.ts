// Checks the changed templates that no environment has, because no service needs them.

import { join, receiveAbort } from '../../../base/host/index.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import {
  listTemplateUses,
  type Project,
  type ProjectFiles,
  type ProjectStack,
  type TemplateUse,
} from '../../../input/discovery/index.ts';
import type { FindingResult, ResultDocument } from '../../../output/result/index.ts';
import { validateTargets } from '../../stacks/validate.ts';
import type { BaseRevision } from '../load/base-revision.ts';
import { toDeployRequest } from '../load/deploy-request.ts';
import { openTemplates } from '../open/open-project.ts';
import { isSimulated } from './change-readers.ts';
import { reviewChanges } from './review-changes.ts';
import type { FindingSource, Report } from './source.ts';
import { isCertain, updateAlone } from './update-alone.ts';

/** Reports the errors that a change certainly adds. A valid template that is deployed is also updated. */
export const validateChanges: FindingSource = async (project) => {
  const { base, loaded, request } = project;
  if (base === undefined) return [];
  const reports: Report[] = [];
  const updated = new Set<string>();
  for (const use of reviewChanges(project)?.validated ?? []) {
    await receiveAbort();
    const validation = await validateChange(use, base, loaded.files, request);
    const isValid =
      validation.findings.length === 0 && !isSimulated(use.stack.template, project.all);
    const earlier = isValid ? findDeployedUse(use, base.files, loaded.files) : undefined;
    const key = JSON.stringify([use.settings?.stackName, use.stack.template, use.settings?.source]);
    if (earlier && updated.has(key)) continue;
    updated.add(key);
    const command = { ...project, base, outdir: join(project.outdir, `update-${reports.length}`) };
    reports.push((earlier && (await updateAlone(use, earlier, command))) ?? validation);
    if (reports.at(-1)?.interrupted) break;
  }
  return reports;
};

async function validateChange(
  use: TemplateUse,
  base: BaseRevision,
  head: ProjectFiles,
  request: CheckRequest,
): Promise<Report> {
  const result = await validateStack(use.stack, base.head, request);
  const errors = result.diagnosis.filter((one) => one.severity === 'error' && isCertain(one, use));
  let findings = errors;
  const baseRuns: ResultDocument[] = [];
  for (const { stack } of errors.length === 0 ? [] : listEarlierUses(use, base.files, head)) {
    const before = await validateStack({ ...stack, name: use.stack.name }, base.project, request);
    const text = base.files.read(stack.template) ?? '';
    findings = findings.filter((one) => !wasHidden(one, before, text));
    baseRuns.push(before);
  }
  const subject = {
    origin: use.settings?.source ?? use.stack.template,
    result: { ...result, base: { target: base.revision.name, deployed: true } },
  };
  return { subject, isValidation: true, findings, baseRuns };
}

/** Finds how the base deploys the same stack. Only its name identifies a stack whose template moved. */
function findDeployedUse(
  { stack, settings, isDeployed }: TemplateUse,
  base: ProjectFiles,
  head: ProjectFiles,
): TemplateUse | undefined {
  const same = (isDeployed ? listTemplateUses(base) : []).filter(
    (one) =>
      one.isDeployed &&
      one.settings?.stackName === settings?.stackName &&
      one.stack.region === stack.region &&
      (one.stack.template === stack.template ||
        (settings?.stackName !== undefined && !head.paths.includes(one.stack.template))),
  );
  const own = same.filter((one) => one.settings?.source === settings?.source);
  const [first, other] = own.length > 0 ? own : same;
  return other === undefined ? first : undefined;
}

/** A new template can be one that was moved. */
function listEarlierUses(
  { stack, settings }: TemplateUse,
  base: ProjectFiles,
  head: ProjectFiles,
): readonly TemplateUse[] {
  const all = listTemplateUses(base);
  const own = all.filter((one) => one.stack.template === stack.template);
  if (own.length === 0) return all.filter((one) => !head.paths.includes(one.stack.template));
  const same = own.filter((one) => one.settings?.source === settings?.source);
  return same.length > 0 ? same : own;
}

/** The repair of a rejected template reveals the errors of lines that it leaves alone. */
function wasHidden({ where }: FindingResult, before: ResultDocument, text: string): boolean {
  const line = where?.lineText.trim();
  if (
    before.diagnosis.some(
      (one) => one.severity === 'error' && one.where?.path && one.where.path === where?.path,
    )
  )
    return false;
  return before.verdict === 'invalid' && text.split('\n').some((one) => one.trim() === line);
}

async function validateStack(
  stack: ProjectStack,
  project: Project,
  request: CheckRequest,
): Promise<ResultDocument> {
  const alone = { ...project, stacks: [stack], exports: [] };
  const { groups, unchecked } = await openTemplates(alone, request, undefined);
  if (unchecked[0]) return unchecked[0].result;
  const { capabilities } = toDeployRequest(project, request);
  const targets = groups.flatMap(({ stacks }) => stacks);
  return (await validateTargets(targets, { capabilities, invent: true })).result;
}
