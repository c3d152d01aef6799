// A new stack takes the values that the configuration states. A saved one keeps its own.

import type { Note } from '../../base/common/index.ts';
import { indexOrigins, quoteShellWord } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { overlayValues } from '../targets/resolve-target.ts';
import type { StackTarget } from '../targets/targets.ts';
import { hasHiddenValue, needsRecreation } from './stored-parameters.ts';

export function applyStatedValues(
  { statedValues, ...target }: StackTarget,
  saved: Stack | undefined,
  note: Note | undefined,
): StackTarget {
  if (statedValues === undefined) return target;
  const { file, parameters } = statedValues;
  const stack = saved && !needsRecreation(saved) ? saved : undefined;
  const differs = (name: string): boolean => {
    const { noEcho, shown } = stack?.model.parameters[name] ?? {};
    const value = parameters[name] ?? '';
    return noEcho && stack ? !hasHiddenValue(stack, name, value) : (shown ?? value) !== value;
  };
  const names = Object.keys(parameters);
  const [kept, used] = [names.filter(differs), names.filter((name) => !differs(name))];
  const added = used.filter((name) => stack?.model.parameters[name] === undefined);
  if (added[0])
    note?.(`Stack ${target.stackName} takes ${added.join(', ')} from ${file}`, 'setting');
  // The configuration's project can have another name for the stack.
  const name = target.fromAssembly ? '' : ` --stack-name ${quoteShellWord(target.stackName)}`;
  const difference = `Stack ${target.stackName} keeps its values for ${kept.join(', ')}, although ${file} states others. To use those, add --config ${quoteShellWord(file)}${name}`;
  if (kept[0]) note?.(difference);
  const stated = {
    parameters: Object.fromEntries(used.map((name) => [name, parameters[name] ?? ''])),
    origins: indexOrigins(
      used.map((name) => ({ kind: 'given', input: 'parameter', name, source: file })),
    ),
  };
  return {
    ...target,
    ...overlayValues(target, stated),
    ...(kept[0] && { assumptions: [...(target.assumptions ?? []), difference] }),
  };
}
