import { ATTACHMENT, type EpochMs, toRfc3339 } from '../../base/common/index.ts';
import { type Fault, type Finding, listFaults } from '../../base/findings/index.ts';
import type { FindingResult } from './document.ts';

/** A private field keeps the faults out of logs and out of comparisons of results. */
class HiddenFaults {
  readonly #faults: readonly Fault[];

  constructor(faults: readonly Fault[]) {
    this.#faults = faults;
  }

  list(): readonly Fault[] {
    return this.#faults;
  }
}

/** Omits untested fix candidates and raw causes. */
export function toFindingResult(finding: Finding): FindingResult {
  const { code, severity, stackName, logicalId, constructPath, title, where, evidence } = finding;
  const { hint, networkPath, fix, suggestedFix, cdkFix, appSource, command, restsOn } = finding;
  const faults = { [ATTACHMENT]: new HiddenFaults(listFaults(finding)) };
  return {
    ...faults,
    code,
    severity,
    stackName,
    logicalId,
    ...(constructPath !== undefined && { constructPath }),
    title,
    where: where && { ...where, path: where.path.join('/') },
    evidence: evidence.map(({ source, atMs, text }) => ({
      source,
      at: atMs === null ? null : toRfc3339(atMs),
      text,
    })),
    ...(restsOn && { restsOn }),
    ...(finding.firstCreationOnly && { firstCreationOnly: true }),
    ...(finding.awaitsSecret && { awaitsSecret: true }),
    ...(finding.harm && { harm: finding.harm }),
    ...(finding.excuse !== undefined && { excuse: finding.excuse }),
    ...(finding.awaited && { awaited: finding.awaited }),
    ...(finding.repeats && { repeats: finding.repeats }),
    ...(finding.keepsVerdict && { keepsVerdict: true }),
    ...(finding.causedByTest && { causedByTest: true }),
    ...(finding.hasNoTasks && { hasNoTasks: true }),
    ...(finding.keepsFailing && { keepsFailing: true }),
    ...(finding.stopsTasks && { stopsTasks: finding.stopsTasks }),
    ...(finding.support && { support: finding.support }),
    ...(finding.affects && { affects: finding.affects }),
    ...(finding.locatedIn !== undefined && { locatedIn: finding.locatedIn }),
    ...(hint !== undefined && { hint }),
    ...(finding.meant !== undefined && { meant: finding.meant }),
    ...(finding.symptom && { symptom: finding.symptom }),
    ...(networkPath && { networkPath }),
    ...(finding.blockedBy !== undefined && { blockedBy: finding.blockedBy }),
    ...(fix && { fix }),
    ...(suggestedFix && { suggestedFix }),
    ...(cdkFix && { cdkFix }),
    ...(appSource && { appSource }),
    ...(finding.appLanguage && { appLanguage: finding.appLanguage }),
    ...(command !== undefined && { command }),
  };
}

/** Returns what identifies a finding. One that was read from JSON has only its line. */
export function getFaults(finding: FindingResult): readonly Fault[] {
  if (ATTACHMENT in finding) return (finding[ATTACHMENT] as HiddenFaults).list();
  return listFaults({ ...fromFindingResult(finding), key: finding.where?.lineText.trim() ?? '' });
}

/** Faults can hold secrets, so they do not leave a command. */
export function omitFaults(finding: FindingResult): FindingResult {
  const {
    [ATTACHMENT]: _faults,
    awaited,
    meant,
    symptom,
    repeats,
    ...rest
  }: FindingResult & { [ATTACHMENT]?: unknown } = finding;
  return rest;
}

/** Reads a finding of a stored change set, which may include fix candidates. */
export function fromFindingResult(finding: FindingResult): Finding {
  const { where, evidence, ...stored } = omitFaults(finding);
  const steps = where?.path ? where.path.split('/') : [];
  const path = steps.map((step, index) => (index > 1 && /^\d+$/.test(step) ? Number(step) : step));
  return {
    ...stored,
    ...(finding.meant !== undefined && { meant: finding.meant }),
    ...(finding.symptom && { symptom: finding.symptom }),
    where: where && { ...where, path },
    evidence: evidence.map(({ at, ...item }) => ({
      ...item,
      atMs: at === null ? null : (Date.parse(at) as EpochMs),
    })),
  } as Finding;
}
