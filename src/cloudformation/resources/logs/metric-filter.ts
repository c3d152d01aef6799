import { isInfrequentAccessGroup, STANDARD_CLASS_ONLY } from '../../../aws/logs/index.ts';
import { listEntries } from '../../../aws/resources/index.ts';
import { getMember, type JsonObject } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition, RuleViolation } from '../definition.ts';
import { withSdkDetails } from '../generic/handler-messages.ts';
import { readString, rejectIf } from '../generic/rules.ts';
import { withGroupCheck } from './log-stream.ts';

/** Source: CloudWatch Logs API, MetricTransformation; messages observed on AWS. */
function validateMetricFilter({ MetricTransformations }: JsonObject): readonly RuleViolation[] {
  return listEntries(MetricTransformations).flatMap(([index, transformation]) => {
    const path = ['MetricTransformations', index] as const;
    return [
      ...rejectIf(
        getMember(transformation, 'DefaultValue') !== undefined &&
          listEntries(getMember(transformation, 'Dimensions')).length > 0,
        'Invalid metric transformation: dimensions and default value are mutually exclusive properties',
        [...path, 'DefaultValue'],
        'A log event that does not match has no dimensions. Remove DefaultValue.',
      ),
      ...rejectIf(
        readString(transformation, 'MetricNamespace')?.startsWith('AWS/') === true,
        'Metric namespaces starting with AWS/ are reserved for AWS.',
        [...path, 'MetricNamespace'],
        'Use a custom namespace.',
      ),
    ];
  });
}

/** Patterns are not parsed: only these mistakes are recognized. The messages are verified on AWS. */
function validateNameAndPattern(filter: JsonObject): readonly RuleViolation[] {
  const pattern = readString(filter, 'FilterPattern') ?? '';
  return [
    ...rejectIf(
      /[:*]/.test(readString(filter, 'FilterName') ?? ''),
      "1 validation error detected: Value at 'filterNamePrefix' failed to satisfy constraint: Member must satisfy regular expression pattern: [^:*]*",
      ['FilterName'],
      'Remove colons and asterisks from the name.',
    ),
    ...rejectIf(
      /^\{\s*\$\.[\w.]+\s*(!?=|[<>]=?)\s*\}$/.test(pattern),
      'Invalid metric filter pattern',
      ['FilterPattern'],
      'Add the value to compare with, as in { $.status = 500 }.',
    ),
    ...rejectIf(
      /^\{\s*\$\.[\w.]+\s+EXISTS\s*\}$/.test(pattern),
      'Invalid metric filter pattern',
      ['FilterPattern'],
      'Only NOT EXISTS is an operator. To match any value, compare with a wildcard, as in { $.user = * }.',
    ),
    ...rejectIf(
      pattern.startsWith('[') && !pattern.trimEnd().endsWith(']'),
      "If a filter pattern starts with '[' it must end with ']'",
      ['FilterPattern'],
      'Close the list of fields with ]. To match text that has brackets, put it in double quotes.',
    ),
  ];
}

const checkGroupClass: Precondition = (filter, store) => {
  if (!isInfrequentAccessGroup(store, readString(filter, 'LogGroupName') ?? '')) return undefined;
  const hint = 'Remove the filter, or use a log group whose LogGroupClass is STANDARD.';
  return {
    message: STANDARD_CLASS_ONLY,
    detail: { kind: 'invalid-request', path: ['LogGroupName'], hint },
  };
};

export const logsMetricFilter: ResourceDefinition = {
  type: 'AWS::Logs::MetricFilter',
  requestRules: [validateNameAndPattern, validateMetricFilter],
  preconditions: [checkGroupClass],
  provider: withGroupCheck,
  outerProvider: withSdkDetails('CloudWatchLogs', {
    prefix: 'Invalid request provided: AWS::Logs::MetricFilter. ',
  }),
};
