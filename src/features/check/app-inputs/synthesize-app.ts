// Runs a CDK app for `check`, and runs it again with what it missed.

import { rmSync } from 'node:fs';
import { join, sep } from 'node:path';
import { type Environment, MINUTE_MS, UserError } from '../../../base/common/index.ts';
import { readdirSync, readFileSync, realpathSync, relative } from '../../../base/host/index.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { chooseEnvironment, readProfileRegion } from '../../../deploy/targets/cdk/environment.ts';
import {
  AppError,
  appendOutput,
  describeMissingAsset,
  findMissingAsset,
} from '../../../deploy/targets/cdk/failure.ts';
import { suggestCredentials } from '../../../deploy/targets/cdk/missing-input.ts';
import { type Miss, readMisses } from '../../../deploy/targets/cdk/observer.ts';
import { readCdkSettings } from '../../../deploy/targets/cdk/settings.ts';
import type { CdkSynthesis } from '../../../deploy/targets/cdk/synthesize.ts';
import { type CdkProjectOptions, synthesizeCdkProject } from '../../../deploy/targets/cdk-app.ts';
import type { AppHints } from '../../../input/discovery/index.ts';
import { canSupply, listRequired, mentions } from './find-suspects.ts';
import {
  chooseNextValues,
  chooseServiceValues,
  type Evidence,
  listBlamed,
} from './next-attempt.ts';
import { DISTINCT_LENGTH_MIN, formatNextCommand } from './next-command.ts';
import { findEnvironmentField, listStandIns } from './suggest-values.ts';
import {
  type AppInput,
  formatValue,
  type Supplied,
  type SuppliedValue,
  toNamedValues,
} from './supplied.ts';

export interface AppRun {
  readonly options: CdkProjectOptions;
  readonly request: CheckRequest;
  /** The directory of the project. */
  readonly root: string;
  /** Reads the project on the first call. */
  readonly getHints: () => AppHints;
  /** What the runs of one app may still use. Without it, the app runs once and gets nothing more. */
  readonly budget: RetryBudget | undefined;
}

export interface RetryBudget {
  retries: number;
  readonly endMs: number;
}

export interface SuppliedSynthesis extends CdkSynthesis {
  readonly supplied: Supplied;
}

interface Failure {
  readonly error: AppError;
  readonly supplied: Supplied;
  readonly evidence: Evidence;
}

