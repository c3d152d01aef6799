import {
  type ContainerDefinition,
  reportAssumption,
  type WorkloadGroup,
  type WorkloadSpec,
} from '../../aws/task-runtime/index.ts';
import { getOwnMember, toStrings } from '../../base/common/index.ts';
import { findImageProfile } from '../../input/images/index.ts';
import {
  findImageBehavior,
  type ImageBehavior,
  type PullResult,
} from '../../input/scenario/index.ts';
import {
  getTaskContainers,
  type ImageBuild,
  type KnownImages,
  type SimulatedRuntimeContext,
} from './context.ts';
import { inferBehavior, type SimulatedBehavior } from './inferred-behavior.ts';
import type { SimulatedTask } from './state.ts';

/** Returns a container's behavior and reports any assumption that it relies on. */
export function resolveBehavior(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  container: ContainerDefinition,
): SimulatedBehavior {
  const { behavior, assumption } = lookUpBehavior(context, task, container);
  if (assumption !== undefined) reportAssumption(context.state, assumption, 'container-start');
  return behavior;
}

interface BehaviorLookup {
  readonly behavior: SimulatedBehavior;
  readonly assumption?: string;
}

/**
 * Uses scenario, observed or proven behavior if there is any. Otherwise assumes that the container
 * keeps running, or that it exits with code 0 if another container waits for it to finish.
 */
export function lookUpBehavior(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  container: ContainerDefinition,
): BehaviorLookup {
  const { image, name, entryPoint, command } = container;
  const scenario = context.findScenario(task.service, task.taskDefinition);
  const match = findImageBehavior(scenario, image, [...entryPoint, ...command], name);
  const build = scenario?.builds?.[image.slice(image.lastIndexOf(':') + 1)];
  const profile = findImageProfile(scenario?.profiles, image);
  const listed = findImagePlatforms(scenario, image);
  const platforms = task.runsAnywhere
    ? {}
    : { ...getBuildPlatforms(build), ...(listed && { platforms: listed }) };
  const isUnpushed = task.service !== null && context.isImageUnpushed?.(task.service, image);
  const absence = profile?.exists === false || isUnpushed ? 'not-found' : undefined;
  const refusal = task.deniedImages?.includes(image) ? 'denied' : absence;
  // That an image has run here does not put it into the repository.
  const isStated = match.named && !(isUnpushed && context.isObserved);
  const pull = refusal !== undefined && !isStated && ({ pull: [refusal] } as const);
  const inferred =
    match.named || context.awaitsStarts ? {} : inferBehavior(context, task, container, scenario);
  const behavior = { ...platforms, ...pull, ...inferred, ...match.behavior };
  const dependents = findExitDependents(context, task, container);
  // If both containers use the same image, its scenario entry describes the long-running dependent.
  const describesDependent =
    !(context.isObserved || match.isOfProgram || behavior.exits) &&
    dependents.some((dependent) => dependent.image === image);
  const isInferred = inferred.exits !== undefined || inferred.missingProgram !== undefined;
  if (isUnpushed && !isStated) return { behavior };
  if ((match.named && !describesDependent) || isInferred || isPlatformMismatch(behavior, task))
    return { behavior };
  const displayName = build?.name ?? image; // usable as a scenario key
  const [imageReason, exitReason] = context.isObserved
    ? ['it has not run locally', `${displayName} has not run locally`]
    : [
        'not specified in a scenario',
        `${match.named ? 'its exit' : displayName} is not specified in a scenario`,
      ];
  if (dependents.length === 0) {
    return {
      behavior,
      assumption: `Image ${displayName} starts and keeps running (${imageReason})`,
    };
  }
  return {
    behavior: { ...behavior, exits: { afterMs: 0, code: 0 } },
    assumption: `Container ${name} finishes with exit code 0 because another container waits for it (${exitReason})`,
  };
}

/** A scenario or an observation of the image takes precedence over what the catalog says. */
export function findLockError(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  { name, image }: ContainerDefinition,
): string | undefined {
  const error = context.isObserved ? undefined : context.findLockError?.(task.id, name);
  if (error === undefined) return undefined;
  const scenario = context.findScenario(task.service, task.taskDefinition);
  return findImageBehavior(scenario, image, [], name).named ? undefined : error;
}

/** Only on Fargate is a pull known to be anonymous: the agent of an instance may have credentials. */
export function findDeniedImages(
  { findScenario }: SimulatedRuntimeContext,
  { onFargate, owner, taskDefinition, containers }: WorkloadSpec,
): Pick<SimulatedTask, 'deniedImages'> {
  const profiles = onFargate ? findScenario(owner, taskDefinition)?.profiles : undefined;
  const deniedImages = containers
    .filter(
      ({ image, unread }) =>
        profiles?.[image]?.deniesAnonymous && !unread.includes('repositoryCredentials'),
    )
    .map(({ image }) => image);
  return deniedImages.length === 0 ? {} : { deniedImages };
}

/** What the account's registry lists takes precedence over a Dockerfile. */
export function findImagePlatforms(
  known: KnownImages | undefined,
  image: string,
): readonly string[] | undefined {
  const listed = getOwnMember(known?.platforms, image);
  return listed ? toStrings(listed) : findImageProfile(known?.profiles, image)?.platforms;
}

/** An image asset supports only the platform that it is built for. */
function getBuildPlatforms({ platform }: ImageBuild = {}) {
  return platform === undefined
    ? {}
    : { platforms: [platform.replace(/^(linux\/arm64)\/v8$/, '$1')] };
}

function findExitDependents(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  { name }: ContainerDefinition,
) {
  return getTaskContainers(context, task).filter(({ dependsOn }) =>
    dependsOn.some(
      ({ containerName, condition }) =>
        containerName === name && (condition === 'SUCCESS' || condition === 'COMPLETE'),
    ),
  );
}

/** Returns the scenario's next pull result. Attempts are counted per image. */
export function simulatePull(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  container: ContainerDefinition,
): PullResult {
  const { image } = container;
  const answers = resolveBehavior(context, task, container).pull ?? ['ok'];
  const attempt = context.state.pulls[image] ?? 0;
  context.state.pulls[image] = attempt + 1;
  return answers[Math.min(attempt, answers.length - 1)] ?? 'ok';
}

/**
 * Whether future pulls can have a different result than that of the most recently stopped task.
 * Concurrent tasks may have pulled since then.
 */
export function canPullsVary(
  { state, findScenario }: SimulatedRuntimeContext,
  { owner, containers, maxConcurrent }: WorkloadGroup,
): boolean {
  return containers.some(({ image }) => {
    const { pull: answers = [] } = findImageBehavior(findScenario(owner), image).behavior;
    const pulls = state.pulls[image] ?? 0; // 0 if tasks fail before the pull
    return answers.length > 1 && pulls > 0 && pulls < answers.length + maxConcurrent;
  });
}

export function isPlatformMismatch(
  { platforms }: ImageBehavior,
  { platform }: Pick<SimulatedTask, 'platform'>,
): boolean {
  return platforms !== undefined && !platforms.includes(platform);
}
