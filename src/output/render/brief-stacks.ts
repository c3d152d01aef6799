// Shortens the result of a run in Docker, which people repeat after each edit.

import { getCombinedVerdict, type ResultDocument, type StackResult } from '../result/index.ts';

/**
 * Shows each database once, and omits outputs that are unchanged or only pass a value to another
 * stack. An output with a local address always stays.
 */
export function omitRepetitions(result: ResultDocument): ResultDocument {
  if (result.runtime.kind !== 'docker') return result;
  const all = result.stacks.flatMap(({ databases = [] }) => databases);
  const stacks = result.stacks.map((stack, at): StackResult => {
    const { outputs, exports, databases = [], localOutputs, browserOutputs } = stack;
    const links = at === 0 ? [] : Object.values(exports);
    const shown = Object.entries(outputs).filter(
      ([name, value]) =>
        Object.hasOwn({ ...localOutputs, ...browserOutputs }, name) ||
        !(isUnchanged(stack, name) || links.includes(value)),
    );
    return {
      ...stack,
      outputs: Object.fromEntries(shown),
      databases: databases.filter((one) => one === all.find((it) => it.endpoint === one.endpoint)),
    };
  });
  return { ...result, stacks };
}

function isUnchanged({ operation, changes, unchangedOutputs }: StackResult, name: string): boolean {
  return operation === 'UPDATE' && (unchangedOutputs?.includes(name) ?? changes === 0);
}

/** Whether the name of a stack is all that its part of the result would say. */
export function isUneventful(
  stack: StackResult,
  { runtime }: ResultDocument,
  body: readonly string[],
): boolean {
  return (
    runtime.kind === 'docker' &&
    body.length === 0 &&
    stack.operation !== 'DELETE' &&
    stack.baseVerdict === undefined &&
    stack.services.length === 0 &&
    getCombinedVerdict(stack) === 'stable'
  );
}
