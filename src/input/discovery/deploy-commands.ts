// Reads the AWS CLI commands with which a project deploys its templates, without running anything.

import { posix } from 'node:path';
import { filterObjects, getMember, toObject } from '../../base/common/index.ts';
import { UNKNOWN } from '../images/index.ts';
import type { FoundTemplate } from './find-templates.ts';
import { parseCommands } from './images/build-commands.ts';
import {
  addVariables,
  MAKEFILE,
  parseBuildFile,
  readBuildFiles,
  splitMakefile,
  toText,
} from './images/build-files.ts';
import type { NamedValues, ProjectFiles, ProjectStack, UnreadFile } from './model.ts';
import { isUnfilled, type StackSettings } from './parameter-values.ts';
import { rankEnvironment } from './path-words.ts';
import { isTestData } from './test-data.ts';
import { markUnread } from './unread.ts';

export interface DeployCommand {
  /** The workflow, script or Makefile. */
  readonly file: string;
  /** Undefined if the path is computed or leads to no template of the project. */
  readonly template: FoundTemplate | undefined;
  readonly stackName: string;
  /** The words that set parameters. They can contain `UNKNOWN`. */
  readonly parameters: readonly string[];
  /** Whether a variable or a file can add further options. */
  readonly isOpenEnded: boolean;
  readonly unread?: UnreadFile | undefined;
}

const DEPLOYS = /\bcloudformation\s+(deploy|(create|update)-stack|create-change-set)(\s|$)/;
const ASSIGNMENT = /^(?:ParameterKey=(\w+),ParameterValue|(?!ParameterKey=)(\w+))=(.*)$/s;
const TAKES_VALUE = /^--(?!no-|disable-|enable-|force-|fail-on-|debug|tags|capabilities)/;
const IMAGE_PARAMETER = /image|tag$|version$/i;

export function listDeployCommands(
  files: ProjectFiles,
  templates: readonly FoundTemplate[],
): readonly DeployCommand[] {
  return readBuildFiles(files, ({ file, text }) => {
    if (!DEPLOYS.test(text) || isTestData(file, files)) return [];
    const { commands, unread } = listCommands(files, file, text);
    return commands.flatMap((words) => {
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
        isOpenEnded: words.some(
          (word, index) =>
            word.startsWith('--cli-input') ||
            (index > start &&
              word.startsWith(UNKNOWN) &&
              !TAKES_VALUE.test(words[index - 1] ?? '')),
        ),
        unread,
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

function listCommands(
  files: ProjectFiles,
  file: string,
  text: string,
): { commands: readonly (readonly string[])[]; unread?: UnreadFile | undefined } {
  if (MAKEFILE.test(file)) {
    const { recipes, variables } = splitMakefile(text);
    return { commands: recipes.flatMap((recipe) => parseCommands(recipe, variables)) };
  }
  if (!/\.(ya?ml|template)$/.test(file)) {
    const unread = findOpenQuote(file, text);
    if (unread === undefined) return { commands: parseCommands(text, {}) };
    const script = text.replace(/["']/g, '');
    return { commands: parseCommands(script, {}), unread: markUnread(files, unread) };
  }
  if (!/^["']?jobs\b/m.test(text) && !file.includes('.github/')) return { commands: [] };
  const { body, unread } = parseBuildFile(files, file, text);
  if (unread) {
    const script = text.replace(/\brun:/g, '').replace(/\n\s*--/g, ' --');
    return { commands: parseCommands(script, {}), unread };
  }
  const commands = filterObjects(Object.values(toObject(body['jobs']))).flatMap((job) =>
    filterObjects(job['steps']).flatMap((step) => {
      const variables = [body['env'], job['env'], step['env']].reduce<NamedValues>(
        addVariables,
        {},
      );
      return parseCommands(toText(step['run']), variables);
    }),
  );
  return { commands };
}

/** Finds a quote in a deploy command that is never closed. Here-documents and nested quotes hide it. */
function findOpenQuote(path: string, script: string): UnreadFile | undefined {
  if (/<<|\$[({][^)}\n]*["']|\$'|`/.test(script) || /^#!(?!.*sh\b)/.test(script)) return undefined;
  const tokens = script.matchAll(/\\[\s\S]|(?<!\S)#.*|'[^']*'|"(?:\\[\s\S]|[^"\\])*"|(["'])/g);
  const open = [...tokens].find(([, quote]) => quote !== undefined);
  if (open === undefined) return undefined;
  const before = script.slice(0, open.index);
  const command =
    before
      .replace(/\\\r?\n/g, ' ')
      .split('\n')
      .at(-1) ?? '';
  if (!DEPLOYS.test(command)) return undefined;
  const errorAt = {
    line: before.split('\n').length,
    column: open.index - before.lastIndexOf('\n'),
  };
  return { path, reason: `a quotation mark at line ${errorAt.line} is never closed`, errorAt };
}

/** Finds the parameters without a default that no command passes, if all commands are known. */
export function findOmittedParameters(
  { path, template }: Pick<FoundTemplate, 'path' | 'template'>,
  commands: readonly DeployCommand[],
): ProjectStack['omitted'] {
  // A command with a computed path may deploy any template.
  const possible = commands.filter((command) => (command.template?.path ?? path) === path);
  const [first] = possible;
  const passed = possible.flatMap(({ parameters }) => parameters);
  const isUncertain = possible.some((one) => !one.template || one.isOpenEnded || one.unread);
  if (first === undefined || isUncertain || !passed.every((word) => /^\w+=/.test(word)))
    return undefined;
  const words = passed.join(' ').split(/\W+/);
  const parameters = Object.entries(toObject(template?.body['Parameters']))
    .filter(([name, one]) => getMember(one, 'Default') === undefined && !words.includes(name))
    .map(([name]) => name);
  return parameters.length === 0 ? undefined : { file: first.file, parameters };
}

/** Lists the parameters that one file passes to one stack with different values, as in two steps. */
export function listVaryingParameters(
  path: string,
  commands: readonly DeployCommand[],
): readonly string[] {
  const values = new Map<string, string>();
  const varying = new Set<string>();
  for (const { file, template, stackName, parameters } of commands) {
    for (const word of template?.path === path ? parameters : []) {
      const [, key, name = key, value = ''] = ASSIGNMENT.exec(word) ?? [];
      const id = `${file} ${stackName} ${name}`;
      if (name !== undefined && (values.get(id) ?? value) !== value) varying.add(name);
      values.set(id, value);
    }
  }
  return [...varying];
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
  const { file, template, stackName, parameters, unread } = command;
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
  return [{ template: template.path, source: file, label, entries, match: 'command', unread }];
}
