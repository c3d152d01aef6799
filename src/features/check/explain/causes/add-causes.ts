// Finds the changed lines that cause each new finding, and offers to complete or undo them.

import { isDeepStrictEqual } from 'node:util';
import { computeDigest, MASK, quoteShellWord } from '../../../../base/common/index.ts';
import { formatFault, hasExcuse, hasTrait } from '../../../../base/findings/index.ts';
import { resolve } from '../../../../base/host/index.ts';
import { annotateFindings } from '../../../../deploy/documents/finding-list.ts';
import { listReplacedResources } from '../../../../deploy/fixes/review.ts';
import { type Correction, summarizeCorrections } from '../../../../deploy/fixes/spelling.ts';
import { listNoEchoTexts } from '../../../../deploy/project/public-lines.ts';
import type { CheckRequest, Outcome } from '../../../../deploy/requests/index.ts';
import { toDisplayPath } from '../../../../deploy/targets/targets.ts';
import { noteLimit } from '../../../../deploy/variants/budget.ts';
import {
  listChangedFiles,
  listChangedInputs,
  listTemplateUses,
  type ProjectFiles,
} from '../../../../input/discovery/index.ts';
import { groupProblems } from '../../../../output/render/index.ts';
import {
  type FindingResult,
  type Fix,
  findOwningStack,
  getFaults,
  isNewError,
  isNewFault,
  isUpdateCost,
  judgeTrial,
  type ResultDocument,
} from '../../../../output/result/index.ts';
import { listNamedInputs } from '../../inspect/review-changes.ts';
import type { CheckedEnvironment } from '../../simulate/check-environment.ts';
import { type DescribedEdits, describeEdits, restoresWholeValues } from './describe-edits.ts';
import {
  areAdjacent,
  type FileEdit,
  findSubstitution,
  listCompletions,
  listUndoEdits,
  listWords,
} from './edits.ts';
import { hasKeepingFix, markRestoringFix } from './kept-change.ts';
import { findMisspelledWord } from './misspellings.ts';
import { findNeededEdits, listSubjectWords, rankEdits } from './search.ts';
import { createTrials, type Recheck, type Trials } from './trials.ts';

/** The most lines of the work tree that a verified undo replaces. */
const MAX_UNDONE_LINES = 6;
const MAX_DIFF_LINES = 50;
/** Limits on reading the application's source, which only shows whether a new value is intended. */
const MAX_COMPARED_SOURCES = 5000;
const MAX_CHANGED_SOURCES = 50;

export interface Change {
  readonly commit: string;
  readonly base: ProjectFiles;
  readonly head: ProjectFiles;
  readonly checks: readonly CheckedEnvironment[];
  readonly request: CheckRequest;
  /** Set if the trials cannot show whether a warning with a condition remains. */
  readonly skipsConditions?: boolean;
}

interface Search extends Change {
  readonly trials: Trials;
  readonly faults: readonly FindingResult[];
  /** Undo the change in the inputs of the deployments. */
  readonly edits: readonly FileEdit[];
  /** Undo it in all other files. They are never made. */
  listSourceEdits(): Promise<readonly FileEdit[]>;
}

interface Offer extends DescribedEdits {
  readonly fix: Fix;
  /** Why the fix is only a suggestion. */
  readonly reason: string | undefined;
}

interface Cause {
  readonly finding: FindingResult;
  /** The finding, whose own fix says whether it drops the change. */
  readonly marked: FindingResult;
  /** Undo the cause. */
  readonly edits: readonly FileEdit[];
  /** Whether a deployment found a fix that keeps the cause. */
  readonly isKept: boolean;
  readonly completion: Offer | undefined;
}

