/** Source: Auto Scaling API, PutScalingPolicy, PutScheduledUpdateGroupAction; verified on AWS. */
import { formatStandardMessage } from '../../../aws/models/index.ts';
import { getAtPath, getMember, type JsonObject } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { hasContent } from '../ec2/launch.ts';
import { readNumber, readString, rejectIf } from '../generic/rules.ts';
import { withSource } from '../generic/sources.ts';

const METRIC = ['TargetTrackingConfiguration', 'PredefinedMetricSpecification'];

export function validateGroupPolicy(policy: JsonObject): readonly RuleViolation[] {
  const cooldown = readNumber(policy, 'Cooldown') ?? 0;
  const metric = getAtPath(policy, METRIC);
  return [
    ...rejectIf(
      cooldown < 0,
      formatStandardMessage(
        { kind: 'min', unit: 'value', limit: 0, actual: cooldown },
        `${cooldown}`,
        ['Cooldown'],
      ),
      ['Cooldown'],
      'Use 0 or more seconds.',
    ),
    ...rejectIf(
      policy['PolicyType'] === 'StepScaling' && !hasContent(policy['StepAdjustments']),
      'You should specify at least one StepAdjustment with a StepScaling policy.',
      ['PolicyType'],
      'Add StepAdjustments, or use SimpleScaling with a ScalingAdjustment.',
    ),
    ...rejectIf(
      readString(metric, 'PredefinedMetricType') === 'ALBRequestCountPerTarget' &&
        getMember(metric, 'ResourceLabel') === undefined,
      'Resource label should be specified for predefined metric type ALBRequestCountPerTarget',
      METRIC,
      'Set ResourceLabel to the LoadBalancerFullName and TargetGroupFullName attributes, joined with a slash.',
    ),
  ];
}

/** A recurrence fails if it starts with a word. Another number of fields is only documented. */
export function validateGroupAction(action: JsonObject): readonly RuleViolation[] {
  const recurrence = readString(action, 'Recurrence')?.trim() ?? '';
  const isWord = /^[a-z]/i.test(recurrence);
  const invalid = rejectIf(
    isWord || (recurrence !== '' && recurrence.split(/\s+/).length !== 5),
    `Given recurrence string: ${recurrence} is invalid`,
    ['Recurrence'],
    'Use the five fields of Unix cron, without cron(), such as 0 8 * * MON-FRI.',
  );
  const readTime = (name: string) => Date.parse(readString(action, name) ?? '');
  return [
    ...(isWord ? invalid : withSource('documented', invalid)),
    ...rejectIf(
      readTime('StartTime') > readTime('EndTime'),
      'Given end time must be after start time',
      ['EndTime'],
      'Use an EndTime after StartTime.',
    ),
  ];
}
