export type EventShape = 'failure' | 'routine';

/** The newest event of the lowest rank becomes `failure.reason` (decisions.md#failure-reason). */
export type EventRank = 1 | 2 | 3 | 4 | 5;

type EventClassification =
  { readonly shape: 'routine' } | { readonly shape: 'failure'; readonly rank: EventRank };

/** The kinds of service event, with their ECS rule numbers. The keys are persisted. */
export const SERVICE_EVENTS = {
  'steady-state': { shape: 'routine' }, // 5.1
  'started-tasks': { shape: 'routine' }, // 5.2
  'stopped-tasks': { shape: 'routine' }, // 5.4
  'registered-targets': { shape: 'routine' }, // 5.5
  'deregistered-targets': { shape: 'routine' }, // 5.6
  'drains-connections': { shape: 'routine' }, // 5.7
  'deployment-completed': { shape: 'routine' }, // 5.8
  'rolling-back': { shape: 'routine' }, // 5.12: a reaction to a failure, not its cause
  holding: { shape: 'routine' }, // 5.30
  'cannot-place-because': { shape: 'failure', rank: 1 }, // 5.14, 5.29: "… Reason: …"
  'no-instances': { shape: 'failure', rank: 1 }, // 5.15: "… Reason: …"
  'deployment-failed': { shape: 'failure', rank: 2 }, // 5.11
  'alarm-detected': { shape: 'failure', rank: 2 }, // 5.13
  'hook-failed': { shape: 'failure', rank: 2 }, // 5.31
  'failed-container-checks': { shape: 'failure', rank: 3 }, // 5.23
  'unhealthy-target': { shape: 'failure', rank: 3 }, // 5.24
  'cannot-use-target-group': { shape: 'failure', rank: 3 }, // 4.65
  'cannot-launch': { shape: 'failure', rank: 4 }, // 5.21: only in evidence from AWS
  'no-instance-fits': { shape: 'failure', rank: 4 }, // 5.15
  'percentages-leave-no-room': { shape: 'failure', rank: 4 }, // 5.10
  'cannot-start-consistently': { shape: 'failure', rank: 5 }, // 5.9
} as const satisfies Record<string, EventClassification>;

export type ServiceEventKind = keyof typeof SERVICE_EVENTS;

export function getEventShape(kind: ServiceEventKind): EventShape {
  return SERVICE_EVENTS[kind].shape;
}

/** Returns undefined for a routine event. */
export function getEventRank(kind: ServiceEventKind): EventRank | undefined {
  const row: EventClassification = SERVICE_EVENTS[kind];
  return row.shape === 'failure' ? row.rank : undefined;
}