export async function addCauses(
  result: ResultDocument,
  change: Change,
  check: Recheck,
): Promise<Outcome> {
  const { base, head, checks, request } = change;
  // An undo must not write outside the project, or through a link that the change redirects.
  const listed = new Set([...base.paths, ...head.paths]);
  const inputs = listChangedInputs(base, head, listNamedInputs(checks))
    .map(({ path }) => path)
    .filter((path) => listed.has(path));
  const edits = await listUndoEdits(base, head, inputs);
  if (edits.length === 0) return { result, interrupted: false };
  const trials = createTrials(result, head.directory, check, checks[0]?.project.environment);
  // What only a program or a registry shows is absent from every trial.
  const isRepeatable =
    !(request.runtime === 'docker' || request.runFunctions || request.checkImages) &&
    checks.every(({ project }) => project.apps.length === 0);
  const unseen = isRepeatable ? [] : ((await trials.run([]))?.solved ?? []);
  // An undo relies on a base that works.
  const invalid = result.diagnosis.flatMap((one) =>
    one.code === 'BASE-FAILED' ? one.stackName : [],
  );
  const roots = result.stacks.filter(({ parent }) => parent === null);
  const faults = result.diagnosis
    .filter((one) => isNewFault(one) && one.constructPath === undefined && !unseen.includes(one))
    .filter((one) => !(change.skipsConditions && hasExcuse(one, 'condition')))
    .filter((one) => !hasExcuse(one, 'never-created'))
    // The undo would show a line that the finding hides.
    .filter((one) => isNewError(one) || one.where?.lineText !== MASK)
    .filter(
      (one) => !invalid.includes(findOwningStack(one, roots)) && !isOutageOfError(one, result),
    )
    .sort((a, b) => Number(b.severity === 'error') - Number(a.severity === 'error'));
  let sourceEdits: Promise<readonly FileEdit[]> | undefined;
  const listSourceEdits = () => (sourceEdits ??= compareSources(change, inputs));
  const search = { ...change, trials, faults, edits, listSourceEdits };
  const causes: Cause[] = [];
  const explained = new Map<FindingResult, FindingResult>();
  const groups = request.foldsRepeats ? groupProblems(faults) : faults.map((one) => [one] as const);
  const shown = groups.map(([first]) => first);
  const words = faults.map((one) => findMisspelledWord(one, edits, head));
  for (const [index, finding] of faults.entries()) {
    const word = words[index];
    const all = words.flatMap((one) => (one && one.path === word?.path ? one : []));
    if (word && (await trials.run(all))?.solved.includes(finding)) {
      explained.set(finding, await correctSpelling(finding, word, all, search));
      continue;
    }
    if (!shown.includes(finding)) continue;
    const cause = await findCause(finding, search);
    const isKept = cause !== undefined && (await hasKeepingFix(finding, cause, result, change));
    const marked = await markRestoringFix(finding, edits, change);
    const completion = cause && (await findCompletion(finding, cause, search));
    if (cause) causes.push({ finding, marked, edits: cause, isKept, completion });
    else explained.set(finding, marked);
  }
  for (const cause of causes)
    explained.set(cause.finding, await explainFinding(cause, causes, search));
  const open = groups.filter(([first]) => trials.isExhausted && !explained.get(first)?.causedBy);
  for (const finding of open.flat())
    explained.set(
      finding,
      noteLimit(explained.get(finding) ?? finding, 'the edit that causes this'),
    );
  const annotated = annotateFindings(result, (one) => explained.get(one) ?? one);
  return { result: annotated, interrupted: trials.interrupted };
}

function compareSources(
  { base, head }: Change,
  inputs: readonly string[],
): Promise<readonly FileEdit[]> {
  const others = new Set(head.paths.slice(0, MAX_COMPARED_SOURCES)).difference(new Set(inputs));
  const sources = listChangedFiles(base, head, (path) => others.has(path));
  return listUndoEdits(base, head, sources.slice(0, MAX_CHANGED_SOURCES));
}

/** Undoing whatever starts new tasks would hide such an outage, and leave its cause. */
function isOutageOfError(
  { code, stackName }: FindingResult,
  { diagnosis }: ResultDocument,
): boolean {
  return (
    hasTrait(code, 'interrupts') &&
    diagnosis.some((one) => isNewError(one) && one.stackName === stackName)
  );
}

