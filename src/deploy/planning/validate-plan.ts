import { toEnvironmentKey } from '../../base/common/index.ts';
import type { ValidationError } from '../../base/events/index.ts';
import { findValidationErrors } from '../../cloudformation/engine/index.ts';
import { hasResource } from '../../cloudformation/resources/providers.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';
import { getAccount, type World } from '../../runtime/world/index.ts';
import type { StackPlan } from './plan-deploy.ts';

/** Runs pre-deployment validation for a change set (CloudFormation rule R43). */
export function validatePlan(
  world: World,
  registry: Registry,
  { target, compiled, existing, imports, step }: StackPlan,
): readonly ValidationError[] {
  if (step === 'import' || step === 'nothing' || compiled.preflightFailure !== undefined) return [];
  const account = getAccount(world, toEnvironmentKey(target.place));
  return findValidationErrors({
    registry,
    state: world.engine,
    place: target.place,
    model: compiled.model,
    resources: existing?.resources ?? {},
    imports,
    exists: (type, identifier) => hasResource(account, type, identifier),
  });
}

const CHECKS = [
  ['NAME_CONFLICT_VALIDATION', 'AWS::EarlyValidation::ResourceExistenceCheck'],
  ['PROPERTY_VALIDATION', 'AWS::EarlyValidation::PropertyValidation'],
] as const;

/** Returns the status reason of a change set that failed validation, if it did. */
export function formatChangeSetFailure(errors: readonly ValidationError[]): string | undefined {
  if (errors.length === 0) return undefined;
  const failed = CHECKS.filter(([name]) => errors.some((error) => error.name === name));
  return `The following hook(s)/validation failed: [${failed.map(([, check]) => check).join(', ')}]. To troubleshoot Early Validation errors, use the DescribeEvents API for detailed failure information.`;
}
