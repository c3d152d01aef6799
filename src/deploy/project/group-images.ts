import { join, relative, resolve } from '../../base/host/index.ts';
import {
  describeDockerfileBuild,
  type FoundImages,
  findImages,
  listDeployableDockerfiles,
  type Project,
  type ProjectChoice,
  type ProjectImage,
} from '../../input/discovery/index.ts';
import type { CheckRequest } from '../requests/index.ts';
import { getTargetSources } from '../targets/expand-target.ts';
import { addGivenImages } from '../targets/given-images.ts';
import {
  addImageProfiles,
  describeUnusedDockerfiles,
  toDockerfilePath,
} from '../targets/image-profiles.ts';
import type { DockerfileChoices, StackTarget } from '../targets/targets.ts';
import { applyImages } from './apply-images.ts';
import { addBuildPrerequisites } from './build-prerequisites.ts';
import type { LoadedProject } from './load-project.ts';
import type { StackGroup } from './stack-groups.ts';

/** Returns the configured images, or else searches for the Dockerfiles of the stacks' images. */
export async function listProjectImages(
  groups: readonly StackGroup[],
  { project, files, listsImages }: LoadedProject,
  given?: CheckRequest['dockerfiles'],
): Promise<FoundImages> {
  if (listsImages || groups.length === 0) return { images: project.images, choices: [] };
  const invented = (project.candidates ?? []).flatMap(({ stack, isNameDerived }) =>
    isNameDerived ? stack.template : [],
  );
  const isInvented = (stackName: string) =>
    project.stacks.some(({ name, template }) => name === stackName && invented.includes(template));
  const stacks = groups.flatMap(({ stacks: all, borrowed, origin }) =>
    all
      .filter(({ stackName }) => !borrowed?.includes(stackName))
      .map((stack) =>
        stack.fromAssembly
          ? { ...stack, appDirectory: findAppDirectory(project, origin) }
          : { ...stack, isNameInvented: isInvented(stack.stackName) },
      ),
  );
  return findStackImages(stacks, files, given);
}

/** @param origin - The path of an app's directory or entry point */
function findAppDirectory({ directory, apps }: Project, origin: string): string | undefined {
  const path = `${toProjectPath(directory, origin)}/`;
  return apps
    .map((app) => app.directory)
    .filter((own) => apps.length === 1 || path.startsWith(`${own}/`))
    .sort()
    .at(-1);
}

export function findStackImages(
  stacks: readonly (StackGroup['stacks'][number] & {
    readonly isNameInvented?: boolean;
    readonly appDirectory?: string | undefined;
  })[],
  files: LoadedProject['files'],
  given: CheckRequest['dockerfiles'],
): ReturnType<typeof findImages> {
  const views = stacks.map((stack) => ({
    name: stack.stackName,
    isNameInvented: stack.isNameInvented === true,
    appDirectory: stack.appDirectory,
    template: stack.template,
    parameters: omitLocalNames(stack),
    parameterSources: stack.parameterSources,
    sources: getTargetSources(stack.files),
    pipelineDefinitions: stack.pipelineDefinitions,
  }));
  return findImages(files, views, given);
}

/** The name that CI gave to a local image says nothing about the Dockerfile of the base's. */
function omitLocalNames({
  parameters,
  earlierImageParameters = [],
}: StackTarget): StackTarget['parameters'] {
  return Object.fromEntries(
    Object.entries(parameters).filter(
      ([name, value]) => !earlierImageParameters.includes(name) || value.includes('.dkr.ecr.'),
    ),
  );
}

