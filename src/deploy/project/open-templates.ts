// Opens the templates of a project with the values that it gives them.

import { isAbsolute } from 'node:path';
import { omitUndefined, UserError } from '../../base/common/index.ts';
import { join, receiveAbort } from '../../base/host/index.ts';
import {
  mayShareExports,
  type Project,
  type ProjectChoice,
  type ProjectStack,
  rejectMalformed,
} from '../../input/discovery/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { buildRejectedOutcome } from '../documents/rejection.ts';
import type { LinkedTarget } from '../planning/parameter-sources.ts';
import type { CheckRequest } from '../requests/index.ts';
import { keepDeclaredParameters } from '../targets/base-targets.ts';
import type { ProjectValues } from '../targets/resolve-target.ts';
import {
  addOrigins,
  openTargets,
  resolveStackName,
  type TargetOptions,
} from '../targets/targets.ts';
import { getDeclarations } from '../workspace/stored-parameters.ts';
import type { StackGroup } from './stack-groups.ts';
import { groupLinkedStacks } from './stack-groups.ts';

interface OpenedTemplates {
  readonly groups: readonly StackGroup[];
  /** The results of the templates that could not be read. */
  readonly unchecked: readonly { readonly origin: string; readonly result: ResultDocument }[];
  readonly choices: readonly ProjectChoice[];
  readonly assemblies: readonly [];
}

export function resolveProjectPath({ directory }: Project, path: string): string {
  return isAbsolute(path) ? path : join(directory, path);
}

export async function openTemplates(
  project: Project,
  request: CheckRequest,
  scenario: Scenario | undefined,
): Promise<OpenedTemplates> {
  const stacks: LinkedTarget[] = [];
  const unchecked: OpenedTemplates['unchecked'][number][] = [];
  for (const stack of project.stacks) {
    await receiveAbort();
    try {
      stacks.push(...openTemplate(stack, project, request, scenario));
    } catch (error) {
      unchecked.push({ origin: stack.template, result: reportUnusable(error, stack.name) });
    }
  }
  return {
    groups: groupLinkedStacks(
      stacks.map(keepDeclaredParameters),
      new Map(project.stacks.map(({ name, group }) => [name, group])),
    ),
    unchecked,
    choices: stacks.flatMap(listIgnoredParameters),
    assemblies: [],
  };
}

/** @throws UserError if a source of the values is malformed */
export function toProjectValues(project: Project, stack: ProjectStack): ProjectValues {
  rejectMalformed(stack.unread, project.directory);
  const { parameters, parameterSources, origins } = stack;
  const parametersFile = stack.parametersFile && resolveProjectPath(project, stack.parametersFile);
  return omitUndefined({ parametersFile, parameters, parameterSources, origins });
}

function openTemplate(
  stack: ProjectStack,
  project: Project,
  request: CheckRequest,
  scenario: Scenario | undefined,
): readonly LinkedTarget[] {
  const { name, dependsOn = [] } = stack;
  const target = resolveProjectPath(project, stack.template);
  const { stacks, notes } = openTargets(
    {
      ...toTargetOptions(target, { ...project, ...stack, parameters: {} }, request),
      ...(name !== resolveStackName({ target }) && { stackName: name }),
      projectValues: toProjectValues(project, stack),
    },
    scenario,
  );
  for (const note of notes) request.note?.(note);
  const importers = (project.otherImporters ?? [])
    .filter((one) => one.stack.template !== stack.template && mayShareExports(one.stack, stack))
    .flatMap(({ stack: { name: stackName }, names }) =>
      names.map((exportName) => ({ stackName, exportName })),
    );
  return stacks.map((opened) => {
    // The project also knows something about the inputs to which it gives no value.
    const origins = (stack.origins ?? []).filter(
      ({ input, name: key }) => input !== 'parameter' || !Object.hasOwn(opened.parameters, key),
    );
    const sources = Object.values(opened.parameterSources ?? {});
    return {
      ...addOrigins(opened, origins),
      openParameters: Object.keys(getDeclarations(opened)).filter(
        (key) => !stack.keptParameters?.includes(key),
      ),
      ...(stack.parameterVariables && { parameterVariables: stack.parameterVariables }),
      ...(importers.length > 0 && { importers }),
      ...(stack.isNameGuessed && { isNameGuessed: true as const }),
      ...(stack.renamedTo && { renamedTo: stack.renamedTo }),
      ...(stack.isAttached && { isAttached: true as const }),
      projectExports: project.exports ?? [],
      dependsOn: [...dependsOn, ...sources.map((source) => source.stack)],
    };
  });
}

/** Like `aws cloudformation deploy`, a stack ignores the values that it does not declare. */
function listIgnoredParameters(stack: LinkedTarget): readonly ProjectChoice[] {
  const { ignoredParameters: names = [] } = stack;
  if (names.length === 0) return [];
  const reason = `the template does not declare ${names.join(', ')}`;
  return [{ kind: 'parameters', subject: stack.stackName, chosen: null, reason }];
}

/**
 * Reports an input that cannot be used. What is an invalid option for `deploy`, such as a malformed
 * parameters file, here concerns only one stack.
 *
 * @throws the error itself if it is a bug
 */
export function reportUnusable(error: unknown, stackName: string): ResultDocument {
  const isOption = error instanceof UserError && error.code === 'InvalidOption';
  const cause = isOption ? new UserError('InvalidTarget', error.message, error) : error;
  return buildRejectedOutcome(cause, stackName, 0).result;
}

/** The options of the command take precedence over the project's settings. */
export function toTargetOptions(
  target: string,
  settings: Pick<ProjectStack, 'account' | 'region' | 'parameters'>,
  request: CheckRequest,
): TargetOptions {
  const { account = settings.account, region = settings.region, images = {} } = request;
  return {
    target,
    stacks: [],
    invent: true,
    images,
    ...(request.tags && { tags: request.tags }),
    parameterOverrides: { ...settings.parameters, ...request.parameterOverrides },
    ...(account !== undefined && { account }),
    ...(region !== undefined && { region }),
  };
}
