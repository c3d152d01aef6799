// Reads the jobs of CircleCI 2, and the deployments of the older `circle.yml`.

import { isDeepStrictEqual } from 'node:util';
import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../../base/common/index.ts';
import { markUnread } from '../../unread.ts';
import { ANY_PATH, listPatterns } from '../handovers.ts';
import type { Handover } from '../model.ts';
import { runScript } from '../run-shell.ts';
import {
  callOnce,
  exportVariables,
  findDirectory,
  type Shell,
  spawnShell,
  spend,
  spendText,
} from '../shell-state.ts';
import { createLineFinder, toText } from '../sources.ts';
import { doubtVariables } from '../unread-effects.ts';
import { OTHER, ROOT } from '../values.ts';
import { type Entry, expandMatrix, parseTaggedYaml, UNREAD_SCRIPT } from './entries.ts';

const EXPRESSION = /<<[#^].*?<<\/[^>]*>>|<<\s*\w+\.[^<>\n]*>>/gs;

interface Job {
  readonly body: JsonObject;
  /** Where the project is checked out. */
  readonly home: string;
  readonly findLine: (script: string) => number;
  /** What earlier steps appended to `$BASH_ENV`, which each step runs first. */
  readonly startup: string[];
}

export function listCircleJobs(file: string, { run: { reader } }: Shell): readonly Entry[] {
  const text = reader.read(file);
  const body = parseTaggedYaml(text);
  if (body === undefined) {
    markUnread(reader.files, { path: file, reason: 'it is not plain YAML' });
    return [];
  }
  const jobs = toObject(body['jobs'] ?? convertVersion1(body));
  const listed = Object.values(toObject(body['workflows'])).flatMap(
    (one) => toObject(one)['jobs'] ?? [],
  );
  const calls = (listed.length > 0 ? listed : Object.keys(jobs))
    .map(splitCall)
    .flatMap(([id, given]) => {
      const { parameters, exclude = [] } = toObject(toObject(given)['matrix']);
      return expandMatrix(parameters)
        .filter((one) => ![exclude].flat().some((other) => isDeepStrictEqual(one, other)))
        .map((one) => ({ id, args: { ...toObject(given), ...one }, matrix: Object.values(one) }));
    });
  return calls.map(({ id, args, matrix }, index) => {
    const isRepeated = calls.findIndex((one) => one.id === id) < index;
    const name = [args['name'] ?? id, ...matrix, ...(isRepeated ? [index] : [])]
      .map(toText)
      .join(' ');
    const read = (shell: Shell): void => {
      const own = bindParameters(jobs[id], args, body, shell);
      const { name: executor = own['executor'], ...given } = toObject(own['executor']);
      const shared = bindParameters(
        getAtPath(body, ['executors', toText(executor)]),
        given,
        body,
        shell,
      );
      const { docker, steps, working_directory: home = '~/project' } = { ...shared, ...own };
      exportEnvironment([docker].flat()[0], shell);
      // A context can replace the variables of the container, but not those of the job.
      if (args['context'] !== undefined) doubtVariables(shell);
      for (const one of [shared, own]) exportEnvironment(one, shell);
      const job = { body, home: toText(home), findLine: createLineFinder(text), startup: [] };
      job.findLine(`${id}:`);
      for (const list of [args['pre-steps'], steps, args['post-steps']]) runSteps(list, job, shell);
    };
    return [name.replace(/<<.*?>>/g, ''), read];
  });
}

/** Converts the build phases, and each deployment, to a job. */
function convertVersion1(body: JsonObject): JsonObject {
  const toJob = (commands: JsonValue = []) => ({
    environment: getAtPath(body, ['machine', 'environment']) ?? {},
    steps: [commands]
      .flat()
      .map(splitCall)
      .map(([command, options]) => {
        const { environment = {}, pwd = '.' } = toObject(options);
        const directory = `${toText(getAtPath(body, ['general', 'build_dir']) ?? '.')}/${toText(pwd)}`;
        return { run: { command, environment, working_directory: directory } };
      }),
  });
  const build = ['dependencies', 'compile', 'test'].flatMap((phase) =>
    ['pre', 'override', 'post'].flatMap((part) => getAtPath(body, [phase, part]) ?? []),
  );
  const deployments = Object.entries(toObject(body['deployment'])).map(([name, one]) => [
    name,
    toJob(toObject(one)['commands']),
  ]);
  return { build: toJob(build), ...Object.fromEntries(deployments) };
}

/** A job or step is a name, or a map from its name to its arguments. */
function splitCall(call: JsonValue): readonly [string, JsonValue] {
  return Object.entries(toObject(call))[0] ?? [toText(call), {}];
}

/** Replaces the `<< parameters.name >>` expressions of a job, command or executor. */
function bindParameters(
  definition: JsonValue | undefined,
  args: JsonObject,
  body: JsonObject,
  { run }: Shell,
): JsonObject {
  const lookUp = (expression: string): JsonValue => {
    const [, pipeline, name = ''] =
      /^<<\s*(pipeline\.)?parameters\.([\w-]+)\s*>>$/.exec(expression) ?? [];
    const fallback = getAtPath(pipeline ? body : definition, ['parameters', name, 'default']);
    const value = (pipeline ? undefined : args[name]) ?? fallback ?? OTHER;
    return typeof value === 'string' ? spendText(run, value).replace(EXPRESSION, OTHER) : value;
  };
  const bind = (value: JsonValue): JsonValue => {
    spend(run, 1);
    if (Array.isArray(value)) return value.map(bind);
    if (isObject(value))
      return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, bind(one)]));
    if (typeof value !== 'string') return value;
    if (value.match(EXPRESSION)?.[0] === value) return lookUp(value);
    return value.replace(EXPRESSION, (one) => toText(lookUp(one))).replaceAll('\\<<', '<<');
  };
  return toObject(bind(definition ?? {}));
}

