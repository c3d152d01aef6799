import { basename, dirname, isAbsolute } from 'node:path';
import type { Path } from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import { readBuildOptions } from './build-options.ts';
import {
  type AssemblyDocument,
  createAssemblyError,
  getKeysAt,
  getStringAt,
  getStringMapAt,
  requireStringAt,
} from './document.ts';
import type { FileAsset, ImageAsset } from './model.ts';

/** Assets by the names that the template uses for them. */
export interface StackAssets {
  readonly files: { readonly [objectKey: string]: FileAsset };
  readonly images: { readonly [imageTag: string]: ImageAsset };
}

/** Parses `<Stack>.assets.json`, whose paths are relative to `folder` (CloudFormation rule K6). */
export function parseAssetManifest(document: AssemblyDocument, folder: string): StackAssets {
  const files: { [objectKey: string]: FileAsset } = {};
  for (const hash of getKeysAt(document, ['files'])) {
    const asset = readFileAsset(document, folder, hash);
    for (const destination of listDestinations(document, ['files', hash])) {
      files[requireStringAt(document, [...destination, 'objectKey'])] = asset;
    }
  }
  const images: { [imageTag: string]: ImageAsset } = {};
  for (const hash of getKeysAt(document, ['dockerImages'])) {
    for (const destination of listDestinations(document, ['dockerImages', hash])) {
      const repositoryName = requireStringAt(document, [...destination, 'repositoryName']);
      const imageTag = requireStringAt(document, [...destination, 'imageTag']);
      images[imageTag] = { ...readImageSource(document, folder, hash), hash, repositoryName };
    }
  }
  return { files, images };
}

/** Whether the CDK copied an asset to this directory of an assembly. */
export function isAssetCopy(directory: string): boolean {
  return /^asset\.[0-9a-f]{64}$/.test(basename(directory));
}

function listDestinations(document: AssemblyDocument, asset: Path): readonly Path[] {
  const path = [...asset, 'destinations'];
  return getKeysAt(document, path).map((key) => [...path, key]);
}

function readFileAsset(document: AssemblyDocument, folder: string, hash: string): FileAsset {
  const source = ['files', hash, 'source'];
  const packaging = getStringAt(document, [...source, 'packaging']) ?? 'file';
  if (packaging !== 'file' && packaging !== 'zip') {
    throw createAssemblyError(document, [...source, 'packaging'], 'must be "file" or "zip"');
  }
  const path = readSourcePath(document, source, 'path');
  return { hash, packaging, ...(path !== undefined && { path: locateSource(folder, path) }) };
}

function readImageSource(
  document: AssemblyDocument,
  folder: string,
  hash: string,
): Omit<ImageAsset, 'hash' | 'repositoryName'> {
  const source = ['dockerImages', hash, 'source'];
  const directory = readSourcePath(document, source, 'directory');
  const target = getStringAt(document, [...source, 'dockerBuildTarget']);
  const platform = getStringAt(document, [...source, 'platform']);
  const name = getStringAt(document, ['dockerImages', hash, 'displayName']);
  const dockerFile = getStringAt(document, [...source, 'dockerFile']) ?? 'Dockerfile';
  return {
    ...(name !== undefined && { name }),
    ...(platform !== undefined && { platform }),
    ...(directory !== undefined && { directory: locateSource(folder, directory) }),
    dockerFile,
    ...(target !== undefined && { target }),
    buildArgs: getStringMapAt(document, [...source, 'dockerBuildArgs']),
    ...readBuildOptions(document, source, 'dockerBuild'),
  };
}

/** A source has either a path or an executable, but not both (CloudFormation rule K6). */
function readSourcePath(document: AssemblyDocument, source: Path, key: string): string | undefined {
  const found = getStringAt(document, [...source, key]);
  const hasExecutable = getKeysAt(document, source).includes('executable');
  if ((found === undefined) === hasExecutable) return found;
  throw createAssemblyError(document, source, `must have either "${key}" or "executable"`);
}

/** The path is absolute if the app was synthesized without staging. */
function locateSource(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

/** `check` synthesizes into a temporary directory, which has its own `cdk.json`. */
export function isTemporaryCopy(directory: string): boolean {
  return isAssetCopy(directory) && existsSync(join(dirname(directory), 'cdk.json'));
}
