// Reads the current version of an ECS or App Runner service, and those of its tasks that are ready.

import {
  type AppRunnerService,
  createAppRunnerContext,
  getAwsDeployMs,
  getSize,
  readImage,
} from '../../aws/apprunner/index.ts';
import {
  computeDesiredCount,
  createEcs,
  type Ecs,
  findNextDeployment,
  type Rollout,
  type RolloutStatus,
  type ServiceState,
  type TaskState,
} from '../../aws/ecs/index.ts';
import { describeNewTarget, getTargetHealthCheck } from '../../aws/elbv2/index.ts';
import { addMs, type EpochMs, SECOND_MS, toEnvironmentKey } from '../../base/common/index.ts';
import type { ContainerTask } from '../../runtime/containers/index.ts';
import { createEcsContext, getAccount, type World } from '../../runtime/world/index.ts';
import { findActiveService, type StackService } from '../outcomes/stack-services.ts';
import { readStartSigns } from './start-signs.ts';

/** A deployment that this command has started outside a stack operation. */
export interface StartedDeployment {
  readonly id: string;
  getState(): RolloutStatus['state'];
}

export function followRollout(
  ecs: Ecs,
  rollout: Rollout,
): StartedDeployment & { readonly rollout: Rollout } {
  return {
    rollout,
    id: rollout.deployment ?? '',
    getState: () => ecs.getRolloutStatus(rollout).state,
  };
}

/** Follows the deployment that the service has just begun. */
export function followAppRunnerDeployment(service: AppRunnerService): StartedDeployment {
  const [operation] = service.operations;
  return {
    id: service.latest.id,
    getState() {
      const status = operation?.status ?? '';
      if (status === 'SUCCEEDED') return 'steady';
      return status.endsWith('IN_PROGRESS') ? 'in-progress' : 'failed';
    },
  };
}

export interface ServiceVersion {
  readonly deployment: string;
  readonly desiredCount: number;
  readonly state: RolloutStatus['state'];
  /** Whether the scheduler expects that the rollout never ends. */
  readonly hangs: boolean;
  readonly ready: readonly ReadyTask[];
}

/** The scheduler counts it as healthy, its essential containers and targets run, and its latest probes have passed. */
export interface ReadyTask {
  readonly task: ContainerTask;
  /** When it started, or a restart policy last restarted it. */
  readonly startedAtMs: EpochMs;
  /** When the last of its checks first passed. */
  readonly settledAtMs: EpochMs;
  readonly lostMs: number;
  /** Undefined for a task without health checks. */
  readonly onAws: AwsWait | undefined;
}

/** For how long AWS waits for a task with health checks. */
interface AwsWait {
  readonly ageMs: number;
  readonly untilMs: EpochMs;
  /** A clause. */
  readonly why: string;
}

const NO_TASKS: ServiceVersion = {
  deployment: '',
  desiredCount: 0,
  state: 'steady',
  hangs: false,
  ready: [],
};

export function readServiceVersion(
  world: World,
  service: StackService,
  started?: StartedDeployment,
): ServiceVersion {
  const { apprunner } = getAccount(world, toEnvironmentKey(service.stack.place));
  const [instances, tasks] = [apprunner?.services[service.arn], findActiveService(world, service)];
  const version = instances
    ? readInstances(world, service, instances, started)
    : tasks && readTasks(world, service, tasks, started);
  return { ...(version ?? NO_TASKS), ...(started && { state: started.getState() }) };
}

