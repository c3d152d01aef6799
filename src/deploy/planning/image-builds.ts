import { CONTAINER_NAME as APP_RUNNER_CONTAINER } from '../../aws/apprunner/index.ts';
import { toContainerKey } from '../../aws/task-runtime/index.ts';
import { filterObjects, UserError } from '../../base/common/index.ts';
import { join, statSync } from '../../base/host/index.ts';
import { expandExpressServices, toEcsTemplateValue } from '../../cloudformation/resources/index.ts';
import { findContainerKey, findReplacement, fitsPattern } from '../../input/images/index.ts';
import { hasPendingToken } from '../../input/language/index.ts';
import type { NamedBuild } from '../../runtime/backends/backend.ts';
import { toDockerfileKey } from '../../runtime/loop/built-images.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { formatTaskPlatform, listContainers, listServiceImages } from './choose-runtime.ts';
import type { LinkedTarget } from './parameter-sources.ts';
import { type DeployContext, type DeployPlan, listPlannedTree } from './plan-stacks.ts';

/** A build, and the first task definition that uses its image. */
export interface PlannedBuild extends Omit<NamedBuild, 'subject'> {
  /** The template of the task definition, and the name of its root stack. */
  readonly owner: Pick<StackTarget, 'template' | 'stackName'>;
  readonly logicalId: string;
  /** Set for a project's build, which applies only to these stacks and keys of their built images. */
  readonly uses?: readonly { readonly stackName: string; readonly key: string }[];
  /** The build was found in the project, and may need steps before it that were not run. */
  readonly isDiscovered?: boolean;
}

interface PlannedContainer extends Pick<PlannedBuild, 'owner' | 'logicalId'> {
  readonly root: LinkedTarget;
  /** Empty if only the deployment determines it. */
  readonly name: string;
  /** Undefined if only the deployment determines it. */
  readonly image: string | undefined;
  readonly platform: string;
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

/** Lists the CDK assets, `--build` images and project images that services run, in nested stacks too. */
export function listImageBuilds(
  context: DeployContext,
  { all, pending }: DeployPlan,
  targets: readonly StackTarget[] = all.map(({ target }) => target),
): readonly PlannedBuild[] {
  const { images: replaced, builds: directories = {} } = context.request;
  const assets = new Map(all.flatMap(({ target }) => Object.entries(target.imageAssets ?? {})));
  // A project's images are built only if a runtime for containers was requested.
  const usesProject =
    context.request.runtime !== 'auto' && all.some(({ target }) => target.projectBuilds);
  if (assets.size === 0 && Object.keys(directories).length === 0 && !usesProject) return [];
  const findSource = (
    reference: string,
    platform: string,
  ): Omit<NamedBuild, 'subject'> | undefined => {
    const directory = Object.hasOwn(directories, reference) ? directories[reference] : undefined;
    if (directory !== undefined) {
      const source = { directory, dockerFile: 'Dockerfile', buildArgs: {}, platform };
      return { ...source, reference, name: reference };
    }
    const asset = assets.get(reference.slice(reference.lastIndexOf(':') + 1));
    if (asset?.directory === undefined) return undefined;
    const name = asset.name ?? `asset ${asset.hash.slice(0, 12)}`;
    return { ...asset, directory: asset.directory, reference, name };
  };
  const stacks = all.flatMap((plan) =>
    listPlannedTree(context, plan, pending).map(({ target: { template }, compiled }) => ({
      owner: { template, stackName: plan.target.stackName },
      root: plan.target,
      compiled,
    })),
  );
  const used = stacks.flatMap(({ compiled }) => listServiceImages(compiled.model));
  // A service whose image is unknown may use the task definition of another stack.
  const isUsed = ({ image }: PlannedContainer): boolean =>
    used.some((item) => 'unknown' in item || item.reference === image) &&
    !Object.hasOwn(replaced, image ?? '');
  const containers = stacks.flatMap(({ compiled, ...stack }) =>
    expandExpressServices(Object.values(compiled.model.resources)).flatMap((resource) =>
      listContainers(resource).map(
        ({ Image: image, Name: name = APP_RUNNER_CONTAINER }): PlannedContainer => ({
          ...stack,
          logicalId: resource.logicalId,
          name: typeof name === 'string' ? name : '',
          image: typeof image === 'string' ? image : undefined,
          platform: formatTaskPlatform(resource.properties['RuntimePlatform']),
        }),
      ),
    ),
  );
  const needed = [
    ...containers.filter(isUsed),
    ...all.flatMap(({ target }) => listFileContainers(target)),
  ];
  const builds = new Map<string, PlannedBuild>();
  for (const container of needed.filter((one) => !isGiven(one, targets))) {
    const { image, platform, owner, logicalId } = container;
    const own = usesProject ? listProjectBuilds(container, containers) : [];
    const source = own.length === 0 && image !== undefined && findSource(image, platform);
    for (const build of source ? [{ ...source, owner, logicalId }] : own) {
      const first = builds.get(build.reference);
      const uses = build.uses && [...(first?.uses ?? []), ...build.uses];
      builds.set(build.reference, { ...(first ?? build), ...(uses && { uses }) });
    }
  }
  return [...builds.values()];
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
      platform: formatTaskPlatform(toEcsTemplateValue(request['runtimePlatform'] ?? {})),
    })),
  );
}

/** An image that is not known yet is that of the container with the same place in the template. */
function isGiven(
  { root, logicalId, name, image }: PlannedContainer,
  targets: readonly StackTarget[],
): boolean {
  const { givenImages = [] } = targets.find((one) => one.stackName === root.stackName) ?? {};
  return givenImages.some(
    (one) =>
      one.local !== undefined &&
      one.logicalId === logicalId &&
      fitsPattern(one.container, name) &&
      (image === undefined ||
        hasPendingToken(image) ||
        findReplacement([{ ...one, local: one.local }], { name, image }) !== undefined),
  );
}

function findKey({ root, name, image = '' }: PlannedContainer): string | undefined {
  return findContainerKey(root.profiles, name, image);
}

/** Whether a resource or another stack, which is not deployed yet, can supply the image's name. */
function isProvisional({ root, name, image }: PlannedContainer): boolean {
  const isPending = image === undefined || name === '' || hasPendingToken(`${name} ${image}`);
  return isPending || root.parameterSources !== undefined;
}

/**
 * Lists the project's builds that a container may run. A task selects its build when it starts, so
 * a provisional image also needs those that no container of the stack has claimed yet.
 */
function listProjectBuilds(
  container: PlannedContainer,
  all: readonly PlannedContainer[],
): readonly PlannedBuild[] {
  const { root, name, image, platform, owner, logicalId } = container;
  const { stackName, profiles, projectBuilds = {} } = root;
  const own = findKey(container);
  const claimed = all.filter((other) => other.root === root).map(findKey);
  return Object.entries(projectBuilds).flatMap(([key, build]) => {
    if (key !== own && (!isProvisional(container) || claimed.includes(key))) return [];
    const exact = key === own && image !== undefined ? [toContainerKey({ name, image })] : [];
    const uses = [toDockerfileKey(key), ...exact].map((one) => ({ stackName, key: one }));
    // Containers share a build if everything that determines its content is the same.
    const reference = JSON.stringify([build, platform]);
    const isDiscovered = ['stated', 'guessed'].includes(profiles?.[key]?.match ?? '');
    return { ...build, platform, reference, uses, isDiscovered, owner, logicalId };
  });
}
