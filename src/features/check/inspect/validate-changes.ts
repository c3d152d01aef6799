// Validates a template that no simulation ran, in the work tree and in the base.

import { isGuess } from '../../../base/common/index.ts';
import { receiveAbort } from '../../../base/host/index.ts';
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
import { reviewChanges } from './review-changes.ts';
import type { FindingSource, Report } from './source.ts';

/** Reports the errors that a change certainly adds to such a template. */
export const validateChanges: FindingSource = async (project) => {
  const { base, loaded, request } = project;
  if (base === undefined) return [];
  const reports: Report[] = [];
  for (const use of reviewChanges(project)?.validated ?? []) {
    await receiveAbort();
    reports.push(await validateChange(use, base, loaded.files, request));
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
  const errors = result.diagnosis.filter(
    ({ severity, restsOn = [] }) =>
      severity === 'error' &&
      !restsOn.some((one) => isGuess(one) || (use.hasUnknownValues && one.kind === 'default')),
  );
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
