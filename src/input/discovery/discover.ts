import { type ChosenSettings, chooseSettings } from './choose-settings.ts';
import {
  findOmittedParameters,
  listDeployCommands,
  listVaryingParameters,
  toCommandSettings,
} from './deploy-commands.ts';
import { listEnvironments } from './environments.ts';
import { findApps } from './find-apps.ts';
import { findTemplates } from './find-templates.ts';
import { linkStacks } from './links.ts';
import type { ParsedStack, Project, ProjectFiles, ProjectStack } from './model.ts';
import { matchParameterFiles } from './parameter-files.ts';
import type { StackSettings } from './parameter-values.ts';
import { recoverExports } from './recover-exports.ts';
import { omitOtherEnvironments, type RootTemplate, selectRoots } from './root-templates.ts';
import { readSamConfigs } from './sam-config.ts';
import { scanFiles } from './scan-files.ts';
import { nameStacks } from './stack-names.ts';
import { sharePlaces } from './stack-places.ts';
import { readTaskcatConfigs } from './taskcat-config.ts';
import { omitUnusedVariants } from './unused-variants.ts';
import { addWorkflowVariables } from './workflow-variables.ts';

type ConfiguredRoot = RootTemplate & ChosenSettings;

/**
 * Finds the CDK apps and the stacks of a project, without running anything. A malformed template
 * that would be deployed is among the stacks, so that checking it reports the error.
 */
export function discoverProject(
  files: ProjectFiles,
  { environment }: { readonly environment?: string } = {},
): Project {
  const { apps, choices: appChoices } = findApps(files);
  const scan = scanFiles(files);
  const templates = findTemplates(files, scan.paths, apps.length > 0);
  const all = selectRoots(templates, apps.length > 0);
  const isNeeded = all.roots.some(({ isChecked }) => isChecked);
  const commands = isNeeded ? listDeployCommands(files, templates) : [];
  const current = omitUnusedVariants(all.roots, commands, files);
  const { roots, choices: omitted } = omitOtherEnvironments(current.roots, environment);
  const choices = [...appChoices, ...scan.choices, ...all.choices, ...current.choices, ...omitted];
  const project = {
    directory: files.directory,
    apps: addWorkflowVariables(apps, files),
    images: [],
    ignore: [],
  };
  if (!roots.some(({ isChecked }) => isChecked))
    return { ...project, stacks: [], choices, environments: listEnvironments(new Map(), apps) };

  const paths = templates.map(({ path }) => path);
  const settings = [
    ...readSamConfigs(files, paths),
    ...matchParameterFiles(files, scan.paths, templates),
    ...readTaskcatConfigs(files),
  ];
  const fallbacks = commands.flatMap(toCommandSettings);
  const listSources = (path: string) => {
    const isOwn = ({ template }: StackSettings) => template === path;
    const isUsable = (one: StackSettings) => isOwn(one) && (!one.unread || one.unread.errorAt);
    return [...settings, ...(settings.some(isUsable) ? [] : fallbacks)].filter(isOwn);
  };
  const configured = roots
    .toSorted((a, b) => Number(b.isChecked) - Number(a.isChecked))
    .map((root): ConfiguredRoot => {
      if (root.template === undefined) return { ...root, fields: {}, values: {} };
      const chosen = chooseSettings(root.template, listSources(root.path), environment);
      const omitted = findOmittedParameters(root, commands);
      const varying = listVaryingParameters(root.path, commands);
      const facts = { ...(omitted && { omitted }), ...(varying.length > 0 && { varying }) };
      return { ...root, ...chosen, fields: { ...chosen.fields, ...facts } };
    });
  const linked = createStacks(configured, files);
  const used = new Set(linked.stacks.map(({ template }) => template));
  const parameterChoices = configured.flatMap(
    ({ path, choice }) => (used.has(path) && choice) || [],
  );
  const sources = new Map([...used].map((path) => [path, listSources(path)]));
  return {
    ...project,
    ...linked,
    environments: listEnvironments(sources, apps),
    choices: [...choices, ...parameterChoices, ...linked.choices],
  };
}

function createStacks(
  roots: readonly ConfiguredRoot[],
  files: ProjectFiles,
): Required<Pick<Project, 'stacks' | 'choices' | 'candidates' | 'exports'>> {
  const names = nameStacks(roots);
  const parsed: ParsedStack[] = [];
  const malformed: ProjectStack[] = [];
  const recovered: ParsedStack[] = [];
  for (const [index, { path, template, isChecked, fields, values, stackName }] of roots.entries()) {
    const stack = { name: names[index] ?? path, template: path, ...fields };
    const isNameDerived = stack.name !== stackName;
    if (template)
      parsed.push({ stack, template, parameters: values, hasService: isChecked, isNameDerived });
    else if (isChecked) malformed.push(stack);
    else {
      const offers = recoverExports(files.read(path) ?? '', path);
      const rest = { stack, parameters: {}, hasService: false, isNameDerived };
      if (offers) recovered.push({ ...rest, template: offers });
    }
  }
  let linked = linkStacks([...parsed, ...recovered], files);
  const isLinked = ({ stack }: ParsedStack) =>
    linked.stacks.some(({ template }) => template === stack.template);
  // A malformed template that is not selected must not keep another from being selected.
  if (recovered.length > 0 && !recovered.some(isLinked)) linked = linkStacks(parsed, files);
  const stacks = [...sharePlaces(linked.stacks, parsed), ...malformed];
  return { ...linked, stacks, candidates: parsed };
}
