import { relative } from '../../base/host/index.ts';
import { applyImages } from '../../deploy/project/apply-images.ts';
import { findStackImages } from '../../deploy/project/group-images.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { listProjectFiles } from '../../input/discovery/index.ts';
import type { ProjectRequest } from './project-request.ts';

/** Searches a part of a project. The rest can have other Dockerfiles and stacks, so each match is a guess. */
export async function addNearImages(
  stacks: readonly StackTarget[],
  { dockerfiles }: ProjectRequest,
  root: string,
  folders: ReadonlySet<string>,
): Promise<readonly StackTarget[]> {
  const directory = relative('.', root) || '.';
  const files = listProjectFiles(directory, folders);
  const { images } = await findStackImages(stacks, files, dockerfiles);
  const guesses = images.map((image) => ({ ...image, match: 'guessed' as const }));
  return applyImages(stacks, guesses, directory, []);
}
