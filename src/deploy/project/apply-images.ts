import { dirname } from 'node:path';
import { type JsonObject, memoizeWeakly, UserError } from '../../base/common/index.ts';
import { join, relative } from '../../base/host/index.ts';
import type { ProjectImage } from '../../input/discovery/index.ts';
import { type ImageProfile, loadDockerfileParser, UNKNOWN } from '../../input/images/index.ts';
import { createContextReader, markLocalScripts } from '../targets/image-profiles.ts';
import { readText } from '../targets/read-text.ts';
import type { ProjectBuild, StackTarget } from '../targets/targets.ts';

const HINT = 'Correct the entry in overcast-cfn.yml, or use --dockerfile <image>=<path>.';

/**
 * Gives each stack the profiles and builds of the project's images. The profiles that it already
 * has, from `--dockerfile`, `--build` and CDK assets, take precedence.
 *
 * @param directory - The project's directory
 * @param given - The builds for the profiles from `--dockerfile`
 * @throws UserError if a configured Dockerfile cannot be read or lacks the stage to build
 */
export async function applyImages(
  targets: readonly StackTarget[],
  images: readonly ProjectImage[],
  directory: string,
  given: readonly ProjectImage[],
): Promise<readonly StackTarget[]> {
  const applied = targets.map(async (target) => {
    const names = [undefined, target.stackName, target.artifact?.id];
    const profiles = new Map<string, ImageProfile>();
    const builds = new Map<string, ProjectBuild>();
    for (const image of images.filter(({ stack }) => names.includes(stack))) {
      const isOverridden = image.match !== undefined && profiles.has(image.image);
      const profile = isOverridden
        ? undefined
        : await readProfile(image, directory, listStartScripts(target.template.body));
      if (profile === undefined) continue;
      profiles.set(image.image, profile);
      builds.set(image.image, toProjectBuild(image, directory));
    }
    if (profiles.size + given.length === 0) return target;
    for (const key of Object.keys(target.profiles ?? {})) builds.delete(key);
    for (const image of given) builds.set(image.image, toProjectBuild(image, directory));
    return {
      ...target,
      profiles: { ...Object.fromEntries(profiles), ...target.profiles },
      projectBuilds: Object.fromEntries(builds),
    };
  });
  return Promise.all(applied);
}

const listStartScripts = memoizeWeakly(
  (body: JsonObject): readonly string[] =>
    JSON.stringify(body).match(/(?<![\w./-])[\w./-]+\.(sh|[cm]?js|py|rb)\b/g) ?? [],
);

export function toProjectBuild(image: Omit<ProjectImage, 'image'>, root: string): ProjectBuild {
  const { dockerfile, context = dirname(dockerfile), target, buildArgs = {}, unknownArgs } = image;
  const directory = join(root, context);
  const dockerFile = relative(directory, join(root, dockerfile));
  return {
    name: dockerfile,
    directory,
    dockerFile,
    buildArgs,
    ...(target && { target }),
    ...(unknownArgs && { unknownArgs }),
  };
}

/** Returns undefined for a discovered build whose stage does not exist. */
async function readProfile(
  image: ProjectImage,
  root: string,
  startScripts: readonly string[],
): Promise<ImageProfile | undefined> {
  const { dockerfile, target, unknownArgs = [], match } = image;
  const { directory, buildArgs } = toProjectBuild(image, root);
  const file = join(root, dockerfile);
  const profile = (await loadDockerfileParser())({
    text: readText(file, HINT),
    origin: match === 'guessed' ? `${file} (a guess)` : file,
    target,
    buildArgs: { ...Object.fromEntries(unknownArgs.map((name) => [name, UNKNOWN])), ...buildArgs },
    readFile: createContextReader(directory),
    startScripts,
  });
  if (profile === undefined) {
    if (match !== undefined) return undefined;
    const missing = target === undefined ? 'FROM instruction' : `stage ${target}`;
    throw new UserError('InvalidOption', `${file} has no ${missing}`, { hint: HINT });
  }
  const marked = await markLocalScripts(profile, directory);
  const { platforms: _platforms, ...portable } = marked;
  return {
    ...(match === 'guessed' ? portable : marked),
    match: match ?? 'configured',
    ...(image.isInferred && match === 'stated' && { isInferred: true }),
  };
}
