import { asText, type JsonObject } from '../../base/common/index.ts';
import { authorizeAssumeRole, authorizeCall, getIamSnapshot } from '../iam/index.ts';
import type { EcsContext } from './context.ts';
import { invalidParameter } from './exception.ts';
import { ecsFailures } from './failures.ts';
import { usesTrafficShifting } from './requests/deployment-strategy-rules.ts';
import { getMember, list } from './requests/request-values.ts';

/**
 * Roles used to shift traffic or invoke hooks must trust ECS (ECS rule 4.63). On AWS, the
 * deployment fails with the same message when it first uses the role.
 *
 * Source: ECS Developer Guide, "Troubleshooting Amazon ECS blue/green deployments".
 */
export function assertDeploymentRoles(
  { account, env }: Pick<EcsContext, 'account' | 'env'>,
  request: JsonObject,
): void {
  const hooks = list(getMember(request['deploymentConfiguration'], 'lifecycleHooks'));
  const loadBalancers = usesTrafficShifting(request) ? list(request['loadBalancers']) : [];
  const roles = [
    ...loadBalancers.map((entry) => ({
      role: asText(getMember(entry['advancedConfiguration'], 'roleArn')),
      failure: ecsFailures.infrastructureRoleUntrusted,
    })),
    ...hooks.map(({ roleArn }) => ({
      role: asText(roleArn),
      failure: ecsFailures.hookRoleUntrusted,
    })),
  ];
  const facts = getIamSnapshot(account, env);
  for (const { role, failure } of roles) {
    if (role === undefined || authorizeAssumeRole(facts, role, 'ecs.amazonaws.com').allowed)
      continue;
    throw invalidParameter(failure.create({ role }));
  }
}

/**
 * ECS describes the load balancer with the service's role before creating the service (ECS rule
 * 1.132).
 *
 * @see https://github.com/Bayer-Group/cloudformation-template-generator/issues/151
 * @see https://github.com/hashicorp/terraform/issues/2869
 */
export function assertServiceRole(
  { account, env }: Pick<EcsContext, 'account' | 'env'>,
  request: JsonObject,
): void {
  const role = asText(request['role']);
  const [loadBalancer] = list(request['loadBalancers']);
  if (role === undefined || loadBalancer === undefined) return;
  const isClassic = loadBalancer['targetGroupArn'] === undefined;
  const action = `elasticloadbalancing:Describe${isClassic ? 'LoadBalancers' : 'TargetGroups'}`;
  const facts = getIamSnapshot(account, env);
  const trustsEcs = authorizeAssumeRole(facts, role, 'ecs.amazonaws.com').allowed;
  if (trustsEcs && authorizeCall(facts, role, { action, resource: '*' }).allowed) return;
  const target = isClassic
    ? 'the listeners configured on your load balancer'
    : 'the specified targetGroupArn';
  throw invalidParameter(ecsFailures.serviceRoleUnusable.create({ target }));
}
