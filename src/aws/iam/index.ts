/**
 * IAM policy evaluation for the calls that ECS and related services make. Call `getIamSnapshot` for
 * each evaluation; it is cached until the account changes.
 */

export { listAllowedResources } from './allowed-resources.ts';
export type { ApiCall } from './authorization.ts';
export { authorizeCall } from './authorization.ts';
export { addDataPolicies } from './data-policies.ts';
export type { AccessDecision, AccessDenial } from './decision.ts';
export type { KmsEncryption } from './ecs-calls.ts';
export {
  createMountCall,
  listAgentCalls,
  listLayerCalls,
  listLoggingCalls,
  listPullCalls,
  listPullThroughCalls,
  listS3ReadCalls,
  listSecretCalls,
} from './ecs-calls.ts';
export { listGrantedActions } from './granted-actions.ts';
export { type LogWriter, mayAllowLogDelivery } from './log-delivery.ts';
export { findManagedPolicyPath } from './managed-policies.ts';
export { matchPolicyPattern } from './patterns.ts';
export { evaluateEndpointPolicy, isAllowedByResourcePolicy } from './resource-policies.ts';
export type { IamPolicy, IamSnapshot, RegionalStores } from './snapshot.ts';
export { countStoreChanges, findProfileRole, findRole, getIamSnapshot } from './snapshot.ts';
export { coversAction, evaluateStatements, matchResource } from './statements.ts';
export { hasAuthorizationTags } from './tags.ts';
export { authorizeAssumeRole, matchServicePrincipal } from './trust-policies.ts';
