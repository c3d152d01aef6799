import { defineFailure, formatArn } from '../../../base/common/index.ts';
import { authorizeAssumeRole, authorizeCall, getIamSnapshot } from '../../iam/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import { invalidParameter } from '../exception.ts';
import { ecsFailures } from '../failures.ts';
import { isUnresolved } from '../requests/request-values.ts';

const path = ['InfrastructureRoleArn'];
const UNTRUSTED = defineFailure(
  'express-role-untrusted',
  'ECS is unable to assume the infrastructure role {role}.',
  {
    path,
    hint: "ECS itself assumes this role, not the tasks. Add ecs.amazonaws.com to the role's AssumeRolePolicyDocument.",
  },
);
const NOT_ALLOWED = defineFailure(
  'express-role-not-allowed',
  'The infrastructure role {role} is not authorized to perform: {action}',
  {
    path,
    hint: 'ECS creates the load balancer and security groups with this role. Attach the managed policy service-role/AmazonECSInfrastructureRoleforExpressGatewayServices.',
  },
);

/** Checks the trust policy, and the calls that every Express service needs. */
export function assertInfrastructureRole(context: EcsContext, role: string): void {
  if (isUnresolved(role)) return;
  if (!role.startsWith('arn:')) {
    const { message, detail } = ecsFailures.invalidRole.create();
    throw invalidParameter({ message, detail: { ...detail, path } });
  }
  const { account, env } = context;
  const iam = getIamSnapshot(account, env);
  if (!authorizeAssumeRole(iam, role, 'ecs.amazonaws.com').allowed)
    throw invalidParameter(UNTRUSTED.create({ role }));
  const calls = {
    'elasticloadbalancing:CreateTargetGroup': 'targetgroup/ecs-gateway-tg-0/0',
    'elasticloadbalancing:CreateRule': 'listener/app/ecs-express-gateway-alb-0/0/0',
  };
  for (const [action, name] of Object.entries(calls)) {
    const resource = formatArn('elasticloadbalancing', env, name);
    const decision = authorizeCall(iam, role, { action, resource });
    // The real names and tags are unknown, so a statement that almost matches may allow the call.
    if (!decision.allowed && decision.denial.policy === null)
      throw invalidParameter(NOT_ALLOWED.create({ role, action }));
  }
  recordEcsAssumption(
    context,
    `Role ${role} allows the other calls that an Express service needs`,
    'permissions',
  );
}
