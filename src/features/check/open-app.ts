import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import {
  type Environment,
  getMember,
  parseObject,
  quoteShellWord,
  UserError,
} from '../../base/common/index.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import type { CdkSynthesis } from '../../deploy/targets/cdk/synthesize.ts';
import { readText } from '../../deploy/targets/read-text.ts';
import { openTargets, type StackTarget, type TargetOptions } from '../../deploy/targets/targets.ts';
import {
  type Project,
  type ProjectApp,
  type ProjectChoice,
  type ProjectStack,
  rejectMalformed,
} from '../../input/discovery/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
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
  const second = await openAppOnce({ ...app, variables }, project, request, scenario);
  return { ...second, groups: markPlaceholders(second.groups, placeholders) };
}

async function openAppOnce(
  app: LocatedApp,
  project: Project,
  request: CheckRequest,
  scenario: Scenario | undefined,
): Promise<OpenedPart> {
  const { directory, outdir } = app;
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
  const { synthesizeCdkProject } = await import('../../deploy/targets/cdk-app.ts');
  const { account = scenario?.account, region = scenario?.region } = options;
  const shown = findOutputDirectory(directory);
  try {
    const synthesized = await synthesizeCdkProject({
      directory,
      outdir,
      context: { ...app.context, ...request.context },
      ...(account !== undefined && { account }),
      ...(region !== undefined && { region }),
      variables: app.variables,
      overrides: app.overrides,
      invocation: formatInvocation(request),
      stagesAssets: request.runtime === 'docker',
      note: (text) => request.note?.(text),
    });
    const { accountId, region: chosenRegion } = synthesized.environment;
    const { directory: actual, command, assumptions } = synthesized;
    const opened = await open({ target: actual, account: accountId, region: chosenRegion });
    const assemblies = command === undefined ? [] : [{ actual, shown }];
    const choices = [...describeEnvironment(name, synthesized), ...opened.choices];
    return { ...addAssumptions(opened, assumptions), choices, assemblies };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    if (!existsSync(join(shown, 'manifest.json')))
      return { ...EMPTY, unchecked: [{ origin: name, result: reportUnsynthesized(error, name) }] };
    request.note?.(`${error.message}. ${error.hint}`);
    const opened = await open({ target: shown, rejectsAnnotations: false });
    const assumption = `The existing assembly ${shown} is up to date (the app could not be synthesized)`;
    const choice: ProjectChoice = {
      kind: 'app',
      subject: name,
      chosen: shown,
      alternatives: [join(directory, 'cdk.json')],
      reason: 'the app could not be synthesized, so its existing assembly was checked',
    };
    return { ...addAssumptions(opened, [assumption]), choices: [choice, ...opened.choices] };
  }
}

/** Repeats the options that decide how an app runs. Context values are left out: they can be secret. */
function formatInvocation({ directory = '.', config, environment, context = {} }: CheckRequest) {
  const words = [
    ...(directory === '.' ? [] : [directory]),
    ...(config === undefined ? [] : ['--config', config]),
    ...(environment === undefined ? [] : ['--environment', environment]),
  ];
  const keys = Object.keys(context).map((key) => `-c ${key}=<value>`);
  return ['overcast-cfn check', ...words.map(quoteShellWord), ...keys].join(' ');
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

function addAssumptions(opened: OpenedPart, assumptions: readonly string[]): OpenedPart {
  const groups = opened.groups.map((group) => ({
    ...group,
    stacks: group.stacks.map((stack) => ({ ...stack, assumptions })),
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

function findOutputDirectory(directory: string): string {
  const file = join(directory, 'cdk.json');
  const output = existsSync(file) && getMember(parseObject(readText(file, READ_HINT)), 'output');
  return join(directory, typeof output === 'string' ? output : 'cdk.out');
}
