import { UserError } from '../../base/common/index.ts';
import { relative, requireInside, runSteps, toInputPath } from '../../base/host/index.ts';
import {
  applyProjectConfig,
  checkEnvironment,
  discoverInSteps,
  findDefaultName,
  findOnlyEnvironment,
  listProjectFiles,
  namesEnvironment,
  nameTemplate,
  type Project,
  type ProjectApp,
  type ProjectFiles,
  readProjectConfig,
  selectStages,
} from '../../input/discovery/index.ts';
import type { CheckRequest } from '../requests/index.ts';
import { isFolder } from '../targets/targets.ts';
import { addCachedPlaces } from './cached-places.ts';
import { loadAssemblyProject } from './given-assembly.ts';
import { applyParametersFile } from './given-parameters.ts';
import {
  createUndeployedError,
  keepAssembly,
  keepTemplate,
  listTemplate,
} from './named-template.ts';
import { labelStacks, resolveStackKeys } from './stack-labels.ts';

const LOCAL_KEY = /^(containers|secrets|serverImages|buckets)$/;

export interface LoadedProject {
  readonly project: Project;
  readonly files: ProjectFiles;
  /** Whether the configuration lists the images, so that no others are searched for. */
  readonly listsImages: boolean;
  /** Whether the configuration has only images and what containers get, which applies without an option. */
  readonly isOnlyLocal?: boolean;
  /** Whether the configuration lists the environments. */
  readonly isListed?: boolean;
  /** The `defaultEnvironment` of the configuration, if it has selected the stacks and their values. */
  readonly defaultName?: string | undefined;
}

/**
 * Discovers a project and applies its configuration.
 *
 * @param files - By default, all files of the project
 * @param ignoresDefault - Whether `defaultEnvironment` selects only its entry in the configuration
 * @throws UserError if the directory or the configuration is invalid
 */
export async function loadProject(
  request: CheckRequest,
  files?: ProjectFiles,
  ignoresDefault = false,
): Promise<LoadedProject> {
  if (request.assembly !== undefined) {
    validateDirectory(request.directory ?? '.');
    return addGivenValues(loadAssemblyProject(request, files), request);
  }
  const all = files ?? listFiles(request);
  const loaded = ignoresDefault
    ? configureProject(await discoverFiles(all, request), request)
    : await loadSelected(all, request);
  const { templates = [], environment, committedAssembly } = request;
  if (committedAssembly !== undefined)
    return { ...loaded, project: keepAssembly(loaded, committedAssembly) };
  const findUndeployed = ({ project }: LoadedProject) =>
    templates.find((path) => project.stacks.every((one) => one.template !== path));
  const template = findUndeployed(loaded);
  if (template === undefined) return loaded;
  // The default environment need not be one that deploys the template.
  for (const one of environment === undefined ? loaded.project.deployments : []) {
    const other = await loadEnvironment(loaded, one.environment, request);
    if (findUndeployed(other) === undefined) return other;
  }
  throw createUndeployedError(template, environment);
}

/**
 * Returns the stacks and values of another environment, from the files that are already parsed.
 *
 * @param environment - Undefined selects what `check` selects by default
 * @throws UserError if the project has no such environment, or if its configuration is invalid
 */
export async function loadEnvironment(
  { files }: LoadedProject,
  environment: string | undefined,
  { environment: _own, ...shared }: CheckRequest,
): Promise<LoadedProject> {
  const request = { ...shared, ...(environment !== undefined && { environment }) };
  if (request.assembly !== undefined)
    return addGivenValues(loadAssemblyProject(request, files), request);
  return loadSelected(files, request);
}

/** Without `--environment`, the default of the configuration selects as that option would. */
async function loadSelected(files: ProjectFiles, request: CheckRequest): Promise<LoadedProject> {
  const name = request.environment ? undefined : findDefaultName(files.directory, request.config);
  const load = async (environment: string | undefined, stage?: string): Promise<LoadedProject> =>
    configureProject(
      await discoverFiles(files, { ...request, ...(environment && { environment }) }),
      request,
      stage,
    );
  if (name === undefined) return load(undefined);
  const named = await load(name, name);
  const { environment, deployments } = named.project;
  // The entries can omit the environment that the files prefer. A check of several still has it.
  if (request.base !== undefined || request.allEnvironments) {
    const plain = await discoverFiles(files, request);
    const preferred = plain.project.environment;
    if (preferred && !deployments.some((one) => namesEnvironment(preferred, one.environment))) {
      const loaded = configureProject(plain, request);
      if (JSON.stringify(loaded.project.stacks) !== JSON.stringify(named.project.stacks))
        return { ...loaded, project: { ...loaded.project, environment: undefined } };
    }
  }
  if (deployments.length === 0 || (environment && namesEnvironment(environment, name)))
    return { ...named, defaultName: name };
  request.note?.(
    `defaultEnvironment has no effect, because the project has no environment "${name}". It has ${deployments.map((one) => one.environment).join(', ')}`,
  );
  return load(undefined);
}

