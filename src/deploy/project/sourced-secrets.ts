// Selects the values of sourced files that the output of a check must not show.

import { listSourcedValues, type Project, type ProjectFiles } from '../../input/discovery/index.ts';

/** Unrelated text has these too: short words and numbers, switches, stages and Regions. */
const COMMON =
  /^(.{0,3}|[a-z]{4}|\d{4,5}|false|(en|dis)abled|latest|production|staging|development|[a-z]{2}(-[a-z]+)+-\d)$/i;

/** Omits what a template or a path shows anyway. */
export function listHiddenValues(version: {
  readonly project: Project;
  readonly files: ProjectFiles;
}): readonly string[] {
  const { project, files } = version;
  const commands = project.apps.flatMap((app) => app.commands ?? []);
  const all = [...listSourcedValues(files), ...commands.flatMap((one) => one.sourced ?? [])];
  return [...new Set(all)].filter(
    (value) =>
      !COMMON.test(value) &&
      !files.paths.some((path) => path.includes(value)) &&
      !project.stacks.some(({ template }) => files.read(template)?.includes(value)),
  );
}
