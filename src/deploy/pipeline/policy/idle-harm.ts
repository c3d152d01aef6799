// What would stop a task does no harm to a service that runs none.

import type { Finding } from '../../../base/findings/index.ts';
import { listStackModels } from '../../../runtime/loop/known-images.ts';
import type { World } from '../../../runtime/world/index.ts';
import { listRequestedModels, type StackReport } from '../../documents/result-document.ts';
import { findSurroundings } from '../../origins/related-values.ts';

/** Sets `hasNoTasks` if each service that a harmful warning is about has a desired count of 0. */
export function markIdleHarm(
  reports: readonly StackReport[],
  worlds: readonly World[],
): readonly StackReport[] {
  const isAboutTasks = ({ harm }: Finding): boolean => harm === 'image' || harm === 'manual-step';
  if (!reports.some(({ findings }) => findings.some(isAboutTasks))) return reports;
  const models = new Map([...listStackModels(worlds), ...reports.flatMap(listRequestedModels)]);
  const mark = (finding: Finding): Finding => {
    const { services } = findSurroundings(models, finding.stackName, [finding.logicalId]);
    const isIdle =
      services.length > 0 &&
      services.every(({ properties }) => Number(properties['DesiredCount']) === 0);
    return isIdle ? { ...finding, hasNoTasks: true } : finding;
  };
  return reports.map((report) => ({
    ...report,
    findings: report.findings.map((one) => (isAboutTasks(one) ? mark(one) : one)),
  }));
}
