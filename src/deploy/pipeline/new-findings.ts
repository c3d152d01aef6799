// Tells the findings that a change introduces from those that its base already has.

import { basename } from 'node:path';
import { identifySubject } from '../../base/findings/index.ts';
import { existsSync, readFileSync } from '../../base/host/index.ts';
import type { FindingResult, ResultDocument } from '../../output/result/index.ts';
import {
  type FoundFault,
  isPartOfFault,
  isSameFault,
  listFoundFaults,
} from './finding-identity.ts';

type Findings = readonly FindingResult[];

/** One run of the base. */
export type BaseRun = Pick<ResultDocument, 'diagnosis' | 'stacks' | 'suppressed'>;

/** From the most to the least certain, so that of two alike findings the added one is new. */
const MATCHERS: readonly ((old: FoundFault, next: FoundFault) => boolean)[] = [
  (old, next) => old.finding.where?.path === next.finding.where?.path && isSameFault(old, next),
  isSameFault,
  isPartOfFault,
];

const RANKS = { note: 0, warning: 1, error: 2 } as const;

const NOTE_HINT =
  'This would stop a new stack. The base is taken as deployed, so it does not stop the update. If the base is not deployed, check without a base.';

/** The only writer of `introduced`: a finding is new unless the base had it. */
export function markAge<Item extends object>(
  finding: Item,
  isInBase: boolean,
): Item & { readonly introduced: boolean } {
  return { ...finding, introduced: !isInBase };
}

/** Turns the errors of creating the base into notes, unless the update reports them too. */
export function listBaseNotes(result: BaseRun, base: BaseRun): Findings {
  const listErrors = (run: BaseRun) => run.diagnosis.filter(({ severity }) => severity === 'error');
  const reported = new Set(listErrors(result).map((one) => identifySubject(one, result.stacks)));
  return listErrors(base)
    .filter((one) => !reported.has(identifySubject(one, base.stacks)))
    .map((one) => markAge(toBaseNote(one), true))
    .filter(({ stackName }) => result.stacks.some((stack) => stack.stackName === stackName));
}

/**
 * Sets `introduced` on every finding.
 *
 * @param directories - Where the two versions are, because a message can name a file
 */
export function markFindings(
  result: BaseRun,
  before: readonly BaseRun[],
  directories: readonly string[] = [],
): Findings {
  const faults = listFoundFaults(result, directories);
  const existing = new Set(
    before.flatMap((base) =>
      listMatches(faults, listFoundFaults(base, directories), result.stacks),
    ),
  );
  const added = new Set(faults.filter((one) => !existing.has(one)).map(({ finding }) => finding));
  return result.diagnosis.map((one) => markAge(one, !added.has(one) || wasHidden(one, before)));
}

/** A file that is rejected as a whole, as for a syntax error, hides the errors of its lines. */
function wasHidden({ code, stackName, where }: FindingResult, before: readonly BaseRun[]): boolean {
  const line = where?.lineText.trim();
  if (code !== 'TEMPLATE-REFUSED' || !where?.path || !line) return false;
  const rejected = before
    .flatMap(({ diagnosis }) => diagnosis)
    .find(
      (old) => old.code === code && old.stackName === stackName && old.where?.path === '',
    )?.where;
  if (!rejected || basename(rejected.file) !== basename(where.file)) return false;
  // A further copy of the line is a new fault.
  const count = countLine(where.file, line);
  return count > 0 && count <= countLine(rejected.file, line);
}

function countLine(file: string, line: string): number {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter((one) => one.trim() === line).length;
}

/** Also marks the suppressed findings, because one can leave a stack undetermined. */
export function markResult(
  result: ResultDocument,
  before: readonly BaseRun[],
  directories: readonly string[],
): ResultDocument {
  const known = new Set(
    before.flatMap(({ diagnosis, suppressed = [], stacks }) =>
      [...diagnosis, ...suppressed].map((one) => identifySubject(one, stacks)),
    ),
  );
  const suppressed = result.suppressed?.map((one) =>
    markAge(one, known.has(identifySubject(one, result.stacks))),
  );
  const diagnosis = markFindings(result, before, directories);
  return { ...result, diagnosis, ...(suppressed && { suppressed }) };
}

/** A fault of the base stands for one fault only, so that a second one of its kind is new. */
function listMatches(
  faults: readonly FoundFault[],
  base: readonly FoundFault[],
  stacks: BaseRun['stacks'],
): readonly FoundFault[] {
  const unused = new Set(base);
  const matched = new Set<FoundFault>();
  for (const matches of MATCHERS) {
    for (const next of faults.filter((fault) => !matched.has(fault))) {
      const old = [...unused].find(
        (one) => matches(one, next) && canExcuse(one.finding, next.finding, stacks),
      );
      if (old === undefined) continue;
      unused.delete(old);
      matched.add(next);
    }
  }
  return [...matched];
}

function canExcuse(old: FindingResult, next: FindingResult, stacks: BaseRun['stacks']): boolean {
  const { operation } = stacks.find(({ stackName }) => stackName === next.stackName) ?? {};
  // An update that repeats the request of a first creation fails where the deployed stack does not.
  if (operation === 'UPDATE' && old.severity === 'error' && old.firstCreationOnly) return false;
  return RANKS[old.severity] >= RANKS[next.severity];
}

/** The note has no location, because the files of the base are not the user's working copy. */
/** Whether a finding stands for an error that a creation of the base has. */
export function isBaseNote({ severity, introduced, where, evidence }: FindingResult): boolean {
  return severity === 'note' && introduced === false && where === null && evidence.length === 0;
}

function toBaseNote({
  code,
  stackName,
  logicalId,
  constructPath,
  title,
}: FindingResult): FindingResult {
  return {
    code,
    severity: 'note',
    stackName,
    logicalId,
    ...(constructPath !== undefined && { constructPath }),
    title: `In the base: ${title}`,
    where: null,
    evidence: [],
    hint: NOTE_HINT,
  };
}
