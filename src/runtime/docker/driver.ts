import type { TaskId } from '../../base/common/index.ts';
import {
  type BackingCoordinator,
  type BackingHost,
  type BackingService,
  type ContainerDriver,
  type ContainerEngine,
  createBackingCoordinator,
  createContainerDriver,
  createTaskTracker,
  LABEL,
  requireHostPorts,
  type TargetAccess,
  type TaskTracker,
  toContainerName,
} from '../containers/index.ts';
import { createBackingHost } from './backing/host.ts';
import { listContainers, removeContainers } from './client/containers.ts';
import { parseDaemonOutage } from './client/errors.ts';
import { readCpuTimeMs } from './client/stats.ts';
import type { DockerContext } from './context.ts';
import { readSocketTable } from './listeners.ts';
import { createAdmission } from './tasks/admission.ts';
import { checkLiveness, reportExits } from './tasks/events.ts';
import { followOutput } from './tasks/follow-output.ts';
import { scheduleHealthChecks } from './tasks/podman-health.ts';
import { createContainerProbes } from './tasks/probes.ts';
import { prepareTask, startContainer } from './tasks/start.ts';
import { stopAndRemoveTask } from './tasks/stop.ts';
import { watchTaskCpu } from './tasks/task-cpu.ts';
import { watchTaskMemory } from './tasks/task-memory.ts';
import { syncContainers, watchDaemon } from './watch-daemon.ts';

export async function createDockerDriver(
  baseContext: DockerContext,
  createServices: (host: BackingHost) => readonly BackingService[] = () => [],
): Promise<ContainerDriver> {
  const tracker = createTaskTracker(baseContext, parseDaemonOutage);
  const host = createBackingHost(tracker.context, tracker.closing);
  const backing = createBackingCoordinator(host, createServices(host), tracker.fail);
  await watchDaemon(tracker);
  watchTaskMemory(tracker).catch(tracker.fail);
  watchTaskCpu(tracker).catch(tracker.fail);
  if (baseContext.daemon.info.isPodman) scheduleHealthChecks(tracker).catch(tracker.fail);
  return createContainerDriver(tracker, createEngine(tracker, backing), backing);
}

function createEngine(
  tracker: TaskTracker<DockerContext>,
  backing: BackingCoordinator,
): ContainerEngine {
  const { context, closing } = tracker;
  const admit = createAdmission(({ env, task }) =>
    context.emit(env, { type: 'queued', task: task.spec.task }),
  );
  return {
    targets: createTargetAccess(context),
    probes: createContainerProbes(context),
    async prepare(tracked, isRetry) {
      if (tracked.task.spec.networkMode === 'host') requireHostPorts(tracked);
      if (await admit(tracked)) await prepareTask(context, backing, tracked, isRetry);
    },
    startContainer: (tracked, container) => startContainer(context, backing, tracked, container),
    checkLiveness: (tracked) => checkLiveness(context, tracked),
    reportExits: (tracked) => reportExits(context, tracked),
    stopAndRemove: (tracked) => stopAndRemoveTask(context, tracked),
    async adopt(tracked) {
      await syncContainers(tracker, tracked);
      for (const [container, { status }] of Object.entries(tracked.task.containers)) {
        if (status === 'running') await followOutput(context, tracked, container, false);
      }
    },
    async removeUnknown(tasks, journaled) {
      const found = await listContainers(context.daemon, context.home.id);
      const known = found.filter(
        ({ labels }) => LABEL.backing in labels || tasks.has(labels[LABEL.task] as TaskId),
      );
      const names = new Set([...found.map(({ name }) => name), ...journaled]);
      for (const { name } of known) names.delete(name);
      await removeContainers(context.daemon, [...names], closing);
    },
  };
}

function createTargetAccess({ daemon, home }: DockerContext): TargetAccess {
  return {
    // The import keeps network modules out of simulations.
    send: async (...request) =>
      (await import('./health-check-request.ts')).sendHealthCheck(...request),
    readSocketTable: ({ spec }, container, signal) =>
      readSocketTable(daemon, toContainerName(home, spec.task, container), signal),
    readCpuTimeMs: ({ spec }) =>
      readCpuTimeMs(
        daemon,
        spec.containers.map(({ name }) => toContainerName(home, spec.task, name)),
      ),
  };
}
