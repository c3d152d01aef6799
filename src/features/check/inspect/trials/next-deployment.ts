// A service that names a task family gets a new revision only when it is deployed again.

import { isDeepStrictEqual } from 'node:util';
import { getAtPath, type JsonValue } from '../../../../base/common/index.ts';
import { expandTarget } from '../../../../deploy/targets/expand-target.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import { viewStack } from '../../../../input/language/index.ts';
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
  const { findResource } = viewStack(expandTarget(stack));
  return (
    !stack.fromAssembly &&
    listValues(stack, 'Service', 'TaskDefinition').some(
      (value) =>
        !findResource(String(getAtPath(value, ['Ref']))) &&
        !/Fn::(GetAtt|ImportValue)/.test(JSON.stringify(value)),
    )
  );
}

function listValues(stack: StackTarget, type: string, property: string): JsonValue[] {
  return viewStack(expandTarget(stack))
    .listResources()
    .filter((one) => one.type === `AWS::ECS::${type}`)
    .flatMap(({ properties }) => properties[property] ?? []);
}
