import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  UserError,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { StackProtection } from '../../runtime/world/index.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import { readData } from './read-text.ts';

export function readProtection({
  terminationProtection,
  stackPolicy,
}: Pick<ResolvedDeploy, 'terminationProtection' | 'stackPolicy'>): StackProtection {
  return {
    ...(terminationProtection !== undefined && { terminationProtection }),
    ...(stackPolicy !== undefined && { policy: readStackPolicy(stackPolicy) }),
  };
}

const EXAMPLE =
  '{"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "Update:*", "Resource": "*"}]}';

/** @throws UserError if the policy is malformed (CloudFormation rule C30) */
export function readStackPolicy(file: string): JsonObject {
  const policy = readData(
    file,
    `Specify a JSON or YAML file such as ${EXAMPLE}.`,
    createPolicyError,
  );
  return validateStackPolicy(policy, file);
}

export function validateStackPolicy(policy: JsonValue | undefined, file: string): JsonObject {
  const statements = getMember(policy, 'Statement');
  const isValid =
    Array.isArray(statements) &&
    statements.length > 0 &&
    statements.every(
      (statement) =>
        isObject(statement) &&
        (statement['Effect'] === 'Allow' || statement['Effect'] === 'Deny') &&
        statement['Principal'] === '*' &&
        (statement['Action'] ?? statement['NotAction']) !== undefined &&
        (statement['Resource'] ?? statement['NotResource']) !== undefined,
    );
  if (isObject(policy) && isValid) return policy;
  throw createPolicyError(file);
}

function createPolicyError(file: string, why?: string): UserError {
  return new UserError('ValidationError', 'Error validating stack policy: Invalid stack policy', {
    hint: `${why === undefined ? '' : `The file has ${why}. `}Use this format in ${file}: ${EXAMPLE}.`,
  });
}

/** UpdateTerminationProtection and SetStackPolicy. Neither counts as a stack update. */
export function applyProtection(
  stack: Stack | undefined,
  { terminationProtection, policy }: StackProtection,
): void {
  if (stack === undefined) return;
  if (terminationProtection !== undefined)
    stack.enableTerminationProtection = terminationProtection;
  if (policy !== undefined) stack.policy = policy;
}
