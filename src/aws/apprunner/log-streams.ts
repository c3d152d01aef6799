import type { EpochMs } from '../../base/common/index.ts';
import type { LogStream } from '../ecs/index.ts';
import type { AppRunnerService, AppRunnerState, Instance } from './model.ts';

/** Covers each service's operations, and the failures and instances that it still knows. */
export function listAppRunnerLogStreams(state: AppRunnerState | undefined): LogStream[] {
  return Object.values(state?.services ?? {}).flatMap((service) => {
    const prefix = `/aws/apprunner/${service.name}/${service.id}`;
    const events = listEvents(service).sort((a, b) => a.atMs - b.atMs);
    const instances = new Map<string, Pick<Instance, 'startedAtMs' | 'container'>>([
      ...service.failures.map((failure) => [failure.instance, failure] as const),
      ...service.instances.map((instance) => [instance.id, instance] as const),
    ]);
    return [
      {
        group: `${prefix}/service`,
        createsGroup: false,
        name: 'events',
        atMs: service.createdAtMs,
        lines: events.map(({ text }) => `[AppRunner] ${text}`),
        lineTimesMs: events.map(({ atMs }) => atMs),
      },
      ...[...instances].flatMap(([id, { startedAtMs: atMs, container }]) => {
        const lines = container?.logTail ?? [];
        const stream = { group: `${prefix}/application`, createsGroup: false, lines };
        return atMs === null ? [] : { ...stream, name: `instance/${id}`, atMs };
      }),
    ];
  });
}

function listEvents({ operations, failures }: AppRunnerService): { atMs: EpochMs; text: string }[] {
  const oldestFirst = operations.toReversed();
  return [
    ...oldestFirst.map(({ type, startedAtMs }) => ({
      atMs: startedAtMs,
      text: `${type} started.`,
    })),
    ...failures.map(({ failedAtMs, message }) => ({ atMs: failedAtMs, text: message })),
    ...oldestFirst.flatMap(({ type, status, endedAtMs }) =>
      endedAtMs === null ? [] : { atMs: endedAtMs, text: `${type} ended with ${status}.` },
    ),
  ];
}
