// Relates a command to the saved stacks that have its stack's name or its file.

import { quoteShellWord } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { rewriteCommand } from '../../deploy/pipeline/next-step.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import type { ResolvedDeploy } from '../../deploy/requests/index.ts';
import { type StackTarget, toDisplayPath } from '../../deploy/targets/targets.ts';
import { isSamePlace, locateStack } from '../../deploy/workspace/locate-stack.ts';
import { findSource, getSource } from '../../deploy/workspace/stack-source.ts';
import { needsRecreation } from '../../deploy/workspace/stored-parameters.ts';
import { listRootStacks, type StackSource } from '../../runtime/world/index.ts';

type State = Parameters<typeof findSource>[0];
type Options = StackSource['options'];

const FLAGS = {
  config: '--config',
  environment: '--environment',
  stackName: '--stack-name',
  account: '--account',
  region: '--region',
} as const;

/** Says if another file or environment has deployed the stack that the command updates. */
export function describeOtherSource(
  state: State,
  request: Parameters<typeof getSource>[0],
  target: StackTarget,
): string | undefined {
  const { stack } = locateStack(state.worlds, target);
  if (stack === undefined || needsRecreation(stack)) return undefined;
  const own = getSource(request, target);
  const { path, options = own.options } = findSource(state, stack);
  // An earlier release saved the path of a template in the assembly.
  const isOtherFile = path !== own.path && !(target.fromAssembly && options === own.options);
  const isOtherEnvironment = !isSameSelection(options, own.options);
  if (!isOtherFile && !isOtherEnvironment) return undefined;
  const describe = (source: StackSource): string =>
    [
      ...(isOtherFile ? [`from ${toDisplayPath(source.path) || 'this directory'}`] : []),
      ...(isOtherEnvironment ? [formatSelection(source.options)] : []),
    ].join(' ');
  return `Stack ${target.stackName} was deployed ${describe({ path, options })}. The update is ${describe(own)}`;
}

/** An environment is that of the project's own configuration, unless both commands name a file. */
function isSameSelection(one: Options, other: Options): boolean {
  const isOpen = one.environment !== undefined && !(one.config && other.config);
  return one.environment === other.environment && (isOpen || one.config === other.config);
}

function formatSelection({ config, environment }: Options): string {
  const words = listOptions({ ...(config && { config }), ...(environment && { environment }) });
  return words[0] ? `with ${words.join(' ')}` : 'without --config or --environment';
}

function listOptions({ config, ...others }: Options): readonly string[] {
  const shown: Options = { ...(config && { config: toDisplayPath(config) }), ...others };
  return Object.entries(FLAGS).flatMap(([key, flag]) => {
    const value = shown[key as keyof Options];
    return value === undefined ? [] : [flag, value];
  });
}

/** Lists the other stacks of the target's file, if only the project's settings tell them from its own. */
export function listCopies({ tx, request }: DeployContext, target: StackTarget): readonly Stack[] {
  if (target.fromAssembly) return [];
  const { path, options } = getSource(request, target);
  const isSelected = (options.environment ?? options.config) !== undefined;
  return tx.worlds.flatMap((world) =>
    listRootStacks(world).filter(
      (stack) =>
        (stack.stackName !== target.stackName || !isSamePlace(stack.place, target.place)) &&
        !needsRecreation(stack) &&
        findSource(tx, stack).path === path &&
        (isSelected ||
          (options.stackName === undefined && world.settings[stack.stackId]?.hasProjectSettings)),
    ),
  );
}

/** Says how to update each copy, unless the user has named the stack or both environments. */
export function describeCopies(context: DeployContext, target: StackTarget): readonly string[] {
  const { tx, request } = context;
  const own = getSource(request, target).options;
  // A command that selects its stack gets the advice only when it creates that stack.
  if ((own.config ?? own.environment) && locateStack(tx.worlds, target).stack) return [];
  return listCopies(context, target).flatMap((stack) => {
    const { stackName, place } = stack;
    const region = isSamePlace(place, target.place) ? {} : { region: place.region };
    const { options = { stackName, ...region } } = findSource(tx, stack);
    if (own.stackName !== undefined || (request.environment && options.environment)) return [];
    // The same options name another stack now.
    const isRenamed = isSameSelection(options, own) && !options.stackName;
    const where = region.region ? ` in ${region.region}` : '';
    const words = listOptions(isRenamed ? { stackName, ...region } : options);
    return `${target.template.file} also has stack ${stackName}${where}, which this command does not change. To update that stack, ${formatStep(request, target, words, Object.values(FLAGS))}`;
  });
}

/** A command that could reveal a secret is not repeated. */
export function formatStep(
  request: ResolvedDeploy,
  target: StackTarget,
  options: readonly string[],
  replaced: readonly string[] = [],
): string {
  const command = rewriteCommand(request, target, options, replaced);
  const words = [request.target, ...options].map(quoteShellWord).join(' ');
  return command ? `run: ${command}` : `add your other options to: overcast-cfn deploy ${words}`;
}
