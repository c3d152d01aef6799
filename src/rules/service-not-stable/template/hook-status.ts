import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import { filterByType, getReferencedId } from '../../../analysis/lint/references.ts';
import type { LintRule } from '../../../analysis/lint/rule.ts';
import { filterObjects, getAtPath, getMember } from '../../../base/common/index.ts';

const ERROR = 'HookStatus must not be null';

/** Code that loads JSON or another handler may return a status that it does not spell out. */
const MAY_RETURN_STATUS = /hook_?status|json(\.parse|\.load|\(\))/i;

/** ECS rolls a deployment back unless the function of a lifecycle hook returns a `hookStatus`. */
export const hookStatusRule: LintRule = {
  id: 'ecs/hook-status',
  code: 'SERVICE-NOT-STABLE',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  spansStacks: true,
  appliesOn: ['template', 'plan'],
  source: 'ECS Developer Guide, Troubleshooting Amazon ECS blue/green deployments',
  check: ({ targets, resources }) =>
    targets.flatMap(({ logicalId, properties }) => {
      const path = ['DeploymentConfiguration', 'LifecycleHooks'];
      return filterObjects(getAtPath(properties, path)).flatMap((hook, index) => {
        const target = filterByType(resources, 'AWS::Lambda::Function').find(
          (one) => one.logicalId === getReferencedId(hook['HookTargetArn']),
        );
        const code = getMember(target?.properties['Code'], 'ZipFile');
        if (target === undefined || target.properties['Layers'] !== undefined) return [];
        if (typeof code !== 'string' || MAY_RETURN_STATUS.test(code)) return [];
        return {
          path: toPropertyPath(logicalId, ...path, index, 'HookTargetArn'),
          title: `The code of ${target.logicalId}, a lifecycle hook of ${logicalId}, returns no hookStatus`,
          symptom: { error: ERROR },
          hint: `ECS rolls the deployment back with "${ERROR}". Return {"hookStatus": "SUCCEEDED"} if the check passes, and FAILED if it does not.`,
        };
      });
    }),
};
