import { getServiceTimeoutMs, MINUTE_MS, type StackId } from '../../base/common/index.ts';
import {
  type EventRecord,
  type FixedWait,
  listFixedWaits,
  listRecordedEvents,
  type ResourceEvent,
  type StackEvent,
} from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { PredictedPause, Schedule } from '../../output/result/index.ts';

/**
 * Collects the dependencies, fixed waits and pauses of an operation's stacks, by stack ID.
 *
 * @param stacks - Parents first
 */
export function buildSchedules(
  record: EventRecord,
  stacks: readonly Stack[],
): ReadonlyMap<string, Schedule> {
  const schedules = new Map<string, Schedule>();
  for (const stack of stacks.toReversed())
    schedules.set(stack.stackId, buildSchedule(record, stack, schedules));
  return schedules;
}

function buildSchedule(
  record: EventRecord,
  { stackId, model, resources }: Stack,
  nested: ReadonlyMap<string, Schedule>,
): Schedule {
  const { own, byResource } = groupEvents(record, stackId);
  const ids = new Set([...Object.keys(model.resources), ...byResource.keys()]);
  const entries = [...ids].map((logicalId) => {
    const events = byResource.get(logicalId) ?? [];
    const physicalIds = [...new Set(events.map(({ physicalId }) => physicalId))];
    const waits = physicalIds.flatMap((id) => listFixedWaits(record, id));
    const children = physicalIds.flatMap((id) => nested.get(id) ?? []);
    const inner = children.flatMap((child) => [...child.resources.values()]);
    const { dependsOn, explicitDependsOn = [] } = model.resources[logicalId] ?? {};
    const fixedWaits = [
      ...waits,
      ...listTimeouts(events),
      ...children.flatMap(({ timeouts }) => timeouts),
      ...inner.flatMap((one) => one.fixedWaits),
    ];
    const limitMinutes = getServiceTimeoutMs(resources[logicalId]?.properties ?? {}) / MINUTE_MS;
    // A pause whose length the scenario gives is a fixed wait like any other.
    const open = waits.flatMap(({ pause, fromMs, untilMs }) => (fromMs === untilMs && pause) || []);
    const ownMinutes = open.reduce((sum, { timeoutMinutes }) => sum + timeoutMinutes, 0);
    const pausedMinutes = inner.reduce(
      (sum, one) => sum + one.pausedMinutes,
      Math.min(ownMinutes, limitMinutes),
    );
    const pauses = [
      ...listPauses(logicalId, open, limitMinutes),
      ...inner
        .flatMap((one) => one.pauses)
        .map((pause) => ({ ...pause, logicalId: `${logicalId}/${pause.logicalId}` })),
    ];
    return [
      logicalId,
      { dependsOn, explicitDependsOn, fixedWaits, pauses, pausedMinutes },
    ] as const;
  });
  return { resources: new Map(entries), timeouts: listTimeouts(own) };
}

function groupEvents(record: EventRecord, stackId: StackId) {
  const own: StackEvent[] = [];
  const byResource = new Map<string, ResourceEvent[]>();
  for (const event of listRecordedEvents(record, stackId)) {
    if (event.type === 'stack') own.push(event);
    if (event.type === 'stack-resource')
      byResource.set(event.logicalId, [...(byResource.get(event.logicalId) ?? []), event]);
  }
  return { own, byResource };
}

/** A wait that ends with its timeout is fixed as a whole. */
function listTimeouts(events: readonly (StackEvent | ResourceEvent)[]): FixedWait[] {
  const timeouts: FixedWait[] = [];
  let fromMs: number | undefined;
  for (const { atMs, cause, status } of events) {
    fromMs ??= atMs;
    if (cause?.limit !== undefined) timeouts.push({ fromMs, untilMs: atMs });
    if (!status.endsWith('IN_PROGRESS')) fromMs = undefined;
  }
  return timeouts;
}

/** CloudFormation's timeout for the service can end before that of the hook. */
function listPauses(
  logicalId: string,
  pauses: readonly NonNullable<FixedWait['pause']>[],
  limitMinutes: number,
): PredictedPause[] {
  // A linear deployment repeats a stage for each step.
  return [...new Map(pauses.map((pause) => [JSON.stringify(pause), pause])).values()].map(
    (pause) =>
      pause.timeoutMinutes < limitMinutes
        ? { logicalId, ...pause }
        : { logicalId, stage: pause.stage, timeoutMinutes: limitMinutes, onTimeout: 'FAIL' },
  );
}
