import { basename, join, sep } from 'node:path';
import { type Environment, getMember, parseObject, UserError } from '../../base/common/index.ts';
import { existsSync, readdirSync, relative, resolve } from '../../base/host/index.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import { joinPath } from '../../deploy/targets/cdk/settings.ts';
import type { CdkSynthesis } from '../../deploy/targets/cdk/synthesize.ts';
import { readText } from '../../deploy/targets/read-text.ts';
import { openTargets, type StackTarget, type TargetOptions } from '../../deploy/targets/targets.ts';
import {
  type AppHints,
  createAppHints,
  listProjectFiles,
  type Project,
  type ProjectApp,
  type ProjectChoice,
  type ProjectStack,
  rejectMalformed,
} from '../../input/discovery/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { describeSupplied, formatValue, type Supplied } from './app-inputs/supplied.ts';
import type { AppRun } from './app-inputs/synthesize-app.ts';
import { listVariants, useOwnValues, type Variant } from './app-inputs/variants.ts';
import { groupAppStacks, type StackGroup } from './stack-groups.ts';
import { createVariablePlaceholders, markPlaceholders } from './supplied-variables.ts';
import { type PartialResult, reportUnsynthesized, reportUnusable } from './unchecked.ts';

/** The stacks of an app, or of a whole project. */
export interface OpenedPart {
  readonly groups: readonly StackGroup[];
  /** The results of what could not be read or synthesized. */
  readonly unchecked: readonly PartialResult[];
  readonly choices: readonly ProjectChoice[];
  /** Temporary assemblies, and where `cdk synth` would write them. */
  readonly assemblies: readonly { readonly actual: string; readonly shown: string }[];
}

/** An app whose paths are relative to the working directory, or absolute. */
interface LocatedApp extends ProjectApp {
  readonly outdir: string;
  /** Decides whether to keep the stacks if none has a service. */
  readonly includesAll?: () => Promise<boolean>;
  /** The base stands for what is deployed, so its error annotations do not reject it. */
  readonly isBase?: boolean;
  /** What another run of the app received. A base gets nothing else. */
  readonly supplied?: Supplied | undefined;
  /** Variables that replace those of this process. */
  readonly overrides?: { readonly [name: string]: string };
}

const EMPTY: OpenedPart = { groups: [], unchecked: [], choices: [], assemblies: [] };
const SERVICE_TYPE = /"AWS::(ECS::(ExpressGateway)?Service|AppRunner::Service)"/;
const READ_HINT = 'Make the file readable.';

/** The options of the command take precedence over the project's settings. */
export function toTargetOptions(
  target: string,
  settings: Pick<ProjectStack, 'account' | 'region' | 'parameters'>,
  request: CheckRequest,
): TargetOptions {
  const { account = settings.account, region = settings.region, images = {} } = request;
  return {
    target,
    stacks: [],
    invent: true,
    images,
    ...(request.tags && { tags: request.tags }),
    parameterOverrides: { ...settings.parameters, ...request.parameterOverrides },
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
  };
}

/** Runs the app a second time if it left an ARN empty that a workflow supplies. */
export async function openProjectApp(
  app: LocatedApp,
  project: Project,
  request: CheckRequest,
  scenario: Scenario | undefined,
): Promise<OpenedPart> {
  const first = await openAppOnce(app, project, request, scenario);
  const placeholders = createVariablePlaceholders(app, first.groups);
  const names = Object.keys(placeholders);
  if (names.length === 0 || first.assemblies.length === 0) return first;
  request.note?.(
    `A workflow supplies ${names.join(', ')}. Running the app again with placeholders`,
  );
  const variables = { ...placeholders, ...app.variables };
  const supplied = first.groups[0]?.supplied;
  const second = await openAppOnce({ ...app, variables, supplied }, project, request, scenario);
  return { ...second, groups: markPlaceholders(second.groups, placeholders) };
}

