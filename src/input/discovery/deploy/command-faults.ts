// Finds the deploy commands that cannot work.

import { posix } from 'node:path';
import {
  getMember,
  isDotenvFile,
  isMisspelling,
  type JsonObject,
  toObject,
} from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import { describeMissingCapabilities, getRequiredCapabilities } from '../../language/index.ts';
import { type ProjectCommand, readCommandFile } from '../commands/index.ts';
import { type DeployCommand, listDeployCommands, listSteps } from '../deploy-commands.ts';
import { findSurvey } from '../environments/survey.ts';
import { tryParse } from '../find-templates.ts';
import type { ProjectFiles } from '../model.ts';
import type { ProjectVersion } from '../pair-projects.ts';
import { parseParameterFile } from '../parameter-values.ts';
import { findEnvironmentWord, isSameName, namesEnvironment } from '../path-words.ts';
import { parseSettingsFile } from '../unread.ts';
import {
  type CliCall,
  type CommandProblem,
  checkArguments,
  checkParameterFile,
  readCliCall,
} from './cli-rules.ts';
import { findMissingFile, isWritten, listNamedPaths, type MissingFile } from './named-files.ts';
import { listMissingOutputs } from './passed-outputs.ts';
import { redactCommand } from './redact-command.ts';

export interface CommandFault extends CommandProblem {
  readonly file: string;
  readonly line: number;
  /** The source line, without the values that can be secret. */
  readonly lineText: string;
  readonly template?: string | undefined;
  readonly stackName?: string | undefined;
  /** The required parameter that is not passed. */
  readonly parameter?: string;
  /** Set for the build of an image. `text` then includes its subject. */
  readonly isBuild?: boolean;
  /** Set for a nested template that is missing. `text` then includes its subject. */
  readonly isNested?: boolean;
  /** Whether the base lacks the fault. False without a base. */
  readonly isNew: boolean;
}

interface Fault extends Omit<CommandFault, 'isNew' | 'lineText'> {
  readonly entry: ProjectCommand['entry'];
  readonly missing?: MissingFile;
  /** Whether an existing stack keeps the value of `parameter`. */
  readonly keepsValue?: boolean;
  /** Whether nobody can rely on the command while it lacks `parameter`. */
  readonly isDead?: boolean;
}

interface ReadCommand extends DeployCommand {
  readonly call: CliCall | undefined;
  /** The parameters that it certainly passes, also through files. */
  readonly names: readonly string[];
  readonly problems: readonly CommandProblem[];
}

/** Lists the faults of the commands of one environment, or else of all. */
export function findCommandFaults(
  head: ProjectVersion,
  base?: ProjectVersion,
  environment?: string,
): readonly CommandFault[] {
  // A file that the base has is not one that a program creates.
  const faults = listFaults(head)
    .filter(
      ({ missing }) =>
        !missing?.isDoubtful || missing.paths.some((path) => base?.files.paths.includes(path)),
    )
    .filter((fault) => environment === undefined || !isForOther(fault, head, environment));
  const old = base && faults.length > 0 ? listFaults(base) : [];
  return faults.map((fault) => {
    const isNew =
      base !== undefined && !old.some((one) => isSameFault(one, fault) || wasDead(one, fault));
    const isKept = isNew && fault.keepsValue && declaresParameter(base, fault);
    const source = readCommandFile(head.files, fault.file).split('\n')[fault.line - 1];
    return {
      ...fault,
      lineText: redactCommand(source ?? ''),
      isNew,
      ...(isKept && { mayRun: true }),
    };
  });
}

/** Whether only the check of another environment covers the command. */
export function isForOther(
  {
    entry,
    template,
    stackName,
    isBuild,
  }: Pick<Fault, 'entry' | 'template' | 'stackName' | 'isBuild'>,
  { project, files }: ProjectVersion,
  selected: string,
): boolean {
  const stated = (findSurvey(files)?.stated ?? []).filter(
    (one) =>
      one.deployment.entry === `${entry.file} ${entry.name}` &&
      one.template === (template ?? one.template) &&
      (isBuild || one.stackName === undefined || one.stackName === stackName),
  );
  const names =
    stated.length > 0
      ? stated.map((one) => one.environment)
      : [findEnvironmentWord(stackName ?? '')];
  return names.every(
    (name) =>
      name !== undefined &&
      !namesEnvironment(name, selected) &&
      !namesEnvironment(selected, name) &&
      project.deployments.some((one) => isSameName(one.environment, name)),
  );
}

/** A change can move the command, or rename its stack or its template. */
function isSameFault(a: Fault, b: Fault): boolean {
  if (a.missing && b.missing)
    return a.missing.paths.some((path) => b.missing?.paths.includes(path));
  return (
    a.key === b.key &&
    (a.stackName === b.stackName || (a.file === b.file && a.template === b.template))
  );
}

