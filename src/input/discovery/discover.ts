import { type ChosenSettings, chooseSettings } from './choose-settings.ts';
import { listDeployCommands, toCommandSettings } from './deploy-commands.ts';
import { findApps } from './find-apps.ts';
import { findTemplates } from './find-templates.ts';
import { linkStacks } from './links.ts';
import type { ParsedStack, Project, ProjectFiles, ProjectStack } from './model.ts';
import { matchParameterFiles } from './parameter-files.ts';
import type { StackSettings } from './parameter-values.ts';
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
 * with a container service is among the stacks, so that checking it reports the error.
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
  if (!roots.some(({ isChecked }) => isChecked)) return { ...project, stacks: [], choices };

  const sam = readSamConfigs(
    files,
    templates.map(({ path }) => path),
  );
  const settings = [
    ...sam.settings,
    ...matchParameterFiles(files, scan.paths, templates),
    ...readTaskcatConfigs(files),
  ];
  const fallbacks = commands.flatMap(toCommandSettings);
  const configured = roots
    .toSorted((a, b) => Number(b.isChecked) - Number(a.isChecked))
    .map((root): ConfiguredRoot => {
      if (root.template === undefined) return { ...root, fields: {}, values: {} };
      const isOwn = ({ template }: StackSettings) => template === root.path;
      const own = (settings.some(isOwn) ? settings : fallbacks).filter(isOwn);
      return { ...root, ...chooseSettings(root.template, own, environment) };
    });
  const linked = createStacks(configured, files);
  const used = new Set(linked.stacks.map(({ template }) => template));
  const parameterChoices = configured.flatMap(
    ({ path, choice }) => (used.has(path) && choice) || [],
  );
  return {
    ...project,
    stacks: linked.stacks,
    candidates: linked.candidates,
    choices: [...choices, ...sam.choices, ...parameterChoices, ...linked.choices],
  };
}

function createStacks(
  roots: readonly ConfiguredRoot[],
  files: ProjectFiles,
): Required<Pick<Project, 'stacks' | 'choices' | 'candidates'>> {
  const names = nameStacks(roots);
  const parsed: ParsedStack[] = [];
  const malformed: ProjectStack[] = [];
  for (const [index, { path, template, isChecked, fields, values, stackName }] of roots.entries()) {
    const stack = { name: names[index] ?? path, template: path, ...fields };
    const isNameDerived = stack.name !== stackName;
    if (template)
      parsed.push({ stack, template, parameters: values, hasService: isChecked, isNameDerived });
    else if (isChecked) malformed.push(stack);
  }
  const { stacks, choices } = linkStacks(parsed, files);
  return { stacks: [...sharePlaces(stacks, parsed), ...malformed], choices, candidates: parsed };
}
