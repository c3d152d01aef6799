import type { LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import {
  BLUE_GREEN_TRANSFORM_HINT,
  declaresBlueGreen,
  listBlueGreenHooks,
} from '../../../input/language/index.ts';

const ERROR =
  'Additional resource diff other than ECS application related resource update is detected';

/** The hook may count these as parts of the application. */
const APPLICATION_TYPE = /^AWS::(ECS|ElasticLoadBalancingV2|CDK)::/;

/** Reports what makes a blue/green hook reject an update: a missing transform, or other changes. */
export const blueGreenHookRule: LintRule = {
  id: 'cloudformation/blue-green-hook',
  code: 'MAY-BE-REJECTED',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::TaskSet'],
  appliesOn: ['template', 'plan'],
  source: 'CloudFormation user guide, "Considerations when managing ECS blue/green deployments"',
  check({ template: { body }, changes = [] }) {
    const definite = changes.filter(({ isDefinite }) => isDefinite);
    const others = definite.filter(({ type }) => !APPLICATION_TYPE.test(type));
    return listBlueGreenHooks(body).flatMap(
      ({ name, taskDefinitions, taskSets }): LintProblem | [] => {
        const path = ['Hooks', name];
        if (!declaresBlueGreen(body)) {
          return {
            path,
            title: `Hook ${name} has no transform, so it will reject every new task definition`,
            hint: BLUE_GREEN_TRANSFORM_HINT,
          };
        }
        const trigger = definite.find(
          ({ logicalId, isReplaced }) =>
            isReplaced && [...taskDefinitions, ...taskSets].includes(logicalId),
        );
        if (trigger === undefined || others.length === 0) return [];
        const ids = others.map(({ logicalId }) => logicalId).join(', ');
        return {
          path,
          title: `The blue/green deployment of ${trigger.logicalId} cannot share an update with changes to ${ids}`,
          symptom: { error: ERROR },
          hint: `The hook fails with "${ERROR}". Deploy the change to ${trigger.logicalId} in a separate update.`,
        };
      },
    );
  },
};
