import { findServiceTaskDefinition } from '../../analysis/lint/index.ts';
import { CONTAINER_NAME as APP_RUNNER_CONTAINER } from '../../aws/apprunner/index.ts';
import { toContainerKey } from '../../aws/task-runtime/index.ts';
import {
  asText,
  filterObjects,
  getMember,
  getOwnMember,
  listContainers,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import { join, statSync } from '../../base/host/index.ts';
import { expandExpressServices, toEcsTemplateValue } from '../../cloudformation/resources/index.ts';
import {
  findContainerKey,
  findReplacement,
  fitsPattern,
  selectsContainer,
} from '../../input/images/index.ts';
import type { ResourceModel, StackModel } from '../../input/language/index.ts';
import { hasPendingToken, type TracedInput, traceImages } from '../../input/language/index.ts';
import type { NamedBuild } from '../../runtime/backends/backend.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { findInstancePlatform } from '../../runtime/loop/instance-platform.ts';
import { listStackModels } from '../../runtime/loop/known-images.ts';
import { toDockerfileKey } from '../../runtime/world/index.ts';
import { mayRunTask } from '../handlers/stated-runs.ts';
import { formatTaskPlatform, listServiceImages } from '../planning/choose-runtime.ts';
import type { LinkedTarget } from '../planning/parameter-sources.ts';
import type { StackPlan } from '../planning/plan-deploy.ts';
import {
  type DeployContext,
  type DeployPlan,
  listPlannedTree,
  resolveSettings,
} from '../planning/plan-stacks.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import type { ProjectBuild, StackTarget } from '../targets/targets.ts';

/** A build, and the first task definition that uses its image. */
export interface PlannedBuild extends NamedBuild {
  /** The template of the task definition, and the name of its root stack. */
  readonly owner: Pick<StackTarget, 'template' | 'stackName'>;
  readonly logicalId: string;
  /** The names of the containers that run its image. */
  readonly containers: readonly string[];
  /** Set for a project's build, which applies only to these stacks and keys of their built images. */
  readonly uses?: readonly { readonly stackName: string; readonly key: string }[];
  /** The build was found in the project, and may need steps before it that were not run. */
  readonly isDiscovered?: boolean;
  /** No service needs its image, so the stacks deploy without it unless the project is at fault. */
  readonly isOptional?: boolean;
}

export interface PlannedContainer extends Pick<PlannedBuild, 'owner' | 'logicalId'> {
  readonly root: LinkedTarget;
  /** Empty if only the deployment determines it. */
  readonly name: string;
  /** Undefined if only the deployment determines it. */
  readonly image: string | undefined;
  readonly platform: string;
  /** The inputs from which the image gets its name. */
  readonly inputs: readonly TracedInput[];
}

/** @throws UserError if a directory of `--build` has no Dockerfile */
export function validateBuildDirectories({ builds = {} }: ResolvedDeploy): void {
  for (const [image, directory] of Object.entries(builds)) {
    const isDirectory = statSync(directory, { throwIfNoEntry: false })?.isDirectory();
    if (isDirectory && statSync(join(directory, 'Dockerfile'), { throwIfNoEntry: false })) continue;
    throw new UserError(
      'InvalidOption',
      `Cannot build ${image}: ${directory} is not a directory with a Dockerfile`,
      { hint: 'Use --build <image>=<directory>, for example web:1=./web.' },
    );
  }
}

/** Where the image of a container comes from. Without `given` and `builds`, it is pulled by its name. */
export interface ContainerPlan extends PlannedContainer {
  /** The local image that an option names. */
  readonly given: string | undefined;
  /** If only the deployment determines the image's name, the task selects among several. */
  readonly builds: readonly PlannedBuild[];
}

/**
 * Decides the source of each image that a service runs, in nested stacks too: `--image`, then `--build`
 * and the project's Dockerfiles, then a CDK asset.
 *
 * @param targets - The stacks of the plan, with what has been decided since
 * @param selection - With `oneOff`, lists the containers that only one-off tasks can run instead
 */
export function listContainerPlans(
  context: DeployContext,
  plan: DeployPlan,
  targets: readonly StackTarget[] = [],
  selection: 'used' | 'oneOff' = 'used',
): readonly ContainerPlan[] {
  const { all, [selection]: used } = listPlannedContainers(context, plan, targets);
  const assets = new Map(
    plan.all.flatMap(({ target }) => Object.entries(target.imageAssets ?? {})),
  );
  return used.map((container) => {
    const { image = '' } = container;
    const given = findGivenImage(context, container);
    const builds = given === undefined ? listProjectBuilds(context.request, container, all) : [];
    const asset = assets.get(image.slice(image.lastIndexOf(':') + 1));
    if (given !== undefined || builds.length > 0 || asset?.directory === undefined)
      return { ...container, given, builds };
    const name = asset.name ?? `asset ${asset.hash.slice(0, 12)}`;
    const build = { ...asset, directory: asset.directory, reference: image, name };
    return { ...container, given, builds: [{ ...build, ...toBuildOwner(container) }] };
  });
}

/** Lists each build once, with all its uses. */
export function mergeBuilds(sources: readonly ContainerPlan[]): readonly PlannedBuild[] {
  const builds = new Map<string, PlannedBuild>();
  for (const build of sources.flatMap((one) => one.builds)) {
    const first = builds.get(build.reference);
    const uses = build.uses && [...(first?.uses ?? []), ...build.uses];
    const containers = [...(first?.containers ?? []), ...build.containers];
    builds.set(build.reference, { ...(first ?? build), containers, ...(uses && { uses }) });
  }
  return [...builds.values()];
}

function listPlannedContainers(
  context: DeployContext,
  plan: DeployPlan,
  targets: readonly StackTarget[],
): Record<'all' | 'used' | 'oneOff', readonly PlannedContainer[]> {
  const findRoot = ({ target }: StackPlan): StackTarget =>
    targets.find(
      ({ stackName, place }) =>
        stackName === target.stackName &&
        toEnvironmentKey(place) === toEnvironmentKey(target.place),
    ) ?? target;
  const stacks = plan.all.flatMap((one) =>
    listPlannedTree(context, one, plan.pending).map(({ target, compiled: { model } }) => ({
      root: findRoot(one),
      target,
      model,
    })),
  );
  const models = new Map([
    ...listStackModels(context.tx.worlds),
    ...stacks.map(({ target, model }) => [target.stackName, model] as const),
  ]);
  const inContainers = listStackModels(context.tx.worlds.filter(isRealTime));
  const instancePlatform = findInstancePlatform(
    new Map(
      [...models].filter(
        ([name]) =>
          inContainers.has(name) || stacks.some(({ target }) => target.stackName === name),
      ),
    ),
  );
  const all = stacks.flatMap(({ root, target: { template, stackName }, model }) =>
    expandExpressServices(Object.values(model.resources)).flatMap((resource) =>
      listContainers(resource).map(
        ({ image, name = APP_RUNNER_CONTAINER }, index): PlannedContainer => ({
          owner: { template, stackName: root.stackName },
          root,
          logicalId: resource.logicalId,
          name: typeof name === 'string' ? name : '',
          image: typeof image === 'string' ? image : undefined,
          platform:
            (takesInstancePlatform(resource, model) && instancePlatform) ||
            formatTaskPlatform(resource.properties['RuntimePlatform']),
          inputs: traceImages(models, stackName, resource.logicalId)[index] ?? [],
        }),
      ),
    ),
  );
  const images = stacks.flatMap(({ model }) => listServiceImages(model));
  // A service whose task definition is unknown may use one of another stack.
  const used = all.filter(({ image, logicalId }) =>
    images.some((one) =>
      'unknown' in one ? (one.logicalId ?? logicalId) === logicalId : one.reference === image,
    ),
  );
  const { ephemeral, remove, localSettings } = context.request;
  const canRun =
    !(ephemeral || remove) ||
    localSettings?.needs.some(({ kind }) => kind === 'task') ||
    stacks.some(({ model }) => Object.values(model.resources).some(mayRunTask));
  return {
    all,
    oneOff: all.filter((one) => canRun && !used.includes(one)),
    used: [...used, ...plan.all.map(findRoot).flatMap(listFileContainers)],
  };
}

/** A task definition without an architecture has that of its instance, unless Fargate runs it. */
function takesInstancePlatform(
  { type, logicalId, properties }: ResourceModel,
  { resources }: StackModel,
): boolean {
  const { RuntimePlatform: platform, RequiresCompatibilities: required } = properties;
  const isStated =
    getMember(platform, 'CpuArchitecture') || formatTaskPlatform(platform) !== 'linux/amd64';
  if (type !== 'AWS::ECS::TaskDefinition' || isStated) return false;
  const all = Object.values(resources);
  const { LaunchType, CapacityProviderStrategy } =
    all.find(
      (one) =>
        one.type === 'AWS::ECS::Service' &&
        findServiceTaskDefinition(one, all)?.logicalId === logicalId,
    )?.properties ?? {};
  return !JSON.stringify([LaunchType ?? CapacityProviderStrategy ?? required]).includes('"FARGATE');
}

/** Lists the containers that a pipeline deploys to the services of a stack. */
function listFileContainers(root: LinkedTarget): readonly PlannedContainer[] {
  return (root.pipelineDefinitions ?? []).flatMap(({ service: { logicalId }, request }) =>
    filterObjects(request['containerDefinitions']).map(({ name, image }) => ({
      owner: { template: root.template, stackName: root.stackName },
      root,
      logicalId,
      name: String(name),
      image: String(image),
      inputs: [],
      platform: formatTaskPlatform(toEcsTemplateValue(request['runtimePlatform'] ?? {})),
    })),
  );
}

/** An image that is not known yet is that of the container with the same place in the template. */
function findGivenImage(
  context: DeployContext,
  { root, logicalId, name, image }: PlannedContainer,
): string | undefined {
  const isOpen = image === undefined || hasPendingToken(image);
  const named = root.givenImages?.find(
    (one) =>
      one.local !== undefined &&
      one.logicalId === logicalId &&
      (isOpen ? fitsPattern(one.container, name) : selectsContainer(one, { name, image })),
  );
  if (named !== undefined || isOpen) return named?.local;
  // A stack keeps the options of its earlier deployments.
  const { images = context.request.images, replacements = [] } =
    resolveSettings(context, root).containers ?? {};
  return findReplacement(replacements, { name, image }) ?? asText(getOwnMember(images, image));
}

/** Returns the key of the container's Dockerfile in the profiles of its stack. */
export function findDockerfileKey({
  root,
  name,
  image = '',
}: PlannedContainer): string | undefined {
  return findContainerKey(root.profiles, name, image);
}

/** Whether a resource or another stack, which is not deployed yet, can supply the image's name. */
function hasUnsettledImage({ root, name, image }: PlannedContainer): boolean {
  const isPending = image === undefined || name === '' || hasPendingToken(`${name} ${image}`);
  return isPending || root.parameterSources !== undefined;
}

/**
 * Lists the project's builds that a container may run. A task selects its build when it starts, so
 * a provisional image also needs those that no container of the stack has claimed yet.
 */
function listProjectBuilds(
  { runtime, builds: directories = {} }: ResolvedDeploy,
  container: PlannedContainer,
  all: readonly PlannedContainer[],
): readonly PlannedBuild[] {
  const { root, name, image, platform } = container;
  const { stackName, profiles, projectBuilds = {} } = root;
  const own = findDockerfileKey(container);
  const claimed = all.filter((other) => other.root === root).map(findDockerfileKey);
  const given = Object.entries(directories).map(
    ([key, directory]) =>
      [key, { name: key, directory, dockerFile: 'Dockerfile', buildArgs: {} }] as const,
  );
  // A project's images are built only if a runtime for containers was requested.
  const found = runtime === 'auto' ? [] : Object.entries(projectBuilds);
  return [...new Map<string, ProjectBuild>([...found, ...given])].flatMap(([key, build]) => {
    if (key !== own && (!hasUnsettledImage(container) || claimed.includes(key))) return [];
    const exact = key === own && image !== undefined ? [toContainerKey({ name, image })] : [];
    const uses = [toDockerfileKey(key), ...exact].map((one) => ({ stackName, key: one }));
    // Containers share a build if everything that determines its content is the same.
    const reference = Object.hasOwn(directories, key) ? key : JSON.stringify([build, platform]);
    const isDiscovered = ['stated', 'guessed'].includes(profiles?.[key]?.match ?? '');
    return { ...build, platform, reference, uses, isDiscovered, ...toBuildOwner(container) };
  });
}

function toBuildOwner({
  owner,
  logicalId,
  name,
}: PlannedContainer): Pick<PlannedBuild, 'owner' | 'logicalId' | 'containers' | 'subject'> {
  return { owner, logicalId, containers: [name], subject: `${owner.stackName} ${logicalId}` };
}