function addGivenValues(loaded: LoadedProject, request: CheckRequest): LoadedProject {
  return { ...loaded, project: applyParametersFile(loaded, request) };
}

function configureProject(
  { project: discovered, files }: LoadedProject,
  request: CheckRequest,
  defaultName?: string,
): LoadedProject {
  const { config: file, environment, context, templates } = request;
  const written = readProjectConfig(files.directory, { file, environment });
  const config = written && resolveStackKeys(written, discovered);
  const configured =
    templates === undefined
      ? applyProjectConfig(discovered, config, files)
      : keepTemplate(
          applyProjectConfig(
            discovered,
            config && templates.reduce((all, one) => listTemplate(all, discovered, one), config),
            files,
          ),
          templates,
        );
  const listed = config?.environments.length && {
    environment: config.environment,
    deployments: config.environments.map((name) => ({
      environment: name,
      statedIn: {
        file: relative(files.directory, config.file),
        line: config.locate(['environments', name]).line,
      },
    })),
  };
  const named = listed ? { ...configured, ...listed } : configured;
  const selection = {
    name: config?.environment ?? environment ?? defaultName,
    isRequested: environment !== undefined,
    isConfigured: !!listed,
    context,
  };
  // A directory has one existing assembly, whose stage and entry point are not known.
  const isFirst = (app: ProjectApp) =>
    app === named.apps.find((one) => one.directory === app.directory);
  const staged =
    request.synthesize === false
      ? { ...named, apps: named.apps.filter(isFirst) }
      : addCachedPlaces(selectStages(named, files, selection), files, request);
  const project = listed
    ? staged
    : checkEnvironment(staged, config?.settings ?? {}, environment, files);
  const listsImages = config?.settings.images !== undefined;
  const isOnlyLocal = Object.entries(config?.settings ?? {}).every(
    ([key, value]) =>
      LOCAL_KEY.test(key) || key === 'images' || JSON.stringify(value ?? {}) === '{}',
  );
  return addGivenValues(
    { project: labelStacks(project, written), files, listsImages, isOnlyLocal, isListed: !!listed },
    request,
  );
}

export async function discoverWithoutConfig(request: CheckRequest): Promise<LoadedProject> {
  return discoverFiles(listFiles(request), request);
}

function listFiles({ directory = '.', templates }: CheckRequest): ProjectFiles {
  validateDirectory(directory);
  return nameTemplate(listProjectFiles(toInputPath(directory)), templates);
}

export async function discoverFiles(
  files: ProjectFiles,
  { environment, base, fromAws }: CheckRequest,
): Promise<LoadedProject> {
  // A guess that differs from the earlier version's value would look like a change.
  const guessesOutputs = base === undefined && !fromAws;
  const project = await runSteps(discoverInSteps(files, { environment, guessesOutputs }));
  return { project, files, listsImages: false };
}

function validateDirectory(directory: string): void {
  requireInside(directory);
  if (isFolder(directory)) return;
  throw new UserError('InvalidOption', `"${directory}" is not a directory`, {
    hint: 'With --init or --assembly, the argument is the directory of a project.',
  });
}

/**
 * Selects the only environment of the configuration. A base and `--all-environments` already check
 * it beside the top level. An account, and the stage in which an app gets credentials, must be asked for.
 */
export function selectOnlyEnvironment<Request extends CheckRequest>(
  { project, files }: LoadedProject,
  request: Request,
): Request | undefined {
  const { config, environment, base, allEnvironments, fromAws } = request;
  if ((environment ?? base) !== undefined || allEnvironments || fromAws) return undefined;
  if (project.apps.length > 0 || project.deployments.length !== 1) return undefined;
  const only = findOnlyEnvironment(files.directory, config);
  return only === undefined ? undefined : { ...request, environment: only };
}