/** Only some versions expand a variable within a value. */
function exportEnvironment(owner: JsonValue | undefined, shell: Shell): void {
  const entries = [toObject(owner)['environment']]
    .flat()
    .flatMap((one) => Object.entries(toObject(one)));
  exportVariables(
    shell,
    entries.map(([name, one]) => [name, /[$`]/.test(toText(one)) ? OTHER : toText(one)]),
  );
}

function runSteps(list: JsonValue | undefined, job: Job, shell: Shell): void {
  for (const [name, given] of [list ?? []].flat(2).map(splitCall)) {
    const args = toObject(given);
    const command = getAtPath(job.body, ['commands', name]);
    const { condition, steps } = args;
    if (command !== undefined)
      callOnce(shell.run, command, () =>
        runSteps(bindParameters(command, args, job.body, shell)['steps'], job, shell),
      );
    else if (name === 'run' || name === 'deploy') runStep({ command: given, ...args }, job, shell);
    else if (name === 'attach_workspace' || name === 'restore_cache')
      shell.run.received = [...(shell.run.received ?? []), ...listHandovers(args['at'], job)];
    else if (name === 'steps') runSteps(given, job, shell);
    // The command of an orb can export variables.
    else if (name !== 'when' && name !== 'unless') shell.doubtsDefaults ||= name.includes('/');
    else if (typeof condition !== 'boolean')
      runSteps(steps, job, { ...shell, isConditional: true });
    else if (condition === (name === 'when')) runSteps(steps, job, shell);
  }
}

/** Lists what the jobs add to a workspace that is attached at a directory, or else to caches. */
function listHandovers(at: JsonValue | undefined, { body, home }: Job): readonly Handover[] {
  const toInside = (directory: JsonValue = '.') => {
    const text = `${toText(directory)}/`;
    return listPatterns(text.startsWith(`${home}/`) ? text.replace(home, '.') : text)[0] ?? '.';
  };
  if (at === undefined)
    return findSteps(body, 'save_cache').flatMap(({ paths = [] }) =>
      [paths].flat().map((one) => ({ path: toInside(one) })),
    );
  const to = toInside(at);
  // Such a directory can be the project, or contain it.
  if (/^(?!\/tmp\b)[~/]|\*|^\.\.$/.test(to) || to === '') return [{ path: ANY_PATH }];
  const saved = findSteps(body, 'persist_to_workspace').flatMap(({ root, paths }) =>
    listPatterns(paths).map((path) => ({ path, from: toInside(root), to })),
  );
  // A job or a command of an orb can add files too.
  return body['orbs'] && saved.length === 0 ? [{ path: ANY_PATH, to }] : saved;
}

/** Finds the arguments of each step of a kind, at any depth. */
function findSteps(value: JsonValue, name: string): readonly JsonObject[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, one]) =>
    key === name ? toObject(one) : findSteps(one, name),
  );
}

function runStep(step: JsonObject, { home, findLine, startup }: Job, caller: Shell): void {
  if (/pwsh|powershell|python|cmd|node/.test(toText(step['shell']))) return;
  const shell = spawnShell(caller);
  const script = toText(step['command']);
  const directory = toText(step['working_directory'] ?? '.');
  shell.source = { file: shell.source.file, line: findLine(script.split(OTHER, 1)[0] ?? '') };
  shell.place = findDirectory(
    shell,
    `${directory}/`.startsWith(`${home}/`) ? directory.replace(home, ROOT) : directory,
  );
  exportEnvironment(step, shell);
  for (const text of startup) runScript(text, shell);
  const written: string[] = [];
  shell.channels = new Map([['BASH_ENV', written]]);
  runScript(script, shell);
  const isCertain = !caller.isConditional && !/\b(if|case|for|while)\b|&&|\|\|/.test(script);
  for (const text of written) {
    if (!/^\s*[\w.]/.test(text)) startup.push(UNREAD_SCRIPT);
    else startup.push(isCertain ? text : text.replace(/=.*/g, `=${OTHER}`));
  }
}
