// Reports the containers that exited during the smoke test.

import type { Finding } from '../../base/findings/index.ts';
import { getTestWindow, type TestedExit } from '../../runtime/world/index.ts';
import { getLiveStack, type StackOutcome } from '../outcomes/stack-outcome.ts';
import { listStackServices, type StackService } from '../outcomes/stack-services.ts';
import { describeFailure } from '../outcomes/task-failures.ts';

/** Replaces the warning with which the watch of a new stack has reported the same exit. */
export function addTestedExits(outcome: StackOutcome): readonly Finding[] {
  const { world, findings } = outcome;
  const { exits = [] } = getTestWindow(world) ?? {};
  const root = getLiveStack(outcome);
  if (root === undefined || exits.length === 0) return findings;
  const added = listStackServices(world, root).flatMap((service) => {
    const own = exits.filter(({ task }) => task.spec.owner === service.arn);
    const first = own.find(({ excuse }) => excuse === undefined) ?? own[0];
    return first ? describeExit(service, first) : [];
  });
  const isRepeated = ({ code, severity, stackName, logicalId, keepsFailing }: Finding): boolean =>
    severity === 'warning' &&
    !keepsFailing &&
    added.some(
      (one) => one.code === code && one.stackName === stackName && one.logicalId === logicalId,
    );
  return [...findings.filter((one) => !isRepeated(one)), ...added];
}

function describeExit(service: StackService, { excuse, ...failure }: TestedExit): Finding {
  return {
    ...describeFailure(service, failure, 'during the test'),
    hint: excuse
      ? `This does not fail the test. ${excuse.text}. ${excuse.hint}`
      : "Check the container's last log lines. If the test stops it on purpose, add --ignore CONTAINER-EXITED.",
    ...(excuse === undefined && { causedByTest: true }),
  };
}
