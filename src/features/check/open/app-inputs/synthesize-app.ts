// Runs a CDK app for `check`, and runs it again with what it missed.

import { rmSync } from 'node:fs';
import { sep } from 'node:path';
import { type Environment, UserError } from '../../../../base/common/index.ts';
import {
  join,
  readdirSync,
  readFileSync,
  realpathSync,
  relative,
} from '../../../../base/host/index.ts';
import {
  type AppInput,
  BLANK,
  formatValue,
  isSameInput,
  type Supplied,
  type SuppliedValue,
  toNamedValues,
} from '../../../../deploy/project/supplied.ts';
import {
  chooseEnvironment,
  readProfileRegion,
} from '../../../../deploy/targets/cdk/environment.ts';
import {
  AppError,
  describeMissingAsset,
  findMissingAsset,
} from '../../../../deploy/targets/cdk/failure.ts';
import {
  type Answerer,
  answerReads,
  type Miss,
  readMisses,
} from '../../../../deploy/targets/cdk/observer.ts';
import { readCdkSettings } from '../../../../deploy/targets/cdk/settings.ts';
import type { CdkSynthesis } from '../../../../deploy/targets/cdk/synthesize.ts';
import { synthesizeCdkProject } from '../../../../deploy/targets/cdk-app.ts';
import { noteStep } from '../../load/note-step.ts';
import type { AppRun, Failure, RetryBudget } from './app-run.ts';
import { findOwnRun } from './aws-access.ts';
import { chooseExample, readExamples } from './example-files.ts';
import { explainFailure, isBeyondInput, listProven } from './explain-failure.ts';
import { canSupply, listRequired } from './find-suspects.ts';
import {
  chooseAnswer,
  chooseNextValues,
  chooseServiceValues,
  type Evidence,
} from './next-attempt.ts';
import { formatNextCommand } from './next-command.ts';
import { EMPTY_FILE, findEnvironmentField, listStandIns } from './suggest-values.ts';

export interface SuppliedSynthesis extends CdkSynthesis {
  readonly supplied: Supplied;
}

/** After this many errors that ask for another input, the source evidently hides what is required. */
const CAUTIOUS_RUNS = 3;
const ANSWERS_MAX = 300;
/** A shorter stand-in cannot be told from a value of the user. */
const DISTINCT_LENGTH_MIN = 12;
const RETRIES_MAX = 12;
export const MISSING_WORD = String.raw`\bundefined\b|(?<=[-:/.])None\b|\bNone(?=[-:/.])`;
/** A short text into which a language wrote a missing value. */
const MISSING_VALUE = new RegExp(`"[^"\\n]{0,150}(?:${MISSING_WORD})[^"\\n]{0,150}"`);

export function createRetryBudget(): RetryBudget {
  return { retries: RETRIES_MAX };
}

export function spendRetry(budget: RetryBudget | undefined): boolean {
  return budget !== undefined && budget.retries-- > 0;
}

/** @throws UserError with the app's error and the next command, if no attempt succeeds */
export async function synthesizeApp(run: AppRun, start: Supplied): Promise<SuppliedSynthesis> {
  let supplied = start;
  let failures: readonly [Failure, ...Failure[]] | undefined;
  for (;;) {
    const outcome = await attempt(run, supplied, failures);
    if (!('error' in outcome)) return acceptSynthesis(run, await fillGaps(run, outcome));
    failures = failures ? [...failures, outcome] : [outcome];
    const next = run.budget && chooseNext(run, outcome);
    if (!next || !spendRetry(run.budget)) throw explainFailure(run, failures);
    noteStep(
      run.request,
      `It failed. Running it again with ${describeChanges(outcome.supplied, next)}`,
    );
    supplied = next;
  }
}

/** Returns further inputs that can give an app a container service, after a run without one. */
export function supplyForService(
  run: AppRun,
  { supplied, environment }: SuppliedSynthesis,
  computed: readonly string[],
): Supplied | undefined {
  if (!hasOwnMisses(run)) return undefined;
  const evidence = { ...collectEvidence(run, '', {}), environment };
  const values = chooseServiceValues(supplied.values, evidence, computed);
  return values && { ...supplied, values };
}

/** Whether the app's own code read an unset context value or variable in its latest run. */
export function hasOwnMisses({ options }: AppRun): boolean {
  return readMisses(`${options.outdir}.observer`).some(({ isOwn }) => isOwn);
}

