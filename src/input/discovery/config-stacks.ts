// Applies the `stacks` and `parameters` of a configuration, and links the stacks again with them.

import { getMember, type Path, suggestName, toObject, UserError } from '../../base/common/index.ts';
import { finishSteps } from '../../base/host/index.ts';
import type { Template } from '../template/index.ts';
import { getEntry, type ProjectConfig } from './config.ts';
import type { StackSettings } from './config-format.ts';
import { discoverProject } from './discover.ts';
import { tryParse } from './find-templates.ts';
import { linkStacks } from './links.ts';
import type {
  NamedValues,
  ParsedStack,
  Project,
  ProjectChoice,
  ProjectFiles,
  ProjectStack,
} from './model.ts';
import { parseParameterFile, selectValues } from './parameter-values.ts';
import { inferPlace, sharePlaces } from './stack-places.ts';

type NamedTemplate = Pick<ProjectStack, 'name' | 'template'>;
/** A malformed template has no `template`. Checking the stack reports its error. */
type ConfiguredStack = Omit<ParsedStack, 'template'> & { readonly template: Template | undefined };

/** Whether the configuration replaces the discovered stacks, instead of amending them. */
export function listsStacks({ settings: { stacks } }: ProjectConfig): boolean {
  const entries = Object.values(stacks ?? {});
  return entries.length === 0 ? stacks !== undefined : entries.some(({ template }) => template);
}

/** @throws UserError `InvalidOption` for an unknown stack or a circular dependency */
export function configureStacks(
  discover: (stackName?: string) => Project,
  config: ProjectConfig,
  files: ProjectFiles,
): Required<Pick<Project, 'stacks' | 'unused' | 'choices'>> & Pick<Project, 'linking'> {
  const { stacks: entries, parameters, account, region } = config.settings;
  const discovered = discover();
  const { unused = [] } = discovered;
  if ([entries, parameters, account, region].every((value) => value === undefined)) {
    return { stacks: discovered.stacks, unused, choices: discovered.choices };
  }
  const { candidates = [] } = discovered;
  const names = Object.keys(entries ?? {});
  // A stack that has an entry is checked, whatever discovery decided.
  const isAmended = ({ name, template }: NamedTemplate) =>
    names.includes(name) && discovered.stacks.every((one) => one.template !== template);
  // Only the base can link such a template to a service.
  const unlinked = candidates
    .map(({ stack }) => stack)
    .filter(
      (one) =>
        isAmended(one) && !listsStacks(config) && !unused.some(({ name }) => name === one.name),
    )
    .filter((one) => !discoverProject(files).stacks.some(({ name }) => name === one.name));
  const known = [...discovered.stacks, ...unused.filter(isAmended), ...unlinked].map((stack) => {
    const { alias = stack.name } = findCandidate(stack, candidates) ?? {};
    const isTaken = discovered.stacks.some(({ name }) => name === alias);
    const usesAlias = !isTaken && !names.includes(stack.name) && isReferenced(alias, config);
    return usesAlias ? { ...stack, name: alias } : stack;
  });
  const listed = Object.entries(entries ?? {}).flatMap(([name, entry]): NamedTemplate | [] => {
    const template = entry.template ?? known.find((one) => one.name === name)?.template;
    if (template !== undefined) return { name, template };
    // The entry can amend a stack of another environment.
    if (discoverProject(files).stacks.some((one) => one.name === name)) return [];
    throw createUnknownStackError(config, ['stacks', name], name, discovered.stacks);
  });
  const selected = listsStacks(config) ? listed : known;
  const configured = selected.map((stack) =>
    configureStack(stack, discover(stack.name), config, files),
  );
  const given = configured.map(({ stack }) => stack);
  const isChosen = (name: string) => listsStacks(config) || isReferenced(name, config);
  const optional = [
    ...known.filter(({ name, isOptional }) => isOptional && !isChosen(name)),
    ...listed.filter(({ name }) => getEntry(entries, name)?.match),
  ];
  const linked = linkAll(sortByDependencies(configured, config), optional, files);
  const isChecked = (path: string) => linked.stacks.some(({ template }) => template === path);
  const isCurrent = ({ kind, subject }: ProjectChoice) => {
    if (kind === 'template' && unused.some(({ template }) => template === subject))
      return !isChecked(subject) && !listsStacks(config);
    if (kind !== 'parameters')
      return kind !== 'dependency' && !(kind === 'template' && listsStacks(config));
    const users = given.filter(({ template }) => template === subject);
    if (users.length === 0) return !discovered.stacks.some(({ template }) => template === subject);
    return users.some(({ name }) => getEntry(entries, name)?.parametersFile === undefined);
  };
  const unlisted = listsStacks(config) ? listUnlisted(discovered, given) : [];
  const choices = [...unlisted, ...discovered.choices.filter(isCurrent), ...linked.choices];
  // The base can need a template that the work tree no longer links.
  const spare = (listsStacks(config) ? [] : candidates)
    .filter(({ stack }) =>
      given.every((one) => one.name !== stack.name && one.template !== stack.template),
    )
    .map((one) => ({
      ...one,
      ...configureStack(one.stack, discovered, config, files),
      template: one.template,
      isNameDerived: one.isNameDerived,
    }));
  return {
    stacks: linked.stacks,
    linking: { ...linked.linking, inputs: [...linked.linking.inputs, ...spare] },
    unused: listsStacks(config) ? [] : unused,
    choices: [...new Map(choices.map((choice) => [JSON.stringify(choice), choice])).values()],
  };
}

