import { defineFailure } from '../../../base/common/index.ts';
import type { ResourceDefinition, RoleProbe } from '../definition.ts';
import { ANY_ARN } from '../generic/references.ts';

const HOOK_PUBLISH_DENIED = defineFailure(
  'hook-publish-denied',
  'Unable to publish test message to notification target {target} using IAM role {role}. Please check your target and role configuration and try to put lifecycle hook again.',
  {
    variants: /^Unable to publish test message to notification target/,
    path: ['RoleARN'],
    hint: "Use a role that trusts autoscaling.amazonaws.com and allows sns:Publish or sqs:SendMessage on the target. If an AWS::IAM::Policy grants this, add it to the hook's DependsOn.",
  },
);

/** Auto Scaling sends a test message. Source: https://github.com/aws/aws-cdk/issues/1212 */
const probeNotification: RoleProbe = ({ desired }) => {
  const { NotificationTargetARN: target, RoleARN: role } = desired;
  if (typeof target !== 'string') return undefined;
  const action = target.split(':')[2] === 'sqs' ? 'sqs:SendMessage' : 'sns:Publish';
  const failure = HOOK_PUBLISH_DENIED.create({ target, role: String(role) });
  return { role, action, resource: target, failure };
};

export const autoscalingLifecycleHook: ResourceDefinition = {
  type: 'AWS::AutoScaling::LifecycleHook',
  references: { NotificationTargetARN: ANY_ARN, RoleARN: ANY_ARN },
  roleProbe: probeNotification,
  failures: [HOOK_PUBLISH_DENIED],
};
