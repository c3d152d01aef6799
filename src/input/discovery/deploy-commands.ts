// Reads the AWS CLI commands with which a project deploys its templates, without running anything.

import { posix } from 'node:path';
import { filterObjects, getMember, toObject } from '../../base/common/index.ts';
import { UNKNOWN } from '../images/index.ts';
import type { FoundTemplate } from './find-templates.ts';
import { parseCommands } from './images/build-commands.ts';
import {
  addVariables,
  MAKEFILE,
  parseYaml,
  readBuildFiles,
  splitMakefile,
  toText,
} from './images/build-files.ts';
import type { NamedValues, ProjectFiles } from './model.ts';
import { isUnfilled, type StackSettings } from './parameter-values.ts';
import { rankEnvironment } from './path-words.ts';
import { isTestData } from './test-data.ts';

export interface DeployCommand {
  /** The workflow, script or Makefile. */
  readonly file: string;
  /** Undefined if the path is computed or leads to no template of the project. */
  readonly template: FoundTemplate | undefined;
  readonly stackName: string;
  /** The words that set parameters. They can contain `UNKNOWN`. */
  readonly parameters: readonly string[];
}

const DEPLOYS = /\bcloudformation\s+(deploy|(create|update)-stack|create-change-set)(\s|$)/;
const ASSIGNMENT = /^(?:ParameterKey=(\w+),ParameterValue|(?!ParameterKey=)(\w+))=(.*)$/s;
const IMAGE_PARAMETER = /image|tag$|version$/i;

export function listDeployCommands(
  files: ProjectFiles,
  templates: readonly FoundTemplate[],
): readonly DeployCommand[] {
  return readBuildFiles(files, ({ file, text }) => {
    if (!DEPLOYS.test(text) || isTestData(file, files)) return [];
    return listCommands(file, text).flatMap((words) => {
      const start = words.indexOf('cloudformation');
      const isPrinted = /^(echo|printf|log\w*)$/.test(words[0] ?? '');
      if (start < 1 || isPrinted || !DEPLOYS.test(words.slice(start, start + 2).join(' ')))
        return [];
      const [path = UNKNOWN] = getOption(words, /^--template(-file|-body)?$/);
      return {
        file,
        template: findTemplate(path, file, templates),
        stackName: getOption(words, /^--stack-name$/).join(''),
        parameters: getOption(words, /^--parameter(s|-overrides)$/),
      };
    });
  });
}

/** Whether a file that deploys the template assigns a variable or a command's output to the parameter. */
export function isComputedByDeployment(
  files: ProjectFiles,
  template: string,
  parameter: string,
): boolean {
  const assignments = /\b(\w+)(?:,ParameterValue)?=["']?\$/g;
  return readBuildFiles(files, ({ file, text }) =>
    DEPLOYS.test(text) && text.includes(posix.basename(template)) && !isTestData(file, files)
      ? [...text.matchAll(assignments)].map(([, name]) => name)
      : [],
  ).includes(parameter);
}

function listCommands(file: string, text: string): readonly (readonly string[])[] {
  if (MAKEFILE.test(file)) {
    const { recipes, variables } = splitMakefile(text);
    return recipes.flatMap((recipe) => parseCommands(recipe, variables));
  }
  if (!/\.(ya?ml|template)$/.test(file)) return parseCommands(text, {});
  const { env, jobs } = parseYaml(text);
  return filterObjects(Object.values(toObject(jobs))).flatMap((job) =>
    filterObjects(job['steps']).flatMap((step) => {
      const variables = [env, job['env'], step['env']].reduce<NamedValues>(addVariables, {});
      return parseCommands(toText(step['run']), variables);
    }),
  );
}

/** Returns the words up to the next option. */
function getOption(words: readonly string[], name: RegExp): readonly string[] {
  const split = words.flatMap((word) => /^(--[\w-]+)=(.*)$/s.exec(word)?.slice(1) ?? word);
  const start = split.findIndex((word) => name.test(word));
  const rest = start < 0 ? [] : split.slice(start + 1);
  const end = rest.findIndex((word) => word.startsWith('--'));
  return end < 0 ? rest : rest.slice(0, end);
}

/** The working directory is unknown, so the end of the path has to identify one template. */
function findTemplate(
  written: string,
  file: string,
  templates: readonly FoundTemplate[],
): FoundTemplate | undefined {
  const path = written.replace(/^file:\/\//, '').replace(new RegExp(`^${UNKNOWN}/`), '');
  const end = `/${posix.normalize(path).replace(/^(\.\.\/)+/, '')}`;
  const fitting = templates.filter((template) => `/${template.path}`.endsWith(end));
  if (fitting.length === 1) return fitting[0];
  return fitting.find((template) => template.path === posix.join(posix.dirname(file), path));
}

/**
 * Returns the literal values of a command. A literal may only work together with a computed value,
 * as `UseHttps=true` does with a certificate, so a command that computes a replacement for a
 * default gives none. An image is independent of the other values.
 */
export function toCommandSettings(command: DeployCommand): readonly StackSettings[] {
  const { file, template, stackName, parameters } = command;
  if (template === undefined) return [];
  const declared = getMember(template.template?.body, 'Parameters');
  const entries = new Map<string, string | null>();
  for (const word of parameters) {
    const [, key, name = key, text = ''] = ASSIGNMENT.exec(word) ?? [];
    if (name === undefined) return [];
    const value = key === undefined ? text : text.replace(/^(["'])(.*)\1$/s, '$2');
    const isComputed = value.includes(UNKNOWN) || (value !== '' && isUnfilled(value));
    const hasDefault = getMember(getMember(declared, name), 'Default') !== undefined;
    if (isComputed && hasDefault && !IMAGE_PARAMETER.test(name)) return [];
    entries.set(name, isComputed ? null : value.replaceAll('\\,', ','));
  }
  const values = [...entries.values()].flatMap((value) => value || []);
  if (values.length === 0) return [];
  const environments = values.filter((value) => rankEnvironment(value) >= 0);
  const label = [posix.basename(file), stackName, ...environments].join(' ');
  return [{ template: template.path, source: file, label, entries, match: 'command' }];
}
