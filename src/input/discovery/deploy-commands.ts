// Lists the commands with which a project deploys its templates.

import { posix } from 'node:path';
import { memoizeWeakly } from '../../base/common/index.ts';
import { UNKNOWN } from '../images/index.ts';
import {
  type CommandText,
  listCommandPaths,
  listProjectCommands,
  type ProjectCommand,
} from './commands/index.ts';
import {
  getOption,
  hasUnknownOptions,
  listArguments,
  type PassedParameters,
  readPassedParameters,
} from './deploy/arguments.ts';
import { isWritten, listNamedPaths, matchesPath } from './deploy/named-files.ts';
import type { FoundTemplate } from './find-templates.ts';
import type { ProjectFiles } from './model.ts';
import { DEFAULT_TEMPLATES, SAM_CONFIG } from './sam-config.ts';
import { isTestData } from './test-data.ts';

export interface DeployCommand extends PassedParameters {
  readonly command: ProjectCommand;
  /** The path as it is written. */
  readonly written: string;
  /** Undefined if the path is computed or leads to no template of the project. */
  readonly template: FoundTemplate | undefined;
  readonly stackName?: CommandText | undefined;
  readonly region?: string | undefined;
  /** The environment of the SAM configuration that it selects. */
  readonly configEnv?: string | undefined;
  /** Whether it passes parameters whose names cannot be read. */
  readonly hasUnreadValues: boolean;
}

/** A command that deploys a template, or prepares one for a later command. */
interface Step extends Omit<DeployCommand, 'template'> {
  readonly role: 'deploy' | 'package' | 'build';
  /** The file that `package` writes, unless that is its standard output. */
  readonly output?: string | undefined;
}

const ACTION = 'aws-actions/aws-cloudformation-github-deploy';
const OPERATIONS = {
  cloudformation: /^(deploy|(create|update)-stack|create-change-set|package)$/,
  sam: /^(deploy|package|build)$/,
};
const PRINTS = /^(echo|printf|log\w*)$/;

export function listDeployCommands(
  files: ProjectFiles,
  templates: readonly FoundTemplate[],
): readonly DeployCommand[] {
  const steps = listSteps(files);
  const consumed = new Set<Step>();
  const resolve = (step: Step): FoundTemplate | undefined => {
    const own = findTemplate(step, templates, files);
    const source = findSource(step, steps, own);
    if (source === undefined) return own;
    consumed.add(source);
    return resolve(source);
  };
  const resolved = steps.map((step) => ({ step, template: resolve(step) }));
  // A pipeline deploys what a build only packages.
  return resolved
    .filter(
      ({ step }) => step.role === 'deploy' || (step.role === 'package' && !consumed.has(step)),
    )
    .map(({ step, template }) => ({ ...step, template }));
}

/** Whether a file that deploys the template passes an unknown value for the parameter. */
export function isComputedByDeployment(
  files: ProjectFiles,
  template: string,
  parameter: string,
): boolean {
  const steps = listSteps(files);
  // The command that passes the value can name a packaged copy of the template.
  const users = steps.filter(({ written }) => written === '' || matchesPath(written, template));
  return steps.some(
    ({ command, values }) =>
      values.get(parameter)?.text.includes(UNKNOWN) &&
      users.some((user) => user.command.file === command.file),
  );
}

/** Finds a file that deploys a stack with the AWS CLI or the SAM CLI, and does not delete it first. */
export function findUpdatingScript(
  files: ProjectFiles,
  stackName: string,
  template: string | undefined,
): string | undefined {
  const deleting = listDeletions(files).map(({ entry }) => entry);
  return listSteps(files).find(({ role, command, written, stackName: name }) => {
    const isOwn =
      name === undefined || name.text.includes(UNKNOWN)
        ? template !== undefined && written !== UNKNOWN && matchesPath(written, template)
        : name.text === stackName;
    return role === 'deploy' && isOwn && !command.action && !deleting.includes(command.entry);
  })?.command.file;
}

/** Whether a script or job that deploys also deletes the stack. */
export function deletesStack(files: ProjectFiles, stackName: string): boolean {
  return listDeletions(files).some(
    (command) =>
      getOption(listArguments(command), /^--stack-name$/)[0]?.text === stackName &&
      listSteps(files).some((step) => step.command.entry === command.entry),
  );
}

function listDeletions(files: ProjectFiles): readonly ProjectCommand[] {
  return listProjectCommands(files).commands.filter(({ words }) =>
    words.some((word) => /^delete(-stack)?$/.test(word)),
  );
}

/** Lists the files of the project that a command deploys as they are. */
export function listDeployedFiles(files: ProjectFiles): readonly string[] {
  return listSteps(files).flatMap(({ command, written }) => {
    const path = listNamedPaths(command, written, files).find((one) => files.paths.includes(one));
    return path === undefined || isWritten(path, command, files) ? [] : path;
  });
}

/** Marks the parts from which `rain merge` builds a template. They are not valid on their own. */
export function skipMergedParts(
  files: ProjectFiles,
  templates: readonly FoundTemplate[],
): readonly FoundTemplate[] {
  const parts = listProjectCommands(files).commands.flatMap((command) => {
    const [program = '', operation, ...rest] = command.words;
    if (posix.basename(program) !== 'rain' || operation !== 'merge') return [];
    return rest
      .filter((word, index) => !/^(-o|--output)$/.test(rest[index - 1] ?? '') && word[0] !== '-')
      .flatMap((word) => listCommandPaths(command, word))
      .map((pattern) => ({ pattern, file: command.file }));
  });
  return templates.map((item) => {
    const { file } =
      parts.find(
        ({ pattern }) =>
          posix.dirname(pattern) === posix.dirname(item.path) && matchesPath(pattern, item.path),
      ) ?? {};
    return file
      ? { ...item, skipReason: `${file} merges it with Rain into one template`, isSource: true }
      : item;
  });
}

