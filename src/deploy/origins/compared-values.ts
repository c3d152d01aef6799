// Finds the guesses that a rule compared with the value that it rejects.

import {
  getAtPath,
  isGuess,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  replaceAtPath,
  toPointer,
} from '../../base/common/index.ts';
import { applyRequestRules } from '../../cloudformation/resources/index.ts';
import {
  getModelValue,
  listValueSources,
  type StackModels,
  traceValue,
} from '../../input/language/index.ts';
import { listMembers } from './rejected-values.ts';
import type { ValueLocation } from './related-values.ts';

/**
 * Lists the guesses of a resource for which another value cures a request error and causes no other.
 * An unknown value would prove nothing, because a rule skips more than the comparison with it.
 */
export function findCuringGuesses(
  models: StackModels,
  { stackName, path }: ValueLocation,
): readonly ValueLocation[] {
  const resource = models.get(stackName)?.resources[String(path[1])];
  if (resource === undefined || path[2] !== 'Properties') return [];
  const locate = (at: Path): ValueLocation => ({ stackName, path: [...path.slice(0, 3), ...at] });
  const guesses = listMembers(resource.properties, []).flatMap(({ path: at, value }, index) => {
    const [guess] = listGuesses(models, locate(at));
    if (guess === undefined || Array.isArray(value)) return [];
    // The model has only a reference to an output or an attribute.
    const text = isObject(value) ? (guess.value?.split(',').at(-1) ?? `guess${index}`) : value;
    return { at, text };
  });
  if (guesses.length === 0) return [];
  const filled = guesses.reduce<JsonValue>(
    (all, { at, text }) => replaceAtPath(all, at, text),
    resource.properties,
  );
  const validate = (properties: JsonValue): readonly string[] =>
    applyRequestRules(resource.type, properties as JsonObject).map((one) => toPointer(one.path));
  const [own, errors] = [toPointer(path.slice(3)), validate(filled)];
  if (!errors.includes(own)) return [];
  // A rule asks for an equal value, a greater one or a smaller one.
  const rejected = getAtPath(filled, path.slice(3)) ?? null;
  const number = Number(rejected);
  const others = [rejected, ...(Number.isNaN(number) ? [] : [number + 1, number - 1])];
  const cures = (at: Path, value: JsonValue): boolean =>
    validate(replaceAtPath(filled, at, value)).every((one) => one !== own && errors.includes(one));
  return guesses
    .filter(({ at }) => others.some((value) => cures(at, value)))
    .map(({ at }) => locate(at));
}

/**
 * Lists the zones of the subnets that a value refers to.
 *
 * @param areAllDistinct - Whether the rule rejects any two subnets that are always in one zone
 */
export function findSubnetZones(
  models: StackModels,
  { stackName, path }: ValueLocation,
  areAllDistinct: boolean,
): readonly ValueLocation[] {
  const subnets = new Map(
    listValueSources(models, stackName, path).map((one) => [JSON.stringify(one), one]),
  );
  const zones = [...subnets.values()].flatMap(({ stackName, logicalId }) => {
    const at = { stackName, path: ['Resources', logicalId, 'Properties', 'AvailabilityZone'] };
    const model = models.get(stackName);
    const value = model && getModelValue(model, at.path);
    return value === undefined ? [] : { at, key: JSON.stringify([value, listGuesses(models, at)]) };
  });
  const { size } = new Set(zones.map(({ key }) => key));
  return (areAllDistinct ? size < zones.length : size === 1) ? [] : zones.map(({ at }) => at);
}

function listGuesses(models: StackModels, { stackName, path }: ValueLocation) {
  return traceValue(models, stackName, path).flatMap(({ origin }) =>
    origin && isGuess(origin) ? origin : [],
  );
}