/** One trial corrects all words of a file. An undo would also discard what the author meant to write. */
async function correctSpelling(
  finding: FindingResult,
  { path, line }: FileEdit,
  words: readonly (FileEdit & Correction)[],
  search: Search,
): Promise<FindingResult> {
  const located = { ...finding, causedBy: [{ file: toFile(path, search), line, column: 1 }] };
  if (finding.fix) return located;
  const offer = await createOffer(finding, words, summarizeCorrections(words), search);
  if (offer === undefined) return located;
  const { suggestedFix, ...rest } = located;
  const reason = words.find(({ caveat }) => caveat)?.caveat ?? offer.reason;
  return reason === undefined
    ? { ...rest, fix: offer.fix }
    : { ...rest, suggestedFix: { ...offer.fix, reason } };
}

/** In a block of changed lines, the cause is the line that the finding is about. */
function findCauseLine(
  { where }: FindingResult,
  { path, line, before }: FileEdit,
  search: Search,
): number {
  const last = line + before.trim().split('\n').length - 1;
  return where?.file === toFile(path, search) && line < where.line && where.line <= last
    ? where.line
    : line;
}

/** A fix that keeps the change comes before an undo, even if it is only suggested. */
async function explainFinding(
  { finding, marked, edits: cause, isKept, completion }: Cause,
  all: readonly Cause[],
  search: Search,
): Promise<FindingResult> {
  const causedBy = new Map(
    cause
      .map((edit) => ({ ...edit, line: findCauseLine(finding, edit, search) }))
      .map(({ path, line, status }) => [
        `${path} ${line}`,
        { file: toFile(path, search), line, column: 1, ...(status && { status }) },
      ]),
  );
  const located = { ...marked, causedBy: [...causedBy.values()] };
  if (cause.some(({ status }) => status)) {
    const suggestedUndo = isKept ? undefined : describeFileUndo(cause, search);
    return { ...located, ...(suggestedUndo && { suggestedUndo }) };
  }
  const { fix: own, suggestedFix, ...rest } = located;
  const offer = completion ?? (isKept ? undefined : await createUndo(finding, cause, all, search));
  if (offer === undefined) return located;
  const { fix, reason, removed, written } = offer;
  // The finding's own fix keeps what the change adds, or what it is meant to replace.
  if ((own ?? suggestedFix) && (removed > written || isUpdateCost(finding))) return located;
  if (own && (offer.exposure || (isKept && reason !== undefined))) return located;
  if (reason === undefined) return { ...rest, fix };
  // Its own fix was verified without knowing the cause.
  return { ...rest, suggestedFix: { ...fix, reason } };
}

/** Never suggests deleting an added file, which may exist nowhere else. */
function describeFileUndo(
  [edit, other]: readonly FileEdit[],
  change: Change,
): FindingResult['suggestedUndo'] {
  if (!edit || other || edit.status === 'added') return undefined;
  const file = toFile(edit.path, change);
  const reason = `the file may have been ${edit.status} on purpose`;
  if (edit.origin)
    return { summary: `Rename ${file} back to ${toFile(edit.origin, change)}`, reason };
  const git = `git -C ${quoteShellWord(change.head.directory)} --literal-pathspecs`;
  const command = `${git} restore --source ${change.commit.slice(0, 12)} -- ${quoteShellWord(edit.path)}`;
  return { summary: `Restore ${file}`, reason, command };
}

/** The smallest undo can open what neither version opens, such as a port range with one old end. */
async function findCause(
  finding: FindingResult,
  search: Search,
): Promise<readonly FileEdit[] | undefined> {
  const cause = await findSolution(finding, search.edits, search);
  const path = cause?.[0]?.path;
  if (cause === undefined || path === undefined) return cause;
  const alike = (await listAlike(cause, search)).filter((edit) => edit.path === path);
  const whole = alike.filter((edit) => cause.some(({ line }) => Math.abs(edit.line - line) <= 1));
  if (whole.length <= cause.length || !cause.every((edit) => whole.includes(edit))) return cause;
  const { exposure } =
    (await describeEdits(toFile(path, search), cause, listSecrets(search))) ?? {};
  return exposure && (await search.trials.run(whole))?.solved.includes(finding) ? whole : cause;
}

