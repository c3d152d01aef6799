import { toKnownNumber } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { defineArnFormat } from '../generic/references.ts';
import { rejectIf } from '../generic/rules.ts';

const [MINUTE, HOUR, DAY, WEEK] = [60, 3600, 86_400, 604_800];
const SHORT_PERIODS: readonly number[] = [10, 20, 30];
const ACTION_ARN = defineArnFormat((text) => `Invalid arn syntax: ${text}`);

/** Source: CloudWatch API, PutMetricAlarm: EvaluationPeriods, Period; messages observed on AWS. */
function validateAlarm(alarm: JsonObject): readonly RuleViolation[] {
  const { Period, EvaluationPeriods, DatapointsToAlarm: datapoints } = alarm;
  const [period = 0, periods = 0] = [toKnownNumber(Period), toKnownNumber(EvaluationPeriods)];
  const [limit, name, comparison] = period < HOUR ? [DAY, 'day', '<'] : [WEEK, 'week', '>='];
  return [
    ...rejectIf(
      period % MINUTE !== 0 && !SHORT_PERIODS.includes(period),
      'Period must be 10, 20, 30 or a multiple of 60',
      ['Period'],
      'Use a multiple of 60 seconds. Shorter periods are for high-resolution metrics.',
      Math.ceil(period / MINUTE) * MINUTE,
    ),
    ...rejectIf(
      period * periods > limit,
      `Metrics cannot be checked across more than a ${name} (EvaluationPeriods * Period must be <= ${limit}) for alarms using period ${comparison} ${HOUR}`,
      ['EvaluationPeriods'],
      `${periods} periods of ${period} s exceed a ${name}. Use fewer EvaluationPeriods, with a longer Period if needed.`,
    ),
    ...rejectIf(
      periods > 0 && (toKnownNumber(datapoints) ?? 0) > periods,
      'DatapointsToAlarm must be less than or equal to EvaluationPeriods',
      ['DatapointsToAlarm'],
      'Raise EvaluationPeriods or lower DatapointsToAlarm.',
    ),
  ];
}

export const cloudwatchAlarm: ResourceDefinition = {
  type: 'AWS::CloudWatch::Alarm',
  maxNameLength: 255,
  requestRules: [validateAlarm],
  references: { AlarmActions: ACTION_ARN, OKActions: ACTION_ARN },
};
