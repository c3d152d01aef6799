import { reportAssumption } from '../../../aws/task-runtime/index.ts';
import { assertNever, enqueue } from '../../../base/common/index.ts';
import type { ContainerStepContext } from '../context.ts';
import { recordProbe } from '../probes/results.ts';
import { recordStandIns } from '../stand-ins.ts';
import type { ContainerTask, ContainerTaskEvent, DiscoveredImageFacts } from '../state.ts';
import { getExtraTimeMs } from '../state.ts';
import {
  handleContainerExit,
  handleContainerHealth,
  handleContainerStart,
  startReadyContainers,
} from './container-lifecycle.ts';
import { getContainerDefinition, getContainerState } from './container-views.ts';
import { recordHostFindings } from './host-findings.ts';
import { recordInterruption, reportDelay } from './interruptions.ts';
import { beginTaskShutdown, completeTaskShutdown, failTaskStart, haltTask } from './lifecycle.ts';

export function applyTaskEvent(context: ContainerStepContext, event: ContainerTaskEvent) {
  const task = context.state.tasks[event.task];
  if (task === undefined) return;
  if (event.wasMissed) task.wasFoundStopped = true;
  switch (event.type) {
    case 'prepared':
      for (const text of event.assumed) reportAssumption(context.state, text);
      for (const [image, platform] of Object.entries(event.platforms ?? {})) {
        recordImageFacts(context, image, { platform });
      }
      if (event.dependencies !== undefined) task.dependencies = event.dependencies;
      if (task.local !== undefined) recordStandIns(context.state, task);
      if (event.address !== undefined) task.address = event.address;
      if (task.phase !== 'preparing') return;
      task.phase = 'up';
      delete task.isQueued;
      return startReadyContainers(context, task);
    case 'container-started':
      return handleContainerStart(context, task, event.container, event.bindings);
    case 'start-failed':
      // A task that was running can only have lost its network.
      if (event.wasMissed && task.isRunning) return haltTask(context, task, event.reason);
      return failTaskStart(context, task, event);
    case 'container-ended':
      if (event.isEmulatorCrash)
        context.state.emulatorCrashes = [
          ...new Set(context.state.emulatorCrashes).add(event.container),
        ];
      return handleContainerExit(context, task, event.container, event);
    case 'container-health':
      return handleContainerHealth(context, task, event.container, event);
    case 'assumed':
      return reportAssumption(context.state, event.text);
    case 'liveness-checked':
      task.look = 'up';
      return;
    case 'interrupted':
      if (task.phase === 'ending') return;
      return beginTaskShutdown(context, task, recordInterruption(context, task, event.problem));
    case 'halted':
      return haltTask(context, task, 'Its containers were stopped, as by a restart of Docker');
    case 'queued':
      task.isQueued = true;
      return reportDelay(context, task);
    case 'delayed':
      return reportDelay(context, task);
    case 'cpu-wait': {
      const beforeMs = getExtraTimeMs(task);
      task.cpuWait = event.wait;
      const ms = getExtraTimeMs(task) - beforeMs;
      if (ms > 0 && task.phase === 'up') reportDelay(context, task, ms);
      return;
    }
    case 'probed':
      return recordProbe(context, task, event.check, event.failure);
    case 'output-read':
      task.retrying = event.retrying;
      return;
    case 'activity':
      task.activity = event.activity;
      return;
    case 'target-answered': {
      if (task.because?.kind === 'interrupted') return;
      const { type: _, healthyPath, listener, assumed, evidence = null, ...answered } = event;
      if (assumed !== undefined) reportAssumption(context.state, assumed, 'health');
      if (healthyPath !== undefined) {
        recordImageFacts(context, getContainerDefinition(task, healthyPath.container).image, {
          page: healthyPath.path,
        });
      }
      if (listener !== undefined) {
        const { container, listens } = listener;
        recordImageFacts(context, getContainerDefinition(task, container).image, { listens });
      }
      recordFailedResponse(context, task, event);
      task.checkEvidence = { ...task.checkEvidence, [event.targetGroup]: evidence };
      return enqueue(context.state.answers, answered);
    }
    case 'host-examined':
      return recordHostFindings(context, task, event.container, event);
    case 'listeners-examined':
      if (event.ports[0])
        getContainerState(task, event.container).portsWithoutLoopback = event.ports;
      if (event.openPorts) getContainerState(task, event.container).openPorts = event.openPorts;
      return;
    case 'silent-port-found':
      getContainerState(task, event.container).silentPort = event.port;
      if (event.mismatch)
        getContainerState(task, event.container).protocolMismatch = event.mismatch;
      return;
    case 'task-gone':
      return completeTaskShutdown(context, task, event.stopped);
    default:
      return assertNever(event);
  }
}

function recordFailedResponse(
  context: ContainerStepContext,
  task: ContainerTask,
  { answer, targetGroup }: Extract<ContainerTaskEvent, { type: 'target-answered' }>,
): void {
  if (answer.type !== 'code' || answer.code < 300) return;
  task.hasTriedPaths = true;
  if (answer.code >= 400) return;
  for (const { image } of task.spec.containers) {
    const earlier = context.state.images?.[image]?.redirects;
    const redirects = { ...earlier, [targetGroup]: answer.location ?? '' };
    recordImageFacts(context, image, { redirects });
  }
}

function recordImageFacts(
  { state }: ContainerStepContext,
  image: string,
  facts: DiscoveredImageFacts,
): void {
  state.images = { ...state.images, [image]: { ...state.images?.[image], ...facts } };
}
