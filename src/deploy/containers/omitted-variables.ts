// Names the variables of environment files that containers did not get, and the live keys that they got.

import type { Finding } from '../../base/findings/index.ts';
import { describeLiveKeys } from '../../runtime/containers/state.ts';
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
      listOmitted(serviceArn).flatMap(({ container, key, names, liveKeys = [] }) => {
        const common = {
          severity: 'warning',
          stackName,
          logicalId,
          key: container,
          where: null,
          evidence: [],
        } as const;
        const withheld: Finding = {
          ...common,
          code: 'VARIABLE-WITHHELD',
          title: `Container ${container} does not get ${names.join(', ')} from its environment file`,
          hint: `AWS keys and addresses outside the stacks could reach a live system. To pass a test value, or a value that is safe here, set it under containers.${key}.environment in overcast-cfn.yml.`,
        };
        const [title, hint] = describeLiveKeys(container, liveKeys, key);
        const live: Finding = { ...common, code: 'LIVE-KEY', title, hint };
        return [...(names[0] ? [withheld] : []), ...(liveKeys[0] ? [live] : [])];
      }),
    ),
  );
  return [...findings, ...warnings];
}
