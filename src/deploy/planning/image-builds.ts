import { statSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import { expandExpressServices } from '../../cloudformation/resources/index.ts';
import { findContainerKey } from '../../input/images/index.ts';
import type { NamedBuild } from '../../runtime/backends/backend.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { formatTaskPlatform, listContainers, listServiceImages } from './choose-runtime.ts';
import { type DeployContext, type DeployPlan, listPlannedTree } from './plan-stacks.ts';

/** A build, and the first task definition that uses its image. */
export interface PlannedBuild extends NamedBuild {
  /** The template of the task definition, and the name of its root stack. */
  readonly owner: Pick<StackTarget, 'template' | 'stackName'>;
  readonly logicalId: string;
  /** Set for a project's build, which applies only to its owner: the template's name for the image. */
  readonly ownImage?: string;
  /** The build was found in the project, and may need steps before it that were not run. */
  readonly isDiscovered?: boolean;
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
): readonly PlannedBuild[] {
  const { images: replaced, builds: directories = {} } = context.request;
  const assets = new Map(all.flatMap(({ target }) => Object.entries(target.imageAssets ?? {})));
  // A project's images are built only if a runtime for containers was requested.
  const usesProject =
    context.request.runtime !== 'auto' && all.some(({ target }) => target.projectBuilds);
  if (assets.size === 0 && Object.keys(directories).length === 0 && !usesProject) return [];
  const findSource = (reference: string, platform: string): NamedBuild | undefined => {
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
  const isUsed = (image: string): boolean =>
    used.some((item) => 'unknown' in item || item.reference === image);
  const builds = new Map<string, PlannedBuild>();
  for (const { owner, root, compiled } of stacks) {
    for (const { type, logicalId, properties } of expandExpressServices(
      Object.values(compiled.model.resources),
    )) {
      for (const { Image: image, Name: name } of listContainers({ type, properties })) {
        if (typeof image !== 'string' || builds.has(image)) continue;
        const platform = formatTaskPlatform(properties['RuntimePlatform']);
        const source =
          findSource(image, platform) ??
          (usesProject ? findProjectBuild(root, String(name), image, platform) : undefined);
        if (source !== undefined && isUsed(image) && !Object.hasOwn(replaced, image))
          builds.set(source.reference, { ...source, owner, logicalId });
      }
    }
  }
  return [...builds.values()];
}

/** Two stacks can have the same invented image and different Dockerfiles, so the reference has both. */
function findProjectBuild(
  { stackName, profiles, projectBuilds = {} }: StackTarget,
  container: string,
  image: string,
  platform: string,
): Omit<PlannedBuild, 'owner' | 'logicalId'> | undefined {
  const key = findContainerKey(profiles, container, image);
  const build = Object.entries(projectBuilds).find(([name]) => name === key)?.[1];
  const reference = `${stackName.toLowerCase()}/${image}`;
  const isDiscovered = profiles?.[key ?? '']?.match !== 'configured';
  return build && { ...build, platform, reference, ownImage: image, isDiscovered };
}
