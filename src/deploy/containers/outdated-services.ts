// Finds the services whose tasks have another plan than a new task would get.

import { type ServiceArn, toEnvironmentKey } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { isSampleImage } from '../../input/images/index.ts';
import type { TracedInput } from '../../input/language/index.ts';
import type { ContainerTask } from '../../runtime/containers/index.ts';
import {
  isSameImage,
  listPlanChanges,
  planTask,
  selectImage,
  type TaskPlan,
} from '../../runtime/containers/task-plan.ts';
import { getLatestOptions, traceTaskImages } from '../../runtime/loop/task-images.ts';
import {
  findServiceStack,
  getAccount,
  isStackStopped,
  type World,
} from '../../runtime/world/index.ts';
import { listStackServices, type StackService } from '../outcomes/stack-services.ts';

export interface OutdatedService extends StackService {
  /** False if CodeDeploy or an external controller owns its deployments. */
  readonly canForce: boolean;
  /** The parts of the plan that have changed. Empty if only its deployment is unfinished. */
  readonly changes: readonly (keyof TaskPlan)[];
  /** The template's names for the images that have changed. */
  readonly images: readonly string[];
  /** Those of them that were built again, and whose tag no input can change. */
  readonly fixedImages: readonly string[];
}

/** Records the images of each service that works. Call this before the stack gets its new settings. */
export function keepSoundVersions(world: World, root: Stack): void {
  const state = world.docker[toEnvironmentKey(root.place)];
  for (const service of listStackServices(world, root)) {
    const { deployment, isComplete } = findLatestDeployment(world, service);
    const task = findTask(world, service);
    if (!state || !task || !isComplete) continue;
    const version = {
      deployment,
      taskDefinition: task.spec.taskDefinition,
      images: planTask(task).images,
      lacking: task.dependencies?.unavailable?.map(({ name }) => name) ?? [],
    };
    state.soundVersions = { ...state.soundVersions, [service.arn]: version };
  }
}

/** Records what each service runs, before `stop` ends its tasks. */
export function keepLastTasks(world: World, root: Stack): void {
  const state = world.docker[toEnvironmentKey(root.place)];
  for (const service of listStackServices(world, root)) {
    const task = findTask(world, service);
    if (state && task) state.lastTasks = { ...state.lastTasks, [service.arn]: task };
  }
}

/** Forgets the versions that nothing can return to, so that the next build removes their images. */
export function releaseSoundVersions(world: World, root: Stack): void {
  const { soundVersions = {}, lastTasks = {} } = world.docker[toEnvironmentKey(root.place)] ?? {};
  for (const arn of Object.keys(lastTasks))
    if (!isStackStopped(world, findServiceStack(world, arn as ServiceArn))) delete lastTasks[arn];
  const outdated = compareServices(world, root).map(({ arn }) => arn);
  for (const service of listStackServices(world, root))
    if (findLatestDeployment(world, service).isComplete && !outdated.includes(service.arn))
      delete soundVersions[service.arn];
  for (const arn of Object.keys(soundVersions))
    if (!findServiceStack(world, arn as ServiceArn)) delete soundVersions[arn];
}

export async function listOutdatedServices(
  world: World,
  root: Stack,
): Promise<readonly OutdatedService[]> {
  const key = toEnvironmentKey(root.place);
  if (world.docker[key] === undefined) return [];
  const { lacksEmulator } = await import('../../runtime/backing/index.ts');
  return compareServices(world, root, (task) => lacksEmulator(world, key, task));
}

/** Lists the services whose tasks have other images or values than the latest ones. */
export function compareServices(
  world: World,
  root: Stack,
  lacksEmulator?: (task: ContainerTask) => boolean,
): readonly OutdatedService[] {
  const key = toEnvironmentKey(root.place);
  return listStackServices(world, root).flatMap((service) => {
    const { controller = 'ECS' } = getAccount(world, key).ecs.services[service.arn] ?? {};
    const canForce = controller === 'ECS';
    const { deployment, isComplete } = findLatestDeployment(world, service);
    const sound = world.docker[key]?.soundVersions?.[service.arn];
    const task = findTask(world, service);
    // An interrupted command has left its deployment unfinished, or the previous version has no task left.
    if (canForce && sound && !isComplete && (sound.deployment !== deployment || !task))
      return { ...service, canForce, changes: [], images: [], fixedImages: [] };
    if (task === undefined) return [];
    const { spec, local } = task;
    const next = {
      spec,
      owner: getLatestOptions(world, service.stack, spec),
      ...(local && { local }),
    };
    const [running, latest] = [planTask(task, !lacksEmulator?.(task)), planTask(next)];
    const changes = listPlanChanges(running, latest);
    if (changes.length === 0) return [];
    const changed = traceTaskImages(world, spec).filter(
      ({ container }) => !isSameImage(running.images[container], latest.images[container]),
    );
    const fixed = changed.filter(({ container: name, image, inputs }) => {
      const { source } = selectImage(next, { name, image });
      // On a base, `--image` stands for the image of the change.
      if (source === 'given') return world.base !== undefined;
      return source !== 'configured' && hasFixedTag(image, inputs);
    });
    return {
      ...service,
      canForce,
      changes,
      images: changed.map(({ image }) => image),
      fixedImages: fixed.map(({ image }) => image),
    };
  });
}

/** A pipeline replaces a sample image, and the tag of a CDK asset changes with its files. */
function hasFixedTag(image: string, inputs: readonly TracedInput[]): boolean {
  if (isSampleImage(image) || /[\da-f]{64}$|\}\}$/.test(image)) return false;
  return !inputs.some(
    ({ origin, isCondition }) => !isCondition && image.endsWith(origin?.value ?? ''),
  );
}

/** Warns if AWS would not deploy the new images, or if they were not deployed here. */
export function describeUndeployedImages({
  stack,
  logicalId,
  canForce,
  images,
  fixedImages,
}: OutdatedService): readonly Finding[] {
  const { stackName } = stack;
  return [...new Set(canForce ? fixedImages : images)].map((image) => ({
    code: 'IMAGE-NOT-DEPLOYED',
    severity: 'warning',
    stackName,
    logicalId,
    key: image,
    where: null,
    evidence: [],
    title: canForce
      ? `AWS would not deploy the new build of ${image}`
      : `Running tasks do not use the new build of ${image}`,
    hint: canForce
      ? 'The template has a fixed tag, so the stack does not change. Give each build a new tag, or force a new deployment after you push it.'
      : `ECS cannot force a deployment of ${logicalId}, because another controller deploys it. To start the new build, run "overcast-cfn check --runtime docker".`,
  }));
}

function findLatestDeployment(
  world: World,
  { stack, arn }: StackService,
): { readonly deployment: string; readonly isComplete: boolean } {
  const { ecs, apprunner } = getAccount(world, toEnvironmentKey(stack.place));
  const appRunner = apprunner?.services[arn];
  if (appRunner)
    return { deployment: appRunner.active.id, isComplete: appRunner.status === 'RUNNING' };
  const { id = '', rolloutState } = ecs.services[arn]?.deployments[0] ?? {};
  return { deployment: id, isComplete: rolloutState === 'COMPLETED' };
}

function findTask(world: World, service: StackService): ContainerTask | undefined {
  const { deployment } = findLatestDeployment(world, service);
  const { tasks, lastTasks } = world.docker[toEnvironmentKey(service.stack.place)] ?? {};
  return Object.values<ContainerTask>({ ...tasks, ...lastTasks }).find(
    ({ spec }) => spec.owner === service.arn && spec.labels['deployment'] === deployment,
  );
}
