// Without `--environment` and `--config`, a command takes only the images and the stated values of its project.

import { type Environment, getMember, quoteShellWord, UserError } from '../../base/common/index.ts';
import { join } from '../../base/host/index.ts';
import { readStatedValues } from '../../deploy/project/stated-values.ts';
import type { ProjectInputs } from '../../deploy/targets/open-app.ts';
import { resolveStackName, resolveTarget } from '../../deploy/targets/resolve-target.ts';
import { readScenario } from '../../deploy/targets/scenario-input.ts';
import type { StackTarget, Targets } from '../../deploy/targets/targets.ts';
import { getDeclarations } from '../../deploy/workspace/stored-parameters.ts';
import { readProjectConfig } from '../../input/discovery/index.ts';
import type { ProjectLocation, SearchArea } from './locate-project.ts';
import { addImages } from './project-images.ts';
import type { ProjectRequest } from './project-request.ts';
import { createEntryCheck, loadProjectTarget, type ProjectTarget } from './project-target.ts';
import { readProjectValues, toProjectOptions } from './project-values.ts';

/** Adds the project's images, and notes the settings that differ. A fault of the project is only a note, unless it hides stated values. */
export async function addFoundInputs(
  stacks: readonly StackTarget[],
  request: ProjectRequest,
  location: ProjectLocation,
  { folders }: SearchArea,
): Promise<Targets & Pick<ProjectInputs, 'listUnusedEntries'>> {
  let profiled = stacks;
  let statesValues = false;
  try {
    const { parameters, stacks: entries = {} } = readProjectConfig(location.root)?.settings ?? {};
    statesValues = [parameters, ...Object.values(entries).map((one) => one.parameters)].some(
      Boolean,
    );
    const found = await loadProjectTarget(request, location, folders);
    profiled = await addStatedValues(stacks, request, found);
    statesValues = false;
    profiled = await addImages(profiled, request, found);
    const load = (selected: ProjectRequest) => loadProjectTarget(selected, location, folders);
    return {
      stacks: profiled,
      notes: await describeOtherValues(profiled, request, found, load),
      ...(found.isComplete && { listUnusedEntries: createEntryCheck(request, found) }),
    };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    // A deployment without the stated values would be about another stack.
    if (statesValues && error.code === 'InvalidOption') throw error;
    const place = error.span ? ` (${error.span.file}:${error.span.line})` : '';
    const note = `The project's settings were not read: ${error.message}${place}`;
    return { stacks: profiled, notes: [note] };
  }
}

async function addStatedValues(
  stacks: readonly StackTarget[],
  { stackName }: ProjectRequest,
  { loaded, entries, app }: ProjectTarget,
): Promise<readonly StackTarget[]> {
  const { project } = loaded;
  const choice = project.choices.find(({ kind }) => kind === 'configuration');
  if (choice === undefined || (entries.length === 0 && app === undefined)) return stacks;
  const values = await readStatedValues(loaded, {
    stacks: entries,
    stackName,
    app: app?.directory,
  });
  const file = join(project.directory, choice.subject);
  return stacks.map((stack) => {
    const open = Object.entries(values).filter(
      ([name]) =>
        Object.hasOwn(getDeclarations(stack), name) &&
        !Object.hasOwn(stack.parameters, name) &&
        !project.local?.settings.parameters.some((one) => one.name === name),
    );
    return open[0]
      ? { ...stack, statedValues: { file, parameters: Object.fromEntries(open) } }
      : stack;
  });
}

const NAMES_SHOWN = 5;
const SEPARATE_STACKS = 'separate stacks, which share no data with those of this command';

/** The settings that no option gives, and that the project would change. Values can be secret. */
interface OtherValues {
  readonly names: readonly string[];
  /** Whether the stack name, the account or the Region differs. */
  readonly isSeparate: boolean;
}