function readTasks(
  world: World,
  service: StackService,
  state: ServiceState,
  started: StartedDeployment | undefined,
): ServiceVersion | undefined {
  const context = createEcsContext(world, toEnvironmentKey(service.stack.place));
  const ecs = createEcs(context);
  const next = state.deployments.find(({ id }) => id === started?.id) ?? findNextDeployment(state);
  const rollout = ecs.getCurrentRollout(service.arn);
  if (!next || !rollout || state.trial === 'held') return undefined;
  if (context.state.taskDefinitions[next.revision.taskDefinition]?.assumed) return undefined;
  const { id, taskSet } = next;
  const deployment = started?.id ?? id;
  const status = ecs.getRolloutStatus(rollout);
  const healthy = Object.values(context.state.tasks).filter(
    (task) => task.deployment === deployment && task.phase === 'counting',
  );
  return {
    deployment,
    desiredCount: taskSet ? computeDesiredCount(state, { ...next, taskSet }) : state.desiredCount,
    state: taskSet ? 'steady' : status.state,
    hangs: status.hang() !== undefined,
    ready: healthy.flatMap((task) =>
      readReadyTask(
        world,
        service,
        task,
        task.health ? readTargetWait(world, service, task) : undefined,
      ),
    ),
  };
}

function readTargetWait(world: World, { stack }: StackService, task: TaskState): AwsWait {
  const { nowMs } = world;
  const { balancing: state, other: store } = getAccount(world, toEnvironmentKey(stack.place));
  const targets = Object.entries(task.health?.targets ?? {});
  const intervals = targets.map(
    ([group, { check }]) => getTargetHealthCheck(store, group, check).intervalMs,
  );
  const ageMs = Math.max(0, ...intervals);
  const pending = targets.flatMap(
    ([targetGroup]) =>
      describeNewTarget({ state, store, nowMs }, { task: task.id, targetGroup })?.healthyAtMs ?? [],
  );
  return {
    ageMs,
    // The response to a check arrives after the time at which it is due.
    untilMs: (task.unconfirmed ? Math.max(nowMs + 1, ...pending) : 0) as EpochMs,
    why: `AWS waits for the load balancer's health check, which runs every ${ageMs / SECOND_MS} s`,
  };
}

function readInstances(
  world: World,
  service: StackService,
  state: AppRunnerService,
  started: StartedDeployment | undefined,
): ServiceVersion | undefined {
  const key = toEnvironmentKey(service.stack.place);
  const isDeploying = state.status === 'OPERATION_IN_PROGRESS';
  const revision = started || isDeploying ? state.latest : state.active;
  if (!(isDeploying || state.status === 'RUNNING') || !readImage(revision.settings))
    return undefined;
  const context = createAppRunnerContext(getAccount(world, key), createEcsContext(world, key));
  const ageMs = getAwsDeployMs(state);
  const why = `App Runner completes a deployment when its instances have run for about ${ageMs / SECOND_MS} s`;
  const healthy = state.instances.filter(
    (one) => one.revision.id === revision.id && one.status === 'healthy',
  );
  return {
    deployment: revision.id,
    desiredCount: getSize(context, state, revision),
    state: isDeploying ? 'in-progress' : 'steady',
    hangs: false,
    ready: healthy.flatMap((one) => {
      const untilMs = addMs(one.startedAtMs ?? world.nowMs, ageMs);
      return readReadyTask(world, service, one, { ageMs, untilMs, why });
    }),
  };
}

/** The scheduler learns of an exit only when the other containers have stopped, so this asks the runtime. */
function readReadyTask(
  { docker, nowMs }: World,
  { stack }: StackService,
  {
    id,
    startedAtMs,
    lostMs = 0,
    health,
  }: Pick<TaskState, 'id' | 'startedAtMs' | 'lostMs'> & Partial<Pick<TaskState, 'health'>>,
  onAws: AwsWait | undefined,
): ReadyTask | [] {
  const signs = readStartSigns(docker[toEnvironmentKey(stack.place)]?.tasks[id], nowMs);
  if (signs?.task.phase !== 'up' || signs.hasRelapsed) return [];
  const { task, settledAtMs } = signs;
  const targets = Object.values(health?.targets ?? {}).map(({ container }) => container);
  const isUp = task.spec.containers
    .filter(({ name, essential }) => essential || targets.includes(name))
    .every(({ name }) => task.containers[name]?.status === 'running');
  const sinceMs = Math.max(startedAtMs ?? nowMs, task.attemptAtMs ?? 0) as EpochMs;
  return isUp ? { task, startedAtMs: sinceMs, settledAtMs, lostMs, onAws } : [];
}