const RETRIES_MAX = 12;
const RETRY_TIME_MS = 5 * MINUTE_MS;
/** A short text into which a language wrote a missing value. */
const MISSING_VALUE = /"[^"\n]{0,150}(?:\bundefined\b|[-:/.]None\b|\bNone[-:/.])[^"\n]{0,150}"/g;

export function createRetryBudget(): RetryBudget {
  return { retries: RETRIES_MAX, endMs: performance.now() + RETRY_TIME_MS };
}

export function spendRetry(budget: RetryBudget | undefined): boolean {
  return budget !== undefined && performance.now() < budget.endMs && budget.retries-- > 0;
}

/** @throws UserError with the app's error and the next command, if no attempt succeeds */
export async function synthesizeApp(run: AppRun, start: Supplied): Promise<SuppliedSynthesis> {
  let supplied = start;
  let furthest: Failure | undefined;
  for (;;) {
    const outcome = await attempt(run, supplied);
    if (!('error' in outcome)) return acceptSynthesis(run, await fillGaps(run, outcome));
    if (furthest === undefined || isFurther(outcome, furthest)) furthest = outcome;
    const next = run.budget && chooseNext(run, outcome);
    if (!next || !spendRetry(run.budget)) throw explainFailure(run, furthest);
    run.request.note?.(`It failed. Running it again with ${describeChanges(supplied, next)}`);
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

function hasOwnMisses({ options }: AppRun): boolean {
  return readMisses(`${options.outdir}.observer`).some(({ isOwn }) => isOwn);
}

async function attempt(run: AppRun, supplied: Supplied): Promise<SuppliedSynthesis | Failure> {
  const { options, budget } = run;
  const { app, values, paths } = supplied;
  const directory = `${options.outdir}.observer`;
  // Docker would build an image from the stand-in.
  const kinds = options.stagesAssets ? (['asset'] as const) : (['asset', 'image'] as const);
  // These follow the environment, which can change with the cached lookups.
  const aliases = values.flatMap(({ kind, name, origin }) => {
    const field =
      kind === 'variable' && origin.endsWith('of the check') && findEnvironmentField(name);
    return field ? [[name, field] as const] : [];
  });
  const fixed = values.filter(({ name }) => !aliases.some(([alias]) => alias === name));
  const variables = { ...toNamedValues(fixed, 'variable'), ...options.variables };
  rmSync(options.outdir, { recursive: true, force: true });
  try {
    const synthesis = await synthesizeCdkProject({
      ...options,
      app,
      context: { ...toNamedValues(values, 'context'), ...options.context },
      variables,
      aliases: Object.fromEntries(aliases),
      observer: { directory, paths, kinds: budget ? kinds : [] },
    });
    const stoodIn = listStoodIn(readMisses(directory));
    const current = values.map((one) => {
      const field = aliases.find(([name]) => name === one.name)?.[1];
      return field ? { ...one, value: synthesis.environment[field] } : one;
    });
    return { ...synthesis, supplied: { app, values: current, paths: [...paths, ...stoodIn] } };
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    return { error, supplied, evidence: collectEvidence(run, error.lines.join('\n'), variables) };
  }
}

function collectEvidence(
  { options, getHints }: AppRun,
  output: string,
  supplied: NodeJS.ProcessEnv,
): Evidence {
  const { context } = readCdkSettings(options.directory);
  const given = {
    context: { ...context, ...options.context },
    variable: { ...options.variables, ...process.env },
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

function isGenerated({ root, getHints }: AppRun, path: string): boolean {
  return getHints().isGenerated(relative(realpathSync(root), path).replaceAll(sep, '/'));
}

function chooseNext(run: AppRun, { error, supplied, evidence }: Failure): Supplied | undefined {
  const asset = findMissingAsset(evidence.error, run.options.directory);
  const tested = evidence.misses.findLast(({ kind }) => kind === 'path')?.name;
  const isAboutBuild =
    /\bbuil[dt]\b/i.test(evidence.error) || (tested && evidence.error.includes(tested));
  const path = asset ?? (isAboutBuild ? tested : undefined);
  const needsImage = run.options.stagesAssets && asset !== undefined;
  if (path && !needsImage && !supplied.paths.includes(path) && isGenerated(run, path))
    return { ...supplied, paths: [...supplied.paths, path] };
  if (isBeyondInput(error, evidence)) return undefined;
  const values = chooseNextValues(supplied.values, evidence);
  return values && { ...supplied, values };
}

/** A missing file is still a matter of input if its name was built from a missing value. */
function isBeyondInput({ remedy }: AppError, { error }: Evidence): boolean {
  if (/\bTSError\b|\berror TS\d+|COMPILATION ERROR/.test(error) || suggestCredentials(error))
    return true;
  return remedy !== undefined && !/undefined|placeholder/.test(remedy);
}

/** An attempt got further if the app read more, or failed differently with an added value. */
function isFurther(next: Failure, earlier: Failure): boolean {
  const countReads = ({ supplied, evidence }: Failure) =>
    supplied.values.length +
    supplied.paths.length +
    evidence.misses.filter(({ isOwn }) => isOwn).length;
  if (next.evidence.error === earlier.evidence.error) return false;
  const isReplacement = next.supplied.values.some(
    ({ rejected, origin }) => rejected !== undefined && origin === 'a stand-in',
  );
  return countReads(next) > countReads(earlier) || !isReplacement;
}

function describeChanges(old: Supplied, next: Supplied): string {
  return [
    ...next.values.filter((one) => !old.values.includes(one)).map(formatValue),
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
  run.request.note?.(
    `Its templates lack a value. Running it again with ${describeChanges(first.supplied, next)}`,
  );
  const second = await attempt(run, next);
  if (!('error' in second) && countGaps(second.directory) < gaps) return fillGaps(run, second);
  const restored = await attempt(run, first.supplied);
  if ('error' in restored) throw explainFailure(run, restored);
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
    const next = formatNextCommand(run.request, supplied.values, [], run.getHints().source);
    throw new UserError('InvalidAssembly', `The CDK app "${command}" cannot find an asset`, {
      hint: `${describeMissingAsset(absent)} Then run \`${next}\`.`,
    });
  }
  const values = [...supplied.values, ...listRepeatedStandIns(run, environment)];
  return { ...synthesis, supplied: { ...supplied, values } };
}

/** A stand-in that comes back with a printed command is still a stand-in. */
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

function explainFailure({ request }: AppRun, { error, supplied, evidence }: Failure): UserError {
  const isBeyond = isBeyondInput(error, evidence);
  const blamed = isBeyond ? [] : listBlamed(supplied.values, evidence);
  const command = formatNextCommand(request, supplied.values, blamed, evidence.hints.source);
  const isNamed = blamed.some(({ name }) => mentions(evidence.error, name));
  const action = isNamed ? 'Set' : 'Correct the error. If it results from a missing value, set';
  const step =
    blamed.length > 0
      ? `${action} ${blamed.map(({ name }) => name).join(', ')}: run \`${command}\`. To keep a value that is not secret, add it to the app's "context" or "variables" in overcast-cfn.yml.`
      : `${error.remedy ?? suggestCredentials(evidence.error) ?? 'Correct the error.'} Then run \`${command}\`.`;
  const standIns = supplied.values.filter(({ isStandIn }) => isStandIn).map(formatValue);
  const caveat =
    standIns.length > 0
      ? `\nThe app ran with stand-ins, which can cause the error: ${standIns.join(' ')}`
      : '';
  return new UserError('InvalidAssembly', error.message, {
    hint: appendOutput(step + caveat, error.lines),
    cause: error,
  });
}
