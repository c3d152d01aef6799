import type { JsonObject } from '../../../base/common/index.ts';
import { getS3Files, readS3Url } from '../../../deploy/targets/nested-template.ts';
import { applyProtection, validateStackPolicy } from '../../../deploy/targets/protection.ts';
import { parseData } from '../../../input/template/index.ts';
import type { StackProtection } from '../../../runtime/world/index.ts';
import { createValidationError, getString, requireString } from './input.ts';
import { type CallScope, findReviewStack, requireStack } from './scope.ts';

/** Reads a policy from the members `<name>Body` and `<name>URL` (CloudFormation rule C30). */
export function readPolicy(
  { input, world }: CallScope,
  name = 'StackPolicy',
): Pick<StackProtection, 'policy'> {
  const [body, url] = [getString(input, `${name}Body`), getString(input, `${name}URL`)];
  if (body !== undefined && url !== undefined) {
    throw createValidationError(`You cannot specify both ${name}URL and ${name}Body`);
  }
  const text = url === undefined ? body : readS3Url(url, getS3Files(world), `${name}URL`).text;
  if (text === undefined) return {};
  const parsed = parseData(text);
  return { policy: validateStackPolicy('body' in parsed ? parsed.body : undefined, 'the request') };
}

function requireNamedStack(scope: CallScope) {
  return requireStack(scope, requireString(scope.input, 'StackName'), 'brackets');
}

export function setStackPolicy(scope: CallScope): JsonObject {
  applyProtection(requireNamedStack(scope), readPolicy(scope));
  return {};
}

export function getStackPolicy(scope: CallScope): JsonObject {
  const { policy } = requireStack(scope, requireString(scope.input, 'StackName'), 'colon');
  return policy === null ? {} : { StackPolicyBody: JSON.stringify(policy) };
}

/** Only a root stack has the setting (CloudFormation rule C31). */
export function updateTerminationProtection(scope: CallScope): JsonObject {
  const { input, world } = scope;
  const protection = { terminationProtection: input['EnableTerminationProtection'] === true };
  const review = findReviewStack(scope, requireString(input, 'StackName'));
  if (review !== undefined) {
    for (const [index, changeSet] of world.changeSets.entries()) {
      if (changeSet.stackId !== review.stackId) continue;
      const merged = { ...changeSet.protection, ...protection };
      world.changeSets[index] = { ...changeSet, protection: merged };
    }
    return { StackId: review.stackId };
  }
  const stack = requireNamedStack(scope);
  if (stack.rootId !== undefined) {
    throw createValidationError(
      `Termination protection cannot be updated due to stack [${stack.stackId}] being a substack`,
    );
  }
  applyProtection(stack, protection);
  return { StackId: stack.stackId };
}
