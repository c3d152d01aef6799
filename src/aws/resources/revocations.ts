import { type JsonObject, toObject } from '../../base/common/index.ts';
import { toKnownString } from './values.ts';

/** Persisted key that marks a rule or policy as revoked by the deletion of another resource. */
export const REVOKED_BY = 'takenBy';

/** Returns the logical ID of the resource whose deletion revoked this security group rule. */
export function getRuleRevoker(rule: JsonObject): string | undefined {
  return toKnownString(rule[REVOKED_BY]);
}

/** Returns, by role name, the logical ID of the resource whose deletion removed this policy. */
export function getPolicyRevokers(policy: JsonObject): JsonObject {
  return toObject(policy[REVOKED_BY]);
}
