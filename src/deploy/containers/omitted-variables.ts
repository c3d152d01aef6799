// Names the variables of environment files that containers did not get.

import type { Finding } from '../../base/findings/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { getLiveStack, type StackOutcome } from '../outcomes/stack-outcome.ts';
import { listStackServices } from '../outcomes/stack-services.ts';
import { listLatestTasks } from './latest-deployment.ts';

export function addOmittedVariableWarnings(outcome: StackOutcome): readonly Finding[] {
  const { world, findings } = outcome;
  const root = isRealTime(world) ? getLiveStack(outcome) : undefined;
  const warnings = (root ? listStackServices(world, root) : []).flatMap((service) =>
    Object.entries(listLatestTasks(world, service)[0]?.local ?? {}).flatMap(
      ([container, { key, omittedVariables }]): Finding | [] =>
        omittedVariables
          ? {
              code: 'VARIABLE-WITHHELD',
              severity: 'warning',
              stackName: service.stack.stackName,
              logicalId: service.logicalId,
              key: container,
              title: `Container ${container} does not get ${omittedVariables.join(', ')} from its environment file`,
              where: null,
              evidence: [],
              hint: `AWS keys and addresses outside the stacks could reach a live system. Set test values under containers.${key}.environment in overcast-cfn.yml.`,
            }
          : [],
    ),
  );
  return [...findings, ...warnings];
}
