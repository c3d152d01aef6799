// Gives each stack that has an error a search of its own for placeholders that work.

import { computeDigest } from '../../base/common/index.ts';
import {
  type Finding,
  identifyProblem,
  isErrorFinding,
  omitSuffixes,
} from '../../base/findings/index.ts';
import { identifyContent } from '../targets/stack-content.ts';
import type { StackTarget } from '../targets/targets.ts';
import { createVariants, matchBy, type Variants } from '../variants/variants.ts';
import type { LinkedTarget } from './parameter-sources.ts';
import {
  applyChoices,
  type PlaceholderAttempt,
  type RetryBudget,
  retryPlaceholders,
} from './placeholder-retries.ts';
import {
  findRootName,
  listNeededStacks,
  type Survey,
  type Surveyor,
} from './placeholder-survey.ts';
import { listSuspects } from './placeholder-suspects.ts';

/** How many other sets of values are tried for one stack (`docs/reference/cli.md#placeholders`). */
const RETRIES_MAX = 12;

interface PlaceholderSearch<T> {
  readonly survey: Surveyor;
  run(targets: readonly StackTarget[]): Promise<T>;
  /** The searches of other deployments with the same options, if all begin with an empty account. */
  readonly finished?: Map<string, FinishedSearch> | undefined;
}

interface Search extends Pick<PlaceholderSearch<unknown>, 'survey' | 'finished'> {
  readonly attempts: Variants<readonly StackTarget[], PlaceholderAttempt, Finding>;
}

/** A search whose errors occurred with only the stacks that it needs, and that changed none of those. */
export interface FinishedSearch extends Readonly<RetryBudget> {
  readonly stackName: string;
  readonly seen: readonly string[];
  readonly independent: readonly string[];
  readonly choices: Parameters<typeof applyChoices>[1] | undefined;
}

interface StackSearch extends RetryBudget {
  readonly index: number;
  readonly stackName: string;
  /** The keys of the errors that were searched. */
  readonly seen: Set<string>;
  readonly independent: string[];
  /** Whether its errors occur with only the stacks that it needs. */
  isReproduced?: boolean;
}

/** Returns the outcome of all stacks with the best values for each. */
export async function searchPlaceholders<T extends PlaceholderAttempt>(
  first: T,
  options: PlaceholderSearch<T>,
): Promise<T> {
  const attempts = createVariants<readonly StackTarget[], T, Finding>(
    {
      identify: (targets) => targets,
      simulate: options.run,
      list: ({ findings }) => findings.filter(isErrorFinding),
      isSame: matchBy(identifyProblem),
    },
    [[first.targets, first]],
  );
  const search = { ...options, attempts };
  const stacks = first.targets.map(
    ({ stackName }, index): StackSearch => ({
      index,
      stackName,
      retries: RETRIES_MAX,
      seen: new Set(),
      independent: [],
    }),
  );
  let best = first;
  // A stack that works now lets others run for the first time.
  for (let previous: T | undefined; previous !== best;) {
    previous = best;
    best = (await attempts.decide(await searchFailedStacks(best, stacks, search))).run;
  }
  const targets = best.targets.map((target, index) => {
    const independentErrors = stacks[index]?.independent ?? [];
    return independentErrors.length === 0 ? target : { ...target, independentErrors };
  });
  return { ...best, targets };
}

async function searchFailedStacks(
  whole: PlaceholderAttempt,
  stacks: readonly StackSearch[],
  search: Search,
): Promise<readonly StackTarget[]> {
  let { targets } = whole;
  let needs: readonly ReadonlySet<number>[] | undefined;
  const searched = new Map<string, FinishedSearch>();
  for (const stack of stacks) {
    const errors = listErrors(whole, stack.stackName);
    if (errors.every((error) => stack.seen.has(identifyProblem(error)))) continue;
    for (const error of errors) stack.seen.add(identifyProblem(error));
    const surveys = search.survey(targets);
    if (surveys.every((one) => one.listChoices().choices.length === 0)) break;
    if (listSuspects(errors, surveys).length === 0) continue;
    needs ??= listNeededStacks(surveys);
    const needed = needs[stack.index] ?? new Set();
    const key = identifySearch(stack, errors, surveys, needed);
    const shared = search.finished && identifyInputs(stack, errors, surveys, needed);
    const original = searched.get(key) ?? (shared && search.finished?.get(shared));
    if (original) {
      targets = copySearch(original, stack, targets);
      continue;
    }
    const found = await searchStack({ targets, findings: errors }, stack, needed, search);
    const isShared = found.some((target, at) => at !== stack.index && target !== targets[at]);
    if (!isShared) {
      targets = found;
      if (!stack.isReproduced) continue;
      const finished = finishSearch(stack, found);
      searched.set(key, finished);
      if (shared) search.finished?.set(shared, finished);
      continue;
    }
    const [before, after] = [
      await search.attempts.decide(targets),
      await search.attempts.decide(found),
    ];
    if (!breaksOthers(before.run, after.run, stack, needs)) return found;
  }
  return targets;
}

