// A simulated base has only the values that its own inputs gave it, so their origins still apply.

import type { AssumedResources } from '../../aws/resources/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { PlaceholderChoice } from '../../input/language/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { getDeclarations, getDefault } from './stored-parameters.ts';

/** Defaults that change together, such as CPU and memory, are one choice. */
const NEW_DEFAULTS = 'new defaults';

/** Gives the values that a target retains from a base the origins that they have there. */
export function applyBaseOrigins(
  requested: StackTarget,
  { model, stackId }: Stack,
  { resources }: AssumedResources,
): StackTarget {
  // A stack that cannot be created with its defaults need not have them, whatever its command is.
  const isDoubted = Object.keys(resources).some((key) => key.startsWith(stackId));
  const target =
    isDoubted && requested.openParameters
      ? { ...requested, openParameters: requested.retainedParameters ?? [] }
      : requested;
  const { retainedParameters = [], parameters, files, assumptions = [] } = target;
  const declared = getDeclarations(target);
  const inherited = retainedParameters.flatMap((name) => {
    const origin = model.origins?.inputs[`parameter ${name}`];
    return origin === undefined ? [] : [[`parameter ${name}`, origin] as const];
  });
  const traced = { ...target, origins: { ...Object.fromEntries(inherited), ...target.origins } };
  const replaced = files.substitutions?.choices?.[NEW_DEFAULTS] ? listOldDefaults(traced) : [];
  const unchanged = retainedParameters.filter(
    (name) => isUnsupplied(traced, name) && parameters[name] === getDefault(declared, name),
  );
  const isKept = (name: string): boolean => !replaced.includes(name) && !unchanged.includes(name);
  const kept = inherited.filter(([key]) => replaced.every((name) => key !== `parameter ${name}`));
  return {
    ...target,
    parameters: Object.fromEntries(Object.entries(parameters).filter(([name]) => isKept(name))),
    retainedParameters: retainedParameters.filter(isKept),
    origins: { ...Object.fromEntries(kept), ...target.origins },
    assumptions: [
      ...assumptions,
      ...(replaced.length > 0 ? [describeReplaced(target, replaced)] : []),
    ],
  };
}

function describeReplaced({ stackName }: StackTarget, names: readonly string[]): string {
  return `The deployment of ${stackName} sets ${names.join(', ')}; the update fails if the stack keeps the defaults of the base`;
}

/** Offers the new defaults to the search for values that work. */
export function listDefaultChoices(target: StackTarget): readonly PlaceholderChoice[] {
  return listOldDefaults(target).map((name) => ({
    key: NEW_DEFAULTS,
    input: `parameter ${name}`,
    value: target.parameters[name] ?? '',
    count: 2,
    isClosed: false,
    isWritten: false,
  }));
}

/** Lists the parameters that keep an earlier default, which the real stack need not keep. */
function listOldDefaults(target: StackTarget): readonly string[] {
  const { retainedParameters = [], openParameters = [], parameters } = target;
  return retainedParameters.filter(
    (name) =>
      openParameters.includes(name) &&
      isUnsupplied(target, name) &&
      parameters[name] !== getDefault(getDeclarations(target), name),
  );
}

function isUnsupplied({ origins }: StackTarget, name: string): boolean {
  const kind = origins?.[`parameter ${name}`]?.kind;
  return kind === 'default' || kind === 'assumed';
}
