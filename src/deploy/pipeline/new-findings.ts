// Tells the findings that a change introduces from those that its base already has.

import type { FindingResult, ResultDocument } from '../../output/result/index.ts';
import {
  createIdentifier,
  type FindingIdentity,
  identifySubject,
  saysNothingNew,
} from './finding-identity.ts';

type Findings = readonly FindingResult[];

/** One run of the base. */
export type BaseRun = Pick<ResultDocument, 'diagnosis' | 'stacks' | 'suppressed'>;

/** From the most to the least certain. An inserted list item changes paths, and a count titles. */
const MATCHERS: readonly ((old: FindingIdentity, next: FindingIdentity) => boolean)[] = [
  (old, next) => old.text === next.text && old.finding.where?.path === next.finding.where?.path,
  (old, next) => old.text === next.text,
  (old, next) => isSamePlace(old.finding, next.finding) && saysNothingNew(old, next),
];

const RANKS = { note: 0, warning: 1, error: 2 } as const;

const NOTE_HINT =
  'This would stop a new stack. The base is taken as deployed, so it does not stop the update. If the base is not deployed, check without a base.';

/** Turns the errors of creating the base into notes, unless the update reports them too. */
export function listBaseNotes(result: BaseRun, base: BaseRun): Findings {
  const identify = createIdentifier([]);
  const listErrors = (run: BaseRun) =>
    identify(run).filter(({ finding }) => finding.severity === 'error');
  const reported = new Set(listErrors(result).map(({ subject }) => subject));
  return listErrors(base)
    .filter(({ subject }) => !reported.has(subject))
    .map(({ finding }) => toBaseNote(finding))
    .filter(({ stackName }) => result.stacks.some((stack) => stack.stackName === stackName));
}

/**
 * Sets `introduced` on every finding.
 *
 * @param directories - Where the two versions are, because a title can name a file
 */
export function markFindings(
  result: BaseRun,
  before: readonly BaseRun[],
  directories: readonly string[] = [],
): Findings {
  const identify = createIdentifier(directories);
  const findings = identify(result);
  const existing = new Set(before.flatMap((base) => listMatches(findings, identify(base))));
  return findings.map((one) => ({ ...one.finding, introduced: !existing.has(one) }));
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
  const suppressed = result.suppressed?.map((one) => ({
    ...one,
    introduced: !known.has(identifySubject(one, result.stacks)),
  }));
  const diagnosis = markFindings(result, before, directories);
  return { ...result, diagnosis, ...(suppressed && { suppressed }) };
}

/** A finding of the base stands for one finding only, so that a second one of its kind is new. */
function listMatches(
  findings: readonly FindingIdentity[],
  base: readonly FindingIdentity[],
): readonly FindingIdentity[] {
  const unused = new Set(base);
  const matched = new Set<FindingIdentity>();
  for (const matches of MATCHERS) {
    for (const next of findings.filter((finding) => !matched.has(finding))) {
      const old = [...unused].find((one) => canExcuse(one, next) && matches(one, next));
      if (old === undefined) continue;
      unused.delete(old);
      matched.add(next);
    }
  }
  return [...matched];
}

function canExcuse({ subject, finding: old }: FindingIdentity, next: FindingIdentity): boolean {
  // An update that repeats the request of a first creation fails where the deployed stack does not.
  if (next.isInUpdate && old.severity === 'error' && old.firstCreationOnly) return false;
  return subject === next.subject && RANKS[old.severity] >= RANKS[next.finding.severity];
}

function isSamePlace({ where: a }: FindingResult, { where: b }: FindingResult): boolean {
  return a?.path === b?.path && a?.lineText.trim() === b?.lineText.trim();
}

/** The note has no location, because the files of the base are not the user's working copy. */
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
    introduced: false,
  };
}
