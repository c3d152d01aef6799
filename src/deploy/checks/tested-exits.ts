// Reports the containers that exited during the smoke test.

import { summarizeOutput } from '../../base/common/index.ts';
import { assignToStack, type Finding, toFindingTarget } from '../../base/findings/index.ts';
import { getTestWindow, type TestedExit } from '../../runtime/world/index.ts';
import { getLiveStack, type StackOutcome } from '../outcomes/stack-outcome.ts';
import { listStackServices, type StackService } from '../outcomes/stack-services.ts';

const LOG_LINES_SHOWN = 6;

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
  const isRepeated = ({ code, severity, stackName, logicalId }: Finding): boolean =>
    severity === 'warning' &&
    added.some(
      (one) => one.code === code && one.stackName === stackName && one.logicalId === logicalId,
    );
  return [...findings.filter((one) => !isRepeated(one)), ...added];
}

function describeExit(
  { stack, logicalId }: StackService,
  { container, exit, excuse }: TestedExit,
): Finding {
  const { source, constructPath } = stack.model.resources[logicalId] ?? {};
  const how = exit.outOfMemory ? 'ran out of memory' : `stopped with exit code ${exit.exitCode}`;
  const finding = {
    code: 'CONTAINER-EXITED',
    severity: 'warning',
    ...toFindingTarget(source, ['Resources', logicalId]),
    key: `${exit.exitCode}`,
    title: `Container ${container} ${how} during the test`,
    evidence: summarizeOutput(exit.logTail, LOG_LINES_SHOWN).map(
      (text) => ({ source: 'container-log', atMs: null, text }) as const,
    ),
    hint: excuse
      ? `This does not fail the test. ${excuse.text}. ${excuse.hint}`
      : "Check the container's last log lines. If the test stops it on purpose, add --ignore CONTAINER-EXITED.",
    ...(excuse === undefined && { causedByTest: true as const }),
  } as const;
  return assignToStack(finding, stack.stackName, constructPath);
}
