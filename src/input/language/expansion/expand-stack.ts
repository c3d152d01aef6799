// The one expansion of a stack before its deployment: its transforms and its nested templates.

import {
  getAtPath,
  getOwnMember,
  isObject,
  isScalar,
  type JsonObject,
  type JsonValue,
  memoize,
  toObject,
  UNKNOWN_PART,
} from '../../../base/common/index.ts';
import { describeNestedMismatch, getNestedLocation, type Template } from '../../template/index.ts';
import type { ExpandedStack, IncludedFile } from '../compile-types.ts';
import { createPartialEvaluator, type PartialEvaluator } from '../partial.ts';
import { transformEarly } from './transform-early.ts';

/** Parameters and pseudo parameters. A value can contain `UNKNOWN_PART`. */
type KnownValues = { readonly [name: string]: string };

/** Where the files are that a template refers to. */
export interface TemplateSources {
  /** Lists the readable templates that a location can mean. It can contain `UNKNOWN_PART`. */
  listNested(location: string, parent: Template): readonly Template[];
  readIncluded(location: string, parent: Template): IncludedFile;
}

interface Tree {
  readonly sources: TemplateSources;
  count: number;
}

/** For a template that is read without the files around it. */
export const NO_SOURCES: TemplateSources = { listNested: () => [], readIncluded: () => 'unknown' };

/** Limits the work for templates that nest each other many times. */
const STACKS_MAX = 500;
const expansions = new WeakMap<
  TemplateSources,
  WeakMap<Template, { key: string; stack: ExpandedStack }>
>();

/** Accepts any template. Readers that ask with the same values share the result. */
export function expandStack(
  template: Template,
  values: KnownValues,
  sources: TemplateSources,
): ExpandedStack {
  const known = expansions.get(sources) ?? new WeakMap();
  const key = JSON.stringify(values);
  const kept = known.get(template);
  if (kept?.key === key) return kept.stack;
  const stack = expand(template, values, [], { sources, count: 0 });
  expansions.set(sources, known.set(template, { key, stack }));
  return stack;
}

function expand(
  written: Template,
  values: KnownValues,
  enclosing: readonly string[],
  tree: Tree,
): ExpandedStack {
  const getValue = (name: string): string => findValue(written.body, values, name);
  const { template, isComplete } = transformEarly(written, getValue, (location) =>
    tree.sources.readIncluded(location, written),
  );
  const chain = [...enclosing, written.file];
  let evaluator: PartialEvaluator | undefined;
  const findChild = memoize((logicalId: string): ExpandedStack | undefined => {
    const resource = getOwnMember(template.body['Resources'], logicalId);
    const location = getNestedLocation(resource);
    if (location === undefined || tree.count >= STACKS_MAX) return undefined;
    evaluator ??= createPartialEvaluator(template.body, {
      resolve: (name) => ({ text: getValue(name), sources: [] }),
      mergeBranches,
    });
    const { evaluate, selectBranch } = evaluator;
    const passed = Object.entries(
      toObject(selectBranch(getAtPath(resource, ['Properties', 'Parameters']))),
    ).filter(([, value]) => !isNoValue(selectBranch(value)));
    const found = tree.sources
      .listNested(evaluate(location).text, written)
      .filter(({ file }) => !chain.includes(file));
    // Passed parameters decide between equally good paths, as they do in a deployment.
    const names = passed.map(([name]) => name);
    const [only, other] =
      found.length > 1 ? found.filter(({ body }) => !describeNestedMismatch(body, names)) : found;
    if (only === undefined || other !== undefined) return undefined;
    tree.count += 1;
    const own = [
      ...['AWS::AccountId', 'AWS::Region'].map((name) => [name, getValue(name)]),
      ...passed.map(([name, value]) => [name, evaluate(value).text]),
    ];
    return expand(only, Object.fromEntries(own), chain, tree);
  });
  return { written, template, isComplete, findChild };
}

export function isNoValue(value: JsonValue | undefined): boolean {
  return isObject(value) && value['Ref'] === 'AWS::NoValue';
}

/** A placeholder is the first allowed value. A secret never becomes part of a name. */
function findValue(body: JsonObject, values: KnownValues, name: string): string {
  const { Type, Default, AllowedValues, NoEcho } = toObject(getOwnMember(body['Parameters'], name));
  const value = getOwnMember(values, name) ?? Default ?? getAtPath(AllowedValues, [0]) ?? null;
  const isHidden = String(Type).startsWith('AWS::SSM::') || String(NoEcho).toLowerCase() === 'true';
  return value === null || isHidden || !isScalar(value) ? UNKNOWN_PART : String(value);
}

/** Both branches of a URL often name the same file, in different buckets. */
function mergeBranches(first: string, second: string): string {
  const [own = [], other = []] = [first, second].map((url) =>
    url.replaceAll(UNKNOWN_PART, '/').split('/').reverse(),
  );
  const end = own.findIndex((segment, index) => segment !== other[index]);
  return end < 0 ? first : UNKNOWN_PART + own.slice(0, end).reverse().join('/');
}
