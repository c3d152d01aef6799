import type { Environment } from '../../base/common/index.ts';
import { readContextParameters } from '../../input/assembly/index.ts';
import type { Template } from '../../input/template/index.ts';

/** Keeps only the values that the template has too, because the context can have those of other stages. */
export function addLookedUpParameters<
  Stack extends { readonly place: Environment; readonly template: Template },
>(stack: Stack, folder: string): Stack {
  const used = Object.entries(readContextParameters(folder, stack.place)).filter(([, value]) =>
    stack.template.text.includes(JSON.stringify(value).slice(1, -1)),
  );
  return used.length === 0 ? stack : { ...stack, lookedUpParameters: Object.fromEntries(used) };
}
