// Reads what the `cdk` commands of a project pass to its apps.

import { posix } from 'node:path';
import { mayNameSecret } from '../../base/common/index.ts';
import { UNKNOWN } from '../images/index.ts';
import { findScript } from './app-entries.ts';
import { isFiller, readAppSource } from './app-hints.ts';
import { listCommandPaths, listProjectCommands, type ProjectCommand } from './commands/index.ts';
import type { AppCommand, NamedValues, ProjectFiles } from './model.ts';
import { findEnvironmentWord, namesEnvironment, rankEnvironment } from './path-words.ts';
import { selectSourced } from './sourced-values.ts';

const PROGRAM = /(^|\/)(aws-)?cdk(@[^/]*)?$/;
const ACTION = /^(deploy|synth|synthesize|diff|ls|list)$/;
/** The app's other variables count only if its source names them. */
const ENVIRONMENT_VARIABLES = {
  CDK_DEFAULT_ACCOUNT: /^\d{12}$/,
  CDK_DEFAULT_REGION: /^[a-z]{2,4}(-[a-z]+)+-\d+$/,
  AWS_REGION: /-\d+$/,
  AWS_DEFAULT_REGION: /-\d+$/,
};
/** These select the user's credentials, or change how programs run. */
const UNSAFE_VARIABLE =
  /^(AWS_(DEFAULT_)?PROFILE|AWS_\w+_(FILE|URI)|AWS_ENDPOINT\w*|PATH|HOME|NODE_OPTIONS|(LD|DYLD)_\w+|PYTHON\w+)$/;

export interface FoundCommand extends AppCommand {
  readonly command: ProjectCommand;
  readonly contextKeys: readonly string[];
  /** Its values and names, which can mention an environment. */
  readonly labels: readonly string[];
}

/** Lists the commands by the directory of their app, the preferred ones first. */
export function listAppCommands(
  files: ProjectFiles,
  directories: readonly string[],
): ReadonlyMap<string, readonly FoundCommand[]> {
  const found = new Map<string, FoundCommand[]>();
  const { commands } = listProjectCommands(files);
  for (const command of commands) {
    const start = command.words.findIndex((word) => PROGRAM.test(word));
    const args = command.words.slice(start + 1);
    const action = args.find((word) => ACTION.test(word));
    const isText = /^(echo|printf|cd)$/.test(command.words[0] ?? '');
    if (start < 0 || action === undefined || isText) continue;
    const given = readOptions(args, 'app').at(-1);
    const isProgram = given !== undefined && /\s|\.[cm]?js$/.test(given); // Otherwise it is an assembly.
    const { directory, app } = isProgram
      ? locateProgram(given, command, directories, files)
      : { directory: findDirectory(command, directories), app: undefined };
    if (directory === undefined || (app ?? given)?.includes(UNKNOWN)) continue;
    const assignments = readOptions(args, 'context').map(splitAssignment);
    const context = keepKnown(assignments);
    const computed = [
      ...assignments,
      ...Object.entries(command.variables).map(([key, { text }]) => [key, text] as const),
    ].flatMap(([key, value]) => (value.includes(UNKNOWN) ? key : []));
    const variables = readVariables(command, commands, () => readAppSource(files, directory));
    const { name, file } = command.entry;
    const labels = [
      Object.values({ ...variables, ...context })
        .filter(isWord)
        .join(' '),
      name,
      file,
    ];
    const own = {
      file: command.file,
      deploys: action === 'deploy',
      ...(app !== undefined && { app }),
      context,
      variables,
      computed,
      sourced: selectSourced([context, variables].flatMap(Object.values), files),
      command,
      contextKeys: assignments.map(([key]) => key),
      labels,
    };
    // The lists are reversed, because the last of several deployments leaves the final state.
    found.set(directory, [own, ...(found.get(directory) ?? [])]);
  }
  return found;
}

/** Puts the commands for an environment first, and omits those for another. */
export function selectAppCommands(
  commands: readonly FoundCommand[],
  environment: string | undefined,
): readonly FoundCommand[] {
  const rank = ({ labels }: FoundCommand) => rankLabels(labels, environment);
  return commands.filter((one) => Number.isFinite(rank(one))).sort((a, b) => rank(a) - rank(b));
}

