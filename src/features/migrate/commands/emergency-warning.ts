/** Warns about a runbook whose emergency command does not check that App Runner runs. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readText } from '../../internal/index.ts';
import { type MigrationReport, quotePath } from '../index.ts';

/** Version 0.3.0 wrote the change of the records as a block of its own. */
const UNGUARDED = /^`{3,}sh\r?\naws route53 change-resource-record-sets /m;

/** Reads the text and not the version, because no stage replaces a runbook that has notes. */
export function addEmergencyWarning(report: MigrationReport, manifest: string): MigrationReport {
  const runbook = join(dirname(manifest), 'RUNBOOK.md');
  if (!existsSync(runbook) || !UNGUARDED.test(readText(runbook, 'Make the file readable.')))
    return report;
  const warning = `Do not run the emergency command of ${runbook} or a copy of it. It sends all traffic to App Runner even if the service is paused or deleted. To replace it with one that checks first, run:\n  overcast-cfn migrate update-runbook --manifest ${quotePath(manifest)}`;
  return {
    ...report,
    summary: [`Warning: ${warning}`, '', ...report.summary],
    details: { ...report.details, emergencyWarning: warning },
  };
}

/** Adds the warning only if a hint refers to the emergency procedure. */
export function qualifyEmergencyHints(report: MigrationReport, manifest: string): MigrationReport {
  const isNamed = report.blockers.some(({ hint }) => hint.includes('emergency'));
  return isNamed ? addEmergencyWarning(report, manifest) : report;
}
