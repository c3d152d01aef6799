/** Source: Auto Scaling API, CreateAutoScalingGroup, EnableMetricsCollection; verified on AWS. */
import { containsUnresolved, listEntries } from '../../../aws/resources/index.ts';
import { getAtPath, getMember, type JsonObject } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { readNumber, readString, rejectIf } from '../generic/rules.ts';

const MAINTENANCE = 'InstanceMaintenancePolicy';
const OVERRIDES = ['MixedInstancesPolicy', 'LaunchTemplate', 'Overrides'];

/** The value -1 clears a percentage. */
export function validateMaintenancePolicy(group: JsonObject): readonly RuleViolation[] {
  const policy = group[MAINTENANCE];
  if (containsUnresolved(policy)) return [];
  const min = readNumber(policy, 'MinHealthyPercentage');
  const max = readNumber(policy, 'MaxHealthyPercentage') ?? -1;
  return [
    ...rejectIf(
      getMember(policy, 'MinHealthyPercentage') === undefined && max >= 0,
      'Both MinHealthyPercentage and MaxHealthyPercentage must be specified or not at all.',
      [MAINTENANCE],
      'Add MinHealthyPercentage.',
    ),
    ...rejectIf(
      min !== undefined && min >= 0 && max - min > 100,
      'The difference between MaxHealthyPercentage and MinHealthyPercentage must be less than or equal to 100.',
      [MAINTENANCE, 'MaxHealthyPercentage'],
      'Lower MaxHealthyPercentage or raise MinHealthyPercentage.',
    ),
  ];
}

/** Overrides with their own launch template are skipped, because no rejection has been observed. */
export function validateOverrides(group: JsonObject): readonly RuleViolation[] {
  const types = listEntries(getAtPath(group, OVERRIDES))
    .filter(([, override]) => getMember(override, 'LaunchTemplateSpecification') === undefined)
    .flatMap(([, override]) => readString(override, 'InstanceType') || []);
  const repeated = new Set(types.filter((type, index) => types.indexOf(type) < index));
  return rejectIf(
    repeated.size > 0,
    `Cannot add same instance type override more than once. Remove these duplicates from the request and try again: [${[...repeated].join(', ')}]`,
    OVERRIDES,
    'List each instance type once.',
  );
}

export function validateMetricsCollection(group: JsonObject): readonly RuleViolation[] {
  return listEntries(group['MetricsCollection']).flatMap(([index, collection]) =>
    rejectIf(
      (readString(collection, 'Granularity') ?? '1Minute') !== '1Minute',
      'Valid metrics granularity type is: [1Minute].',
      ['MetricsCollection', index, 'Granularity'],
      'Set Granularity to 1Minute.',
      '1Minute',
    ),
  );
}
