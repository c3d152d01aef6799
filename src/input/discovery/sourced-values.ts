// Finds the values of sourced files that a check uses, so that its output can hide them.

import { listProjectCommands } from './commands/index.ts';
import { mentionsFile } from './deploy/unread-deployments.ts';
import { listSteps } from './deploy-commands.ts';
import { findSurvey } from './environments/survey.ts';
import type { ProjectFiles } from './model.ts';

const ASSIGNED = /(?:=|:-)(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"';)}]+))/g;
const SOURCE_COMMAND = /(?:^|[\s;&@])(?:source|\.) +[^\n;&|]+/g;

/** Returns the parts of passed values that a sourced file states. */
export function selectSourced(passed: readonly string[], files: ProjectFiles): readonly string[] {
  const text = [...listProjectCommands(files).sourced].map((path) => files.read(path)).join('\n');
  const assigned = [...text.matchAll(ASSIGNED)].map((match) => match.slice(1).join(''));
  const words = new Set([...assigned, ...text.split(/[\s"'=,;()\\]+/)]);
  const values = [...new Set(passed)];
  const parts = assigned.flatMap((one) => [one, ...one.split(/\$\{?\w+\}?/)]);
  return [
    ...values.filter((value) => value !== '' && words.has(value)),
    ...parts.filter((part) => part.length > 3 && values.some((value) => value.includes(part))),
  ];
}

/** Lists those that become parameters or build arguments. */
export function listSourcedValues(files: ProjectFiles): readonly string[] {
  const { commands, sourced } = listProjectCommands(files);
  // A file that is sourced by a computed name can be read as a parameter file.
  const plain = (findSurvey(files)?.settings ?? []).filter(({ file }) => file === undefined);
  if (sourced.size + plain.length === 0) return [];
  const lines = [...new Set(commands.flatMap(({ file, entry }) => [file, entry.file]))]
    .flatMap((path) => files.read(path)?.match(SOURCE_COMMAND) ?? [])
    .join('\n');
  const passed = [
    ...listSteps(files).flatMap(({ values }) => [...values.values()].map((one) => one?.text ?? '')),
    ...commands.flatMap(({ words }) =>
      [...words.join('\n').matchAll(/--build-arg[\n=]\w+=(.*)/g)].map(([, value = '']) => value),
    ),
  ];
  return [
    ...selectSourced(passed, files),
    ...plain
      .filter(({ source }) => mentionsFile(lines, source))
      .flatMap(({ entries }) => [...entries.values()].flatMap((value) => value ?? [])),
  ];
}