/** Searches in one environment, and confirms the answer in all. If that fails, it searches in all. */
async function findSolution(
  finding: FindingResult,
  candidates: readonly FileEdit[],
  { trials, faults, head }: Search,
): Promise<readonly FileEdit[] | undefined> {
  const solves = async (edits: readonly FileEdit[], focus?: FindingResult) => {
    const trial = await trials.run(edits, focus);
    // Another error can hide the finding.
    return (
      trial?.solved.includes(focus ?? finding) &&
      trial.added.every((one) => one.severity !== 'error')
    );
  };
  const bisect = (focus?: FindingResult) => {
    const ranked = rankEdits(candidates, focus ?? finding, head.directory);
    // A replacement is often intended, and its finding already names the property.
    const tried = isUpdateCost(finding) ? ranked.slice(0, 1) : ranked;
    return findNeededEdits(tried, (edits) => solves(edits, focus));
  };
  // Environments that have the same fault share the search.
  const identify = (one: FindingResult) =>
    JSON.stringify([one.code, getFaults(one).map(formatFault), one.where, one.environments]);
  const likely = await bisect(
    finding.environments && faults.find((one) => identify(one) === identify(finding)),
  );
  const needed = likely && ((await solves(likely)) ? likely : await bisect());
  return needed && candidates.filter((edit) => needed.includes(edit));
}

/** A new value in one place can be a typing error. One in separate places is taken as intended. */
async function findCompletion(
  finding: FindingResult,
  cause: readonly FileEdit[],
  search: Search,
): Promise<Offer | undefined> {
  const { head } = search;
  const [word] = cause.map(findSubstitution);
  if (!word || cause.some(({ status }) => status) || areAdjacent(await listAlike(cause, search)))
    return undefined;
  const templates = new Set(listTemplateUses(head).map(({ stack }) => stack.template));
  const rest = await findSolution(finding, listCompletions(word, head, [...templates]), search);
  const summary = `Complete the change from ${word.old} to ${word.next}`;
  const completion = rest && (await createOffer(finding, rest, summary, search));
  const replaced = rest && describeReplacement((await search.trials.run(rest))?.result);
  return completion && { ...completion, reason: replaced ?? completion.reason };
}

/** Lists the edits with the same substitution as a cause. */
async function listAlike(cause: readonly FileEdit[], search: Search): Promise<readonly FileEdit[]> {
  const [word] = cause.map(findSubstitution);
  if (word === undefined) return [];
  return [...search.edits, ...(await search.listSourceEdits())].filter((edit) =>
    isDeepStrictEqual(findSubstitution(edit), word),
  );
}

async function createUndo(
  finding: FindingResult,
  cause: readonly FileEdit[],
  all: readonly Cause[],
  search: Search,
): Promise<Offer | undefined> {
  const lines = [...new Set(cause.map(({ line }) => line))];
  const summary = `Undo the change at ${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')}`;
  const undo = await createOffer(finding, cause, summary, search);
  const path = cause[0]?.path ?? '';
  const origin = search.edits.find((edit) => edit.path === path && edit.origin)?.origin;
  if (!undo || !restoresWholeValues(cause, search.base.read(origin ?? path))) return undefined;
  if ((await search.trials.run(cause))?.restoresFault) return undefined;
  const rival = all.find(
    ({ isKept, completion, edits }) =>
      (isKept || completion) && edits.some((edit) => cause.includes(edit)),
  )?.finding;
  const reason = rival
    ? `the fix of ${rival.code} in stack ${rival.stackName} keeps the change`
    : (describeLoss(undo, cause, await listAlike(cause, search)) ??
      undo.reason ??
      describeUntriedFix(finding, cause, undo.fix, search));
  return { ...undo, fix: { ...undo.fix, dropsChange: true }, reason };
}