function isReferenced(name: string, { settings: { stacks = {} } }: ProjectConfig): boolean {
  const names = Object.entries(stacks).flatMap(([own, { dependsOn = [], parameters = {} }]) => [
    own,
    ...dependsOn,
    ...Object.values(parameters).flatMap((value) => (typeof value === 'string' ? [] : value.stack)),
  ]);
  return names.includes(name);
}

/** A template has several candidates if the commands deploy it under several names. */
function findCandidate({ name, template }: NamedTemplate, candidates: readonly ParsedStack[]) {
  const own = candidates.filter(({ stack }) => stack.template === template);
  return own.find(({ stack }) => stack.name === name) ?? own[0];
}

/** Names the templates with a service that a list of stacks leaves out, such as a new one. */
function listUnlisted(
  { stacks, unused = [], candidates = [] }: Project,
  listed: readonly NamedTemplate[],
): readonly ProjectChoice[] {
  return [...stacks, ...unused]
    .filter((stack) => listed.every(({ template }) => template !== stack.template))
    .filter((stack) => {
      const found = findCandidate(stack, candidates);
      return found === undefined || found.hasService || found.isUnused;
    })
    .map(({ name, template }) => ({
      kind: 'template',
      subject: template,
      chosen: null,
      reason: `the configuration does not list it; to check it, add under stacks: ${name}: { template: ${JSON.stringify(template)} }`,
    }));
}

function configureStack(
  { name, template: path }: NamedTemplate,
  { candidates = [] }: Project,
  { settings }: ProjectConfig,
  files: ProjectFiles,
): ConfiguredStack {
  const {
    parameters: own = {},
    valuesFrom,
    match,
    ...entry
  }: StackSettings = getEntry(settings.stacks, name) ?? {};
  const found = findCandidate({ name, template: path }, candidates);
  const template = found?.template ?? readTemplate(files, path);
  const declared = toObject(getMember(template?.body, 'Parameters'));
  const { parametersFile: file } = entry;
  const isOtherFile = file !== undefined && file !== found?.stack.parametersFile;
  const known = isOtherFile ? readValues(files, file, template) : (found?.parameters ?? {});
  const inherited: Partial<ProjectStack> = isOtherFile
    ? inferPlace(known, undefined)
    : { ...found?.stack };
  const shared = Object.entries(settings.parameters ?? {}).filter(([key]) =>
    Object.hasOwn(declared, key),
  );
  const values = { ...inherited.parameters };
  const sources = { ...inherited.parameterSources };
  const guessedOutputs = new Map(
    Object.entries(own).flatMap(([key, value]) =>
      typeof value !== 'string' && value.match ? [[key, value] as const] : [],
    ),
  );
  const configured = [
    ...shared,
    ...Object.entries(own).filter(([key]) => !guessedOutputs.has(key)),
  ];
  const origins = inherited.origins?.filter(({ name }) =>
    configured.every(([key]) => key !== name),
  );
  for (const [key, value] of configured) {
    delete values[key];
    delete sources[key];
    if (typeof value === 'string') values[key] = value;
    else sources[key] = value;
  }
  const { account = inherited.account, region = inherited.region } = settings;
  const dependsOn = [
    ...(entry.dependsOn ?? []),
    ...Object.values(sources).map(({ stack }) => stack),
  ];
  const stack: ProjectStack = {
    ...inherited,
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
    ...entry,
    name,
    template: path,
    parameters: values,
    ...(origins && { origins }),
    parameterSources: sources,
    dependsOn: [...new Set(dependsOn)],
  };
  const hasService = found?.hasService ?? true;
  const all = { ...known, ...values };
  return {
    ...found,
    ...((valuesFrom || guessedOutputs.size > 0) && { guessedOutputs }),
    stack,
    template,
    parameters: all,
    hasService,
    isNameDerived: false,
  };
}

