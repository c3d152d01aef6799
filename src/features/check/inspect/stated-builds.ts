import { existsSync, join, realpathSync, relative } from '../../../base/host/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { isAssetCopy, isTemporaryCopy } from '../../../input/assembly/index.ts';
import {
  findAssetSource,
  type ProjectVersion,
  type StatedBuild,
} from '../../../input/discovery/index.ts';

/** Lists the builds of a project's image assets, and the configured ones that state their context. */
export function listStatedBuilds(
  { project, files }: ProjectVersion,
  stacks: readonly StackTarget[],
): readonly StatedBuild[] {
  const toPath = (path: string) =>
    relative(realpathSync(files.directory), realpathSync(path)) || '.';
  const assets = stacks
    .flatMap(({ imageAssets = {} }) => Object.values(imageAssets))
    .flatMap(({ directory: built, dockerFile, target, buildOptions = [] }) => {
      const directory = built && findSource(built, dockerFile, files.directory);
      return !directory ||
        !existsSync(join(directory, dockerFile)) ||
        buildOptions.join().includes('--build-context')
        ? []
        : { context: toPath(directory), dockerfile: toPath(join(directory, dockerFile)), target };
    });
  const configured = project.images.flatMap(({ dockerfile, context, target, match }) =>
    context === undefined || match !== undefined ? [] : { dockerfile, context, target },
  );
  return [...assets, ...configured].filter(({ context }) => !context.startsWith('..'));
}

/** The copy in a given assembly can be older than the project's files. */
function findSource(directory: string, dockerFile: string, project: string): string | undefined {
  if (!isAssetCopy(directory)) return directory;
  return isTemporaryCopy(directory) ? findAssetSource(directory, dockerFile, [project]) : undefined;
}
