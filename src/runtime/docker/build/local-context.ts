// Points a Dockerfile at the local builds of its base images, and hides the state from it.
// The user's files and tags do not change.

import {
  chmod,
  constants,
  cp,
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  rm,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import {
  existsSync,
  join,
  leadsOutside,
  readFileSync,
  relative,
  resolve,
  toRealPath,
} from '../../../base/host/index.ts';
import { getRunPrefix } from '../../../base/store/index.ts';
import {
  listIgnoreFiles,
  parseDockerignore,
  replaceSourceImages,
} from '../../../input/images/index.ts';
import type { BuildSource } from './command.ts';

export interface BuildPaths {
  readonly dockerFile: string;
  readonly context: string;
}

/** A check has a state directory of its own, but its context can contain that of a deployment. */
const DEFAULT_STATE = '.overcast-cfn';
const COPIED_DOCKERFILE = '.overcast-cfn.Dockerfile';

/**
 * With `COPY . .`, an image would get the key of the local certificate authority, and each deployment
 * would change the next build.
 *
 * @param run - Only BuildKit is sure to read the ignore file beside a Dockerfile. Other builders need `copyContext`
 */
export async function withLocalContext<T>(
  {
    directory,
    dockerFile,
    baseImages = new Map(),
  }: BuildSource & { readonly baseImages?: ReadonlyMap<string, { readonly tag: string }> },
  {
    stateDir,
    builder,
  }: { readonly stateDir: string | undefined; readonly builder: 'docker' | 'podman' },
  run: (paths: BuildPaths, copyContext?: () => Promise<BuildPaths>) => Promise<T>,
): Promise<T> {
  const root = toRealPath(resolve(directory));
  const original = resolve(directory, dockerFile);
  if (!existsSync(original)) return run({ dockerFile, context: '.' });
  const tags = new Map([...baseImages].map(([written, { tag }]) => [written, tag]));
  const text = replaceSourceImages(readFileSync(original, 'utf8'), tags);
  const file = listIgnoreFiles(original, directory, builder).find((one) => existsSync(one));
  const rules = [
    file ? readFileSync(file, 'utf8') : '',
    ...listStateRules(root, stateDir),
    COPIED_DOCKERFILE,
    '',
  ].join('\n');
  const folder = await mkdtemp(join(tmpdir(), getRunPrefix()));
  const copyContext = async (): Promise<BuildPaths> => {
    const context = join(folder, 'context');
    await copyIncluded(root, context, rules, toRealPath(folder));
    await writeFile(join(context, COPIED_DOCKERFILE), text);
    await writeFile(join(context, '.dockerignore'), rules);
    return { dockerFile: join(context, COPIED_DOCKERFILE), context };
  };
  try {
    // The builder's errors name this file.
    const copy = join(folder, 'file', basename(original));
    await mkdir(join(folder, 'file'));
    await writeFile(copy, text);
    await writeFile(`${copy}.dockerignore`, rules);
    return await run({ dockerFile: copy, context: '.' }, copyContext);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function listStateRules(root: string, stateDir: string | undefined): readonly string[] {
  const own = stateDir ? relative(root, toRealPath(resolve(stateDir))) : '..';
  // A context that is itself the state directory also has the user's files.
  const paths = own === '' || leadsOutside(own) ? [] : [own];
  return [`**/${DEFAULT_STATE}`, ...paths.map((path) => `/${path.replace(/[[*?]/g, '[$&]')}`)];
}

async function copyIncluded(
  root: string,
  target: string,
  rules: string,
  temporary: string,
): Promise<void> {
  const isExcluded = parseDockerignore(`${rules}.dockerignore\n.containerignore`);
  // The temporary directory can be inside the context, so the entries are copied one by one.
  const copy = async (path: string): Promise<void> => {
    const [from, to] = [join(root, path), join(target, path)];
    const stats = await lstat(from);
    if (from === temporary || isExcluded(path, !stats.isDirectory())) return;
    if (stats.isFile() || stats.isSymbolicLink())
      return cp(from, to, {
        verbatimSymlinks: true,
        preserveTimestamps: true,
        mode: constants.COPYFILE_FICLONE,
      });
    if (!stats.isDirectory()) return;
    await mkdir(to);
    await chmod(to, stats.mode | 0o700);
    for (const name of await readdir(from))
      await copy(path === '' ? name : `${path}/${name}`).catch(ignoreRemoved);
  };
  await copy('');
}

/** An editor saves a file through a temporary one, which can be gone once its directory is listed. */
function ignoreRemoved(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}
