import { createNotSimulatedFinding } from '../../analysis/diagnosis/index.ts';
import { assertDefined, type OperationId, type StackId } from '../../base/common/index.ts';
import { createRecord, type EventRecord, listRecordedEvents } from '../../base/events/index.ts';
import { assignToStack, type Finding } from '../../base/findings/index.ts';
import {
  listStackTree,
  type Operation,
  type OperationSummary,
  type Stack,
} from '../../cloudformation/engine/index.ts';
import { buildStackResult, type StackResult } from '../../output/result/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { addAppRunnerResults } from './apprunner-services.ts';
import { getCurrentServices } from './diagnosis-context.ts';
import { diagnoseEarlierReverts } from './earlier-reverts.ts';
import { diagnoseLocalProblems, diagnoseStack } from './findings.ts';
import { getLocalListeners, listListenerAssumptions } from './local-listeners.ts';
import { toReportedStack } from './stack-record.ts';
import { listPropertyAssumptions } from './unsimulated-properties.ts';
import { findUnsimulatedResources } from './unsimulated-resources.ts';

/** A root or nested stack that an operation touched. */
export interface StackMember {
  readonly stack: Stack;
  /** Paths from the root to this stack and its descendants, such as "" and "Compute/". */
  readonly paths: ReadonlyMap<StackId, string>;
  readonly nested: readonly Stack[];
}

/** Returns the stack and the nested stacks that have events, parents first. */
export function listRecordedMembers(world: World, stack: Stack): readonly StackMember[] {
  const { record, engine } = world;
  const isRecorded = ({ stackId }: Stack) =>
    listRecordedEvents(record, stackId).some(({ type }) => type === 'stack');
  const all = listStackTree(engine, stack)
    .slice(1)
    .filter(isRecorded)
    .map((nested) => toReportedStack(nested, nested.model, record));
  return buildMembers(stack, all);
}

/** Returns the stack and its existing nested stacks, parents first. */
export function listLiveMembers({ engine }: World, stack: Stack): readonly StackMember[] {
  const [, ...nested] = listStackTree(engine, stack);
  return buildMembers(
    stack,
    nested.filter(({ deletedAtMs }) => deletedAtMs === null),
  );
}

function buildMembers(stack: Stack, all: readonly Stack[]): readonly StackMember[] {
  const members = [stack, ...all];
  const paths = new Map([[stack.stackId, '']]);
  for (const { stackId, stackName, parentId } of all) {
    const parent = members.find((member) => member.stackId === parentId);
    const resources = Object.values(parent?.resources ?? {});
    const name = resources.find(({ physicalId }) => physicalId === stackId)?.logicalId ?? stackName;
    paths.set(stackId, `${paths.get(parentId as StackId) ?? ''}${name}/`);
  }
  return members.map((member) => {
    const own = paths.get(member.stackId) ?? '';
    const family = new Map([...paths].filter(([, path]) => path.startsWith(own)));
    const nested = all.filter(({ stackId }) => stackId !== member.stackId && family.has(stackId));
    return { stack: member, paths: family, nested };
  });
}

interface MemberOutcome {
  readonly result: StackResult;
  readonly findings: readonly Finding[];
  readonly assumptions: readonly string[];
}

/**
 * @param own - Set for the stack that the operation was requested on
 * @param lost - The reason the runtime connection was lost, if it was
 */
export function buildMemberOutcome(
  world: World,
  { stack, paths, nested }: StackMember,
  own: { readonly changes?: number; readonly operation: Operation | OperationSummary } | undefined,
  lost: string | undefined,
): MemberOutcome {
  const { record } = world;
  const operations = own === undefined ? listRecordedOperations(record, stack) : [own.operation];
  const first = assertDefined(operations[0], 'a recorded stack has an operation');
  const last = assertDefined(operations.at(-1), 'a recorded stack has an operation');
  const currentServices = getCurrentServices(world, stack);
  const isDelete = first.kind === 'DELETE';
  const unsimulated = isDelete ? [] : findUnsimulatedResources(world, stack);
  const untrusted = unsimulated.filter(({ isTrusted }) => !isTrusted);
  const undetermined =
    untrusted.length > 0 ||
    (!isDelete &&
      nested.some((member) =>
        findUnsimulatedResources(world, member).some(({ isTrusted }) => !isTrusted),
      ));
  const finishedAtMs = 'finishedAtMs' in last ? last.finishedAtMs : world.nowMs;
  const built = buildStackResult({
    stack,
    record,
    paths,
    currentServices,
    undetermined,
    changes: own?.changes ?? countRecordedResources(record, stack),
    kind: first.kind,
    startedAtMs: first.startedAtMs,
    finishedAtMs,
    runtime: world.kind,
    cutOff: lost !== undefined,
  });
  const result = addAppRunnerResults(world, stack, built, true);
  const isUndetermined = result.verdict === 'undetermined';
  const blocking = isUndetermined && result.failure === null ? untrusted : [];
  const local = result.verdict === 'stable' ? [] : diagnoseLocalProblems(world, stack);
  return {
    result: { ...result, ...getLocalListeners(world, stack) },
    findings: [
      ...(isUndetermined ? local : []),
      ...diagnoseStack(stack, world, currentServices),
      ...(result.failure === null && !isDelete
        ? diagnoseEarlierReverts(world, stack, first.startedAtMs)
        : []),
      ...blocking.map((entry) =>
        assignToStack(createNotSimulatedFinding(entry), stack.stackName, entry.constructPath),
      ),
      ...(isUndetermined ? [] : local), // Secondary if the stack failed for another reason.
    ],
    assumptions: [
      ...unsimulated.map(
        ({ logicalId, constructPath, type, what }) =>
          `${constructPath ?? logicalId} (${type}): ${what}`,
      ),
      ...(isDelete ? [] : listPropertyAssumptions(stack)),
      ...listListenerAssumptions(world, stack),
    ],
  };
}

function listRecordedOperations(record: EventRecord, { stackId, operation, operations }: Stack) {
  const recorded = new Set(
    listRecordedEvents(record, stackId).flatMap((event) =>
      event.type === 'stack' ? [event.operationId] : [],
    ),
  );
  const all = operation === null ? operations : [...operations, operation];
  return all.filter(({ id }) => recorded.has(id));
}

function countRecordedResources(record: EventRecord, { stackId }: Stack): number {
  const ids = listRecordedEvents(record, stackId).flatMap((event) =>
    event.type === 'stack-resource' ? [event.logicalId] : [],
  );
  return new Set(ids).size;
}

export function splitNestedRecords(
  { entries }: EventRecord,
  nested: readonly Stack[],
): { readonly [operation: OperationId]: EventRecord } {
  if (nested.length === 0) return {};
  const ids = new Set(nested.map(({ stackId }) => stackId));
  const records: { [operation: OperationId]: EventRecord } = {};
  for (const event of entries) {
    if (!('operationId' in event) || !ids.has(event.stackId)) continue;
    const record = records[event.operationId] ?? createRecord();
    record.entries.push(event);
    record.appended += 1;
    records[event.operationId] = record;
  }
  return records;
}
