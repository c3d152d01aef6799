// An error in the literal part of a value does not rest on the guesses in the rest of it.

import { isDeferredValue } from '../../aws/resources/index.ts';
import {
  findLiteralParts,
  isGuess,
  isObject,
  type JsonObject,
  type Path,
  replaceAtPath,
  toPointer,
  UNKNOWN_PART,
} from '../../base/common/index.ts';
import { checkStatic } from '../../cloudformation/properties/index.ts';
import { listCertainRejections } from '../../cloudformation/resources/index.ts';
import {
  createPartialEvaluator,
  getModelValue,
  type StackModels,
  type TracedInput,
  toUnknownText,
} from '../../input/language/index.ts';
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
  const written = model && getModelValue(model, path);
  const isLate = isObject(written) && isDeferredValue(written);
  const value = isLate
    ? createPartialEvaluator({}, { resolve: () => toUnknownText() })
        .evaluate(written)
        .text.replaceAll(UNKNOWN_PART, MARKER)
    : written;
  if (resource === undefined || typeof value !== 'string') return inputs;
  // The key of a mapping can occur in the value that it selects, without being a part of it.
  const canBeKey = (text: string): boolean =>
    !model?.invented?.includes(text) && /FindInMap/.test(model?.body?.original ?? '');
  const included = inputs.filter(
    ({ origin, isCondition }) =>
      isGuess(origin) &&
      !isCondition &&
      (origin?.input === 'attribute'
        ? isLate
        : origin?.value && value.includes(origin.value) && !canBeKey(origin.value)),
  );
  if (included.length === 0) return inputs;
  // A guess can be too short to be recognized by its text.
  const marked = included
    .flatMap(({ origin }) => origin?.value ?? [])
    .toSorted((a, b) => b.length - a.length)
    .reduce((text, guess) => text.replaceAll(guess, MARKER), value);
  const placeholders = [MARKER, ...(model?.invented ?? [])];
  const facts = getRegistry().facts(resource.type);
  if (facts === undefined || findLiteralParts(marked, placeholders) === undefined) return inputs;
  const properties = replaceAtPath(resource.properties, path.slice(3), marked) as JsonObject;
  const rejected: readonly Path[] = [
    ...checkStatic(facts, properties, placeholders).violations.flatMap((one) =>
      one.keyword === 'type' ? [] : [one.path],
    ),
    ...listCertainRejections(resource.type, properties, placeholders),
  ];
  const isLiteral = rejected.map(toPointer).includes(toPointer(path.slice(3)));
  return isLiteral ? inputs.filter((one) => !included.includes(one)) : inputs;
}
