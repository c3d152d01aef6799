import { omitEcrPlace, parseImageName } from '../../input/images/index.ts';
import { requireBackend } from '../../runtime/backends/backends.ts';
import type { RuntimeKind } from '../../runtime/world/index.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';
import type { GivenImage, StackTarget } from '../targets/targets.ts';

/** Lets an image that a parameter or a token names run in place of a build, if this machine has it. */
export async function useLocalImages(
  { tx, request }: DeployContext,
  kind: RuntimeKind,
  targets: readonly StackTarget[],
): Promise<readonly StackTarget[]> {
  const isOpen = (one: GivenImage) => one.kind === 'parameter' || one.kind === 'token';
  if (!targets.some(({ givenImages }) => givenImages?.some(isOpen))) return targets;
  const names = (await requireBackend(tx.workspace.backends, kind).server?.listImages?.()) ?? [];
  const locate = (one: GivenImage): GivenImage => {
    const alike = names.filter((name) => identifyImage(name) === identifyImage(one.image));
    const local = isOpen(one) && (alike.find((name) => name === one.image) ?? alike[0]);
    if (!local) return one;
    request.note?.(`Using the local image ${local}`);
    return { ...one, local };
  };
  return targets.map((target) =>
    target.givenImages ? { ...target, givenImages: target.givenImages.map(locate) } : target,
  );
}

function identifyImage(image: string): string {
  const { repository, tag } = parseImageName(omitEcrPlace(image));
  return `${repository} ${image.split('@')[1] ?? tag}`;
}
