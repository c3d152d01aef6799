import { defineFailure, type FailureDetail } from '../common/index.ts';

/**
 * The values of `FailureDetail.kind` that diagnosis branches on. Several messages may share a kind.
 * A failure of any other kind contributes only its hint and path.
 */
export type FailureKind =
  // CloudFormation
  | 'stack-timeout'
  | 'validation-failed'
  | 'secret-missing'
  | 'secret-key-missing'
  | 'export-update-blocked' // values: importers
  | 'export-delete-blocked' // values: importers
  // Creating or updating a resource
  | 'signals-missing'
  | 'group-signals-missing'
  | 'name-conflict' // values: name, and stackId if a stack owns the name
  | 'duplicate-resource' // any other uniqueness violation, such as a listener port
  | 'dependency-not-ready' // may be caused by a missing DependsOn
  | 'duplicate-zone'
  | 'too-few-zones'
  | 'kms-key-not-allowed'
  | 'kms-key-unusable'
  | 'target-group-shared' // values: targetGroup
  // Deleting a resource
  | 'deletion-protected'
  | 'resource-in-use'
  | 'role-in-instance-profile'
  | 'capacity-provider-in-use'
  | 'cluster-has-instances'
  // App Runner
  | 'apprunner-create-failed'
  | 'apprunner-role-trust' // values: role, principal
  | 'apprunner-no-instance-role'
  | 'apprunner-start-failed' // values: reason
  | 'apprunner-unhealthy' // values: response
  // ECS requests
  | 'cluster-not-found'
  | 'invalid-role'
  | 'express-mixed-subnets' // values: public, private
  | 'express-role-untrusted' // values: role
  | 'hook-role-untrusted' // values: role
  | 'infrastructure-role-untrusted' // values: role
  | 'express-role-not-allowed' // values: role
  | 'gateway-role-untrusted' // values: role
  | 'gateway-role-not-allowed' // values: role
  | 'gateway-check-changed'
  | 'target-group-not-attached'
  | 'property-kept'
  | 'rebalancing-at-maximum'
  | 'daemon-with-capacity-provider'
  | 'fargate-not-supported'
  | 'public-ip-not-supported'
  | 'capacity-provider-not-associated'
  | 'termination-protection-invalid'
  // ECS service events
  | 'unhealthy-target'
  | 'unhealthy-classic-instance'
  | 'no-instances'
  | 'missing-attribute'
  | 'member-of-unsatisfied'
  | 'distinct-instance-unsatisfied'
  | 'insufficient-cpu'
  | 'insufficient-memory'
  | 'insufficient-gpus'
  | 'host-port-in-use'
  | 'eni-limit';

export type ByFailureKind<T> = { readonly [Kind in FailureKind]?: T };

export function isFailureKind(detail: FailureDetail | undefined, ...kinds: FailureKind[]): boolean {
  return kinds.some((kind) => kind === detail?.kind);
}

export function selectByKind<T>(
  table: ByFailureKind<T>,
  detail: FailureDetail | undefined,
): T | undefined {
  return detail && table[detail.kind as FailureKind];
}

export const NAME_CONFLICT = defineFailure(
  'name-conflict',
  "Resource of type '{type}' with identifier '{name}' already exists.",
  { variants: /Resource of type '(?<type>\S+)' with identifier '(?<name>[^']+)' already exists/ },
);
