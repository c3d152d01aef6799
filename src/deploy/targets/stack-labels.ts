// Resolves a typed stack name, or one in a key of the configuration.

import { listDerivedNames } from '../../input/discovery/stack-names.ts';
import { resolveStackName } from './resolve-target.ts';

interface NamedTemplate {
  readonly name: string;
  /** Relative to the project, with `/`. */
  readonly template: string;
}

/** Returns the stack of that name, or else those whose file gets that name from `check` or `deploy`. */
export function selectNamedStacks<Stack extends NamedTemplate>(
  stacks: readonly Stack[],
  name: string,
): readonly Stack[] {
  const named = stacks.filter((one) => one.name === name);
  return named[0] ? named : stacks.filter(({ template }) => listLabels(template).includes(name));
}

function listLabels(template: string): readonly string[] {
  return [resolveStackName({ target: template }), ...listDerivedNames(template)];
}
