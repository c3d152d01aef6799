import { resolve } from '../../base/host/index.ts';
import { attachImages, listProjectImages } from '../../deploy/project/group-images.ts';
import { openTemplates } from '../../deploy/project/open-templates.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { ProjectImage } from '../../input/discovery/index.ts';
import { type ProjectRequest, readsImages } from './project-request.ts';
import type { ProjectTarget } from './project-target.ts';

const RIVAL = ' of the project';

/**
 * Gives the stacks the Dockerfiles that `check` gives them.
 *
 * @throws UserError if a configured Dockerfile cannot be read
 */
export async function addImages(
  stacks: readonly StackTarget[],
  request: ProjectRequest,
  { loaded, stack, app, isComplete }: ProjectTarget,
  runtime: 'simulation' | 'docker' = 'simulation',
): Promise<readonly StackTarget[]> {
  if (runtime !== 'docker' && !readsImages(request)) return stacks;
  const { project, listsImages } = loaded;
  // The containers of the other stacks compete for the Dockerfiles.
  const opened = listsImages ? undefined : await openTemplates(project, {}, undefined);
  const others = (opened?.groups ?? [])
    .flatMap((group) => group.stacks.filter((one) => !group.borrowed?.includes(one.stackName)))
    .filter(
      ({ template }) =>
        !stacks.some((one) => resolve(one.template.file) === resolve(template.file)),
    );
  const rivals = others.map((one) => ({ ...one, stackName: `${one.stackName}${RIVAL}` }));
  const group = { origin: request.target, stacks: [...stacks, ...rivals] };
  const found = await listProjectImages([group], loaded, request.dockerfiles);
  const { images } = found;
  const knowsRivals =
    isComplete && !request.stacks?.length && project.apps.every((one) => one === app);
  const own = images.flatMap((image): ProjectImage | [] => {
    if (!listsImages) return knowsRivals ? image : { ...image, match: 'guessed' };
    if (image.stack === undefined || app !== undefined) return image;
    // The command can deploy the template under another name.
    const entry = [stack, ...project.stacks].find((one) => one?.name === image.stack);
    const isTarget = (one: StackTarget): boolean =>
      resolve(one.template.file) === resolve(request.target);
    const owner =
      entry === stack
        ? stacks.find(isTarget)
        : stacks.find((one) => !isTarget(one) && one.stackName === image.stack);
    return entry && owner ? { ...image, stack: owner.stackName } : [];
  });
  const applied = await attachImages(stacks, { ...found, images: own }, loaded, {
    runtime,
    dockerfiles: request.dockerfiles ?? {},
  });
  if (listsImages || !knowsRivals) return applied;
  const discoveredImages = images.map(({ stack: name, ...image }) => ({
    ...image,
    ...(name !== undefined && { stack: name.replace(RIVAL, '') }),
  }));
  return applied.map((one) => ({ ...one, discoveredImages }));
}
