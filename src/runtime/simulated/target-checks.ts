import type { ProbeResult, TargetCheck } from '../../aws/elbv2/index.ts';
import { type ContainerDefinition, reportAssumption } from '../../aws/task-runtime/index.ts';
import { addMs, type EpochMs } from '../../base/common/index.ts';
import type { ImageBehavior } from '../../input/scenario/index.ts';
import { predictExit } from './container-exits.ts';
import { getTaskContainers, type SimulatedRuntimeContext } from './context.ts';
import { resolveBehavior } from './images.ts';
import type { SimulatedTask } from './state.ts';

const REFUSED: ProbeResult = { answer: { type: 'refuses' }, untilMs: null };

/** Returns a container's current response to a health check, and until when it applies. */
export function simulateTargetCheck(
  context: SimulatedRuntimeContext,
  check: TargetCheck,
): ProbeResult {
  const task = context.state.tasks[check.task];
  if (task === undefined) return REFUSED;
  const target = findTargetContainer(context, task, check);
  if (target === 'closed') return REFUSED;
  if (target === undefined) {
    // The containers of a task definition outside the template are unknown.
    assumeHealthy(context, check);
    return { answer: { type: 'answers' }, untilMs: null };
  }
  const container = task.containers[target.definition.name];
  if (container?.status !== 'running') return REFUSED;
  const startedAtMs = container.restartedAtMs ?? context.nowMs;
  const image = resolveBehavior(context, task, target.definition);
  const { listens, paths } = image;
  // A separate health check port can belong to a second listener.
  if (target.port === check.port && image.refuses?.(target.port)) return REFUSED;
  // Observed containers were really checked, so nothing is assumed.
  const isObserved =
    context.isObserved ||
    context.findScenario(task.service, task.taskDefinition)?.hasHealthyTargets;
  if (listens === undefined && paths === undefined && !isObserved) assumeHealthy(context, check);
  const end = predictExit(target.definition, image, task);
  const endsAtMs = end === undefined ? null : addMs(startedAtMs, end.afterMs);
  if (listens?.port !== undefined && target.port > 0 && listens.port !== target.port) {
    return { ...REFUSED, untilMs: endsAtMs };
  }
  const opensAtMs = addMs(startedAtMs, listens?.afterMs ?? 0);
  if (opensAtMs > context.nowMs) return { ...REFUSED, untilMs: minTime(opensAtMs, endsAtMs) };
  return { answer: getResponse(check, paths), untilMs: endsAtMs };
}

function assumeHealthy(
  context: SimulatedRuntimeContext,
  { targetGroup, subject }: TargetCheck,
): void {
  const group = targetGroup.split('/').at(-2) ?? targetGroup;
  reportAssumption(
    context.state,
    `${subject ?? `Targets in ${group}`} pass health checks (not specified in a scenario)`,
    'health',
  );
}

/**
 * A health check port other than the traffic port may belong to another container of the task. In
 * bridge mode it is a host port and may belong to another task, which is not checked.
 */
function findTargetContainer(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  { container, port, otherPort }: TargetCheck,
): { readonly definition: ContainerDefinition; readonly port: number } | 'closed' | undefined {
  const definitions = getTaskContainers(context, task);
  const own = definitions.find(({ name }) => name === container);
  if (otherPort === undefined || own === undefined) return own && { definition: own, port };
  // Only the container of an assumed task definition is a target without a port mapping.
  if (own.portMappings.length === 0) return undefined;
  const onHost = task.networkMode === 'bridge';
  for (const definition of definitions) {
    const mapping = definition.portMappings.find(
      ({ hostPort, containerPort }) => (onHost ? hostPort : containerPort) === otherPort,
    );
    if (mapping !== undefined) return { definition, port: mapping.containerPort };
  }
  if (!onHost) return { definition: own, port: otherPort };
  return hasHostPort(context, otherPort) ? undefined : 'closed';
}

function hasHostPort(context: SimulatedRuntimeContext, port: number): boolean {
  return Object.values(context.state.tasks).some((task) =>
    getTaskContainers(context, task).some(({ portMappings }) =>
      portMappings.some(({ hostPort, containerPort }) =>
        task.networkMode === 'host' ? containerPort === port : hostPort === port,
      ),
    ),
  );
}

function minTime(a: EpochMs, b: EpochMs | null): EpochMs {
  return b !== null && b < a ? b : a;
}

/** Unlisted paths pass. So does gRPC, because scenarios give HTTP codes. */
function getResponse(
  { request: { protocol, path, isGrpc } }: TargetCheck,
  paths: ImageBehavior['paths'] = {},
): ProbeResult['answer'] {
  const isHttp = protocol !== 'TCP' && isGrpc !== true;
  const code = isHttp ? (paths[path] ?? paths[path.split('?')[0] ?? path]) : undefined;
  return code === undefined ? { type: 'answers' } : { type: 'code', code };
}