async function openAppOnce(
  app: LocatedApp,
  project: Project,
  request: CheckRequest,
  scenario: Scenario | undefined,
): Promise<OpenedPart> {
  const { directory } = app;
  const name = directory === '.' ? basename(resolve(directory)) : directory;
  try {
    rejectMalformed(app.unread, project.directory);
  } catch (error) {
    return { ...EMPTY, unchecked: [{ origin: name, result: reportUnusable(error, name) }] };
  }
  const options = {
    ...toTargetOptions(directory, { ...project, ...app }, request),
    stacks: app.stacks ?? [],
    ignore: [...project.ignore, ...(request.ignore ?? [])],
    rejectsAnnotations: !app.isBase,
  };
  const open = (changes: Partial<TargetOptions>) =>
    openAppAssembly(name, { ...options, ...changes }, request, scenario, app.includesAll);
  if (app.isAssembly) return open({ rejectsAnnotations: false });
  const { account = scenario?.account, region = scenario?.region } = options;
  const shown = findOutputDirectory(directory);
  const openExisting = async (error: UserError, cause: string): Promise<OpenedPart> => {
    if (!existsSync(join(shown, 'manifest.json')))
      return { ...EMPTY, unchecked: [{ origin: name, result: reportUnsynthesized(error, name) }] };
    if (request.synthesize !== false) request.note?.(`${error.message}. ${error.hint}`);
    const opened = await open({ target: shown, rejectsAnnotations: false });
    const assumption = `The existing assembly ${shown} is up to date (${cause})`;
    const choice: ProjectChoice = {
      kind: 'app',
      subject: name,
      chosen: shown,
      alternatives: [join(directory, 'cdk.json')],
      reason: `${cause}, so its existing assembly was checked`,
    };
    return { ...addAssumptions(opened, [assumption]), choices: [choice, ...opened.choices] };
  };
  if (request.synthesize === false)
    return openExisting(createNoAssemblyError(shown, app), 'the app was not run');
  try {
    const run = createAppRun(app, project, request, { account, region });
    return await openVariants(app, run, { name, shown }, open);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return openExisting(error, 'the app could not be synthesized');
  }
}

function createNoAssemblyError(output: string, { isBase }: LocatedApp): UserError {
  const message = `The CDK app was not run, and ${output} has no assembly`;
  const hint = isBase
    ? 'The revision has no committed assembly. Remove --no-synth to run its app.'
    : 'Run "cdk synth" in the directory of the app, then check again.';
  return new UserError('InvalidAssembly', message, { hint });
}

function createAppRun(
  app: LocatedApp,
  project: Project,
  request: CheckRequest,
  place: Pick<AppRun['options'], 'account' | 'region'>,
): Omit<AppRun, 'budget'> {
  const { directory, outdir, variables, overrides } = app;
  const root = project.directory;
  let hints: AppHints | undefined;
  const getHints = () => {
    const own = { ...app, directory: relative(root, directory).replaceAll(sep, '/') || '.' };
    hints ??= createAppHints(listProjectFiles(root), own, request.environment);
    return hints;
  };
  const options = {
    ...place,
    directory,
    outdir,
    context: { ...app.context, ...request.context },
    variables,
    overrides,
    stagesAssets: request.runtime === 'docker',
    runFunctions: request.runFunctions,
    note: (text: string) => request.note?.(text),
  };
  return { options, request, project, getHints };
}

/**
 * Opens the first way to run the app that gives a container service.
 *
 * @throws UserError of the first that failed, if none does
 */
async function openVariants(
  app: LocatedApp,
  partial: Omit<AppRun, 'budget'>,
  { name, shown }: { readonly name: string; readonly shown: string },
  open: (changes: Partial<TargetOptions>) => Promise<OpenedPart>,
): Promise<OpenedPart> {
  const { createRetryBudget, spendRetry, supplyForService, synthesizeApp } = await import(
    './app-inputs/synthesize-app.ts'
  );
  const run = { ...partial, budget: app.isBase ? undefined : createRetryBudget() };
  const listed = listVariants(app, run.options.context ?? {});
  const variants = app.supplied ? [useOwnValues(app.supplied, listed)] : listed;
  let failure: UserError | undefined;
  let empty: OpenedPart | undefined;
  const queue = [...variants];
  for (const [index, variant] of queue.entries()) {
    if (index > 0 && !spendRetry(run.budget)) break;
    const inputs = variant.values.map(formatValue).join(' ');
    if (inputs !== '') run.request.note?.(`Passing ${inputs} to the CDK app`);
    try {
      const synthesized = await synthesizeApp(run, variant);
      const { directory: actual, command, environment, supplied } = synthesized;
      const opened = await open({
        target: actual,
        account: environment.accountId,
        region: environment.region,
      });
      const part = {
        ...addAssumptions(
          opened,
          [...describeSupplied(supplied), ...synthesized.assumptions],
          supplied,
        ),
        choices: [
          ...describeInputs(name, supplied, variants),
          ...(failure ? [describeFailure(name, failure)] : []),
          ...describeEnvironment(name, synthesized),
          ...opened.choices,
        ],
        assemblies: command === undefined ? [] : [{ actual, shown }],
      };
      const hasStacks = opened.groups.length > 0 || opened.unchecked.some(isAboutStacks);
      if (hasStacks) return part;
      const computed = (app.commands ?? []).flatMap((one) => one.computed);
      const guess = empty ? undefined : supplyForService(run, synthesized, computed);
      if (guess) queue.push(guess);
      empty ??= part;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      if (index >= variants.length) break; // A guess that fails says nothing about the app.
      // Without "app" in cdk.json, only the commands can run the app.
      if (variant.app !== undefined || !error.message.endsWith('has no "app" command'))
        failure ??= error;
      else if (variants.length === 1) throw error;
    }
  }
  if (failure !== undefined) throw failure;
  return empty ?? EMPTY;
}