/** Gives the stacks what the options, their assets and the project say about their images. */
export async function addProjectImages(
  groups: readonly StackGroup[],
  loaded: LoadedProject,
  request: CheckRequest,
): Promise<{ groups: readonly StackGroup[]; choices: readonly ProjectChoice[] }> {
  const found = await listProjectImages(groups, loaded, request.dockerfiles);
  const all = groups.flatMap(({ stacks }) => stacks);
  for (const note of describeUnusedDockerfiles(all, request)) request.note?.(note);

  // An option is unused only if no environment has its image, so no deployment reports that.
  const named = await addGivenImages(
    all.map(({ unusedImages, ...stack }) => stack),
    request,
    loaded.files,
  );
  const profiled = groups.map(async (group) => {
    const own = group.stacks.map((stack) => named[all.indexOf(stack)] ?? stack);
    const stacks = await addImageProfiles(own, request);
    return { ...group, stacks: await attachImages(stacks, found, loaded, request) };
  });
  return { groups: await Promise.all(profiled), choices: found.choices };
}

/** Gives stacks the profiles of the project's images and, for Docker, what their builds need. */
export async function attachImages(
  stacks: readonly StackTarget[],
  { images, choices, unclear = [] }: FoundImages,
  loaded: LoadedProject,
  request: Pick<CheckRequest, 'runtime' | 'base' | 'dockerfiles'>,
): Promise<readonly StackTarget[]> {
  const isBuilt = request.runtime === 'docker';
  const given = (isBuilt ? listGivenImages(loaded, request.dockerfiles) : []).map((one) =>
    applyEntry(one, loaded),
  );
  const matched = await applyImages(stacks, images, loaded.project.directory, given);
  if (!isBuilt && request.base === undefined) return matched;
  const applied = await Promise.all(matched.map((stack) => addBuildPrerequisites(stack, loaded)));
  if (!isBuilt) return applied;
  return applied.map((stack) => {
    const unclearImages = unclear.filter((one) => one.stack === stack.stackName);
    return {
      ...stack,
      dockerfileChoices: listDockerfileChoices(stack, loaded, choices),
      ...(!loaded.listsImages && { discoveredImages: images }),
      ...(unclearImages.length > 0 && { unclearImages }),
    };
  });
}

/** The configuration can describe the build of a Dockerfile that an option names. */
function applyEntry(given: ProjectImage, { project, listsImages }: LoadedProject): ProjectImage {
  const same = (listsImages ? project.images : []).filter(
    ({ dockerfile }) => resolve(dockerfile) === resolve(given.dockerfile),
  );
  const entry = same.length === 1 ? same[0] : same.find(({ image }) => image === given.image);
  if (entry === undefined) return given;
  const { stack, match, ...build } = entry;
  return { ...build, image: given.image };
}

/** A Dockerfile of `--dockerfile` is built as it would be if it had been found. */
function listGivenImages(
  { files }: LoadedProject,
  given: CheckRequest['dockerfiles'] = {},
): readonly ProjectImage[] {
  return Object.entries(given).map(([image, path]) => {
    const dockerfile = toProjectPath(files.directory, toDockerfilePath(path));
    const isListed = files.paths.includes(dockerfile);
    return { image, ...(isListed ? describeDockerfileBuild(files, dockerfile) : { dockerfile }) };
  });
}

function toProjectPath(directory: string, path: string): string {
  return relative(directory, path);
}

/** The paths are relative to the working directory, as `--dockerfile` takes them. */
function listDockerfileChoices(
  { stackName, template }: StackTarget,
  { files }: LoadedProject,
  choices: readonly ProjectChoice[],
): DockerfileChoices {
  const all = listDeployableDockerfiles(files, toProjectPath(files.directory, template.file));
  const toOption = (path: string) => relative('.', join(files.directory, path));
  const open = choices.flatMap(({ subject, alternatives = [] }) => {
    // An alternative can have its stage after the path.
    const fitting = all.filter((path) =>
      alternatives.some((one) => `${one} `.startsWith(`${path} `)),
    );
    const isOwn = subject.startsWith(`${stackName}/`) && fitting.length > 0;
    return isOwn ? [[subject.slice(stackName.length + 1), fitting.map(toOption)] as const] : [];
  });
  return { byContainer: Object.fromEntries(open), all: all.map(toOption) };
}
