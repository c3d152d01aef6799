// Turns the commands that deploy one stack into its settings.

import { posix } from 'node:path';
import { getAtPath, type JsonObject, toObject } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import type { CommandText } from '../commands/index.ts';
import type { DeployCommand } from '../deploy-commands.ts';
import { isEnvironmentKey } from '../environments/selectors.ts';
import type { NamedValues, PassedOutputs, ProjectFiles, StackDeployment } from '../model.ts';
import {
  isReadByCondition,
  isUnfilled,
  parseParameterFile,
  type StackSettings,
} from '../parameter-values.ts';
import { findEnvironmentName, keepBest, rankEnvironment } from '../path-words.ts';
import { markUnread, readOrMark } from '../unread.ts';
import { hasUnknownOptions, listArguments } from './arguments.ts';
import { listPassedFiles } from './named-files.ts';
import { findPassedOutputs, toStackKey } from './passed-outputs.ts';
import { listSwitches, scoreServices } from './switches.ts';

export interface CommandSettings extends StackSettings {
  readonly deployment: StackDeployment;
  /** How many services its values run, as `scoreServices` counts them. */
  readonly score: number;
  /** The values without which fewer services would run. */
  readonly switches: readonly string[];
  /** Whether it states enough of its values to replace a parameter file. */
  readonly hasValues: boolean;
  readonly configEnv: string | undefined;
}

interface PassedValue extends CommandText {
  readonly step: DeployCommand;
  readonly path?: string;
}

/** Returns one entry for each stack of each script, target or job. */
export function listCommandSettings(
  commands: readonly DeployCommand[],
  files: ProjectFiles,
): readonly CommandSettings[] {
  const stacks = new Map<string, DeployCommand[]>();
  for (const one of commands) {
    const { file, name } = one.command.entry;
    const key = JSON.stringify([
      file,
      name,
      listMatrixNames(one, commands),
      one.template?.path,
      toStackKey(one.stackName),
    ]);
    stacks.set(key, [...(stacks.get(key) ?? []), one]);
  }
  return [...stacks.values()].flatMap((steps) => toSettings(steps, commands, files) ?? []);
}

/** The jobs of a matrix repeat a command, and can use one stack name in several environments. */
function listMatrixNames(
  { command: own, configEnv, paths, values }: DeployCommand,
  all: readonly DeployCommand[],
): readonly (string | undefined)[] {
  const repeats = ({ command }: DeployCommand) =>
    command !== own &&
    command.entry === own.entry &&
    command.file === own.file &&
    command.line === own.line;
  if (!/^(workflow|job)$/.test(own.entry.kind) || !all.some(repeats)) return [];
  const passed = [...values].flatMap(
    ([key, value]) => (isEnvironmentKey(key) && value?.text) || [],
  );
  return [configEnv, ...paths.map(findEnvironmentName), ...passed];
}