/** A program runs where its command does, with or without a `cdk.json`. */
function locateProgram(
  app: string,
  command: ProjectCommand,
  apps: readonly string[],
  { paths }: ProjectFiles,
): { readonly directory: string | undefined; readonly app: string } {
  const script = findScript(app) ?? '';
  const usual = findDirectory(command, apps);
  const places = [...command.directories.map(posix.normalize), usual ?? []].flat();
  const has = (folder: string) =>
    folder === '.' || paths.some((path) => path.startsWith(`${folder}/`));
  if (script.startsWith(UNKNOWN)) {
    const path = listCommandPaths(command, script).find((one) => paths.includes(one));
    const directory = places.find((one) => apps.includes(one)) ?? places.find(has);
    return {
      directory,
      app: path && directory ? app.replace(script, () => posix.relative(directory, path)) : app,
    };
  }
  const own = places.find((one) => paths.includes(posix.join(one, script)));
  // A compiled script is not among the files.
  const isOutside = usual === undefined || script.startsWith(`${usual}/`);
  const certain = places.find((one) => one === command.directory && has(one));
  return { directory: own ?? (isOutside ? certain : usual), app };
}

/** Puts deployments first, and among them those of the app of `cdk.json`. Removes repetitions. */
export function orderAppCommands(
  commands: readonly AppCommand[],
  written: string | undefined,
): readonly AppCommand[] {
  const sorted = commands
    .map(({ file, deploys, app, context, variables, computed, sourced = [] }): AppCommand => {
      return {
        file,
        deploys,
        ...(app !== undefined && app !== written && { app }),
        context,
        variables,
        computed,
        ...(sourced.length > 0 && { sourced }),
      };
    })
    .filter(({ app }) => (app ?? written) !== undefined)
    .sort((a, b) => Number(b.deploys) - Number(a.deploys) || Number(!b.app) - Number(!a.app));
  const keys = sorted.map(({ app, context, variables, computed }) =>
    JSON.stringify([app, context, variables, computed]),
  );
  return sorted.filter((_, index) => keys.indexOf(keys[index] ?? '') === index);
}

function findDirectory({ directory, directories }: ProjectCommand, apps: readonly string[]) {
  const likely = directories.map(posix.normalize).find((one) => apps.includes(one));
  const isOnly = apps.length === 1 && (directory === undefined || directory === '.');
  return likely ?? (isOnly ? apps[0] : undefined);
}

/** Reads `--name value`, `--name=value` and the same with the first letter. */
function readOptions(args: readonly string[], name: string): readonly string[] {
  const flags = [`--${name}`, `-${name.charAt(0)}`];
  return args.flatMap((word, index) => {
    const [flag, value] = splitAssignment(word);
    if (!flags.includes(flag)) return [];
    return word.includes('=') ? value : (args[index + 1] ?? []);
  });
}

function splitAssignment(word: string): readonly [string, string] {
  const [name = '', ...rest] = word.split('=');
  return [name, rest.join('=')];
}

function keepKnown(entries: readonly (readonly [string, string])[]): NamedValues {
  return Object.fromEntries(
    entries.filter(([name, value]) => !(name + value).includes(UNKNOWN) && !isFiller(value)),
  );
}

/** In a workflow, an earlier step that configures credentials also sets the Region. */
function readVariables(
  command: ProjectCommand,
  all: readonly ProjectCommand[],
  readSource: () => string,
): NamedValues {
  const region = all
    .slice(0, all.indexOf(command))
    .findLast(({ entry, action }) => entry === command.entry && action?.inputs['aws-region'])
    ?.action?.inputs['aws-region'];
  const entries = Object.entries({ ...(region && { AWS_REGION: region }), ...command.variables });
  const formats: { readonly [name: string]: RegExp } = ENVIRONMENT_VARIABLES;
  const isPassed = ([name, value]: readonly [string, string]) =>
    Object.hasOwn(formats, name)
      ? formats[name]?.test(value)
      : /^\w+$/.test(name) &&
        !UNSAFE_VARIABLE.test(name) &&
        !mayNameSecret(name) &&
        new RegExp(`\\b${name}\\b`).test(readSource());
  return keepKnown(entries.map(([name, { text }]) => [name, text] as const).filter(isPassed));
}

function isWord(value: string): boolean {
  return /^[\w-]+$/.test(value);
}

/**
 * Production comes first, then a command for no particular environment. A command for another
 * environment than the requested one gets an infinite rank.
 */
function rankLabels(labels: readonly string[], environment: string | undefined): number {
  const label = labels.find(
    (text) => findEnvironmentWord(text) || (environment && namesEnvironment(text, environment)),
  );
  if (label === undefined) return 0.5;
  if (environment === undefined) return rankEnvironment(findEnvironmentWord(label) ?? '');
  return namesEnvironment(label, environment) ? 0 : Number.POSITIVE_INFINITY;
}
