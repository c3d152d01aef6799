// Decides which of the inputs that a CDK app did not find can have made it fail.

import { type AppInput, isSameInput } from '../../../../deploy/project/supplied.ts';
import { listRequestedNames } from '../../../../deploy/targets/cdk/missing-input.ts';
import type { Miss } from '../../../../deploy/targets/cdk/observer.ts';
import { isSelectorName } from '../../../../input/discovery/index.ts';
import { judgeNeed } from './source-reads.ts';
import { findEnvironmentField, isSwitchName } from './suggest-values.ts';

/** Variables of tools and credentials, which are never supplied. */
const RESERVED_VARIABLE =
  /^(CI|DEBUG|PATH|HOME|NODE_(?!ENV$)\w+|(TS_NODE|JSII|npm|PYTHON|LD|DYLD)\w+|CDK_(DEBUG|DOCKER|OUTDIR|CONTEXT_JSON|DEFAULT_ACCOUNT|DEFAULT_REGION)|AWS_(\w*PROFILE|ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|ENDPOINT\w*))$/;
/** Java, Go and .NET read variables where the observer cannot see it. */
const UNOBSERVED_READ =
  /(?:System\.getenv|os\.Getenv|os\.LookupEnv|GetEnvironmentVariable)\(\s*"(\w+)"/g;
/** What precedes the name in a read, in a call of the app's own function, and in destructuring. */
const DIRECT_READ = String.raw`(?:env\.|(?:env|environ|environ\.get|ontext)[([]\s*["'])`;
const HELPER_READ = String.raw`[([,]\s*["']`;
const ANY_READ = String.raw`[([,{]\s*["']?`;
/** What follows the name in a read that has a default, or that only tests the value. */
const OPTIONAL_END =
  /^["'`]?[\])]?(?: as [\w |]+\)?)?\s*(?:(?:\?\?|\|\||or\b|,(?<=["'`],))\s*(?!\s|""|''|None|undefined|null|process\.env|os\.|[\w.]+(?:etContext|get_context))|[!=]==? ?["'t]|\?[.\s]|&&)/;

/** Lists the inputs that are still unset, in the order in which the app read them. */
export function listUnset(misses: readonly Miss[], source: string) {
  const unobserved = [...source.matchAll(UNOBSERVED_READ)].map(
    ([, name = '']): Miss => ({ kind: 'variable', name, isOwn: true }),
  );
  return [...unobserved, ...misses].flatMap(({ kind, name, isOwn }) =>
    kind === 'context' || kind === 'variable' ? { kind, name, isOwn } : [],
  );
}

export function canSupply({ kind, name }: AppInput): boolean {
  return kind === 'context'
    ? /^[\w:./-]+$/.test(name)
    : /^[A-Za-z_]\w*$/.test(name) && !RESERVED_VARIABLE.test(name);
}

export function mentions(text: string, word: string): boolean {
  return new RegExp(`(?<![\\w/-])${RegExp.escape(word)}(?![\\w/-]|\\.\\w)`).test(text);
}

/** Lists the inputs that the error names. For a library's reads, the name must be unmistakable. */
export function listNamed(
  error: string,
  misses: readonly Miss[],
  source: string,
): readonly AppInput[] {
  const unset = listUnset(misses, source);
  const observed = unset.filter(
    ({ kind, name, isOwn }) =>
      mentions(error, name) &&
      (isOwn ||
        (kind === 'variable' && /^[A-Z][A-Z\d_]{2,}$/.test(name) && mentions(source, name))),
  );
  const { keys, variables } = listRequestedNames(error);
  const requested = [
    ...keys.map((name) => ({ kind: 'context', name }) as const),
    ...variables.map((name) => ({ kind: 'variable', name }) as const),
  ];
  // An app that lists its variables with a schema can read a copy of them.
  const listed = [...error.matchAll(/(?<![\w/.-])[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b/g)]
    .map(([name]) => ({ kind: 'variable', name }) as const)
    .filter(
      ({ name }) =>
        new RegExp(`^\\s*${name}: `, 'm').test(source) && /invalid|required|missing/i.test(error),
    );
  // Pydantic names the field, which is the variable in lowercase.
  const fields = [...error.matchAll(/^(\w+)\n\s+Field required/gm)].map(
    ([, name = '']) => ({ kind: 'variable', name: name.toUpperCase() }) as const,
  );
  return removeRepeats(
    observed.length > 0 ? [...observed, ...listed] : [...requested, ...listed, ...fields],
  );
}

/** Lists the unset inputs that the app's own code reads without a default. */
export function listRequired(misses: readonly Miss[], source: string): readonly AppInput[] {
  const required = listUnset(misses, source).filter(({ name, isOwn }) => {
    if (isOwn && judgeNeed(name, source) === 'required') return true;
    if (!isOwn || isSwitchName(name)) return false;
    const listEnds = (start: string) =>
      [...source.matchAll(new RegExp(`${start}${RegExp.escape(name)}(?=(\\W[^]{0,80}))`, 'g'))].map(
        ([, end = '']) => end,
      );
    const direct = listEnds(DIRECT_READ);
    const ends = direct.length > 0 ? direct : listEnds(/[a-z]/.test(name) ? HELPER_READ : ANY_READ);
    // A computed context key usually names an object, for which no text can stand in.
    if (ends.length === 0) return /^[A-Z\d_]+$/.test(name);
    return !ends.some((end) => OPTIONAL_END.test(end));
  });
  return removeRepeats(required);
}

/** Whether the source claims that the input is set, or the app can hardly do without it. */
export function isEssential({ name }: AppInput, source: string): boolean {
  const isAsserted = new RegExp(
    `\\b${RegExp.escape(name)}(["'][\\])])?(!(?!=)| as string\\b(?! *\\|))`,
  ).test(source);
  return (
    isAsserted ||
    judgeNeed(name, source) === 'required' ||
    isSelectorName(name) ||
    findEnvironmentField(name) !== undefined
  );
}

export function removeRepeats(inputs: readonly AppInput[]): readonly AppInput[] {
  return inputs
    .filter((input, index) => inputs.findIndex((other) => isSameInput(input, other)) === index)
    .map(({ kind, name }) => ({ kind, name }));
}
