import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import { toUnsupportedError } from '../errors.ts';
import { FOR_EACH_PREFIX, isForEachKey, scalarToString } from '../intrinsics/functions.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { findToken } from '../parameters/no-echo.ts';
import { createExtensionError, type ExtensionContext } from './extension-context.ts';

export type Rewrite = (value: JsonValue, at: LinkedPath, context: ExtensionContext) => JsonValue;

interface GeneratedMember {
  readonly key: string;
  readonly value: JsonValue;
  readonly at: LinkedPath;
}

const LAYOUT_ERROR = 'Fn::ForEach layout is incorrect';

const MAX_LOOP_DEPTH = 5;

/**
 * Expands `Fn::ForEach::<Loop>: [Identifier, Collection, {key: value}]` in collection order. Nested
 * loops add to the same map. With a list of identifiers, each item must be a list of the same
 * length (CloudFormation rules F37, F38).
 */
export function* expandLoop(
  loop: JsonValue,
  at: LinkedPath,
  context: ExtensionContext,
  rewrite: Rewrite,
): Generator<GeneratedMember> {
  const { identifiers, collection, body } = parseLoop(loop, at, context);
  const list = context.evaluator.evaluate(
    rewrite(collection, descend(at, 1), context),
    descend(at, 1),
  );
  if (!Array.isArray(list)) throw createCollectionError(descend(at, 1), context);
  for (const item of list) {
    context.addSize(1, at); // count iterations even if the body is empty
    const items = new Map([
      ...context.items,
      ...bindIdentifiers(item, identifiers, descend(at, 1), context),
    ]);
    const inner: ExtensionContext = { ...context, items, depth: context.depth + 1 };
    for (const [key, value] of Object.entries(body)) {
      const childPath = descend(at, 2, key);
      if (isForEachKey(key)) yield* expandLoop(value, childPath, inner, rewrite);
      else
        yield {
          key: substituteIdentifiers(key, inner),
          value: rewrite(value, childPath, inner),
          at: childPath,
        };
    }
  }
}

/** Replaces `${Id}` with the current item, and `&{Id}` with its alphanumeric characters. */
export function substituteIdentifiers(text: string, { items }: ExtensionContext): string {
  return text.replace(/([$&])\{([^{}]+)\}/g, (match, sigil: string, name: string) => {
    const item = items.get(name);
    if (item === undefined) return match;
    return sigil === '&' ? item.replace(/[^a-zA-Z0-9]/g, '') : item;
  });
}

interface LoopParts {
  readonly identifiers: readonly string[];
  readonly collection: JsonValue;
  readonly body: JsonObject;
}

function parseLoop(loop: JsonValue, at: LinkedPath, context: ExtensionContext): LoopParts {
  if (context.depth === MAX_LOOP_DEPTH) {
    throw createExtensionError(context, LAYOUT_ERROR, at, `Nest at most ${MAX_LOOP_DEPTH} loops.`);
  }
  const [identifier, collection, body] = Array.isArray(loop) && loop.length === 3 ? loop : [];
  const names = Array.isArray(identifier) ? identifier : [identifier];
  const identifiers = names.filter((name) => typeof name === 'string' && name !== '');
  const isCollection = typeof collection === 'object' && collection !== null;
  if (identifiers.length === names.length && isCollection && isObject(body)) {
    return { identifiers: identifiers.map(String), collection, body };
  }
  const hint = 'Specify a list of three items: an identifier, a collection, and a map to repeat.';
  throw createExtensionError(context, LAYOUT_ERROR, at, hint);
}

function bindIdentifiers(
  item: JsonValue,
  identifiers: readonly string[],
  at: LinkedPath,
  context: ExtensionContext,
): readonly (readonly [string, string])[] {
  const values = Array.isArray(item) ? item : [item];
  if (findToken(values) !== undefined) {
    const message = 'Fn::ForEach over the values of a NoEcho parameter is not supported';
    const hint =
      'The values become part of names, which are not secret. Remove NoEcho from the parameter.';
    throw toUnsupportedError(context.template, message, at, hint);
  }
  if (values.length !== identifiers.length) throw createCollectionError(at, context);
  return identifiers.map((name, index) => {
    const text = scalarToString(values[index] ?? null);
    if (text === undefined) throw createCollectionError(at, context);
    return [name, text];
  });
}

function createCollectionError(at: LinkedPath, context: ExtensionContext): Error {
  const message = 'Could not find a collection or could not be resolved for Fn::ForEach';
  const hint =
    'The collection cannot depend on a resource. Specify a list of strings or a list parameter.';
  return createExtensionError(context, message, at, hint);
}

/** Loop names must be unique and distinct from parameter and resource names. */
export function checkLoopNames(context: ExtensionContext): void {
  const { Parameters, Conditions, Resources, Outputs } = context.template.body;
  const taken = new Set([Parameters, Resources].flatMap((names) => Object.keys(names ?? {})));
  const visit = (value: JsonValue, at: LinkedPath): void => {
    if (typeof value !== 'object' || value === null) return;
    for (const [key, member] of Object.entries(value)) {
      const childPath = descend(at, Array.isArray(value) ? Number(key) : key);
      const name = key.slice(FOR_EACH_PREFIX.length);
      if (isForEachKey(key) && taken.has(name)) {
        const hint = `The name ${name} is already in use. Give the loop a unique name.`;
        throw createExtensionError(context, LAYOUT_ERROR, childPath, hint);
      }
      if (isForEachKey(key)) taken.add(name);
      visit(member, childPath);
    }
  };
  for (const [name, section] of Object.entries({ Conditions, Resources, Outputs })) {
    if (section !== undefined) visit(section, descend(undefined, name));
  }
}
