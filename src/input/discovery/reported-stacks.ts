// Scripts look up stacks in the result, so reading another tool's files must not rename or move them.

import type { EntryPoint } from './commands/model.ts';
import { listCommandSettings } from './deploy/command-settings.ts';
import { listDeployCommands } from './deploy-commands.ts';
import { discoverProject } from './discover.ts';
import { listJobEnvironments } from './environments/jobs.ts';
import { nameCommands } from './environments/name-sources.ts';
import { findSurvey, type NamedSurvey } from './environments/survey.ts';
import type { ProjectFiles } from './model.ts';
import type { ProjectVersion } from './pair-projects.ts';

/**
 * Maps the name of each stack to the one that it has without the adapters, in that order. The map is
 * empty if no adapter found a deployment.
 */
export function mapReportedNames(
  { project, files }: ProjectVersion,
  environment: string | undefined,
): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  if (!findSurvey(files)?.commands.some(({ command }) => isAdapted(command.entry))) return names;
  const { stacks, candidates = [] } = discoverProject(files, {
    environment,
    guessesOutputs: project.candidates?.some((one) => one.guessesOutputs) === true,
    narrow: (survey) => omitAdapters(survey, files),
  });
  for (const { name, template } of stacks) {
    const own = project.stacks.filter((one) => one.template === template && !names.has(one.name));
    const found = own.find((one) => one.name === name) ?? own[0];
    // A stated name that differs belongs to another environment.
    const isStated = candidates.some((one) => one.stack.name === name && !one.isNameDerived);
    if (found) names.set(found.name, isStated ? found.name : name);
  }
  return names;
}

function isAdapted({ kind, file }: EntryPoint): boolean {
  return kind === 'declared' || kind === 'job' || /\.(ps1|bat|cmd)$/.test(file);
}

function omitAdapters(survey: NamedSurvey, files: ProjectFiles): NamedSurvey {
  // A script that a job calls is also an entry point of its own.
  const callers = survey.commands.flatMap(({ command: { entry, file } }) =>
    isAdapted(entry) && entry.kind !== 'declared' && file !== entry.file ? entry.file : [],
  );
  const paths = files.paths.filter((path) => !callers.includes(path));
  const all =
    callers.length > 0
      ? listDeployCommands({ ...files, paths, unread: new Map() }, survey.templates)
      : survey.commands;
  const commands = all.filter(({ command }) => !isAdapted(command.entry));
  const jobs = listJobEnvironments(commands, files);
  const stated = nameCommands(listCommandSettings(commands, files), jobs);
  return { ...survey, commands, jobs, stated };
}
