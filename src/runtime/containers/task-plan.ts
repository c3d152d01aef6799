// What this machine adds to a task definition. A task is current while the digest of its plan is.

import { findBuiltImage, type NamedContainer } from '../../aws/task-runtime/index.ts';
import { computeDigest } from '../../base/common/index.ts';
import type { ContainerTask, ImageVersion, TaskVersion } from './state.ts';

/** The parts of a task that decide its plan. */
export type TaskInputs = Pick<
  ContainerTask,
  'spec' | 'owner' | 'local' | 'displacedVolumes' | 'secretsDigest' | 'preStartDigest'
>;

/** A part that is undefined is unknown, and no change. */
export interface TaskPlan {
  readonly taskDefinition: string;
  /** By container. */
  readonly images: { readonly [container: string]: ImageVersion };
  readonly platform: string;
  /** A digest of the configuration's entries, or an empty string. */
  readonly testValues: string;
  /** A digest of the values of `--secrets-file`, or an empty string. */
  readonly secrets: string | undefined;
  /** A digest of the task definitions that run before it, or an empty string. */
  readonly preStartTasks: string;
  /** The volumes that it uses in place of those of its resources. */
  readonly volumes: readonly string[];
  /** Whether it has every server that it uses. */
  readonly hasServers: boolean;
}

export interface SelectedImage extends ImageVersion {
  /**
   * - `kept`: that of the previous version, to which the service has returned.
   * - `given`: named by `--image`.
   * - `configured`: named by the container's entry in the configuration.
   */
  readonly source: 'kept' | 'given' | 'built' | 'configured' | 'pulled';
}

/** @param revealed - The name of the image with the values of its placeholders */
export function selectImage(
  { owner, local }: Pick<TaskInputs, 'owner' | 'local'>,
  container: NamedContainer,
  revealed: string = container.image,
): SelectedImage {
  const kept = owner.kept?.[container.name];
  if (kept) return { ...kept, source: 'kept' };
  const candidates = [
    ['given', findBuiltImage(owner.images, container) ?? owner.images[revealed]],
    ['built', findBuiltImage(owner.built, container)],
    ['configured', local?.[container.name]?.image],
    ['built', owner.built?.[revealed]],
  ] as const;
  const [source = 'pulled', name = revealed] = candidates.find(([, one]) => one) ?? [];
  const id = owner.imageIds?.[name];
  return { source, name, ...(id && { id }) };
}

export function getTaskPlatform({ spec, owner }: Pick<TaskInputs, 'spec' | 'owner'>): string {
  return spec.instancePlatform ?? owner.instancePlatform ?? spec.platform;
}

export function planTask(task: TaskInputs, hasServers = true): TaskPlan {
  const images = task.spec.containers.map((container) => {
    const { source, ...version } = selectImage(task, container);
    return [container.name, version];
  });
  return {
    taskDefinition: task.spec.taskDefinition,
    images: Object.fromEntries(images),
    platform: getTaskPlatform(task),
    testValues: task.owner.entriesDigest ?? '',
    secrets: task.secretsDigest,
    preStartTasks: task.preStartDigest ?? '',
    volumes: task.displacedVolumes ?? [],
    hasServers,
  };
}

/** Returns the parts whose digests differ. A new part of the plan needs no code here. */
export function listPlanChanges(running: TaskPlan, latest: TaskPlan): readonly (keyof TaskPlan)[] {
  return (Object.keys(latest) as (keyof TaskPlan)[]).filter(
    (part) => digestPart(running, latest, part) !== digestPart(latest, running, part),
  );
}

/** Leaves out what the other plan does not know. */
function digestPart(plan: TaskPlan, other: TaskPlan, part: keyof TaskPlan): string {
  const value =
    part === 'images'
      ? Object.entries(plan.images).map(([name, one]) => identifyImage(one, other.images[name]))
      : plan[part];
  const isKnown = value !== undefined && other[part] !== undefined;
  return isKnown ? computeDigest('sha256', JSON.stringify(value)) : '';
}

/** An image that was pulled after the deployment began has no known ID. */
function identifyImage(image?: ImageVersion, other?: ImageVersion): string | undefined {
  return (other?.id && image?.id) || image?.name;
}

export function isSameImage(a: ImageVersion | undefined, b: ImageVersion | undefined): boolean {
  return identifyImage(a, b) === identifyImage(b, a);
}

export function identifyVersion(task: ContainerTask): TaskVersion {
  const { images, secrets = '', ...plan } = planTask(task);
  const parts = [plan, secrets, task.stackSecretsDigest ?? ''];
  return { images, digest: computeDigest('sha256', JSON.stringify(parts)) };
}

export function isOfVersion(task: ContainerTask, version: TaskVersion): boolean {
  const { images, digest } = identifyVersion(task);
  return (
    digest === version.digest &&
    Object.entries(images).every(([name, image]) => isSameImage(image, version.images[name]))
  );
}

/** Follows the path. */
const PASSED = /^(?: HTTP\/[\d.]+)?[\s"|-]+(?:status[=:] ?)?[23]\d\d\b/;
const LOOPBACK_CLIENT = /(^|[\s:"[])(127\.0\.0\.1|::1)[\s:"\]]/;

/**
 * Whether a line of an access log shows a health check that has passed. A request for `/` counts
 * only with the user agent of a load balancer, or from the task itself.
 */
export function isPassedCheck(
  text: string,
  { checkedPaths = [], spec }: Pick<ContainerTask, 'checkedPaths' | 'spec'>,
): boolean {
  const [, path, rest = ''] =
    /\b(?:GET|HEAD)\b[\s"|]+(\/[^\s"]*)(.*)/.exec(text.slice(0, 1_000)) ?? [];
  if (path === undefined || !PASSED.test(rest) || /error|fail/i.test(rest)) return false;
  if (rest.includes('ELB-HealthChecker')) return true;
  const ownPaths = spec.containers
    .flatMap(({ healthCheck }) => healthCheck?.command ?? [])
    .flatMap((word) =>
      [...word.matchAll(/:\/\/[^\s/'"]+(\/[^\s'"]*)?/g)].map(([, one = '/']) => one),
    );
  if (ownPaths.includes(path) && LOOPBACK_CLIENT.test(text)) return true;
  return path !== '/' && checkedPaths.includes(path) && !/Mozilla\/|curl\/|Wget/.test(rest);
}
