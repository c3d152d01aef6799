import { asString, formatArn, nextUuid } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { validateUserDataSize } from '../ec2/launch.ts';
import { validateBlockDevices } from '../ec2/volume.ts';
import { checkTargetGroupRouted, TARGET_GROUP_NOT_ROUTED } from '../elbv2/forwarding.ts';
import { withSdkDetails } from '../generic/handler-messages.ts';
import { validateGroupAction, validateGroupPolicy } from './scaling-rules.ts';

export const autoscalingDefinitions: readonly ResourceDefinition[] = [
  {
    type: 'AWS::AutoScaling::LaunchConfiguration',
    requestRules: [
      (properties) => validateBlockDevices(properties, []),
      (properties) => validateUserDataSize(properties, []),
    ],
    launchesInstances: true,
  },
  {
    type: 'AWS::AutoScaling::ScalingPolicy',
    attributes: ({ desired, name, env, random }) => {
      const group = asString(desired['AutoScalingGroupName']) ?? '';
      const path = `scalingPolicy:${nextUuid(random)}:autoScalingGroupName/${group}`;
      return { PolicyName: name, Arn: formatArn('autoscaling', env, `${path}:policyName/${name}`) };
    },
    requestRules: [validateGroupPolicy],
    preconditions: [checkTargetGroupRouted],
    failures: [TARGET_GROUP_NOT_ROUTED],
  },
  { type: 'AWS::AutoScaling::ScheduledAction', requestRules: [validateGroupAction] },
  {
    type: 'AWS::AutoScaling::WarmPool',
    outerProvider: withSdkDetails('AutoScaling', { prefix: 'Invalid request provided: ' }),
  },
];