/** An app without stacks is rejected, but other inputs can give it some. */
function isAboutStacks({ result }: PartialResult): boolean {
  return !result.diagnosis.some(({ title }) => title.endsWith('contains no stacks'));
}

function describeFailure(subject: string, { message }: UserError): ProjectChoice {
  const reason = `${message} as the project first runs it, so other inputs were checked`;
  return { kind: 'app', subject, chosen: null, reason };
}

function describeInputs(
  subject: string,
  { app, values, paths }: Supplied,
  variants: readonly Variant[],
): readonly ProjectChoice[] {
  const formatApp = (command: string | undefined) => (command ? [`--app "${command}"`] : []);
  const chosen = [
    ...formatApp(app),
    ...values.map(formatValue),
    ...paths.map((path) => `an empty ${relative('.', path)}`),
  ];
  const others = variants.flatMap((one) => (one.app === app ? [] : formatApp(one.app)));
  if (chosen.length + others.length === 0) return [];
  const file = app && variants.find((one) => one.app === app)?.file;
  const origins = [
    ...(file ? [`from ${file}`] : []),
    ...values.map(({ origin }) => origin),
    ...(paths.length > 0 ? ['not built'] : []),
  ];
  const reason = [...new Set(origins)].join(', ') || 'the app of cdk.json';
  const alternatives = others.length > 0 && { alternatives: [...new Set(others)] };
  return [
    { kind: 'app', subject, chosen: chosen.join(' ') || 'cdk.json', reason, ...alternatives },
  ];
}

/** An environment that the user set, or the default one, is no choice. */
function describeEnvironment(
  subject: string,
  { environment, source, reason, alternatives }: CdkSynthesis,
): readonly ProjectChoice[] {
  if (alternatives.length === 0 && (source === 'options' || source === 'default')) return [];
  const format = ({ accountId, region }: Environment) => `aws://${accountId}/${region}`;
  const others = alternatives.length > 0 && { alternatives: alternatives.map(format) };
  return [{ kind: 'app', subject, chosen: format(environment), reason, ...others }];
}

function addAssumptions(
  opened: OpenedPart,
  assumptions: readonly string[],
  supplied?: Supplied,
): OpenedPart {
  // Validation skips these. A short value would also exempt unrelated text.
  const standIns = (supplied?.values ?? []).flatMap(({ isStandIn, value }) =>
    isStandIn && value.length > 11 ? value : [],
  );
  const groups = opened.groups.map((group) => ({
    ...group,
    stacks: group.stacks.map((stack) => ({
      ...stack,
      assumptions,
      invented: [...(stack.invented ?? []), ...standIns],
    })),
    ...(supplied && { supplied }),
  }));
  return { ...opened, groups };
}

async function openAppAssembly(
  name: string,
  options: TargetOptions,
  { note }: CheckRequest,
  scenario: Scenario | undefined,
  includesAll: LocatedApp['includesAll'],
): Promise<OpenedPart> {
  try {
    const { stacks, notes } = openTargets(options, scenario);
    if (!hasService(stacks) && !(await includesAll?.())) {
      const reason = 'none of its stacks has an ECS or App Runner service';
      return { ...EMPTY, choices: [{ kind: 'app', subject: name, chosen: null, reason }] };
    }
    for (const text of notes) note?.(text);
    return { ...EMPTY, groups: groupAppStacks(stacks, name) };
  } catch (error) {
    return { ...EMPTY, unchecked: [{ origin: name, result: reportUnusable(error, name) }] };
  }
}

function hasService(stacks: readonly StackTarget[]): boolean {
  const hasNestedService = (folder: string) =>
    readdirSync(folder)
      .filter((file) => file.endsWith('.nested.template.json'))
      .some((file) => SERVICE_TYPE.test(readText(join(folder, file), READ_HINT)));
  return (
    stacks.some(({ template }) => SERVICE_TYPE.test(template.text)) ||
    [...new Set(stacks.map(({ files }) => files.folder))].some(hasNestedService)
  );
}

/** `app` can name an assembly instead of a command. */
function findOutputDirectory(directory: string): string {
  const file = join(directory, 'cdk.json');
  const settings = existsSync(file) ? parseObject(readText(file, READ_HINT)) : undefined;
  const [app, output] = ['app', 'output'].map((key) => {
    const path = getMember(settings, key);
    return typeof path === 'string' ? joinPath(directory, path) : undefined;
  });
  if (app !== undefined && existsSync(join(app, 'manifest.json'))) return app;
  return output ?? join(directory, 'cdk.out');
}
