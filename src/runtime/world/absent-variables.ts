// Finds the variables that a condition of the template keeps from the containers of a task.

import { getAtPath, isObject, type JsonValue } from '../../base/common/index.ts';
import type { ResourceModel } from '../../input/language/index.ts';

const VARIABLE_LISTS = ['Environment', 'Secrets'];

export interface AbsentVariable {
  readonly name: string;
  readonly condition: string;
  /** The position of its container. */
  readonly index: number;
}

/** @param body - The template that has the task definition */
export function listAbsentVariables(
  body: JsonValue,
  { logicalId, properties }: ResourceModel,
): readonly AbsentVariable[] {
  const written = getAtPath(body, ['Resources', logicalId, 'Properties', 'ContainerDefinitions']);
  const present = JSON.stringify(properties);
  return [written]
    .flat()
    .flatMap((container, index) => listConditional(container).map((one) => ({ ...one, index })))
    .filter(({ name }) => !present.includes(`"Name":${JSON.stringify(name)}`));
}

/** Lists the variables that are in a branch of `Fn::If`. */
function listConditional(
  value: JsonValue | undefined,
  condition?: string,
  isInList = false,
): readonly Omit<AbsentVariable, 'index'>[] {
  if (Array.isArray(value))
    return value.flatMap((one) => listConditional(one, condition, isInList));
  if (!isObject(value)) return [];
  const { 'Fn::If': choice, Name: name } = value;
  if (Array.isArray(choice)) return listConditional(choice.slice(1), String(choice[0]), isInList);
  if (isInList) return condition && typeof name === 'string' ? [{ name, condition }] : [];
  return Object.entries(value).flatMap(([key, one]) =>
    listConditional(one, undefined, VARIABLE_LISTS.includes(key)),
  );
}
