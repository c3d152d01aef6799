// Names the variables of environment files that containers did not get.

import type { Finding } from '../../base/findings/index.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';

/** Includes the services that a rollback has deleted. */
export function addOmittedVariableWarnings({
  world,
  result,
  nested = [],
  findings,
}: StackOutcome): readonly Finding[] {
  const listOmitted = (arn: string) =>
    Object.values(world.docker).flatMap(({ omittedVariables }) => omittedVariables?.[arn] ?? []);
  const warnings = [result, ...nested].flatMap(({ stackName, services }) =>
    services.flatMap(({ serviceArn, logicalId }) =>
      listOmitted(serviceArn).map(
        ({ container, key, names }): Finding => ({
          code: 'VARIABLE-WITHHELD',
          severity: 'warning',
          stackName,
          logicalId,
          key: container,
          title: `Container ${container} does not get ${names.join(', ')} from its environment file`,
          where: null,
          evidence: [],
          hint: `AWS keys and addresses outside the stacks could reach a live system. Set test values under containers.${key}.environment in overcast-cfn.yml.`,
        }),
      ),
    ),
  );
  return [...findings, ...warnings];
}
