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
  type TaskTracker,
  type TrackedTask,
} from '../containers/index.ts';
import { createKubernetesHost } from './backing/host.ts';
import { parseClusterOutage } from './client/errors.ts';
import type { EngineContext, KubernetesContext } from './context.ts';
import { readLabel } from './names.ts';
import { createTargetAccess } from './targets.ts';
import { readCurrentPod } from './tasks/liveness.ts';
import { monitorTask, type TaskMonitor } from './tasks/monitor.ts';
import { prepareTask, releaseContainer } from './tasks/start.ts';
import { stopAndRemoveTask } from './tasks/stop.ts';
import { watchClusterProblems } from './watch-problems.ts';

/** Starts the command's watch. The caller closes the cluster after the driver. */
export async function createKubernetesDriver(
  baseContext: KubernetesContext,
  createServices: (host: BackingHost) => readonly BackingService[] = () => [],
): Promise<ContainerDriver> {
  const tracker = createTaskTracker(baseContext, parseClusterOutage);
  const pods = await baseContext.cluster.watchPods(tracker.closing, tracker.fail);
  watchClusterProblems(tracker, pods);
  const host = createKubernetesHost(tracker.context, pods, tracker.closing);
  const backing = createBackingCoordinator(host, createServices(host), tracker.fail);
  const context = { ...tracker.context, pods, outages: host.outages };
  return createContainerDriver(tracker, createEngine(context, tracker, backing), backing);
}

function createEngine(
  context: EngineContext,
  tracker: TaskTracker<KubernetesContext>,
  backing: BackingCoordinator,
): ContainerEngine {
  const { cluster, home, pods } = context;
  const targets = createTargetAccess(cluster, home);
  const monitors = new WeakMap<TrackedTask, TaskMonitor>();
  const getMonitor = (tracked: TrackedTask) => {
    const monitor = monitors.get(tracked) ?? monitorTask(context, tracker, tracked);
    monitors.set(tracked, monitor);
    return monitor;
  };
  pods.subscribe((pod) => {
    const tracked = tracker.find(readLabel(pod, LABEL.task) as TaskId);
    const monitor = tracked && monitors.get(tracked);
    if (tracked && monitor) tracker.track(tracked, monitor.sync());
  });
  const reportExits = async (tracked: TrackedTask): Promise<void> =>
    getMonitor(tracked).sync({ pod: await readCurrentPod(context, tracked) });
  return {
    targets,
    prepare: (tracked) => prepareTask(context, backing, tracked),
    async startContainer(tracked, container) {
      await getMonitor(tracked).sync();
      await releaseContainer(context, tracked, container);
    },
    reportExits,
    async checkLiveness(tracked) {
      await reportExits(tracked);
      if (!tracked.ending.signal.aborted)
        context.emit(tracked.env, { type: 'liveness-checked', task: tracked.task.spec.task });
    },
    stopAndRemove: (tracked) => stopAndRemoveTask(context, targets, tracked),
    adopt: async (tracked) => tracker.track(tracked, getMonitor(tracked).sync()),
    async removeUnknown(tasks) {
      for (const kind of ['pods', 'secrets'] as const) {
        const unknown = (await cluster.list(kind)).filter(
          (object) =>
            readLabel(object, LABEL.backing) === undefined &&
            !tasks.has(readLabel(object, LABEL.task) as TaskId),
        );
        await Promise.all(unknown.map((object) => cluster.remove(kind, object, 0)));
      }
    },
  };
}
