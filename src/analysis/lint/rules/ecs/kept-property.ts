import { getAtPath } from '../../../../base/common/index.ts';
import {
  formatResetHint,
  isInEffect,
  KEPT_PROPERTIES,
} from '../../../../cloudformation/resources/index.ts';
import { toPropertyPath } from '../../problems.ts';
import type { LintRule } from '../../rule.ts';

/** Reports a property that an update drops from the template, but not from the service. */
export const keptPropertyRule: LintRule = {
  id: 'ecs/kept-property',
  code: 'PROPERTY-KEPT',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  appliesOn: ['changes'],
  source: 'ECS rule 2.34',
  check: ({ targets, isNew, findRemovedValue }) =>
    targets
      .filter((service) => !isNew(service))
      .flatMap((service) =>
        KEPT_PROPERTIES.filter(({ path }) => getAtPath(service.properties, path) === undefined)
          .filter((kept) => isInEffect(kept, findRemovedValue?.(service, kept.path)))
          .map((kept) => ({
            path: toPropertyPath(service.logicalId),
            title: `${service.logicalId} keeps its ${kept.path.at(-1)}, although the template no longer sets it`,
            hint: formatResetHint(kept),
          })),
      ),
};
