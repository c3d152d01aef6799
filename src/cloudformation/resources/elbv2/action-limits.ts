import { isRoutingAction } from '../../../aws/elbv2/index.ts';
import { isDeferredValue, listEntries } from '../../../aws/resources/index.ts';
import { filterObjects, getAtPath, type JsonObject } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';

const MAX_TARGET_GROUPS = 5;

/** Checks the actions of a listener or a listener rule. The messages were verified on AWS. */
export function validateActionLimits(
  properties: JsonObject,
  member: 'Actions' | 'DefaultActions',
): readonly RuleViolation[] {
  const [first, second] = filterObjects(properties[member])
    .filter(isRoutingAction)
    .map(({ Type }) => Type);
  return [
    ...rejectIf(
      second !== undefined,
      first === second
        ? `You cannot specify multiple of the following action type: '${first}'`
        : `Action types '${second},${first}' cannot be specified together`,
      [member],
      'Keep one forward, redirect or fixed-response action. To forward to several target groups, list them in one ForwardConfig.',
    ),
    ...listEntries(properties[member]).flatMap(([index, action]) => {
      const path = ['ForwardConfig', 'TargetGroups'];
      const groups = filterObjects(getAtPath(action, path)).filter(
        (group) => !isDeferredValue(group),
      );
      return rejectIf(
        groups.length > MAX_TARGET_GROUPS,
        `You cannot specify more than ${MAX_TARGET_GROUPS} target groups per action`,
        [member, index, ...path],
        'Split the target groups across several rules.',
      );
    }),
  ];
}
