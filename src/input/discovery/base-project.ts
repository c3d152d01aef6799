// Makes an earlier revision of a project available in a temporary directory.

import { copyFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Acceptance, UserError } from '../../base/common/index.ts';
import {
  confineCopy,
  existsSync,
  isOutside,
  isWithin,
  join,
  readUnconfined,
  relative,
  resolve,
} from '../../base/host/index.ts';
import { applyProjectConfig, listConfiguredPaths } from './apply-config.ts';
import { copyIgnoredIncludes } from './base-included-files.ts';
import { type ConfigOptions, type ProjectConfig, readProjectConfig } from './config.ts';
import { discoverProject } from './discover.ts';
import { listAllDeployments } from './environments/select-stages.ts';
import { listProjectFiles, nameTemplate } from './files.ts';
import { findMoves, type Moves } from './git-moves.ts';
import { type ExportedRevision, exportRevision, type Revision } from './git-revision.ts';
import type { Project, ProjectChoice, ProjectFiles } from './model.ts';
import type { ProjectVersion } from './pair-projects.ts';
import { copyPackage } from './work-tree-copy.ts';

export interface BaseProject extends ProjectVersion, Pick<Project, 'choices'> {
  readonly exported: ExportedRevision;
  readonly moves: Moves;
  /** Whether its configuration lists the images. */
  readonly listsImages: boolean;
  /** The names of its discovered and configured environments. */
  readonly environments: readonly string[];
  readonly acceptances: readonly Acceptance[];
}

/**
 * @param root - An empty directory
 * @param config - That of the work tree. It applies if the revision has no valid one, or with `file`
 * @param copy - Another environment of the revision, whose files are already in `root`
 */
export function loadBaseProject(
  revision: Revision,
  root: string,
  config: ProjectConfig | undefined,
  {
    file,
    environment,
    templates,
  }: ConfigOptions & { readonly templates?: readonly string[] | undefined },
  copy?: BaseProject,
): BaseProject {
  const exported = copy?.exported ?? readUnconfined(() => exportRevision(revision, root));
  confineCopy(root, revision.root);
  const moves = copy?.moves ?? readUnconfined(() => followMoves(revision, root, exported));
  const directory = join(root, moves.prefix, '.');
  // The project may be new.
  mkdirSync(directory, { recursive: true });
  const choices: ProjectChoice[] = [];
  const files: ProjectFiles = copy?.files ?? {
    ...nameTemplate(listProjectFiles(directory), templates),
    isEarlier: true,
    providePackage(folder) {
      if (isOutside(join(revision.root, revision.prefix, folder))) return;
      exported.complete();
      copyPackage(
        join(revision.root, revision.prefix, folder),
        join(directory, folder),
        revision.root,
        root,
      );
      const reason = `${revision.name} uses the installed versions, so a change of version is not checked`;
      choices[0] ??= { kind: 'template', subject: 'packages', chosen: 'node_modules', reason };
    },
  };
  const discovered = discoverProject(files, environment === undefined ? {} : { environment });
  for (const path of copyIgnoredIncludes(files, join(revision.root, revision.prefix), root)) {
    const reason = `Git ignores the file, so ${revision.name} uses the work tree's, and a change to it is not checked`;
    choices.push({ kind: 'template', subject: path, chosen: path, reason });
  }
  const environments = listAllDeployments(discovered).map((one) => one.environment);
  // The change may be the one that repairs the configuration, or that adds the environment.
  const attempt = (read: () => ProjectConfig | undefined) => {
    try {
      const candidate = read();
      const listsImages = candidate?.settings.images !== undefined;
      return (
        candidate && {
          project: applyProjectConfig(discovered, candidate, files),
          listsImages,
          acceptances: candidate.acceptances ?? [],
          environments: [...environments, ...candidate.environments],
        }
      );
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      const subject = `the configuration for ${revision.name}`;
      choices.push({ kind: 'configuration', subject, chosen: null, reason: error.message });
      return undefined;
    }
  };
  const readOwn = (): ProjectConfig | undefined => {
    if (file === undefined) return readProjectConfig(directory, { environment });
    const own = join(root, relative(revision.root, resolve(file)));
    const isCommitted = isWithin(root, own) && existsSync(own);
    return isCommitted ? readProjectConfig(directory, { file: own, environment }) : undefined;
  };
  const configured =
    attempt(readOwn) ?? attempt(() => config && omitMissing(config, discovered, files));
  return {
    project: discovered,
    listsImages: false,
    acceptances: [],
    environments,
    ...configured,
    files,
    choices,
    exported,
    moves,
  };
}

/** Also gives the project the earlier version of each template that has come from elsewhere in the repository. */
function followMoves(
  revision: Revision,
  root: string,
  { paths, complete }: ExportedRevision,
): Moves {
  const moves = findMoves(revision, root, paths);
  for (const { now, before } of revision.prefix ? moves.listTemplates(revision.prefix) : []) {
    const file = join(root, moves.prefix, now.slice(revision.prefix.length));
    if (before.startsWith(moves.prefix) || existsSync(file)) continue;
    complete();
    mkdirSync(dirname(file), { recursive: true });
    copyFileSync(join(root, before), file);
  }
  return moves;
}

/** Keeps the settings that can apply to the base. Stacks that it lacks are left to the pairing. */
function omitMissing(
  config: ProjectConfig,
  found: Project,
  { directory }: ProjectFiles,
): ProjectConfig {
  const { scenario, images, apps, stacks, taskDefinitions, ...settings } = config.settings;
  const missing = listConfiguredPaths(config, found)
    .filter(({ candidates }) => !candidates.some((path) => existsSync(join(directory, path))))
    .map(({ setting }) => setting);
  const fits = (key: string) => !missing.some(([first]) => first === key);
  const hasStacks = Object.entries(stacks ?? {}).every(
    ([name, { template }]) =>
      template !== undefined || found.stacks.some((one) => one.name === name),
  );
  return {
    ...config,
    settings: {
      ...settings,
      ...(images && fits('images') && { images }),
      ...(taskDefinitions && fits('taskDefinitions') && { taskDefinitions }),
      ...(apps && fits('apps') && { apps }),
      ...(stacks && fits('stacks') && hasStacks && { stacks }),
    },
  };
}