/** A change cannot break a command that never worked. */
function wasDead(old: Fault, { file, entry, template, stackName }: Fault): boolean {
  return (
    old.isDead === true &&
    [old.file, old.entry.name, old.template, old.stackName].join() ===
      [file, entry.name, template, stackName].join()
  );
}

function declaresParameter(
  { project, files }: ProjectVersion,
  { template = '', parameter = '' }: Fault,
): boolean {
  const text = files.read(template);
  const versions = text === undefined ? (project.candidates ?? []) : [tryParse(text, template)];
  return versions.some(
    (one) => !one.template || getMember(one.template.body['Parameters'], parameter) !== undefined,
  );
}

function listFaults({ files }: ProjectVersion): readonly Fault[] {
  const commands = listDeployCommands(files, findSurvey(files)?.templates ?? []).map((one) =>
    readValues(one, files),
  );
  const rejected = commands.flatMap((one) => {
    const {
      command: { file, line, entry },
      call,
      template,
      stackName,
    } = one;
    if (!isJudged(one.command)) return [];
    const own = [...(call ? checkArguments(call) : []), ...one.problems];
    const place = { file, line, entry, template: template?.path, stackName: stackName?.text };
    return [...own, ...checkTemplate(one, commands, files), ...checkOutputs(one, commands)].map(
      (problem) => ({
        ...problem,
        ...place,
      }),
    );
  });
  return [...listMissingFiles(files), ...rejected];
}

/** A command that was recovered from a malformed file, or derived from settings, is not exact. */
function isJudged({ unread, words }: ProjectCommand): boolean {
  return unread === undefined && words[0] !== 'cloudformation';
}