export const listSteps = memoizeWeakly((files: ProjectFiles): readonly Step[] =>
  listProjectCommands(files)
    .commands.flatMap((command) => readAction(command) ?? readCommand(command, files) ?? [])
    .filter(({ command }) => !isTestData(command.entry.file, files)),
);

function readAction(command: ProjectCommand): Step | undefined {
  if (command.action?.name.toLowerCase() !== ACTION) return undefined;
  const { name, template, 'parameter-overrides': overrides } = command.action.inputs;
  if (template === undefined) return undefined;
  const passed = readPassedParameters(overrides ? [overrides] : [], 'action');
  return {
    ...passed,
    hasUnreadValues: passed.isOpenEnded,
    command,
    role: 'deploy',
    written: template.text,
    stackName: name,
  };
}

function readCommand(command: ProjectCommand, files: ProjectFiles): Step | undefined {
  const { words: texts } = command;
  const start = texts.findIndex((word) => word === 'cloudformation' || /(^|\/)sam$/.test(word));
  if (start < 0 || PRINTS.test(texts[0] ?? '')) return undefined;
  const isSam = texts[start] !== 'cloudformation';
  // The AWS CLI accepts its general options before the operation too.
  const operation = texts
    .slice(start + 1)
    .find(
      (word, index) =>
        !word.startsWith('-') &&
        !/^--(region|profile|output|query|color|endpoint-url|ca-bundle|cli-\w+-(timeout|format))$/.test(
          texts[start + index] ?? '',
        ),
    );
  if (!OPERATIONS[isSam ? 'sam' : 'cloudformation'].test(operation ?? '')) return undefined;
  if (texts.includes('help') || texts.includes('--help')) return undefined;
  if (texts.includes('--use-previous-template')) return undefined;
  const words = listArguments(command).slice(start);
  const get = (name: RegExp) => getOption(listArguments(command), name)[0];
  const role = operation === 'package' || operation === 'build' ? operation : 'deploy';
  const given = getOption(words, /^--parameter(s|-overrides)$/);
  const passed = readPassedParameters(given, isSam ? 'sam' : 'aws');
  // The option replaces the values of the SAM configuration.
  const usesConfig =
    isSam &&
    given.length === 0 &&
    (get(/^--config-file$/) !== undefined || files.paths.some((path) => SAM_CONFIG.test(path)));
  const asks = isSam && texts.some((word) => word === '--guided' || word === '-g');
  return {
    ...passed,
    hasUnreadValues: passed.isOpenEnded,
    isOpenEnded:
      passed.isOpenEnded || role !== 'deploy' || usesConfig || asks || hasUnknownOptions(words),
    command,
    role,
    written: get(/^(-t|--template(-file|-body|-url)?)$/)?.text ?? (isSam ? '' : UNKNOWN),
    output: get(/^--output-template-file$/)?.text,
    stackName: get(/^--stack-name$/),
    configEnv: get(/^--config-env$/)?.text,
    region: get(/^--region$/)?.text,
  };
}

/** Finds the earlier `package` or `sam build` whose result a step takes. */
function findSource(
  step: Step,
  steps: readonly Step[],
  own: FoundTemplate | undefined,
): Step | undefined {
  if (step.role === 'build') return undefined;
  const { command, written } = step;
  const isSource = ({ role }: Step) =>
    role === 'build' || (role === 'package' && step.role === 'deploy');
  const earlier = steps
    .slice(0, steps.indexOf(step))
    .filter((one) => isSource(one) && one.command.entry === command.entry);
  const isBuilt = written === '' || written.includes('.aws-sam/');
  if (isBuilt) return earlier.findLast(({ role }) => role === 'build');
  const writesIt = ({ output }: Step) =>
    output !== undefined && posix.basename(output) === posix.basename(written);
  const nearby = steps.filter((one) => isSource(one) && one.command.file === command.file);
  const getOnly = (all: readonly Step[]) =>
    new Set(all.map((one) => one.written)).size === 1 ? all[0] : undefined;
  const named = earlier.findLast(writesIt) ?? getOnly(nearby.filter(writesIt));
  if (named !== undefined || own !== undefined) return named;
  // A pipeline's action deploys what a build spec packages.
  if (command.words[0] === 'cloudformation')
    return getOnly(steps.filter(isSource).filter(writesIt));
  const prints = ({ role, output }: Step) => role === 'package' && output === undefined;
  return earlier.findLast(prints) ?? getOnly(nearby.filter(prints));
}

function findTemplate(
  { command, written }: Step,
  templates: readonly FoundTemplate[],
  files: ProjectFiles,
): FoundTemplate | undefined {
  const path = written.replace(/^fileb?:\/\//, '');
  const isDefault = path === '' || path.includes('.aws-sam/');
  const paths = isDefault
    ? command.directories.flatMap((one) => DEFAULT_TEMPLATES.map((name) => posix.join(one, name)))
    : listNamedPaths(command, path, files);
  const [exact] = paths.flatMap((one) => templates.find((item) => item.path === one) ?? []);
  if (exact !== undefined || isDefault) return exact;
  // The start is unknown, or the template was uploaded first. The end has to identify it.
  const known = path.includes('://') ? `/${posix.basename(path)}` : path.split(UNKNOWN).at(-1);
  if (known === undefined || (known !== path && !known.includes('/'))) return undefined;
  const end = posix.join('/', known.slice(known === path ? 0 : known.indexOf('/')));
  const fitting = templates.filter((item) => `/${item.path}`.endsWith(end));
  return fitting.length === 1 ? fitting[0] : undefined;
}
