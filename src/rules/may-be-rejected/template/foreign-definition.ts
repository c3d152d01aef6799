import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import type { LintRule } from '../../../analysis/lint/rule.ts';

const ERROR = 'Invalid Region in ARN';

/** Reports a service that names a task definition of another Region. */
export const foreignDefinitionRule: LintRule = {
  id: 'ecs/foreign-definition',
  code: 'MAY-BE-REJECTED',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  appliesOn: ['validate', 'plan'],
  source: 'Observed for DescribeTaskDefinition, and inferred for CreateService',
  check: ({ targets, region }) =>
    targets.flatMap(({ logicalId, properties: { TaskDefinition: arn } }) => {
      const [, named = region] = /^arn:[\w-]+:ecs:([a-z-]+-\d):/.exec(String(arn)) ?? [];
      if (region === undefined || named === region) return [];
      return {
        path: toPropertyPath(logicalId, 'TaskDefinition'),
        title: `${logicalId} is in ${region}, but names a task definition in ${named}`,
        symptom: { error: ERROR },
        hint: `ECS answers "${ERROR}" for a task definition of another Region. Register it in ${region}, or pass --region ${named} if the stack is deployed there.`,
      };
    }),
};
