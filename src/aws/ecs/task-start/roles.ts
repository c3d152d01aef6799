import { formatArn } from '../../../base/common/index.ts';
import { applyActorGrants } from '../../actors/index.ts';
import { authorizeAssumeRole, findProfileRole, getIamSnapshot } from '../../iam/index.ts';
import { asResolvedString, getMember, list } from '../requests/request-values.ts';
import { locateInDefinition, type TaskStartContext, type TaskStartFailure } from './context.ts';
import { checkInfrastructureRole } from './permissions.ts';

/** ECS must be able to assume the execution role and the task role (ECS rule 5.21). */
export function checkTaskRoleTrust(task: TaskStartContext): readonly TaskStartFailure[] {
  return (['executionRoleArn', 'taskRoleArn'] as const).flatMap((member) => {
    const role = asResolvedString(task.definition[member]);
    if (role === undefined) return [];
    const property = member === 'taskRoleArn' ? 'TaskRoleArn' : 'ExecutionRoleArn';
    return checkTrust(task, {
      role,
      principal: 'ecs-tasks.amazonaws.com',
      at: locateInDefinition(task, [property]),
      reason: `ECS was unable to assume the role '${role}' that was provided for this task. Please verify that the role being passed has the proper trust relationship and permissions and that your IAM user has permissions to pass this role.`,
      use: `the role in ${property}`,
    });
  });
}

/**
 * ECS creates and attaches EBS volumes with the service's infrastructure role (ECS rule 6.139).
 *
 * @see
 * https://docs.aws.amazon.com/AmazonECS/latest/developerguide/troubleshoot-ebs-volumes-scenarios.html
 */
export function checkVolumeRoles(task: TaskStartContext): readonly TaskStartFailure[] {
  return list(task.volumes).flatMap(({ managedEBSVolume: volume }, index) => {
    const role = asResolvedString(getMember(volume, 'roleArn'));
    if (role === undefined) return [];
    const reason = `ECS was unable to assume the configured ECS Infrastructure Role '${role}'. Please verify that the role being passed has the proper trust relationship with Amazon ECS`;
    const path = ['VolumeConfigurations', index, 'ManagedEBSVolume', 'RoleArn'];
    const at = task.service && { type: 'AWS::ECS::Service', id: task.service, path };
    const principal = 'ecs.amazonaws.com';
    const failures = checkTrust(task, { role, principal, at, reason, use: 'the volume role' });
    if (failures.length > 0) return failures;
    const resource = formatArn('ec2', task.env, 'volume/*');
    const call = { action: 'ec2:CreateVolume', resource };
    return checkInfrastructureRole(task, { role, isForVolume: true }, [call], {
      container: null,
      before: 'pull',
      purpose: "to create the task's volume",
      formatReason: () => reason,
    });
  });
}

/**
 * ECS launches managed instances with the capacity provider's infrastructure role, which must be
 * able to pass the instance role. AWS's wording has not been observed.
 *
 * @see
 * https://docs.aws.amazon.com/AmazonECS/latest/developerguide/managed-instances-instance-profile.html
 */
export function checkManagedInstanceRoles(task: TaskStartContext): readonly TaskStartFailure[] {
  const { managedInstances: provider, account, env } = task;
  const role = asResolvedString(provider?.['infrastructureRoleArn']);
  const profile = getMember(provider?.['instanceLaunchTemplate'], 'ec2InstanceProfileArn');
  const instanceRole = findProfileRole(
    getIamSnapshot(account, env),
    asResolvedString(profile) ?? '',
  );
  if (role === undefined || instanceRole === undefined) return [];
  const resource = getIamSnapshot(account, env).roles.get(instanceRole)?.arn ?? instanceRole;
  return checkInfrastructureRole(task, { role }, [{ action: 'iam:PassRole', resource }], {
    container: null,
    before: 'pull',
    purpose: 'to launch managed instances',
    formatReason: (error) => error,
  });
}

interface RoleUsage {
  readonly role: string;
  readonly principal: string;
  readonly use: string;
  readonly reason: string;
  /** The property that references the role. */
  readonly at: TaskStartFailure['at'];
}

function checkTrust(
  { account, env, assume }: TaskStartContext,
  { role, principal, use, reason, at }: RoleUsage,
): readonly TaskStartFailure[] {
  const trust = authorizeAssumeRole(getIamSnapshot(account, env), role, principal, {
    'aws:SourceAccount': env.accountId,
  });
  const decision = applyActorGrants(trust, account.findActor);
  if (decision.allowed) {
    if (decision.assumed !== undefined) assume(decision.assumed, 'permissions');
    return [];
  }
  const { text, role: holder, policy } = decision.denial;
  return [
    {
      kind: 'permission',
      before: 'pull',
      timesOut: false,
      container: null,
      reason,
      title: `ECS cannot assume ${use}`,
      text: `ECS assumes ${use} as ${principal}, but ${text}`,
      hint:
        policy === null
          ? 'Specify an existing role. If the template creates it, use Fn::GetAtt.'
          : `Allow sts:AssumeRole for ${principal} in the role's AssumeRolePolicyDocument.`,
      at: holder.id === '' ? at : { ...holder, path: ['AssumeRolePolicyDocument'] },
      distrusts: principal,
    },
  ];
}