/** Returns a function that adds its answers to `values`. An app that has not failed gets none. */
function createAnswerer(
  values: SuppliedValue[],
  failures: readonly Failure[],
): Answerer | undefined {
  const last = failures.at(-1)?.evidence;
  if (last === undefined) return undefined;
  const find = (input: AppInput) => values.find((one) => isSameInput(one, input));
  const isGiven = (input: AppInput) => last.isGiven(input) || find(input) !== undefined;
  const proven = listProven(failures);
  const stops = failures.filter(({ evidence }) =>
    evidence.misses.some((miss) => miss.isOwn && values.some(({ name }) => name === miss.name)),
  );
  return (kind, name) => {
    const input = { kind, name };
    const isOpen = !find(input) && values.length < ANSWERS_MAX;
    const added =
      isOpen && chooseAnswer(input, { ...last, isGiven }, proven, stops.length >= CAUTIOUS_RUNS);
    if (added) values.push(added);
    return find(input)?.value;
  };
}

/** A setting that was pasted and not filled in is unset. */
function omitBlanks(values: { readonly [name: string]: string } = {}) {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== BLANK));
}

function findAliasField({ kind, origin, name }: SuppliedValue): keyof Environment | undefined {
  return kind === 'variable' && origin.endsWith('of the check')
    ? findEnvironmentField(name)
    : undefined;
}

async function attempt(
  run: AppRun,
  supplied: Supplied,
  failures: readonly Failure[] = [],
): Promise<SuppliedSynthesis | Failure> {
  const { options, budget } = run;
  const { app, paths, examples } = supplied;
  const values = [...supplied.values];
  const answer = createAnswerer(values, failures);
  const directory = `${options.outdir}.observer`;
  // Docker would build an image from the stand-in.
  const kinds = options.stagesAssets ? (['asset'] as const) : (['asset', 'image'] as const);
  // These follow the environment, which can change with the cached lookups.
  const aliases = values.flatMap((one) => {
    const field = findAliasField(one);
    return field ? [[one.name, field] as const] : [];
  });
  const fixed = values.filter(({ name }) => !aliases.some(([alias]) => alias === name));
  const variables = { ...toNamedValues(fixed, 'variable'), ...omitBlanks(options.variables) };
  const namesFile = answer !== undefined || values.some(({ value }) => value === EMPTY_FILE);
  const files = {
    ...(namesFile && { [join(realpathSync(options.directory), EMPTY_FILE)]: '' }),
    ...(examples &&
      readExamples(
        examples,
        run.getHints(),
        run.project.directory,
        collectEvidence(run, '', variables).environment,
      )),
  };
  rmSync(options.outdir, { recursive: true, force: true });
  try {
    const running = synthesizeCdkProject({
      ...options,
      ownRun: answer ? undefined : findOwnRun(run, supplied),
      app,
      context: { ...toNamedValues(values, 'context'), ...omitBlanks(options.context) },
      variables,
      aliases: Object.fromEntries(aliases),
      observer: { directory, paths, kinds: budget ? kinds : [], files, asks: answer !== undefined },
    });
    const synthesis = await (answer ? answerReads(directory, answer, running) : running);
    const stoodIn = listStoodIn(readMisses(directory));
    const current = values.map((one) => {
      const field = findAliasField(one);
      return field ? { ...one, value: synthesis.environment[field] } : one;
    });
    const isOutdated = current.some(
      ({ value }, index) => index >= supplied.values.length && value !== values[index]?.value,
    );
    if (isOutdated) return await attempt(run, { ...supplied, values });
    return {
      ...synthesis,
      supplied: { ...supplied, values: current, paths: [...paths, ...stoodIn] },
    };
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    return {
      error,
      supplied: { ...supplied, values },
      evidence: collectEvidence(run, error.lines.join('\n'), variables),
    };
  }
}