/**
 * A deployment finds no fix while another error fails the stack. The changed value is then the
 * mistake only if the finding is about it.
 */
function describeUntriedFix(
  finding: FindingResult,
  cause: readonly FileEdit[],
  { tried }: Fix,
  search: Search,
): string | undefined {
  const { where } = finding;
  const named = listSubjectWords(finding);
  const isSubject = ({ path, line, before, after }: FileEdit): boolean => {
    const written = listWords(before).filter((word) => !listWords(after).includes(word));
    const isThere = where?.line === line && where.file === toFile(path, search);
    return isThere || written.every((word) => named.includes(word));
  };
  return tried.verdict === 'stable' || cause.some(isSubject)
    ? undefined
    : 'the stack has another problem, which can hide a fix that keeps the change';
}

function describeReplacement(result: ResultDocument | undefined): string | undefined {
  const [replaced] = listReplacedResources(result?.stacks ?? []);
  return replaced && `the update then replaces ${replaced}`;
}

/** Says what an undo may discard besides the mistake. */
function describeLoss(
  { removed, written, diff }: DescribedEdits,
  cause: readonly FileEdit[],
  alike: readonly FileEdit[],
): string | undefined {
  if (removed > written) return 'it removes what the change adds';
  if (cause.some(({ after }) => after.includes('123456789012')))
    return 'it restores an example account';
  const kept = !areAdjacent(alike) && alike.find((edit) => !cause.includes(edit));
  if (kept) return `${kept.path}:${kept.line} has the same change, so it may be intended`;
  const isLarge = (diff.match(/^-/gm)?.length ?? 0) > MAX_UNDONE_LINES;
  const isJoined = cause.some(({ parts = 1 }) => parts > 1);
  if (isLarge || isJoined || written > cause.length || !areAdjacent(cause))
    return 'it undoes several changes, of which some may be intended';
  return undefined;
}

/** A fix changes one file, and is short enough to review. */
async function createOffer(
  finding: FindingResult,
  edits: readonly FileEdit[],
  summary: string,
  search: Search,
): Promise<Offer | undefined> {
  const [file, other] = new Set(edits.map(({ path }) => toFile(path, search)));
  const { result, added: [problem] = [] } = (await search.trials.run(edits)) ?? {};
  if (file === undefined || other !== undefined || result === undefined) return undefined;
  const described = await describeEdits(file, edits, listSecrets(search));
  if (!described || described.diff.split('\n').length > MAX_DIFF_LINES) return undefined;
  const fix: Fix = {
    summary,
    patch: described.patch,
    diff: described.diff,
    textEdits: edits.map(({ offset, before, after }) => ({ offset, before, after })),
    textDigest: computeDigest('sha256', edits[0]?.text ?? ''),
    ...(file !== finding.where?.file && { file }),
    tried: judgeTrial(finding, result),
  };
  const restoresBase = search.edits.every((edit) => edits.includes(edit));
  const untried = result.project?.deployments?.find(
    ({ state, reason }) => !restoresBase && state === 'not-checked' && reason === undefined,
  );
  const reason = problem
    ? `stack ${problem.stackName} then has the ${problem.severity} "${problem.title}"`
    : untried && `it was not tried in environment ${untried.environment}`;
  const isFaulty = result.diagnosis.some(
    ({ code, introduced, severity, logicalId, where }) =>
      introduced === false &&
      severity !== 'note' &&
      code === finding.code &&
      logicalId === finding.logicalId &&
      where?.file === finding.where?.file,
  );
  const inherited = isFaulty ? `the base also has ${finding.code} there` : undefined;
  return { ...described, fix, reason: described.exposure ?? inherited ?? reason };
}

export function toFile(path: string, { head }: Change): string {
  return toDisplayPath(resolve(head.directory, path));
}

export function listSecrets({ checks }: Pick<Change, 'checks'>): readonly string[] {
  return listNoEchoTexts(checks.flatMap(({ groups }) => groups.flatMap(({ stacks }) => stacks)));
}
