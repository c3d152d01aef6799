// An error in the literal part of a value does not rest on the guesses in the rest of it.

import {
  findLiteralParts,
  isGuess,
  type JsonObject,
  mapStrings,
  type Path,
  toPointer,
} from '../../base/common/index.ts';
import { checkStatic } from '../../cloudformation/properties/index.ts';
import { listCertainRejections } from '../../cloudformation/resources/index.ts';
import { getModelValue, type StackModels, type TracedInput } from '../../input/language/index.ts';
import { getRegistry } from '../workspace/transaction.ts';
import type { ValueLocation } from './related-values.ts';

const MARKER = 'guessedvalue';

/** Omits the guesses that are part of a value, if validation rejects it whatever they are. */
export function omitBlamelessGuesses(
  inputs: readonly TracedInput[],
  models: StackModels,
  { stackName, path }: ValueLocation,
): readonly TracedInput[] {
  const model = models.get(stackName);
  const resource = model?.resources[String(path[1])];
  const value = model && getModelValue(model, path);
  if (resource === undefined || typeof value !== 'string') return inputs;
  // The key of a mapping can occur in the value that it selects, without being a part of it.
  const canBeKey = (text: string): boolean =>
    !model?.invented?.includes(text) && /FindInMap/.test(model?.body?.original ?? '');
  const included = inputs.filter(
    ({ origin, isCondition }) =>
      isGuess(origin) &&
      !isCondition &&
      origin?.value &&
      value.includes(origin.value) &&
      !canBeKey(origin.value),
  );
  if (included.length === 0) return inputs;
  // A guess can be too short to be recognized by its text.
  const marked = included
    .map(({ origin }) => origin?.value ?? '')
    .toSorted((a, b) => b.length - a.length)
    .reduce((text, guess) => text.replaceAll(guess, MARKER), value);
  const placeholders = [MARKER, ...(model?.invented ?? [])];
  const facts = getRegistry().facts(resource.type);
  if (facts === undefined || findLiteralParts(marked, placeholders) === undefined) return inputs;
  const properties = mapStrings(resource.properties, (text) =>
    text === value ? marked : text,
  ) as JsonObject;
  const rejected: readonly Path[] = [
    ...checkStatic(facts, properties, placeholders).violations.flatMap((one) =>
      one.keyword === 'type' ? [] : [one.path],
    ),
    ...listCertainRejections(resource.type, properties, placeholders),
  ];
  const isLiteral = rejected.map(toPointer).includes(toPointer(path.slice(3)));
  return isLiteral ? inputs.filter((one) => !included.includes(one)) : inputs;
}