/** A later step keeps the values that it omits. The last step that runs the most services counts. */
function toSettings(
  steps: readonly DeployCommand[],
  all: readonly DeployCommand[],
  files: ProjectFiles,
): CommandSettings | undefined {
  const { path, template } = steps[0]?.template ?? {};
  const body = template?.body ?? {};
  const current = new Map<string, PassedValue>();
  const states = steps.map((step) => {
    const named = readNamedFiles(step, files);
    if (step.hasUnreadValues || named.isIncomplete)
      for (const name of current.keys()) current.set(name, { text: UNKNOWN, origins: [], step });
    for (const [name, value] of named.values) current.set(name, value);
    for (const [name, value] of step.values) if (value) current.set(name, { ...value, step });
    const texts = Object.fromEntries([...current].map(([name, { text }]) => [name, text]));
    return {
      step,
      named,
      passed: new Map(current),
      texts,
      score: template ? scoreServices(template, texts) : 0,
    };
  });
  const state = keepBest(states, ({ score }) => score).at(-1);
  if (path === undefined || state === undefined) return undefined;
  const { step, named, passed, texts, score } = state;
  const { command, region, configEnv } = step;
  const isOpenEnded = step.isOpenEnded || named.isIncomplete;
  // The other operations give an omitted parameter its default.
  const keepsOmitted = !isOpenEnded && command.words.includes('deploy');
  const switches = template ? listSwitches(template, texts) : [];
  const outputs: Record<string, PassedOutputs> = {};
  const computed: string[] = [];
  for (const [name, value] of passed) {
    if (!value.text.includes(UNKNOWN)) continue;
    const found = findPassedOutputs(value, value.step, all);
    if (found) outputs[name] = found;
    else computed.push(name);
  }
  const usable = selectLiterals(body, texts, { computed, switches });
  computed.push(
    ...Object.keys(texts).filter(
      (name) => !usable.includes(name) && !texts[name]?.includes(UNKNOWN),
    ),
  );
  const entries = new Map(usable.map((name) => [name, texts[name] ?? null]));
  const name = step.stackName?.text ?? '';
  const environments = Object.values(texts).filter((value) => rankEnvironment(value) >= 0);
  const words = [posix.basename(command.entry.file), command.entry.name, name, ...named.paths];
  const [file] = named.paths;
  const isOnlyFile =
    named.isStandard &&
    computed.length === 0 &&
    [...passed.values()].every((one) => one.path === file);
  return {
    template: path,
    source: file ?? command.file,
    label: [...new Set([...words, configEnv ?? '', ...environments])].join(' '),
    entries,
    ...(isOnlyFile && file !== undefined && { file }),
    match: 'command',
    unread: command.unread ?? named.unread,
    ...(name !== '' && !name.includes(UNKNOWN) && !isUnfilled(name) && { stackName: name }),
    ...(region !== undefined && !region.includes(UNKNOWN) && { region }),
    deployment: {
      file: command.file,
      entry: `${command.entry.file} ${command.entry.name}`,
      position: all.indexOf(steps[0] ?? step),
      ...([command.file, command.entry.file].some((path) => files.unread.has(path)) && {
        isPartlyRead: true,
      }),
      outputs,
      computed,
      variables: Object.fromEntries(
        computed.flatMap((key) => {
          const names = step.values
            .get(key)
            ?.origins.flatMap((one) =>
              one.kind === 'variable' ? one.name : one.kind === 'expression' ? one.expression : [],
            );
          return names?.[0] ? [[key, names.join(' ')]] : [];
        }),
      ),
      hasUnreadValues:
        step.hasUnreadValues ||
        named.isIncomplete ||
        (passed.size === 0 && hasUnknownOptions(listArguments(command).slice(1))),
      kept: Object.keys(toObject(body['Parameters'])).filter(
        (key) => step.values.get(key) === null || (keepsOmitted && !passed.has(key)),
      ),
      enabling: switches.filter((one) => computed.includes(one)),
    },
    configEnv,
    score,
    switches,
    hasValues:
      named.isEdited || (!isOpenEnded && (usable.length > 0 || named.unread !== undefined)),
  };
}

/**
 * A literal may only work together with an unknown value, as `UseHttps=true` does with a
 * certificate. If such a value can decide a condition, no condition gets a literal either. The values
 * that switch a service on, and those without a default, are always used.
 */
function selectLiterals(
  body: JsonObject,
  texts: NamedValues,
  facts: { computed: readonly string[]; switches: readonly string[] },
): readonly string[] {
  const hasDefault = (name: string) =>
    getAtPath(body, ['Parameters', name, 'Default']) !== undefined;
  const isUndecided = facts.computed.some(
    (name) => hasDefault(name) && isReadByCondition(body, name) && !facts.switches.includes(name),
  );
  const isDoubtful = (name: string) =>
    Object.hasOwn(toObject(body['Parameters']), name) &&
    hasDefault(name) &&
    !facts.switches.includes(name) &&
    isUndecided &&
    isReadByCondition(body, name);
  return Object.keys(texts).filter((name) => !texts[name]?.includes(UNKNOWN) && !isDoubtful(name));
}

function readNamedFiles(step: DeployCommand, files: ProjectFiles) {
  const paths = listPassedFiles(step, files);
  const parsed = paths.map((path) => ({
    path,
    ...parseParameterFile(path, readOrMark(files, path)),
  }));
  const unread = parsed.flatMap((one) => (one.unread ? markUnread(files, one.unread) : []));
  const edits = parsed.flatMap(({ path, entries }) =>
    (step.command.edits ?? [])
      .filter((edit) => edit.path === path)
      .map(({ replaced }) => ([...entries.values()].join('\n').includes(replaced) ? replaced : '')),
  );
  const values = parsed.flatMap(({ path, entries }) =>
    [...entries].flatMap(([name, text]): [string, PassedValue][] =>
      text === null
        ? []
        : [
            [
              name,
              {
                text: edits.some((replaced) => text.includes(replaced)) ? UNKNOWN : text,
                origins: [],
                step,
                path,
              },
            ],
          ],
    ),
  );
  return {
    paths,
    values,
    unread: unread.find(({ errorAt }) => errorAt),
    isStandard: parsed.every(({ isStandard }) => isStandard),
    isEdited: edits.length > 0,
    isIncomplete:
      edits.includes('') ||
      paths.length < step.paths.length ||
      unread.some(({ errorAt }) => !errorAt),
  };
}
