// Says from its Dockerfile what the image of a container has. No command of the project is run.

import { posix } from 'node:path';
import { existsSync, join, resolve } from '../../../base/host/index.ts';
import type { ProjectBuild, StackTarget } from '../../../deploy/targets/targets.ts';
import {
  isCopied,
  listCopies,
  locateInImage,
  type MigrationHint,
  readSmallFile,
} from '../../../input/discovery/index.ts';
import {
  findContainerKey,
  loadInstructionParser,
  parseDockerignore,
  readDockerignore,
} from '../../../input/images/index.ts';
import type { SetupContainer } from './containers.ts';

type Build = Pick<ProjectBuild, 'directory' | 'dockerFile' | 'target'>;

interface MigrationNeeds {
  /** What the image is known to lack. */
  readonly absent?: string;
  /** Where the command must run, if that is not the working directory. */
  readonly directory?: string;
}

export type ImageInspector = (container: SetupContainer, hint: MigrationHint) => MigrationNeeds;

/** The path of a tool's file from the directory in which the tool runs. */
const TOOL_FILE = /(prisma\/migrations\/[^/]+\/[^/]+|bin\/rails|[^/]+)$/;
const PYTHON_MANIFESTS = ['requirements.txt', 'pyproject.toml', 'Pipfile'];
const PRODUCTION_INSTALL = /--omit[= ]dev|--only[= ]prod|--production\b|--prod\b/;

export async function createImageInspector(
  targets: readonly StackTarget[],
): Promise<ImageInspector> {
  const parse = await loadInstructionParser();
  return (container, { file, tool, container: named }) => {
    const build = named === undefined ? findBuild(targets, container) : undefined;
    if (build === undefined) return {};
    const { directory, dockerFile, target } = build;
    const dockerfile = resolve(directory, dockerFile);
    const text = readSmallFile(dockerfile) ?? '';
    // The context can be a directory of the project, or a copy of one.
    const path = file
      .split('/')
      .map((_, start, all) => all.slice(start).join('/'))
      .find((one) => existsSync(join(directory, one)));
    const isExcluded = parseDockerignore(readDockerignore(dockerfile, directory, readSmallFile));
    const instructions = parse(text);
    const isInImage =
      path !== undefined &&
      !isExcluded(path, true) &&
      listCopies(instructions, target).some((copy) => isCopied(copy, path));
    if (!isInImage) return { absent: file };
    const folders = [directory, join(directory, posix.dirname(path))];
    if (tool !== undefined && lacksTool(tool, text, folders)) return { absent: tool };
    const place = locateInImage(instructions, target, path);
    if (place === undefined) return {};
    const start = container.definition.workingDirectory ?? place.workingDirectory;
    const way = posix.relative(start, place.path.replace(TOOL_FILE, ''));
    return way === '' ? {} : { directory: way };
  };
}

/** Only a manifest that the build installs shows that a tool is missing. */
function lacksTool(tool: string, dockerfile: string, folders: readonly string[]): boolean {
  const read = (names: readonly string[]): readonly string[] =>
    folders.flatMap((folder) => names.flatMap((name) => readSmallFile(join(folder, name)) ?? []));
  if (dockerfile.includes(tool)) return false;
  if (tool === 'alembic') {
    const manifests = read(PYTHON_MANIFESTS);
    return manifests.length > 0 && !manifests.some((one) => /alembic|migrate|^-r/im.test(one));
  }
  const manifests = read(['package.json']);
  const installed = new RegExp(`"dependencies"\\s*:\\s*\\{[^}]*"${tool}"`);
  const isSingleStage = dockerfile.match(/^FROM /gim)?.length === 1;
  return (
    isSingleStage &&
    PRODUCTION_INSTALL.test(dockerfile) &&
    manifests.length > 0 &&
    !manifests.some((one) => installed.test(one))
  );
}

function findBuild(
  targets: readonly StackTarget[],
  { definition: { name, image } }: SetupContainer,
): Build | undefined {
  return targets.flatMap(({ profiles, projectBuilds, imageAssets }): Build | [] => {
    const own = projectBuilds?.[findContainerKey(profiles, name, image) ?? ''];
    const asset = imageAssets?.[image.slice(image.lastIndexOf(':') + 1)];
    return own ?? (asset?.directory ? { ...asset, directory: asset.directory } : []);
  })[0];
}