function listMissingFiles(files: ProjectFiles): readonly Fault[] {
  return listSteps(files).flatMap(({ command, written, paths, stackName }) =>
    [written, ...paths].flatMap((path, index) => {
      const { file, line, entry } = command;
      const missing = isJudged(command) ? findMissingFile(command, path, files) : undefined;
      if (missing === undefined) return [];
      const shown = path.replace(/^fileb?:\/\//, '');
      // Any other name can come from a file with secrets.
      const script = readCommandFile(files, file);
      const name = [shown, posix.basename(shown)].find((one) => script.includes(one));
      const kind = index === 0 ? 'template' : 'parameter file';
      const key = `missing ${index === 0} ${name}`;
      const text = `names ${name ? `the ${kind} ${name}, which` : `a ${kind} that`} does not exist`;
      const spelled =
        name &&
        files.paths.find((one) =>
          missing.paths.some((other) => other.toLowerCase() === one.toLowerCase()),
        );
      const hint = spelled
        ? `Did you mean ${spelled}? This file system is case-sensitive.`
        : 'Correct the path, or commit the file. If a build creates it, add it to .gitignore.';
      return { file, line, entry, key, text, hint, missing, stackName: stackName?.text };
    }),
  );
}

function readValues(step: DeployCommand, files: ProjectFiles): ReadCommand {
  const { command } = step;
  const call = readCliCall(command);
  const given = call?.options.get('parameters') ?? call?.options.get('parameter-overrides') ?? [];
  const names = [...step.values.keys()];
  const problems: CommandProblem[] = [];
  const isUnread = given.length > 0 && names.length + step.paths.length === 0;
  let isOpenEnded = step.isOpenEnded || isUnread || command.unread !== undefined;
  for (const written of step.paths) {
    const [path = '', other] = listNamedPaths(command, written, files).filter((one) =>
      files.paths.includes(one),
    );
    const isFinal = path && !other && !isDotenvFile(path) && !isWritten(path, command, files);
    const text = isFinal ? files.read(path) : undefined;
    const { entries, unread } = parseParameterFile(path, text ?? '');
    if (text === undefined || unread) isOpenEnded = true;
    else names.push(...entries.keys());
    if (call && text && given.join() === `file://${written}`)
      problems.push(...checkParameterFile(call, parseSettingsFile(path, text).body ?? null));
  }
  return { ...step, call, names, problems, isOpenEnded };
}

/** Compares a command with the template that it deploys. */
function* checkTemplate(
  step: ReadCommand,
  all: readonly ReadCommand[],
  files: ProjectFiles,
): Iterable<Omit<Fault, 'file' | 'line' | 'entry'>> {
  const { call, command, template: { path = '', template } = {} } = step;
  if (template === undefined) return;
  const named = listNamedPaths(command, step.written, files).filter((one) =>
    files.paths.includes(one),
  );
  if (named.some((one) => one !== path)) return;
  const declared = toObject(template.body['Parameters']);
  const keepsValue = call === undefined || call.operation === 'deploy';
  const peers = keepsValue ? all.filter((one) => mayShareStack(one, step)) : [step];
  // An uploaded template is recognized only by its name.
  const isUpload =
    /^(?!file)\w+:\/\//.test(step.written) || call?.options.has('template-url') === true;
  const required = Object.keys(declared).filter(
    (name) => getMember(declared[name], 'Default') === undefined && !name.startsWith('Fn::'),
  );
  const creates =
    call?.operation === 'create-stack' || call?.options.get('change-set-type')?.[0] === 'CREATE';
  const isReplaced = all.some(
    (one) => mayShareStack(one, step) && required.every((name) => mayPass(one, name)),
  );
  for (const parameter of required) {
    if (peers.some((peer) => mayPass(peer, parameter))) continue;
    const similar = step.names.find(
      (name) => !Object.hasOwn(declared, name) && isMisspelling(name, parameter),
    );
    const remedy = similar
      ? `The command passes ${similar}. Did you mean ${parameter}?`
      : 'Pass one, or give the parameter a default.';
    const hint = `CloudFormation cannot create the stack or add the parameter without a value. ${remedy}`;
    yield {
      key: `omitted ${parameter}`,
      text: `passes no value for ${parameter}`,
      hint,
      parameter,
      keepsValue,
      mayRun: isUpload,
      isDead: !isUpload && (creates || isReplaced),
    };
  }
  if (call === undefined || isUpload) return;
  const isFixed = !keepsValue && !hasMacro(template.body);
  const problems = step.names
    .filter((name) => isFixed && /^\w+$/.test(name) && !Object.hasOwn(declared, name))
    .map(
      (name): CommandProblem => ({
        key: `undeclared ${name}`,
        text: `passes ${name}, which the template does not declare`,
        hint: `CloudFormation rejects the request. Remove the value, or declare the parameter in ${path}.`,
      }),
    )
    .concat(checkCapabilities(call, template.body));
  if (problems.length > 0 && !isWritten(path, command, files)) yield* problems;
}

/** The query of a missing output succeeds, so the command gets an empty value. */
function checkOutputs(step: ReadCommand, all: readonly ReadCommand[]): readonly CommandProblem[] {
  return listMissingOutputs(step, all).flatMap(({ provider, output }) => {
    const { path, template } = provider.template ?? {};
    if (template === undefined || hasMacro(template.body)) return [];
    return {
      key: `output ${output}`,
      text: `passes the output ${output}, which its stack does not have`,
      hint: `The parameter gets no usable value. Declare the output in ${path}, or correct the query.`,
      mayRun: true,
    };
  });
}

function mayShareStack(a: DeployCommand, b: DeployCommand): boolean {
  const [first = UNKNOWN, second = UNKNOWN] = [a.stackName?.text, b.stackName?.text];
  if (!`${first}${second}`.includes(UNKNOWN)) return first === second;
  return a.template === undefined || a.template === b.template;
}

/** A script can keep several pairs in one variable, so a name within a value counts too. */
function mayPass({ isOpenEnded, names, values }: ReadCommand, name: string): boolean {
  const isInValue = [...values.values()].some(
    (one) => one?.text.includes(`${name}=`) || one?.text.includes(`Key=${name}`),
  );
  return isOpenEnded || isInValue || names.some((one) => one === name || one.includes(UNKNOWN));
}

function hasMacro({ Transform = [], Parameters }: JsonObject): boolean {
  const isCustom = [Transform].flat().some((one) => !String(one).startsWith('AWS::'));
  return isCustom || 'Fn::Transform' in toObject(Parameters);
}

/** Counts only the resources and names that no condition or macro can remove. */
function checkCapabilities(
  { operation, options, isOpenEnded }: CliCall,
  body: JsonObject,
): CommandProblem[] {
  const given = options.get('capabilities') ?? [];
  if (isOpenEnded || hasMacro(body) || given.some((word) => !/^\w+$/.test(word))) return [];
  const isSet = ([, value]: [string, unknown]) => !JSON.stringify(value).includes('AWS::NoValue');
  const resources = Object.values(toObject(body['Resources']))
    .map((one) => toObject(one))
    .filter((one) => String(one['Type']).startsWith('AWS::IAM::') && !('Condition' in one))
    .map((one) => ({
      type: String(one['Type']),
      properties: Object.fromEntries(Object.entries(toObject(one['Properties'])).filter(isSet)),
    }));
  return getRequiredCapabilities(resources, 'Transform' in body && operation.endsWith('-stack'))
    .filter((one) => describeMissingCapabilities([one], given) !== undefined)
    .map((one) => ({
      key: one,
      text: `does not acknowledge ${one}, which the template requires`,
      hint: `Pass ${one} with --capabilities.`,
    }));
}
