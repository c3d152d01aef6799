import { createDaemonLostFinding } from '../../analysis/diagnosis/index.ts';
import { assertDefined } from '../../base/common/index.ts';
import { assignToStack, type Finding } from '../../base/findings/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { inheritRootVerdict } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { CostWatch } from '../checks/update-cost/watch.ts';
import { readStackAssumptions } from '../outcomes/findings.ts';
import { buildSchedules } from '../outcomes/schedules.ts';
import type { OperationOutcome } from '../outcomes/stack-outcome.ts';
import { filterRecord, listUpdatedStackIds, toReportedStack } from '../outcomes/stack-record.ts';
import {
  buildMemberOutcome,
  listRecordedMembers,
  splitNestedRecords,
} from '../outcomes/stack-results.ts';
import type { Session } from '../workspace/transaction.ts';

interface EndedOperation {
  readonly stack: Stack;
  /** The model that the operation tried to deploy. */
  readonly model: Stack['model'];
  readonly changes: number;
  /** Why the runtime connection was lost before the operation finished. */
  readonly lost?: string | undefined;
  /** The problems of the cluster that kept the operation from finishing. */
  readonly blocks?: readonly Finding[];
  readonly cost?: CostWatch | undefined;
}

/** Adds the operation's records to the session, and diagnoses it. */
export function reportOperation(
  session: Session,
  { stack, model, changes, lost, blocks = [], cost }: EndedOperation,
): OperationOutcome {
  const { world } = session;
  const operation =
    stack.operation ?? assertDefined(stack.operations.at(-1), 'the stack has a finished operation');
  const family = listStackTree(world.engine, stack).map(({ stackId }) => stackId);
  const record = filterRecord(world.record, new Set(family));
  session.records[operation.id] = record;
  const updated = listUpdatedStackIds(record.entries)
    .flatMap((id) => world.engine.stacks[id] ?? [])
    .filter((other) => other.operation === null)
    .flatMap((other) => listStackTree(world.engine, other));
  Object.assign(session.records, splitNestedRecords(world.record, updated));
  if (isRealTime(world)) session.save();
  const members = listRecordedMembers(world, toReportedStack(stack, model, record));
  Object.assign(session.records, splitNestedRecords(record, members[0]?.nested ?? []));
  const outcomes = members.map((member) => {
    const own = member.stack.stackId === stack.stackId ? { changes, operation } : undefined;
    return buildMemberOutcome(world, member, own, lost);
  });
  const [first, ...nested] = outcomes;
  const { result } = assertDefined(first, 'the root stack is the first member');
  const recorded = readStackAssumptions(world, stack);
  return {
    stack,
    record,
    schedules: buildSchedules(
      world.record,
      members.map((member) => member.stack),
    ),
    result,
    nested: nested.map((member) => inheritRootVerdict(member.result, result)),
    findings: [
      ...(lost === undefined
        ? []
        : [assignToStack(createDaemonLostFinding(lost, world.kind), stack.stackName)]),
      ...blocks,
      ...outcomes.flatMap(({ findings }) => findings),
      ...(cost?.listFindings() ?? []),
    ],
    assumptionKinds: recorded.assumptionKinds,
    assumptions: [...recorded.assumptions, ...outcomes.flatMap(({ assumptions }) => assumptions)],
  };
}
