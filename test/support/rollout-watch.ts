import assert from 'node:assert/strict';
import {
  countLive,
  countServing,
  countUnstopped,
  type DeploymentState,
  type ServiceState,
  type TaskState,
} from '../../src/aws/ecs/model.ts';
import { getDeployment } from '../../src/aws/ecs/state.ts';
import { assertDefined, type ServiceArn } from '../../src/base/common/index.ts';
import type { World } from '../../src/runtime/world/index.ts';
import { getServiceState, listServiceTasks, type SchedulerWatcher } from './ecs-world.ts';
import { countMaxTasks, countMinTasks, createReferenceBreaker } from './reference-scheduler.ts';

/** Checks the invariants of a rolling update after every step. */
export function watchRollout(world: World, arn: ServiceArn): SchedulerWatcher {
  const service = () => getServiceState(world, arn);
  const breaker = createReferenceBreaker(service);
  const edges = watchEdges(service);
  const ceiling = watchCeiling(world, arn);
  return {
    started(task) {
      checkStart(service(), task);
      edges.disturb();
    },
    stopped(task) {
      if (task.stop?.code === 'ServiceSchedulerInitiated') checkStop(service(), task);
      breaker.stopped(task);
      edges.disturb();
    },
    observed: breaker.observed,
    round() {
      ceiling();
      breaker.look();
      edges.look();
    },
  };
}

function checkStart(service: ServiceState, task: TaskState): void {
  const deployment = getTaskDeployment(service, task);
  assert.notEqual(deployment.rolloutState, 'FAILED', 'a FAILED deployment places nothing (4.19)');
  assert.equal(deployment.status, 'PRIMARY', 'only the PRIMARY deployment places tasks');
  const most = countMaxTasks(service.desiredCount, service.configuration.maximumPercent);
  assert(countActiveTasks(service) <= most, 'a start respects maximumPercent (3.1, 3.3)');
}

/** Enough tasks still serve traffic after the scheduler stops one (ECS rules 3.2, 3.4). */
function checkStop(service: ServiceState, task: TaskState): void {
  const owner = getTaskDeployment(service, task);
  const current = assertDefined(service.deployments[0], 'there is a PRIMARY deployment').counts;
  if (owner.status === 'PRIMARY') {
    if (task.stop?.isFailure === true) return; // it was unhealthy
    assert(countLive(current) >= service.desiredCount, 'a scale-in stops at the desired count');
    return;
  }
  if (task.startedAtMs === null || task.stop?.isFailure === true) return; // it served no traffic
  const outdated = service.deployments.slice(1);
  const old = outdated.reduce((sum, { counts }) => sum + countServing(counts), 0);
  const fewest = countMinTasks(service.desiredCount, service.configuration.minimumHealthyPercent);
  assert(old + current.counting >= fewest, 'a stop respects minimumHealthyPercent (3.2, 3.4)');
}

/** Once the task count is within the maximum, it stays there. */
function watchCeiling(world: World, arn: ServiceArn): () => void {
  let before = {
    desiredCount: getServiceState(world, arn).desiredCount,
    tasks: listServiceTasks(world, arn).length,
  };
  return () => {
    const service = getServiceState(world, arn);
    const activeMax = countMaxTasks(service.desiredCount, service.configuration.maximumPercent);
    const { length: tasks } = listServiceTasks(world, arn);
    const lowered = service.desiredCount < before.desiredCount || before.tasks > activeMax;
    assert(tasks <= activeMax || (lowered && tasks <= before.tasks), 'within the maximum');
    assert.equal(tasks, countActiveTasks(service), 'the counts match the tasks');
    before = { desiredCount: service.desiredCount, tasks };
  };
}

/** The steady state event is emitted once per transition (ECS rule 10.16). */
function watchEdges(service: () => ServiceState) {
  let [edges, desiredCount] = [service().steadyEdges, service().desiredCount];
  let deployment = service().deployments[0]?.id;
  let disturbed = true;
  return {
    disturb() {
      disturbed = true;
    },
    look() {
      const now = service();
      const primary = now.deployments[0];
      const isOther = primary?.id !== deployment || now.desiredCount !== desiredCount;
      const counted = now.deployments.length === 1 && primary?.counts.counting === now.desiredCount;
      if (isOther || !counted) disturbed = true;
      [deployment, desiredCount] = [primary?.id, now.desiredCount];
      if (now.steadyEdges === edges) return;
      assert.equal(now.steadyEdges, edges + 1);
      assert(disturbed, 'nothing happened since the last steady state');
      assert(counted, 'a steady state is one deployment with its desired count (2.9)');
      assert.match(now.events.at(-1)?.message ?? '', /has reached a steady state\.$/);
      edges = now.steadyEdges;
      disturbed = false;
    },
  };
}

function getTaskDeployment(service: ServiceState, { deployment }: TaskState): DeploymentState {
  return getDeployment(
    service,
    assertDefined(deployment, 'a task of the service has a deployment'),
  );
}

function countActiveTasks({ deployments }: ServiceState): number {
  return deployments.reduce((sum, { counts }) => sum + countUnstopped(counts), 0);
}
