import { filterObjects, getMember, type JsonObject } from '../../base/common/index.ts';
import { resolveImageProfile } from './catalog.ts';
import { type ConfigurationContext, findConfigurationFault } from './configuration.ts';
import { findTargetFault, type ResolvedContainer } from './connections.ts';
import { type ContainerSpec, type InferredFault, readContainerSpec } from './container.ts';
import { findHealthCheckFault, type HealthCheckFault } from './health-check.ts';
import { findListener, runsStockServer } from './listener.ts';
import { findMainProcess } from './process.ts';
import { findContainerKey, type ImageProfiles } from './profile.ts';
import { UNKNOWN } from './shell.ts';
import { findStartFault, type StartFault } from './start-faults.ts';

/** What follows from a container's definition and image. */
export interface ContainerInference {
  readonly spec: ResolvedContainer;
  readonly start: StartFault | undefined;
  readonly healthCheck: HealthCheckFault | undefined;
  /** Whether it is a stock web server with nothing but its default page. */
  readonly servesOnlyIndex: boolean;
  /** Checks a connection from a load balancer. */
  checkTarget(port: number): InferredFault | undefined;
}

export interface TaskContext extends ConfigurationContext {
  readonly profiles?: ImageProfiles | undefined;
  readonly inventedPorts?: readonly number[] | undefined;
}

/** Infers the behavior of each container of a Linux task, in order. */
export function inferContainers(
  specs: readonly ContainerSpec[],
  networkMode: string,
  context: TaskContext,
): readonly ContainerInference[] {
  const inferences = inferFromProfiles(specs, networkMode, context).map(markInferred);
  if (!inferences.some(({ spec }) => spec.profile?.match === 'guessed')) return inferences;
  const known = Object.entries(context.profiles ?? {}).filter(
    ([, { match }]) => match !== 'guessed',
  );
  const profiles = Object.fromEntries(known);
  const certain = inferFromProfiles(specs, networkMode, { ...context, profiles }).map(markInferred);
  return inferences.map((guessed, index) => ({
    ...guessed,
    start: limitProof(guessed.start, certain[index]?.start),
    healthCheck: limitProof(guessed.healthCheck, certain[index]?.healthCheck),
    servesOnlyIndex: certain[index]?.servesOnlyIndex === true,
    checkTarget: (port) => limitProof(guessed.checkTarget(port), certain[index]?.checkTarget(port)),
  }));
}

/** A finding names a Dockerfile that no file states, so that the user can correct the match. */
function markInferred(inference: ContainerInference): ContainerInference {
  const { source, isInferred } = inference.spec.profile ?? {};
  if (source !== 'dockerfile') return inference;
  const mark = <Fault extends InferredFault>(fault: Fault | undefined): Fault | undefined =>
    fault && { ...fault, hasDockerfile: true, ...(isInferred && { isFromDockerfile: true }) };
  return {
    ...inference,
    start: mark(inference.start),
    healthCheck: mark(inference.healthCheck),
    checkTarget: (port) => mark(inference.checkTarget(port)),
  };
}

/** A fault is proven only if it also follows without the Dockerfiles that were guessed. */
function limitProof<Fault extends InferredFault>(
  guessed: Fault | undefined,
  certain: Fault | undefined,
): Fault | undefined {
  return certain?.isProven
    ? certain
    : guessed && { ...guessed, isProven: false, isFromDockerfile: true };
}

function inferFromProfiles(
  specs: readonly ContainerSpec[],
  networkMode: string,
  { profiles, invented = [], inventedPorts = [], readVariable }: TaskContext,
): readonly ContainerInference[] {
  const containers = specs.map((given): ResolvedContainer => {
    const spec = maskInvented(given, invented);
    const key = findContainerKey(profiles, spec.name, spec.image);
    const named = key === undefined ? undefined : profiles?.[key];
    const isPreferred = named !== undefined && (key === spec.name || named.match !== undefined);
    const profile = isPreferred ? named : resolveImageProfile(profiles, spec.image);
    const container = { ...spec, profile };
    const process = findMainProcess(container);
    return { ...container, process, listener: findListener(container, process) };
  });
  const isInvented = (port: number) => inventedPorts.includes(port);
  return containers.map((container) => {
    const neighbors =
      networkMode === 'bridge' ? [] : containers.filter((other) => other !== container);
    const start =
      findStartFault(container, container.process) ??
      findConfigurationFault(container, { invented, readVariable });
    const { profile, mounts, ports } = container;
    const hasInventedPort = ports.some(isInvented);
    const healthCheck = findHealthCheckFault(container, neighbors);
    return {
      spec: container,
      start,
      healthCheck: healthCheck?.kind === 'port' && hasInventedPort ? undefined : healthCheck,
      servesOnlyIndex:
        profile?.server?.servesOnlyIndex === true &&
        mounts.length === 0 &&
        runsStockServer(container),
      checkTarget: (port) =>
        hasInventedPort || isInvented(port)
          ? undefined
          : findTargetFault(container, neighbors, port),
    };
  });
}

function maskInvented(spec: ContainerSpec, invented: readonly string[]): ContainerSpec {
  const mask = (text: string) => (invented.includes(text) ? UNKNOWN : text);
  return {
    ...spec,
    image: mask(spec.image),
    entryPoint: spec.entryPoint.map(mask),
    command: spec.command.map(mask),
    // A path that is unknown or relative could be anywhere.
    mounts: spec.mounts.map((path) => (mask(path).startsWith('/') ? path : '/')),
    environment: new Map(
      [...spec.environment].map(([name, value]) => [name, value && mask(value)]),
    ),
  };
}

/** Like `inferContainers`, for the properties of a task definition. Skips Windows tasks. */
export function inferTaskDefinition(
  { ContainerDefinitions, NetworkMode = 'bridge', RuntimePlatform }: JsonObject,
  context: TaskContext,
): readonly ContainerInference[] {
  const family = getMember(RuntimePlatform, 'OperatingSystemFamily');
  if (String(family).startsWith('WINDOWS')) return [];
  const specs = filterObjects(ContainerDefinitions).map(readContainerSpec);
  return inferContainers(specs, String(NetworkMode), context);
}
