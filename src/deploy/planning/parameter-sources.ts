import { getOwnMember, type Origin } from '../../base/common/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';
import type { StackTarget } from '../targets/targets.ts';

/** A stack whose links to other stacks of the command are not in its template. */
export interface LinkedTarget extends StackTarget {
  /** The parameters that got a placeholder only because their default cannot work. */
  readonly doubtedDefaults?: readonly string[];
  /** The names of the stacks to deploy first. */
  readonly dependsOn?: readonly string[];
  /** See `ProjectStack`. */
  readonly isAttached?: true;
  /** Set if the template is reduced to those of its attachments that need none of these resources. */
  readonly faultyResources?: readonly string[];
  /** Those of `dependsOn` that only the settings for containers need. */
  readonly localNeeds?: readonly string[];
  /** Returns the parameters that refer to a database, as far as that is deployed. */
  readonly resolveLocalParameters?: (worlds: readonly World[]) => StackTarget['parameters'];
}

/**
 * Sets the parameters whose source stacks are deployed. Until then they have their defaults or
 * placeholders, which never reach a deployment: a stack is planned again after its dependencies.
 */
export function applyParameterSources(target: LinkedTarget, worlds: readonly World[]): StackTarget {
  const linked = applyOutputs(target, worlds);
  const local = target.resolveLocalParameters?.(worlds);
  if (local === undefined) return linked;
  const origins = Object.entries(linked.origins ?? {}).filter(
    ([, { input, name }]) => input !== 'parameter' || !Object.hasOwn(local, name),
  );
  return {
    ...linked,
    parameters: { ...linked.parameters, ...local },
    origins: Object.fromEntries(origins),
  };
}

function applyOutputs(target: LinkedTarget, worlds: readonly World[]): StackTarget {
  if (target.parameterSources === undefined) return target;
  const values = Object.entries(target.parameterSources).flatMap(([name, source]) =>
    worlds.flatMap(({ engine }) => {
      const outputs = findStack(engine, target.place, source.stack)?.outputs;
      const parts = [source.output, ...(source.more ?? [])].map((one) =>
        getOwnMember(outputs, one),
      );
      return parts.includes(undefined) ? [] : [[name, parts.join(',')] as const];
    }),
  );
  const origins = Object.entries(target.parameterSources)
    .filter(([name]) => values.some(([known]) => known === name))
    .map(([name, source]) => [`parameter ${name}`, toSourceOrigin(source)]);
  return {
    ...target,
    parameters: { ...target.parameters, ...Object.fromEntries(values) },
    origins: { ...target.origins, ...Object.fromEntries(origins) },
  };
}

export function toSourceOrigin({
  stack,
  output,
  isGuess,
}: NonNullable<LinkedTarget['parameterSources']>[string]): Origin {
  return isGuess
    ? { kind: 'assumed', input: 'link', name: stack }
    : { kind: 'given', input: 'output', name: `${stack}.${output}` };
}

export function isListedDependency({ dependsOn = [] }: LinkedTarget, other: StackTarget): boolean {
  return dependsOn.includes(other.stackName);
}

/** A command can pass what a stack gave as an output before it moved to Docker, where it has new IDs. */
export function replaceFormerOutputs(
  { engine, settings }: World,
  { parameters }: StackTarget,
): StackTarget['parameters'] {
  const replacements = new Map(
    Object.values(engine.stacks).flatMap(({ stackId, outputs }) =>
      Object.entries(settings[stackId]?.formerOutputs ?? {}).flatMap(([name, former]) =>
        former
          .split(',')
          .flatMap((item, at) =>
            isGeneratedValue(item) ? [[item, outputs[name]?.split(',')[at] ?? item] as const] : [],
          ),
      ),
    ),
  );
  if (replacements.size === 0) return parameters;
  return Object.fromEntries(
    Object.entries(parameters).map(([name, value]) => [
      name,
      value
        .split(',')
        .map((item) => replacements.get(item) ?? item)
        .join(','),
    ]),
  );
}

/** Whether a text is an ARN, an ID, a host or a name that AWS generates. Other texts can be equal by chance. */
export function isGeneratedValue(text: string): boolean {
  return /^arn:|^[a-z]+-[0-9a-z]{16,}$|^[a-z]+-[0-9a-f]{8}$|\.amazonaws\.com\b|-(?=[a-z]*[A-Z\d])[A-Za-z\d]{12,13}$/.test(
    text,
  );
}