async function describeOtherValues(
  stacks: readonly StackTarget[],
  request: ProjectRequest,
  found: ProjectTarget,
  load: (request: ProjectRequest) => Promise<ProjectTarget>,
): Promise<readonly string[]> {
  const { project, isOnlyLocal } = found.loaded;
  const choice = project.choices.find(({ kind }) => kind === 'configuration');
  if (choice === undefined) return [];
  const file = join(project.directory, choice.subject);
  const { environment = '' } = project;
  const others = choice.alternatives ?? [];
  const isDefault = choice.chosen === environment;
  // A named environment also selects commands and values, so the note reads the project as its option does.
  const advised = isDefault ? { ...request, environment } : request;
  const target = isDefault ? await load(advised) : found;
  // Local settings apply without an option, and state nothing about the stacks.
  const statesValues = (target.stack ?? target.app) && (isDefault || !isOnlyLocal);
  const { names, isSeparate } = statesValues
    ? findOtherValues(stacks, advised, target)
    : { names: [], isSeparate: false };
  if (names.length > 0) {
    const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '';
    const option = isDefault
      ? `--environment ${quoteShellWord(environment)}`
      : `--config ${quoteShellWord(file)}`;
    return [
      `The project's settings (${file}) have other values for ${names.slice(0, NAMES_SHOWN).join(', ')}${more}. To use them, add ${option}`,
      ...(isSeparate ? [`That option deploys ${SEPARATE_STACKS}`] : []),
    ];
  }
  return isDefault || others.length === 0
    ? []
    : [
        `${file} has values for ${others.join(', ')}. To use them, add --environment <name>`,
        `An environment with another stack name, account or Region deploys ${SEPARATE_STACKS}`,
      ];
}

function findOtherValues(
  stacks: readonly StackTarget[],
  request: ProjectRequest,
  found: ProjectTarget,
): OtherValues {
  const options = toProjectOptions(found, request);
  const scenario = request.scenario === undefined ? readScenario(options.scenario) : undefined;
  const projectValues = readProjectValues(found);
  const { identity, values } = resolveTarget({ ...options, ...request, projectValues }, scenario);
  const { parameters, parameterSources } = values;
  const isOtherPlace = (field: keyof Environment): boolean =>
    !identity.unsetEnvFields.includes(field) &&
    stacks.some(
      ({ place, unsetEnvFields }) =>
        unsetEnvFields?.includes(field) && place[field] !== identity.place[field],
    );
  const isOtherValue = (name: string) =>
    stacks.some((stack) => {
      const declared = getMember(getDeclarations(stack), name);
      const value =
        stack.parameters[name] ??
        stack.statedValues?.parameters[name] ??
        getMember(declared, 'Default');
      return declared !== undefined && String(value) !== parameters[name];
    });
  // Containers get these without an option.
  const isLocal = (name: string) =>
    found.loaded.project.local?.settings.parameters.some((one) => one.name === name);
  const isOtherName = identity.stackName !== resolveStackName(request);
  const [isOtherAccount, isOtherRegion] = [isOtherPlace('accountId'), isOtherPlace('region')];
  const differences = {
    'the stack name': isOtherName && !found.stack?.isNameGuessed,
    'the account': isOtherAccount,
    'the Region': isOtherRegion,
    'the scenario': scenario !== undefined,
    'the deploying role': options.roleArn && request.roleArn === undefined,
    'the ignored warnings': options.ignore.some((code) => !request.ignore?.includes(code)),
    'the waivers': options.waivers && 'strict' in request,
    'the selected stacks': options.stacks?.length && !request.stacks?.length,
    'the context': Object.keys(options.context ?? {}).some((key) => !request.context?.[key]),
    "the app's variables": Object.keys(options.variables ?? {}).some((key) => !process.env[key]),
  };
  const names = Object.keys({ ...parameters, ...parameterSources }).filter(
    (name) => isOtherValue(name) && !isLocal(name),
  );
  return {
    names: [
      ...Object.entries(differences).flatMap(([name, differs]) => (differs ? name : [])),
      ...names.map((name) => `parameter ${name}`),
    ],
    isSeparate: isOtherName || isOtherAccount || isOtherRegion,
  };
}
