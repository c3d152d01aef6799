import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND_MS } from '../../base/common/index.ts';
import { type AccountReader, type Aws, ReadError } from '../../base/sdk/index.ts';
import type { ServiceExplainRequest } from '../../deploy/requests/index.ts';
import { readDeploymentRecords } from './service-deployments.ts';
import { describeService, requireService, type ServiceName } from './service-lookup.ts';
import { assessTasks, type TaskOutlook } from './service-outlook.ts';
import { type Rollout, type ServiceSnapshot, traceRollout } from './service-rollout.ts';
import { readTasks } from './stack-services.ts';
import { parseTime } from './stack-tree.ts';

const POLL_INTERVAL_MS = 10 * SECOND_MS;
const MAX_FAILED_POLLS = 6;

/** One reading of a service. */
export interface ServicePoll {
  readonly snapshot: ServiceSnapshot;
  readonly rollout: Rollout;
  readonly outlook: TaskOutlook;
  /** The failed reads without which the service cannot be called stable. */
  readonly gaps: string[];
  /** The other failed reads. */
  readonly unread: readonly string[];
}

/**
 * Reads a service again and again, and follows the deployment that was the latest at the start.
 *
 * @throws UserError if the service does not exist at the start, or cannot be read several times in a row
 */
export async function* pollService(
  reader: AccountReader,
  target: ServiceName,
  { pollIntervalMs = POLL_INTERVAL_MS, note }: ServiceExplainRequest,
): AsyncGenerator<ServicePoll> {
  const first = await requireService(reader, target);
  let poll = await readConfirmedPoll(reader, target, first).catch((error: unknown) => {
    throw error instanceof ReadError ? error.toUserError(`service ${target.name}`) : error;
  });
  for (let failedPolls = 0; ; ) {
    if (failedPolls === 0) yield poll;
    await sleep(pollIntervalMs * (failedPolls + 1));
    try {
      poll = await readConfirmedPoll(reader, target, poll.snapshot.service, poll.rollout);
      failedPolls = 0;
    } catch (error) {
      if (!(error instanceof ReadError)) throw error;
      const isTransient = error.kind === 'throttled' || error.kind === 'unreachable';
      if (!isTransient || ++failedPolls === MAX_FAILED_POLLS)
        throw error.toUserError(`service ${target.name}`);
      note?.(`${error.describe(`service ${target.name}`)}. Trying again`);
    }
  }
}

/** Tasks are read after their service, whose circuit breaker may have counted them in between. */
async function readConfirmedPoll(
  reader: AccountReader,
  target: ServiceName,
  known: Aws.Service,
  earlier?: Rollout,
): Promise<ServicePoll> {
  const poll = await readPoll(reader, target, known, earlier);
  const { service } = poll.snapshot;
  const hasBreaker = service.deploymentConfiguration?.deploymentCircuitBreaker?.enable === true;
  return poll.outlook === 'failing' && hasBreaker
    ? readPoll(reader, target, service, poll.rollout)
    : poll;
}

async function readPoll(
  reader: AccountReader,
  { cluster, name }: ServiceName,
  known: Aws.Service,
  earlier?: Rollout,
): Promise<ServicePoll> {
  const [gaps, unread]: [string[], string[]] = [[], []];
  // In this order, an ending that a service deployment reports is also in the service and its tasks.
  const records = await readDeploymentRecords({ reader, gaps: unread }, known);
  const service = (await describeService(reader, { cluster, name })) ?? {
    ...known,
    status: 'INACTIVE',
  };
  const { events = [], deployments = [] } = service;
  const reference = { name, cluster, sinceMs: 0, isAwaited: true, isDeleted: false };
  const tasks = await readTasks({ reader, gaps }, reference, events);
  // The local clock may be behind that of ECS.
  const times = [...events, ...deployments, ...tasks].map((item) => parseTime(item.createdAt) || 0);
  const snapshot = { service, tasks, records, atMs: Math.max(Date.now(), ...times) };
  const rollout = traceRollout(snapshot, earlier);
  return { snapshot, rollout, outlook: assessTasks(snapshot, rollout), gaps, unread };
}
