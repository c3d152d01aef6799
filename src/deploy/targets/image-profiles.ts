import { dirname } from 'node:path';
import { isDotenvFile, STACK_TYPE, UserError } from '../../base/common/index.ts';
import { existsSync, join, realpathSync, relative, statSync } from '../../base/host/index.ts';
import { type ImageAsset, isAssetCopy } from '../../input/assembly/index.ts';
import {
  type ImageProfile,
  type ImageProfiles,
  loadDockerfileParser,
} from '../../input/images/index.ts';
import type { Template } from '../../input/template/index.ts';
import type { DeployRequest, ValidateRequest } from '../requests/index.ts';
import { readText } from './read-text.ts';

interface ProfiledStack {
  readonly imageAssets?: { readonly [imageTag: string]: ImageAsset };
  readonly profiles?: ImageProfiles;
}

const CONTEXT_FILE_BYTES_MAX = 1_000_000;
const DOCKERFILE_HINT =
  'Use --dockerfile <image>=<path>, with the path of a Dockerfile or its directory.';

/**
 * Collects what the command's inputs say about the images of each stack.
 *
 * @throws UserError if a file in `dockerfiles` cannot be read or is not a Dockerfile
 */
export async function addImageProfiles<Stack extends ProfiledStack>(
  stacks: readonly Stack[],
  { dockerfiles, builds }: Pick<DeployRequest, 'dockerfiles' | 'builds'>,
): Promise<readonly Stack[]> {
  const given = await readGivenDockerfiles({ ...builds, ...dockerfiles });
  return Promise.all(
    stacks.map(async (stack) => {
      const profiles = { ...(await readAssetDockerfiles(stack)), ...given };
      return Object.keys(profiles).length === 0 ? stack : { ...stack, profiles };
    }),
  );
}

/** Image names are not resolved yet, so this only looks for their last segment in the inputs. */
export function describeUnusedDockerfiles(
  stacks: readonly { readonly template: Template; readonly parameters: object }[],
  { dockerfiles = {}, images = {} }: Pick<ValidateRequest, 'dockerfiles' | 'images'>,
): readonly string[] {
  return Object.keys(dockerfiles).flatMap((image) => {
    const name = /([\w.-]*)(:[^/]*)?$/.exec(image)?.[1] ?? '';
    const isUsed = stacks.some(({ template, parameters }) =>
      // The templates of nested stacks are not open yet.
      [name, STACK_TYPE].some((text) =>
        JSON.stringify([template.body, parameters, images]).includes(text),
      ),
    );
    return isUsed
      ? []
      : `--dockerfile ${image} may match no image: ${name} is not in the template or its parameters`;
  });
}

/** Accepts the path of a Dockerfile or of its directory. */
export function toDockerfilePath(path: string): string {
  return isFile(join(path, 'Dockerfile')) ? join(path, 'Dockerfile') : path;
}

async function readGivenDockerfiles(paths: {
  readonly [image: string]: string;
}): Promise<ImageProfiles> {
  const entries = Object.entries(paths).map(async ([image, path]) => {
    const file = toDockerfilePath(path);
    const text = readText(file, DOCKERFILE_HINT);
    const parse = await loadDockerfileParser();
    const profile = parse({ text, origin: file, readFile: createContextReader(dirname(file)) });
    if (profile !== undefined)
      return [image, await markLocalScripts(profile, dirname(file))] as const;
    throw new UserError('InvalidOption', `${file} has no FROM instruction`, {
      hint: DOCKERFILE_HINT,
    });
  });
  return Object.fromEntries(await Promise.all(entries));
}

/** Skips an asset whose Dockerfile or target stage is missing. The image build reports that. */
async function readAssetDockerfiles({ imageAssets = {} }: ProfiledStack): Promise<ImageProfiles> {
  const entries = Object.entries(imageAssets).map(async ([tag, asset]) => {
    const { directory, dockerFile, name, target, buildArgs } = asset;
    if (directory === undefined) return [];
    const readFile = createContextReader(directory);
    const text = readFile(dockerFile);
    if (text === undefined) return [];
    // The copy in an assembly is not the file to edit, and may be temporary.
    const owner = name ?? (isAssetCopy(directory) ? `asset ${asset.hash.slice(0, 12)}` : undefined);
    const origin =
      owner === undefined
        ? relative('.', join(directory, dockerFile))
        : `the ${dockerFile} of ${owner}`;
    const profile = (await loadDockerfileParser())({ text, origin, target, buildArgs, readFile });
    return profile === undefined
      ? []
      : [[`*:${tag}`, await markLocalScripts(profile, directory)] as const];
  });
  return Object.fromEntries((await Promise.all(entries)).flat());
}

/** Git can convert line endings, so a pipeline may build another script than this checkout has. */
export async function markLocalScripts(
  profile: ImageProfile,
  context: string,
): Promise<ImageProfile> {
  if (profile.crlfScripts === undefined) return profile;
  const { isCheckedOutWithLf } = await import('../../input/discovery/index.ts');
  const crlfScripts = profile.crlfScripts.map((script) => {
    const isLocal = isCheckedOutWithLf(context, script.source);
    const isCertain = script.isCertain && isLocal === false && !isAssetCopy(context);
    return { ...script, isCertain, ...(isLocal && { isLocal }) };
  });
  return { ...profile, crlfScripts };
}

/** A `.env` file is not opened, and appears to be empty. */
export function createContextReader(directory: string) {
  return (path: string): string | undefined => {
    const file = join(directory, path);
    if (!isFile(file) || statSync(file).size > CONTEXT_FILE_BYTES_MAX) return undefined;
    if (isDotenvFile(file) || isDotenvFile(realpathSync(file))) return '';
    return readText(file, 'Make the files of the build context readable.');
  };
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
