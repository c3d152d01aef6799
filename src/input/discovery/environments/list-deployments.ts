// Lists the environments that the files of a project state.

import type { ProjectDeployment } from '../model.ts';
import type { StackSettings } from '../parameter-values.ts';
import {
  findEnvironmentName,
  isSameName,
  namesEnvironment,
  orderEnvironment,
  toNameKey,
} from '../path-words.ts';
import type { RootTemplate } from '../root-templates.ts';
import { findPassedName, isDeployable } from './name-sources.ts';
import {
  DEFAULT_ENVIRONMENT,
  findValue,
  isEnvironmentKey,
  listSelectors,
  nameValue,
} from './selectors.ts';
import type { NamedSurvey } from './survey.ts';

export function listSources(
  { stated, settings }: NamedSurvey,
  path: string,
): readonly StackSettings[] {
  return [...stated, ...settings].filter((one) => one.template === path && isDeployable(one));
}

/**
 * @param roots - The templates that are checked
 * @returns the environments, starting with the one that is closest to production
 */
export function listDeployments(
  survey: NamedSurvey,
  roots: readonly RootTemplate[],
): readonly ProjectDeployment[] {
  const found = new Map<string, ProjectDeployment>();
  const add = (environment: string | undefined, statedIn: ProjectDeployment['statedIn']) => {
    if (environment !== undefined && !found.has(toNameKey(environment)))
      found.set(toNameKey(environment), { environment, statedIn });
  };
  const findCommand = (source: StackSettings) => survey.stated.find((one) => one === source);
  const locate = (source: StackSettings) => {
    const { command } = survey.commands[findCommand(source)?.deployment.position ?? -1] ?? {};
    return command
      ? { file: command.file, line: command.line }
      : { file: source.source.replace(/ \[.*\]$/, '') };
  };
  const addSources = ({ path }: RootTemplate) => {
    for (const one of listSources(survey, path)) add(one.environment, locate(one));
  };
  roots.forEach(addSources);
  for (const { environment, path } of roots) add(environment, { file: path });
  // A service that is the same everywhere has the environments of the stacks that it can import from.
  if (found.size === 0 && roots.length > 0)
    survey.roots
      .filter(({ template }) =>
        JSON.stringify(template?.body['Outputs'] ?? {}).includes('"Export"'),
      )
      .forEach(addSources);

  for (const { path } of roots) {
    const sources = listSources(survey, path);
    if (!sources.some(({ environment }) => environment)) continue;
    const general = sources.find((one) => {
      const command = findCommand(one);
      const isComplete =
        !command || (command.hasValues && !command.deployment.computed.some(isEnvironmentKey));
      return !one.environment && one.match !== 'keys' && isComplete;
    });
    const passed = general && findPassedName(general);
    const isFree = passed && !sources.some(({ environment }) => isSameName(environment, passed));
    if (general) add(isFree ? passed : DEFAULT_ENVIRONMENT, locate(general));
  }

  const selectors = roots.flatMap(({ template, path, environment }) =>
    environment ? [] : listSelectors(template).map((one) => ({ ...one, file: path })),
  );
  for (const [index, { command }] of survey.commands.entries())
    for (const name of survey.jobs[index]?.options ?? [])
      if (
        selectors.some(({ isClosed, values }) => !isClosed || findValue(values, name) !== undefined)
      )
        add(name, { file: command.entry.file });

  const isStated = found.size > 1;
  const allSources = roots.flatMap(({ path }) => listSources(survey, path));
  for (const own of selectors) {
    // A nested or linked stack can hold the mapping.
    const namesakes = own.isClosed
      ? [own]
      : survey.templates.flatMap(({ template, path, skipReason }) =>
          listSelectors(skipReason ? undefined : template).flatMap((one) =>
            one.name === own.name ? { ...one, file: path } : [],
          ),
        );
    for (const { name, values, isDecisive, isClosed, defaultValue, file } of namesakes) {
      if (!isDecisive && (isStated || !isClosed)) continue;
      const passed = allSources.flatMap(({ entries }) => entries.get(name) || []);
      // A default that the sources replace is deployed nowhere.
      const open = values.filter(
        (value) => !isStated || value !== defaultValue || passed.length === 0,
      );
      for (const value of isClosed ? values : [...open, ...passed])
        if (!allSources.some((one) => one.environment && one.entries.get(name) === value))
          add(nameValue(value), { file });
    }
  }
  // What is for `prod` is a part of `prod-eu` and `prod-us`.
  const isPart = (name: string) =>
    findEnvironmentName(name) === name &&
    allSources.some(
      ({ environment = name }) =>
        !isSameName(environment, name) && namesEnvironment(environment, name),
    ) &&
    !allSources.some(({ environment }) => isSameName(environment, name));
  return [...found.values()]
    .filter(({ environment }) => !isPart(environment))
    .sort((a, b) => orderEnvironment(a.environment) - orderEnvironment(b.environment));
}
