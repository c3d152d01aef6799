// The one description of a base that is a Git revision. `check` and `deploy` both take it.

import { mkdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { memoize, type Note, UserError } from '../../base/common/index.ts';
import {
  existsSync,
  isWithin,
  join,
  relative,
  resolve,
  toRealPath,
} from '../../base/host/index.ts';
import {
  type Ancestors,
  type BaseGap,
  type BaseInstallation,
  type BaseProject,
  type CopiedPackages,
  createAncestors,
  formatDownloadCommand,
  installBase,
  listIncludeGaps,
  loadBaseProject,
  type ProjectFiles,
  type Revision,
  readHistory,
  readProjectConfig,
  resolveRevision,
  toEarlierPath,
} from '../../input/discovery/index.ts';

export interface BaseOptions {
  readonly config?: string | undefined;
  readonly environment?: string | undefined;
  /** The templates that the command names, relative to the project. */
  readonly templates?: readonly string[] | undefined;
  /** If false, no program of the project runs, so nothing is installed or built. */
  readonly synthesize?: boolean | undefined;
  /** If false, a base whose locked packages differ is incomplete. */
  readonly installsPackages?: boolean | undefined;
  readonly note?: Note | undefined;
  /** For an ancestor: the installed packages that its base has copied. */
  readonly packages?: CopiedPackages;
}

export interface Base {
  readonly revision: Revision;
  /** The copy of the repository. */
  readonly root: string;
  /** Its project, with the environment of the command. */
  readonly version: BaseProject;
  /** @param takesConfig - Whether the work tree's configuration applies if the revision has no valid one */
  load(environment: string | undefined, takesConfig?: boolean): BaseProject;
  /** Returns the base's version of a path of the work tree, which may have moved. It need not exist. */
  locate(path: string): string;
  /** Gives the apps their packages on the first call, because nothing else needs them. */
  install(): Promise<BaseInstallation>;
  /** Lists the parts that were needed so far and could not be reproduced. */
  listGaps(): Promise<readonly BaseGap[]>;
  /** The commits that are deployed in its place if an update to it has failed. */
  findAncestors(readHead: () => ProjectFiles): Ancestors;
  /** Returns undefined if the commit cannot be read. */
  openAncestor(commit: string): Base | undefined;
}

/** An app that does not run needs no packages, and the work tree's assembly is not the base's. */
export const NO_INSTALLATION: BaseInstallation = {
  variables: {},
  gaps: [],
  completeAssets: () => Promise.resolve(),
  repair: () => Promise.resolve(undefined),
};

/**
 * @param directory - The project in the work tree
 * @param outdir - A temporary directory for the copies, which the caller removes
 * @throws UserError if the revision cannot be read
 */
export function openBase(
  directory: string,
  name: string | Revision,
  outdir: string,
  options: BaseOptions,
): Base {
  const { config: file, templates, note } = options;
  const revision = typeof name === 'string' ? resolveRevision(directory, name) : name;
  const root = join(outdir, 'base');
  mkdirSync(root, { recursive: true });
  const load = (environment: string | undefined, takesConfig: boolean, copy?: BaseProject) => {
    const config = takesConfig ? readProjectConfig(directory, { file, environment }) : undefined;
    return loadBaseProject(revision, root, config, { file, environment, templates }, copy);
  };
  const version = load(options.environment, true);
  let installation: Promise<BaseInstallation> | undefined;
  const getHistory = memoize((_: undefined) => readHistory(revision));
  const unusable = new Set<string>();
  const shared = { packages: new Map(), ...options };
  return {
    revision,
    root,
    version,
    load: (environment, takesConfig = true) => load(environment, takesConfig, version),
    locate(path) {
      const inner = toRepositoryPath(revision.root, resolve(path));
      if (inner === undefined) return path;
      const own = relative(revision.root, inner);
      const { directories } = version.moves;
      // An app that has moved to the root does not take all other files with it.
      const top = own === '' ? directories.find(({ now }) => now === '') : undefined;
      const same = join(root, top?.before ?? toEarlierPath(directories, own), '.');
      if (existsSync(same)) return same;
      const renamed = version.moves.listTemplates(own).find(({ now }) => now === own);
      return renamed ? join(root, renamed.before) : same;
    },
    install() {
      if (options.synthesize === false) return Promise.resolve(NO_INSTALLATION);
      installation ??= install(revision, root, version, shared);
      return installation;
    },
    listGaps: async () => [
      ...listMissingFiles(revision, version),
      ...listIncludeGaps(version.files, resolve(directory)),
      ...((await installation)?.gaps ?? []),
    ],
    findAncestors: (head) =>
      createAncestors(() => getHistory(undefined), version.files, head, unusable),
    openAncestor: memoize((commit: string) => {
      try {
        return openBase(directory, commit, join(outdir, commit), { ...shared, note: undefined });
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        note?.(`base: An earlier commit cannot be used. ${error.message}`);
        return undefined;
      }
    }),
  };
}

/** Follows only a link that leads into the repository, because the base has its own links inside. */
function toRepositoryPath(root: string, path: string): string | undefined {
  if (isWithin(root, path)) return path;
  const parent = dirname(path) === path ? undefined : toRepositoryPath(root, dirname(path));
  if (parent !== undefined) return join(parent, basename(path));
  const real = toRealPath(path);
  return isWithin(root, real) ? real : undefined;
}

async function install(
  revision: Revision,
  root: string,
  { project, files, exported, moves }: BaseProject,
  options: BaseOptions,
): Promise<BaseInstallation> {
  options.note?.('base: Copying the installed packages', 'wait');
  exported.complete();
  const { createInstaller } = await import('./install-packages.ts');
  const toOwnPath = (path: string): string => join(moves.prefix, path);
  return installBase(revision, root, {
    apps: project.apps.map((app) => toOwnPath(app.directory)),
    files: files.paths.map(toOwnPath),
    exported,
    moves: moves.directories,
    packages: options.packages,
    install: createInstaller(options.installsPackages !== false, options.note),
  });
}

function listMissingFiles(
  revision: Revision,
  { exported, moves }: BaseProject,
): readonly BaseGap[] {
  const { prefix } = revision;
  return [
    ...exported.unavailable.map((path): BaseGap => {
      const name = relative(revision.root, path);
      return {
        text: `The base's commit of the submodule ${name} is not in this clone`,
        remedy: `Fetch that commit, for example with "git -C ${name} fetch --unshallow".`,
        submodule: path,
      };
    }),
    ...exported.missing.slice(0, 1).map((path): BaseGap => {
      const step = `Run "${formatDownloadCommand(revision)}" to download them`;
      return {
        text: `This partial clone lacks files of the base, such as ${path}. ${step}`,
        remedy: `${step}.`,
      };
    }),
    ...moves.directories
      .filter(({ now, before }) => now.startsWith(prefix) && !before.startsWith(moves.prefix))
      .filter(({ now }) => existsSync(join(revision.root, now, 'cdk.json')))
      .map(({ now, before }) => ({
        text: `The base has the app ${now} in ${before || './'}, which is outside the project`,
        remedy: 'Check a directory that contains both.',
      })),
  ];
}

/** Returns the directory beside the copy of a base in which the work tree is built. */
export function getWorkTreeCopy(root: string): string {
  return join(root, '../change');
}
