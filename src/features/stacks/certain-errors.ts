// Finds the errors that a template has with any image, which a failure of its containers must not hide.

import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND_MS } from '../../base/common/index.ts';
import { isErrorFinding } from '../../base/findings/index.ts';
import { reportMissingImage } from '../../deploy/containers/build-images.ts';
import type { StackReport } from '../../deploy/documents/result-document.ts';
import { completeFindings } from '../../deploy/pipeline/pipeline.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { addPredictions, type PredictedRun } from '../../deploy/prediction/predict.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import {
  findOwningStack,
  getCombinedVerdict,
  markLocalFailure,
} from '../../output/result/index.ts';
import { listStackModels } from '../../runtime/loop/known-images.ts';
import { predictWithoutContainers } from './setup/rehearse.ts';

/** The result of a shorter build comes soon enough. */
const SLOW_BUILD_MS = SECOND_MS;

/** Names the errors as soon as a build turns out to be slow. */
export async function announceCertainErrors(
  context: DeployContext,
  targets: readonly StackTarget[],
  building: Promise<unknown>,
): Promise<void> {
  const isSlow = await Promise.race([
    Promise.allSettled([building]).then(() => false),
    sleep(SLOW_BUILD_MS, true, { ref: false }),
  ]);
  const predicted = isSlow ? await predictWithoutContainers(context, targets) : undefined;
  if (!predicted?.findings.some(isErrorFinding)) return;
  const { request, scenario } = context;
  const { worlds = [] } = predicted;
  const reports = addPredictions(completeReports(predicted, []), predicted, () => true);
  // An error that rests on a placeholder is none after this.
  for (const { findings } of await completeFindings(reports, {
    targets,
    worlds,
    request,
    scenario,
  }))
    for (const { code, title, where } of findings.filter(isErrorFinding))
      if (code !== 'VALUE-INVENTED')
        request.note?.(
          `error[${code}]: ${title}${where ? ` (${where.file}:${where.line})` : ''}. AWS would fail with any image`,
        );
}

/** Adds the outcome on AWS to the stacks that were not deployed, because an image is missing or does not build. */
export async function addOutcomeOnAws(
  context: DeployContext,
  targets: readonly StackTarget[],
  reports: readonly StackReport[],
): Promise<readonly StackReport[]> {
  const predicted = await predictWithoutContainers(context, targets);
  if (predicted === undefined) return reports;
  // The error of the template decides the exit code, as it does with a sound image.
  return addPredictions(completeReports(predicted, reports), predicted, () => true).map((report) =>
    report.result.onAws?.verdict === 'would-hang'
      ? { ...report, result: markLocalFailure(report.result) }
      : report,
  );
}

/**
 * Adds the errors that come after the failure of a container, or that a rollback has kept from the run.
 *
 * @param context - Its transaction is the state before the command
 */
export async function addHiddenErrors(
  context: DeployContext,
  targets: readonly StackTarget[],
  reports: readonly StackReport[],
): Promise<readonly StackReport[]> {
  const predicted = await predictWithoutContainers(context, targets);
  if (!predicted?.findings.some(isErrorFinding)) return reports;
  const all = completeReports(predicted, reports);
  const errors = { ...predicted, findings: predicted.findings.filter(isErrorFinding) };
  return addPredictions(all, errors, () => true).map((next, index) => {
    const report = all[index] ?? next;
    if (next.findings.every((one) => report.findings.includes(one))) return report;
    const isDecided = !['stable', 'undetermined'].includes(getCombinedVerdict(report.result));
    return {
      ...(isDecided ? report : next),
      assumptions: report.assumptions,
      findings: next.findings,
    };
  });
}

/** Adds the stacks with an error that have no report, and the models that show what an error rests on. */
function completeReports(
  { results, findings, worlds = [], reports: predicted = [] }: PredictedRun,
  reports: readonly StackReport[],
): readonly StackReport[] {
  const roots = results.filter(({ parent }) => parent === null);
  const names = findings.filter(isErrorFinding).map((one) => findOwningStack(one, roots));
  const added = [...new Set(names)]
    .filter((name) => reports.every(({ result }) => result.stackName !== name))
    .map((name) => reportMissingImage(name, [], 'It was not deployed here'));
  return [...reports, ...added].map((report) => {
    const { stackName } = report.result;
    const { compiled, nestedModels = [] } =
      predicted.find(({ result }) => result.stackName === stackName) ?? {};
    if (report.compiled || !compiled) return report;
    const nested = [...listStackModels(worlds)].filter(([name]) =>
      name.startsWith(`${stackName}-`),
    );
    return { ...report, compiled, nestedModels: new Map([...nested, ...nestedModels]) };
  });
}
