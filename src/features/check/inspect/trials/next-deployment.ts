// A service that names a task family gets a new revision only when it is deployed again.

import { isDeepStrictEqual } from 'node:util';
import { getAtPath, type JsonValue, toObject } from '../../../../base/common/index.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import { type GroupChange, narrowChange, type Trial } from './trial.ts';

/** Creates such services with both versions of the task definition. */
export function planNextDeployment(change: GroupChange): readonly Trial[] {
  const { base, head } = change;
  const isChanged = ({ stackName, template, parameters }: StackTarget) =>
    base.some(
      (old) =>
        old.stackName === stackName &&
        !isDeepStrictEqual([old.template.body, old.parameters], [template.body, parameters]),
    );
  const users = head.filter(namesFamily).map(({ stackName }) => stackName);
  const edited = head
    .filter(
      (stack) =>
        users.some((name) => name !== stack.stackName) &&
        listValues(stack, 'TaskDefinition', 'Family').length > 0 &&
        isChanged(stack),
    )
    .map(({ stackName }) => stackName);
  if (edited.length === 0) return [];
  return [
    {
      variation: { kind: 'creation', ...narrowChange(change, edited) },
      conditions: new Map(users.map((name) => [name, 'With the new revision of the task family'])),
      isRelevant: ({ severity }) => severity === 'error',
      explanation: 'The service keeps its revision until it is deployed again.',
    },
  ];
}

function namesFamily(stack: StackTarget): boolean {
  const resources = toObject(stack.template.body['Resources']);
  return (
    !stack.fromAssembly &&
    listValues(stack, 'Service', 'TaskDefinition').some(
      (value) =>
        !Object.hasOwn(resources, String(getAtPath(value, ['Ref']))) &&
        !/Fn::(GetAtt|ImportValue)/.test(JSON.stringify(value)),
    )
  );
}

function listValues({ template }: StackTarget, type: string, property: string): JsonValue[] {
  return Object.values(toObject(template.body['Resources']))
    .filter((one) => getAtPath(one, ['Type']) === `AWS::ECS::${type}`)
    .flatMap((one) => getAtPath(one, ['Properties', property]) ?? []);
}