/** Equal for new stacks that differ only in a name that their template does not read. */
function identifySearch(
  { index, retries }: StackSearch,
  errors: readonly Finding[],
  surveys: readonly Survey[],
  needed: ReadonlySet<number>,
): string {
  const [root, nested] = surveys[index]?.tree ?? [];
  if (
    !root ||
    nested ||
    root.existing ||
    /AWS::Stack(Name|Id)|Transform/.test(root.target.template.text)
  )
    return String(index);
  const { template, place, parameters, parameterSources, profiles, files }: LinkedTarget =
    root.target;
  return JSON.stringify([
    [template.text, place, parameters, parameterSources, profiles, files.substitutions, retries],
    errors.map((error) => identifyProblem({ ...error, stackName: '' })),
    [...needed].filter((at) => at !== index),
  ]);
}

/** Equal in the revisions and trials of a check that do not edit what the stack needs. Undefined if other files can matter. */
function identifyInputs(
  { stackName, retries }: StackSearch,
  errors: readonly Finding[],
  surveys: readonly Survey[],
  needed: ReadonlySet<number>,
): string | undefined {
  const used = surveys.filter((_, at) => needed.has(at));
  if (
    used.some(
      ({ tree, target }) => tree.length !== 1 || /Transform|::MODULE/.test(target.template.text),
    )
  )
    return undefined;
  const inputs = used.map(({ target }) => identifyContent(target));
  return computeDigest(
    'sha256',
    JSON.stringify([stackName, retries, errors.map(identifyProblem), inputs]),
  );
}

function finishSearch(
  { index, stackName, retries, seen, independent }: StackSearch,
  targets: readonly StackTarget[],
): FinishedSearch {
  const choices = targets[index]?.files.substitutions?.choices;
  return { stackName, retries, seen: [...seen], independent: [...independent], choices };
}

/** Gives a copy the values of its original. The next run of all stacks tries them. */
function copySearch(
  original: FinishedSearch,
  copy: StackSearch,
  targets: readonly StackTarget[],
): readonly StackTarget[] {
  const [from, to] = [original, copy].map(({ stackName }) => omitSuffixes(stackName));
  const rename = (key: string): string =>
    key
      .split(' ')
      .map((word) => (word === from ? to : word))
      .join(' ');
  copy.retries = original.retries;
  copy.independent.push(...original.independent.map(rename));
  for (const key of original.seen) copy.seen.add(rename(key));
  const { choices } = original;
  return targets.map((one, at) =>
    choices && at === copy.index ? applyChoices(one, choices) : one,
  );
}

/** Runs the stack with only those that it needs, unless its errors take a conflict with another. */
async function searchStack(
  failed: PlaceholderAttempt,
  stack: StackSearch,
  needed: ReadonlySet<number>,
  { survey, attempts }: Search,
): Promise<readonly StackTarget[]> {
  const select = (all: readonly StackTarget[]) => all.filter((_, at) => needed.has(at));
  const isReproduced =
    (await attempts.decide(select(failed.targets), failed.findings)).went.length === 0;
  stack.isReproduced = isReproduced;
  const narrow = (all: readonly StackTarget[]) => (isReproduced ? select(all) : all);
  const { came: before } = await attempts.decide(narrow(failed.targets));
  const judge = async (targets: readonly StackTarget[]): Promise<PlaceholderAttempt> => {
    const { run, came } = await attempts.decide(narrow(targets), before);
    const others = select(targets).filter(({ stackName }) => stackName !== stack.stackName);
    const isShared = others.some((target) => !failed.targets.includes(target));
    const added = others.flatMap(({ stackName }) =>
      isShared ? listErrors({ ...run, findings: came }, stackName) : [],
    );
    return { targets, findings: [...added, ...listErrors(run, stack.stackName)] };
  };
  const { best, independent } = await retryPlaceholders(await judge(failed.targets), {
    survey,
    judge,
    budget: stack,
  });
  stack.independent.push(...independent);
  for (const error of best.findings) stack.seen.add(identifyProblem(error));
  return best.targets;
}

/** A value in a shared stack must not suit one of its users at the expense of another. */
function breaksOthers(
  before: PlaceholderAttempt,
  after: PlaceholderAttempt,
  { index }: StackSearch,
  needs: readonly ReadonlySet<number>[],
): boolean {
  return after.targets.some(
    ({ stackName }, at) =>
      !needs[at]?.has(index) &&
      listErrors(before, stackName).length === 0 &&
      listErrors(after, stackName).length > 0,
  );
}

function listErrors({ targets, findings }: PlaceholderAttempt, root: string): readonly Finding[] {
  return findings.filter(
    (one) => isErrorFinding(one) && findRootName(one.stackName, targets) === root,
  );
}
