// Decides what `deploy --base` does with its base: use it and update it, or do without it.

import { buildBaseFailure, createBaseWarning } from '../../deploy/pipeline/base-failure.ts';
import { markAge } from '../../deploy/pipeline/new-findings.ts';
import type { Outcome, ResolvedDeploy } from '../../deploy/requests/index.ts';
import type { BaseRequest } from '../../deploy/targets/base-targets.ts';
import {
  describeFailedTest,
  type FindingResult,
  judgeResult,
  markUnchecked,
  type TestResult,
} from '../../output/result/index.ts';
import { usesContainers, type Versions } from './base-runs.ts';

export type BaseHooks = Pick<Versions, 'baseOptions' | 'reviewBase'>;

/** Each call has a throwaway account of its own. */
interface Deployments {
  update(request: BaseRequest, hooks: BaseHooks): Promise<Outcome>;
  create(request: ResolvedDeploy): Promise<Outcome>;
}

const SHARED_FILES =
  "It has no checkout of its own, so its images were built from the work tree's files";

export async function rehearseUpdate(
  request: BaseRequest,
  { update, create }: Deployments,
): Promise<Outcome> {
  const { base, baseParameters, baseTemplateBody, baseCheckout, beforeUpdate, ...shared } = request;
  const alone = { ...shared, ...(beforeUpdate !== undefined && { beforeTest: beforeUpdate }) };
  const target = baseCheckout?.revision ?? base;
  if (baseCheckout?.lack !== undefined)
    return markCreated(await create(alone), target, [baseCheckout.lack]);
  let use: TestResult | undefined;
  const onTested = (ended: TestResult): void => {
    use = ended;
  };
  const hasFailedUse = (): boolean =>
    use !== undefined && !['passed', 'skipped'].includes(use.status);
  const reasons: string[] = [];
  const reviewBase: BaseHooks['reviewBase'] = (deployed, unstarted) => {
    reasons.push(...unstarted);
    if (use && hasFailedUse()) return reportFailedUse(deployed, use, target);
    // The command runs only if every service answers.
    const isUnused = beforeUpdate !== undefined && use?.status !== 'passed';
    return isUnused || unstarted.length > 0 ? buildBaseFailure(deployed, target) : undefined;
  };
  // With `--only-new`, a base that is a path keeps its failures, so that they can excuse those of the change.
  const hasOwnFiles = baseCheckout && (baseCheckout.revision !== undefined || !request.onlyNew);
  const isRehearsal = usesContainers(request) && (beforeUpdate !== undefined || hasOwnFiles);
  const hooks = {
    ...(isRehearsal && { reviewBase }),
    ...(beforeUpdate !== undefined && { baseOptions: { test: beforeUpdate, onTested } }),
  };
  const updated = await update(request, hooks);
  const { result, interrupted } = updated;
  const isTried = result.base?.deployed !== false || result.base.createdInstead;
  if (isTried || interrupted || hasFailedUse() || !usesContainers(request)) return updated;
  if (result.diagnosis.some(({ code }) => code.startsWith('ENGINE-'))) return updated;
  if (!isRehearsal && baseCheckout !== undefined) return updated;
  request.note?.('The base did not deploy, so the change is created instead');
  const created = await create(alone);
  const errors = result.diagnosis.filter(({ code }) => code !== 'BASE-FAILED');
  reasons.push(...errors.map(({ title }) => title));
  // Only a change that works shows that the shared files are not the cause.
  if (baseCheckout === undefined && created.result.verdict !== 'stable')
    return markCreated(created, target, [SHARED_FILES]);
  return isRehearsal ? markCreated(created, target, reasons) : updated;
}

/** Lists the update as not checked. */
function markCreated(outcome: Outcome, target: string, reasons: readonly string[]): Outcome {
  const { result } = outcome;
  const evidence = reasons.map((text) => ({ source: 'inference', at: null, text }) as const);
  const warnings = result.stacks
    .filter(({ parent }) => parent === null)
    .map(({ stackName }) => ({ ...createBaseWarning(stackName, [], target), evidence }));
  const diagnosis = [...result.diagnosis.map((one) => markAge(one, false)), ...warnings];
  const base = { target, deployed: false, createdInstead: true } as const;
  const gap = markUnchecked(
    'base',
    'its base did not deploy, so the update was not tried',
    'Use a version that deploys as the base.',
  );
  const checklist = (result.checklist ?? []).map((one) =>
    one.kind === 'stack' ? { ...one, ...gap } : one,
  );
  return { ...outcome, result: judgeResult({ ...result, diagnosis, base, checklist }) };
}

function reportFailedUse(deployed: Outcome, use: TestResult, target: string): Outcome {
  const interrupted = use.status === 'interrupted';
  const { result } = buildBaseFailure({ ...deployed, interrupted }, target);
  const diagnosis = result.diagnosis.slice(0, 1).map(
    (finding): FindingResult => ({
      ...finding,
      title: `The command of --before-update ${use.reason}, so the update was not tried`,
      evidence: describeFailedTest(use, finding.stackName, undefined).evidence,
      hint: `The command runs against the base ${target}, so it must work with that version.${use.status === 'timed-out' ? ' If it needs longer, set --test-timeout.' : ''}`,
    }),
  );
  return { interrupted, result: { ...result, diagnosis } };
}
