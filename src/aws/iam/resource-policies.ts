import { isObject, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import type { ApiCall } from './authorization.ts';
import { toConditionKeys, toPolicyValues } from './conditions.ts';
import { matchAll, negateMatch, type PolicyMatch } from './patterns.ts';
import { findResourcePolicies, type IamSnapshot, parseIamPolicy } from './snapshot.ts';
import { evaluatePolicies } from './statements.ts';
import { matchServicePrincipal } from './trust-policies.ts';

/**
 * Evaluates a resource policy for a service principal (`logs.eu-west-1.amazonaws.com`) or an
 * anonymous caller (null). Access is allowed if the result is uncertain or no policy is known.
 */
export function isAllowedByResourcePolicy(
  iam: IamSnapshot,
  caller: string | null,
  call: ApiCall,
): boolean {
  const policies = findResourcePolicies(iam, call.resource);
  const request = {
    action: call.action,
    resources: [call.resource],
    context: toConditionKeys({ 'aws:RequestedRegion': iam.env.region, ...call.context }),
  };
  const matchPrincipal = (statement: JsonObject) =>
    caller === null ? matchAnyPrincipal(statement) : matchServicePrincipal(statement, caller);
  if (policies.length === 0) return true;
  const isDenied = evaluatePolicies('Deny', policies, request, matchPrincipal).answer === 'yes';
  return !isDenied && evaluatePolicies('Allow', policies, request, matchPrincipal).answer !== 'no';
}

/**
 * Evaluates a VPC endpoint policy for an unknown caller.
 * @see https://docs.aws.amazon.com/vpc/latest/privatelink/vpc-endpoints-access.html
 */
export function evaluateEndpointPolicy(
  document: JsonValue,
  { action, resource }: ApiCall,
  keys: { readonly [key: string]: string } = {},
): PolicyMatch {
  const policies = [parseIamPolicy('endpoint policy', null, { document }, ['document'])];
  const request = { action, resources: [resource], context: toConditionKeys(keys) };
  const matchPrincipal = (statement: JsonObject) =>
    matchAnyPrincipal(statement) === 'yes' ? 'yes' : 'maybe';
  return matchAll([
    negateMatch(evaluatePolicies('Deny', policies, request, matchPrincipal).answer),
    evaluatePolicies('Allow', policies, request, matchPrincipal).answer,
  ]);
}

function matchAnyPrincipal({ Principal: principal }: JsonObject): PolicyMatch {
  if (principal === undefined) return 'maybe'; // NotPrincipal
  const principals = isObject(principal) ? principal['AWS'] : principal;
  return toPolicyValues(principals).includes('*') ? 'yes' : 'no';
}
