import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import type { LintRule } from '../../../analysis/lint/rule.ts';
import { filterObjects } from '../../../base/common/index.ts';

const ERROR = 'Settings can only be modified, not removed';

/** AWS refused such updates in 2020 and 2022. No later observation is known. */
export const removedSettingRule: LintRule = {
  id: 'ecs/removed-setting',
  code: 'MAY-BE-REJECTED',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Cluster'],
  appliesOn: ['changes'],
  source: 'aws/aws-cdk#9149; aws/copilot-cli#4069',
  check: ({ targets, isNew, findRemovedValue }) =>
    targets
      .filter((cluster) => !isNew(cluster))
      .filter(
        (cluster) => filterObjects(findRemovedValue?.(cluster, ['ClusterSettings'])).length > 0,
      )
      .map(({ logicalId }) => ({
        path: toPropertyPath(logicalId),
        title: `The update removes the ClusterSettings of ${logicalId}`,
        symptom: { error: ERROR },
        hint: `AWS has refused this with "${ERROR}". Keep containerInsights, and set its Value to disabled. In the CDK, set containerInsightsV2 to ContainerInsights.DISABLED.`,
      })),
};
