import { resolve } from '../../base/host/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { ProjectImage } from '../../input/discovery/index.ts';
import { applyImages, listProjectImages, openTemplates } from '../check/index.ts';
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
): Promise<readonly StackTarget[]> {
  if (!readsImages(request)) return stacks;
  const { project, listsImages } = loaded;
  // The containers of the other stacks compete for the Dockerfiles.
  const opened = listsImages ? undefined : await openTemplates(project, {}, undefined);
  const others = (opened?.groups ?? [])
    .flatMap((group) => group.stacks.filter((one) => !group.borrowed?.includes(one.stackName)))
    .filter(({ template }) => resolve(template.file) !== resolve(request.target));
  const rivals = others.map((one) => ({ ...one, stackName: `${one.stackName}${RIVAL}` }));
  const group = { origin: request.target, stacks: [...stacks, ...rivals] };
  const { images } = await listProjectImages([group], loaded, request.dockerfiles);
  const knowsRivals =
    isComplete && !request.stacks?.length && project.apps.every((one) => one === app);
  const own = images.flatMap((image): ProjectImage | [] => {
    if (!listsImages) return knowsRivals ? image : { ...image, match: 'guessed' };
    if (image.stack === undefined || app !== undefined) return image;
    // The command can deploy the template under another name.
    const { stack: name, ...unscoped } = image;
    return name === stack?.name ? unscoped : [];
  });
  const applied = await applyImages(stacks, own, project.directory, []);
  if (listsImages || !knowsRivals) return applied;
  const discoveredImages = images.map(({ stack: name, ...image }) => ({
    ...image,
    ...(name !== undefined && { stack: name.replace(RIVAL, '') }),
  }));
  return applied.map((one) => ({ ...one, discoveredImages }));
}