/** Returns undefined if the file is missing or malformed. */
export function readTemplate(files: ProjectFiles, path: string): Template | undefined {
  return tryParse(files.read(path) ?? '', path).template;
}

function readValues(
  files: ProjectFiles,
  path: string,
  template: Template | undefined,
): NamedValues {
  const { entries } = parseParameterFile(path, files.read(path) ?? '');
  return selectValues(entries, getMember(template?.body, 'Parameters')).values;
}

/** @param optional - The stacks that are checked only if a link still needs them */
function linkAll(
  stacks: readonly ConfiguredStack[],
  optional: readonly NamedTemplate[],
  files: ProjectFiles,
) {
  const parsed = stacks.flatMap(({ template, ...rest }) => (template ? { ...rest, template } : []));
  let linked = finishSteps(linkStacks(parsed, files));
  // Linking keeps only what a service needs, but every configured stack is checked.
  const needed = linked.stacks.filter(({ isOptional }) => !isOptional);
  const kept = new Set([...needed, ...optional].map(({ name }) => name));
  if (kept.size < parsed.length) {
    const roots = parsed.map((one) =>
      kept.has(one.stack.name) ? one : { ...one, isDeployed: true },
    );
    linked = finishSteps(linkStacks(roots, files));
  }
  const malformed = stacks.flatMap(({ template, stack }) => (template ? [] : stack));
  return { ...linked, stacks: [...sharePlaces(linked.stacks, parsed), ...malformed] };
}

function sortByDependencies(
  stacks: readonly ConfiguredStack[],
  config: ProjectConfig,
): readonly ConfiguredStack[] {
  const byName = new Map(stacks.map((one) => [one.stack.name, one]));
  const sorted = new Set<ConfiguredStack>();
  const visit = (current: ConfiguredStack, chain: readonly string[]) => {
    if (sorted.has(current)) return;
    const { name, dependsOn = [], parameterSources = {} } = current.stack;
    for (const other of dependsOn) {
      const key = Object.keys(parameterSources).find(
        (one) => parameterSources[one]?.stack === other,
      );
      const setting = [
        'stacks',
        name,
        ...(key === undefined ? ['dependsOn'] : ['parameters', key]),
      ];
      const next = byName.get(other);
      if (next === undefined) {
        throw createUnknownStackError(
          config,
          setting,
          other,
          stacks.map(({ stack }) => stack),
        );
      }
      if (chain.includes(other)) {
        const cycle = [...chain.slice(chain.indexOf(other)), other].join(' → ');
        throw new UserError('InvalidOption', `The stacks depend on each other: ${cycle}`, {
          hint: 'Remove one of the dependencies.',
          span: config.locate(setting),
        });
      }
      visit(next, [...chain, other]);
    }
    sorted.add(current);
  };
  for (const one of stacks) visit(one, [one.stack.name]);
  return [...sorted];
}

function createUnknownStackError(
  config: ProjectConfig,
  setting: Path,
  name: string,
  stacks: readonly NamedTemplate[],
): UserError {
  const names = stacks.map((stack) => stack.name);
  const suggestion = suggestName(name, names);
  return new UserError('InvalidOption', `The project has no stack named ${name}`, {
    hint: suggestion
      ? `Did you mean "${suggestion}"?`
      : `List it under "stacks" with its template. Known stacks: ${names.join(', ') || 'none'}.`,
    span: config.locate(setting),
  });
}
