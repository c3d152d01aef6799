import { IDLE_MS } from '../../analysis/evidence/index.ts';
import { MINUTE_MS, pickMembers } from '../../base/common/index.ts';
import { keepsFailing } from './deployment-outlook.ts';
import { isFailedTask } from './service-history.ts';
import { hasOwnDeployments, type Rollout, type ServiceSnapshot } from './service-rollout.ts';
import type { RemoteService } from './stack-services.ts';
import { parseTime } from './stack-tree.ts';

/**
 * What the tasks of a deployment show.
 * - `running`: all are running, and the last failure is long enough ago.
 * - `starting`: it is too early to say, or the circuit breaker will decide.
 * - `untouched`: none has been launched.
 * - `idle`: some are missing, and none has been launched for a long time.
 * - `failing`: they have failed several times in a row.
 */
export const TASK_OUTLOOKS = ['running', 'starting', 'untouched', 'idle', 'failing'] as const;
export type TaskOutlook = (typeof TASK_OUTLOOKS)[number];

/** A replacement that has run for this long is not part of a crash loop yet. */
const RECOVERY_MS = 2 * MINUTE_MS;

export function assessTasks(snapshot: ServiceSnapshot, { deployment }: Rollout): TaskOutlook {
  const { service, atMs } = snapshot;
  const { id, desiredCount = 0, runningCount = 0, failedTasks = 0, rolloutState } = deployment;
  const isReplaced = hasOwnDeployments(service) && deployment.status !== 'PRIMARY';
  if (isReplaced || desiredCount === 0) return 'running';
  const tasks = snapshot.tasks.filter(({ startedBy }) => startedBy === id);
  const isBreakerCounting =
    service.deploymentConfiguration?.deploymentCircuitBreaker?.enable === true &&
    rolloutState === 'IN_PROGRESS' &&
    failedTasks > 0;
  if (isBreakerCounting) return 'starting';
  const description = { ...service, deployments: [{ ...deployment, status: 'PRIMARY' }] };
  if (keepsFailing({ name: '', description, tasks, isAwaited: true }, atMs)) return 'failing';
  const idleMs = atMs - Math.max(...[deployment, ...tasks].map((it) => parseTime(it.createdAt)));
  if (runningCount < desiredCount) {
    if (idleMs >= IDLE_MS) return 'idle';
    return tasks.length === 0 ? 'untouched' : 'starting';
  }
  const isProven = tasks.some(
    (task) => task.desiredStatus === 'RUNNING' && atMs - parseTime(task.startedAt) >= RECOVERY_MS,
  );
  return tasks.some(isFailedTask) && !isProven ? 'starting' : 'running';
}

/** Omits the events and tasks of other deployments, and lists the deployment if ECS no longer does. */
export function selectDeploymentEvidence(
  { service, tasks }: ServiceSnapshot,
  { deployment, state, endMs = Number.POSITIVE_INFINITY }: Rollout,
): RemoteService {
  const { events = [], deployments = [], serviceName: name = '' } = service;
  const lastSteady = events.find(
    ({ message, createdAt }) => message?.includes('steady state') && parseTime(createdAt) < endMs,
  );
  const startMs = Math.max(
    parseTime(deployment.createdAt) || parseTime(lastSteady?.createdAt) || 0,
    // A deployment that completed has overcome its early failures.
    state === 'completed' ? parseTime(lastSteady?.createdAt) || 0 : 0,
  );
  const isListed = deployment.id === undefined || deployments.some((it) => it.id === deployment.id);
  const hasFailed = ['failed', 'rolling-back', 'rolled-back'].includes(state);
  const recalled = { ...deployment, ...(hasFailed && { rolloutState: 'FAILED' as const }) };
  const own = tasks.filter(({ startedBy }) => startedBy === deployment.id);
  const unhealthy = own.filter(({ stoppedReason }) => stoppedReason?.startsWith('Task failed ELB'));
  // These events show whether tasks were lost after the deployment completed, and why.
  const explainsLoss = (message: string, atMs: number) =>
    message.includes(`${deployment.id}) deployment completed`) ||
    (message.includes(' is unhealthy in ') &&
      unhealthy.some(({ createdAt }) => parseTime(createdAt) <= atMs));
  // The images of other deployments show whether a tag has moved.
  const servingTasks = tasks
    .filter((task) => !own.includes(task) && task.desiredStatus === 'RUNNING')
    .map(({ containers = [], ...task }) => ({
      ...pickMembers(task, ['taskDefinitionArn', 'createdAt', 'lastStatus', 'healthStatus']),
      containers: containers.map((container) =>
        pickMembers(container, ['name', 'image', 'imageDigest']),
      ),
    }));
  const description = {
    ...service,
    ...(servingTasks.length > 0 && { servingTasks }),
    deployments: isListed ? deployments : [...deployments, recalled],
    events: events.filter(
      ({ createdAt, message = '' }) =>
        (parseTime(createdAt) >= startMs && parseTime(createdAt) <= endMs) ||
        (state === 'completed' && explainsLoss(message, parseTime(createdAt))),
    ),
  };
  return { name, description, tasks: own, isAwaited: true };
}
