// A service that names a task family gets a new revision only when it is deployed again.

import { isDeepStrictEqual } from 'node:util';
import { getAtPath, type JsonValue, toObject } from '../../../../base/common/index.ts';
import { identifySubject } from '../../../../deploy/pipeline/finding-identity.ts';
import type { Outcome } from '../../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import { addTrialWarnings, type Change, narrowChange } from './new-defaults.ts';

/** Creates such services with both versions of the task definition, and warns of the new errors. */
export async function tryNextDeployment(
  updated: Outcome,
  change: Change,
  create: (stacks: readonly StackTarget[]) => Promise<Outcome>,
): Promise<Outcome> {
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
  if (edited.length === 0 || updated.interrupted) return updated;
  const part = narrowChange(change, edited);
  const listErrors = ({ result }: Outcome) =>
    result.diagnosis.filter(
      ({ severity, stackName }) => severity === 'error' && users.includes(stackName ?? ''),
    );
  const after = await create(part.head);
  const before =
    listErrors(after).length > 0 && !after.interrupted ? await create(part.base) : after;
  const old = listErrors(before).map((one) => identifySubject(one, before.result.stacks));
  const diagnosis = listErrors(after)
    .filter((one) => !old.includes(identifySubject(one, after.result.stacks)))
    .map((one) => ({ ...one, introduced: true }));
  return addTrialWarnings(updated, { ...before, result: { ...after.result, diagnosis } }, change, {
    condition: 'With the new revision of the task family',
    explanation: 'The service keeps its revision until it is deployed again.',
  });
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