function collectEvidence(
  { options, getHints }: AppRun,
  output: string,
  supplied: NodeJS.ProcessEnv,
): Evidence {
  const { context } = readCdkSettings(options.directory);
  const given = {
    context: { ...context, ...omitBlanks(options.context) },
    variable: { ...omitBlanks(options.variables), ...process.env },
  };
  const requested = { ...options, profileRegion: readProfileRegion(process.env) };
  return {
    // Python quotes the source of each frame, and paths can contain any name.
    error: output.replace(/^ {2}File ".*\n( {4}.*\n)*/gm, ''),
    misses: readMisses(`${options.outdir}.observer`),
    hints: getHints(),
    environment: chooseEnvironment(requested, { ...supplied, ...process.env }, context).environment,
    isGiven: ({ kind, name }: AppInput) => Object.hasOwn(given[kind], name),
  };
}

function listStoodIn(misses: readonly Miss[]): readonly string[] {
  const paths = misses
    .filter(({ kind }) => kind === 'asset' || kind === 'image')
    .map(({ name }) => name);
  return paths.filter((path) => !paths.some((other) => path.startsWith(other + sep)));
}

function isGenerated({ project, getHints }: AppRun, path: string): boolean {
  return getHints().isGenerated(relative(realpathSync(project.directory), path));
}

function chooseNext(run: AppRun, failure: Failure): Supplied | undefined {
  const { supplied, evidence } = failure;
  const { examples = [] } = supplied;
  const example = chooseExample(examples, evidence, run.project.directory);
  if (example) return { ...supplied, examples: [...examples, example] };
  const asset = findMissingAsset(evidence.error, run.options.directory);
  const tested = evidence.misses.findLast(({ kind }) => kind === 'path')?.name;
  const isAboutBuild =
    /\bbuil[dt]\b/i.test(evidence.error) || (tested && evidence.error.includes(tested));
  const path = asset ?? (isAboutBuild ? tested : undefined);
  const needsImage = run.options.stagesAssets && asset !== undefined;
  if (path && !needsImage && !supplied.paths.includes(path) && isGenerated(run, path))
    return { ...supplied, paths: [...supplied.paths, path] };
  if (isBeyondInput(failure)) return undefined;
  const values = chooseNextValues(supplied.values, evidence);
  return values && { ...supplied, values };
}

function describeChanges(old: Supplied, next: Supplied): string {
  return [
    ...next.values.filter((one) => !old.values.includes(one)).map(formatValue),
    ...(next.examples ?? []).slice(old.examples?.length).map(({ example }) => example),
    ...next.paths.slice(old.paths.length).map((path) => `an empty ${relative('.', path)}`),
  ].join(' ');
}

/** An app can succeed without a value, and write `undefined` into a name or an ARN instead. */
async function fillGaps(run: AppRun, first: SuppliedSynthesis): Promise<SuppliedSynthesis> {
  const gaps = run.budget && hasOwnMisses(run) ? countGaps(first.directory) : 0;
  if (gaps === 0) return first;
  const evidence = { ...collectEvidence(run, '', {}), environment: first.environment };
  const { source } = evidence.hints;
  const required = listRequired(evidence.misses, source).filter(canSupply);
  const values = required.length > 0 && chooseNextValues(first.supplied.values, evidence);
  if (!values || !spendRetry(run.budget)) return first;
  const next = { ...first.supplied, values };
  noteStep(
    run.request,
    `Its templates lack a value. Running it again with ${describeChanges(first.supplied, next)}`,
  );
  const second = await attempt(run, next);
  if (!('error' in second) && countGaps(second.directory) < gaps) return fillGaps(run, second);
  const restored = await attempt(run, first.supplied);
  if ('error' in restored) throw explainFailure(run, [restored]);
  return restored;
}

function countGaps(assembly: string): number {
  return readdirSync(assembly, { withFileTypes: true }).reduce((sum, entry) => {
    const path = join(assembly, entry.name);
    if (entry.isDirectory())
      return sum + (entry.name.startsWith('assembly-') ? countGaps(path) : 0);
    if (!entry.name.endsWith('.template.json')) return sum;
    const lines = [`"${entry.name}"`, ...readFileSync(path, 'utf8').split('\n')];
    return sum + lines.filter((line) => line.length < 400 && line.match(MISSING_VALUE)).length;
  }, 0);
}

/** @throws UserError if an asset is missing that no build is known to create, as after a typo */
function acceptSynthesis(run: AppRun, synthesis: SuppliedSynthesis): SuppliedSynthesis {
  const { supplied, environment, command } = synthesis;
  const absent = run.budget && supplied.paths.find((path) => !isGenerated(run, path));
  if (absent) {
    const next = formatNextCommand(run.request, [], run.getHints().source);
    throw new UserError('InvalidAssembly', `The CDK app "${command}" cannot find an asset`, {
      hint: `${describeMissingAsset(absent)} Then run \`${next}\`.`,
    });
  }
  const values = [...supplied.values, ...listRepeatedStandIns(run, environment)];
  return { ...synthesis, supplied: { ...supplied, values } };
}

/** A stand-in that the user passes back is still a stand-in. */
function listRepeatedStandIns(
  { options }: AppRun,
  environment: Environment,
): readonly SuppliedValue[] {
  const given = [
    ['context', options.context ?? {}],
    ['variable', process.env],
  ] as const;
  return given.flatMap(([kind, values]) =>
    Object.entries(values).flatMap(([name, value = '']) =>
      value.length >= DISTINCT_LENGTH_MIN &&
      !findEnvironmentField(name) &&
      listStandIns(name, environment).includes(value)
        ? { kind, name, value, origin: 'a stand-in', isStandIn: true }
        : [],
    ),
  );
}
