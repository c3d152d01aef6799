// A check plans each stack for its prediction, its placeholders, its base and its trials, mostly with the same inputs.

import { isDeepStrictEqual } from 'node:util';
import { memoizeWeakly } from '../../base/common/index.ts';
import { reuseWork } from '../../base/host/index.ts';
import {
  type CompiledTemplate,
  type CompileInputs,
  compile,
  type PlaceholderChoice,
  type TemplateLookups,
  type UnknownValue,
} from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';

/** The lookups whose answers depend on the account. The others read only bundled data, or other templates. */
const ACCOUNT_LOOKUPS = [
  'ssmParameter',
  'isParameterMissing',
  'exportValue',
  'isExportMissing',
  'listExports',
  'listSsmParameters',
  'listStackOutputs',
  'stackOutput',
] as const;
const VERSIONS_KEPT = 8;

type LookupName = (typeof ACCOUNT_LOOKUPS)[number];

interface Compilation {
  readonly compiled: CompiledTemplate;
  readonly calls: readonly {
    readonly name: LookupName;
    readonly argument: never;
    readonly answer: unknown;
  }[];
  readonly choices: readonly PlaceholderChoice[];
  readonly unknowns: readonly UnknownValue[];
}

const readsOtherTemplates = memoizeWeakly((body: Template['body']): boolean =>
  /Transform"|AWS::CloudFormation::Stack"/.test(JSON.stringify(body)),
);

/**
 * Like `compile`, but returns an earlier result if each of its lookups still has the same answer.
 * The lookups are repeated in their order, so they record what a compilation would.
 */
export function compileOnce(
  template: Template,
  inputs: CompileInputs,
  lookups: TemplateLookups,
): CompiledTemplate {
  const { onChoice, onUnknown, deployed, enclosing, parentResource } = inputs;
  if (deployed || enclosing || parentResource || readsOtherTemplates(template.body))
    return compile(template, inputs, lookups);
  const key = `compiled ${JSON.stringify([inputs, !onChoice, !onUnknown])}`;
  const earlier = reuseWork(key, (): Compilation[] => [], template);
  const known = earlier.find(({ calls }) =>
    calls.every(({ name, argument, answer }) =>
      isDeepStrictEqual(lookups[name]?.(argument), answer),
    ),
  );
  if (known === undefined) {
    const recorded = recordCompilation(template, inputs, lookups);
    if (earlier.unshift(recorded) > VERSIONS_KEPT) earlier.pop();
    return recorded.compiled;
  }
  for (const choice of known.choices) onChoice?.(choice);
  for (const unknown of known.unknowns) onUnknown?.(unknown);
  return known.compiled;
}

function recordCompilation(
  template: Template,
  inputs: CompileInputs,
  lookups: TemplateLookups,
): Compilation {
  const calls: Compilation['calls'][number][] = [];
  const choices: PlaceholderChoice[] = [];
  const unknowns: UnknownValue[] = [];
  const recording = ACCOUNT_LOOKUPS.map((name) => [
    name,
    (argument: never): unknown => {
      const answer = lookups[name]?.(argument);
      calls.push({ name, argument, answer });
      return answer;
    },
  ]);
  const listen = <Item>(
    items: Item[],
    listener: ((item: Item) => void) | undefined,
  ): typeof listener =>
    listener &&
    ((item) => {
      items.push(item);
      listener(item);
    });
  const listeners = {
    onChoice: listen(choices, inputs.onChoice),
    onUnknown: listen(unknowns, inputs.onUnknown),
  };
  const compiled = compile(
    template,
    { ...inputs, ...listeners },
    { ...lookups, ...Object.fromEntries(recording) },
  );
  return { compiled, calls: [...calls], choices, unknowns };
}
