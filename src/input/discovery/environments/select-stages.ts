// Gives each CDK app of a project the stage of one environment.

import { posix } from 'node:path';
import { UserError } from '../../../base/common/index.ts';
import { isFiller, readAppSource } from '../app-hints.ts';
import type {
  AppStage,
  NamedValues,
  Project,
  ProjectApp,
  ProjectChoice,
  ProjectFiles,
} from '../model.ts';
import {
  findEnvironmentName,
  isSameName,
  namesEnvironment,
  orderEnvironment,
} from '../path-words.ts';
import { DEFAULT_ENVIRONMENT } from './selectors.ts';

interface StageRequest {
  /** The value of `--environment`, or the default of the configuration. */
  readonly name: string | undefined;
  readonly isRequested: boolean;
  /** Whether the configuration lists the environments. */
  readonly isConfigured: boolean;
  readonly context: NamedValues | undefined;
}

/** Adds the stages of the apps to the environments of the templates. */
export function listAllDeployments({ apps, deployments }: Project): Project['deployments'] {
  const stages = apps.flatMap(({ directory, stages = [] }) =>
    stages.map(({ name, file = directory }) => ({ environment: name, statedIn: { file } })),
  );
  return [...deployments, ...stages]
    .filter((one, _, all) => one === all.find((to) => isSameName(to.environment, one.environment)))
    .sort((a, b) => orderEnvironment(a.environment) - orderEnvironment(b.environment));
}

/** @throws UserError `InvalidOption` if a value of the user selects another stage than the requested one */
export function selectStages(
  project: Project,
  files: ProjectFiles,
  request: StageRequest,
): Project {
  if (project.apps.every(({ stages }) => stages === undefined)) return project;
  const { isConfigured } = request;
  const name = request.name === DEFAULT_ENVIRONMENT ? undefined : request.name;
  const deployments = isConfigured ? project.deployments : listAllDeployments(project);
  const defaults = project.apps.flatMap(({ defaultStage }) => defaultStage ?? []);
  const wanted =
    name ??
    project.environment ??
    defaults.sort((a, b) => orderEnvironment(a) - orderEnvironment(b))[0];
  // The stage `prod` also serves `prod-eu` of the templates or the configuration.
  const isListed = project.deployments.some(({ environment }) => environment === wanted);
  const findOwn = (app: ProjectApp) =>
    findStage(app, wanted) ??
    app.stages?.find((one) => isListed && namesEnvironment(wanted ?? '', one.name));
  const owners = project.apps.filter(findOwn);
  const omitted: ProjectChoice[] = [];
  let selectedBy: string | undefined;
  const apps = project.apps.flatMap((app): ProjectApp | [] => {
    const { directory, selector, stages } = app;
    if (stages === undefined) return app;
    const own = findOwn(app);
    const given = findGivenStage(app, own, request);
    selectedBy ??= given?.source;
    if (given || own) return { ...app, stage: given?.stage ?? own };
    const hasSibling = owners.some((one) => one.directory === directory) && stages.length > 0;
    // A configured environment such as `europe` need not be a stage.
    const isNoStage = name === undefined || (isConfigured && !findEnvironmentName(name));
    if (isNoStage && !hasSibling) return { ...app, stage: findStage(app, app.defaultStage) };
    const isAlone = isConfigured && project.stacks.length + owners.length === 0;
    if (name && selector && !hasSibling && (isAlone || mayHaveStage(app, name, files)))
      return { ...app, stage: createStage(app, name) };
    omitted.push({
      kind: 'app',
      subject: app.entry ?? directory,
      chosen: null,
      reason: `it is not for ${wanted}`,
    });
    return [];
  });
  const selected = {
    ...project,
    apps: apps.map(useStageCommands),
    deployments,
    choices: [...project.choices, ...omitted],
    selectedBy,
  };
  const isNamed = isConfigured || project.environment || (!name && project.deployments.length > 0);
  if (isNamed && !(selectedBy && project.stacks.length === 0)) return selected;
  const names = apps.flatMap(({ stage }) => stage?.name ?? []);
  const first = names.find((one) => isSameName(one, wanted)) ?? names[0];
  const listed = deployments.find(({ environment }) => isSameName(environment, first));
  return { ...selected, environment: listed?.environment ?? first, isStage: true };
}

/** Returns the earlier version of an app in the same stage, or undefined if the stage is new. */
export function selectBaseStage(
  old: ProjectApp,
  app: ProjectApp,
  files: ProjectFiles,
): ProjectApp | undefined {
  if (app.stage === undefined) return old;
  const { name, value } = app.stage;
  const stage = findStage(old, name) ?? findStage(old, value);
  if (stage) return useStageCommands({ ...old, stage });
  const isAdded = value && old.stages?.length && findStage(app, name);
  if (isAdded && !mentions(old, value, files)) return undefined;
  return { ...old, selector: old.selector ?? app.selector, stage: app.stage };
}

/** An entry point keeps its launcher in a stage that has no command. */
function useStageCommands(app: ProjectApp): ProjectApp {
  const { stage, entry, commands: [first] = [] } = app;
  if (stage === undefined) return app;
  const isBare = entry && first && stage.commands.length === 0;
  return { ...app, commands: isBare ? [{ ...first, context: {}, variables: {} }] : stage.commands };
}

function findStage({ stages = [] }: ProjectApp, name: string | undefined): AppStage | undefined {
  if (name === undefined) return undefined;
  return (
    stages.find((one) => isSameName(one.name, name)) ??
    stages.find((one) => namesEnvironment(one.name, name))
  );
}

function createStage({ commands = [] }: ProjectApp, value: string): AppStage {
  return { name: value, value, commands, isRequested: true };
}

/** An app can fall back to other settings for a name that it does not know. */
function mayHaveStage(app: ProjectApp, name: string, files: ProjectFiles): boolean {
  return (app.stages?.length ?? 0) < 2 || mentions(app, name, files);
}

function mentions({ directory }: ProjectApp, name: string, files: ProjectFiles): boolean {
  const word = RegExp.escape(name);
  const text = readAppSource(files, directory) + files.read(posix.join(directory, 'cdk.json'));
  return new RegExp(`["']${word}["']|\\b${word}:`).test(text);
}

/** `source` is absent if the value applies only to the configured environment. */
function findGivenStage(
  app: ProjectApp,
  wanted: AppStage | undefined,
  { context, isConfigured, isRequested, name = '' }: StageRequest,
): { readonly stage: AppStage; readonly source?: string } | undefined {
  if (app.selector === undefined) return undefined;
  const { kind, name: key } = app.selector;
  const passed = (kind === 'context' ? context : process.env)?.[key];
  const value = passed ?? (kind === 'context' ? app.context : app.variables)?.[key];
  if (value === undefined || isFiller(value)) return undefined;
  const stage =
    [wanted, ...(app.stages ?? [])].find((one) => one?.value === value) ?? createStage(app, value);
  if (passed === undefined && isConfigured) return { stage };
  const option = kind === 'context' ? `-c ${key}` : `the variable ${key}`;
  const source = passed === undefined ? `"${key}" in the configuration` : option;
  const isOther = wanted || findEnvironmentName(name);
  if (!isRequested || !isOther || namesEnvironment(name, value) || namesEnvironment(value, name))
    return { stage, source };
  throw new UserError('InvalidOption', `Cannot use --environment ${name} with ${source}`, {
    hint: 'They select different stages. Remove one of them.',
  });
}
