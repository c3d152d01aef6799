// Makes an earlier revision of a project available in a temporary directory.

import { constants, copyFileSync, existsSync, lstatSync, mkdirSync, symlinkSync } from 'node:fs';
import { join, posix } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import { applyProjectConfig, listConfiguredPaths } from './apply-config.ts';
import { type ConfigOptions, type ProjectConfig, readProjectConfig } from './config.ts';
import { discoverProject } from './discover.ts';
import { listProjectFiles } from './files.ts';
import { exportRevision, type Revision } from './git-revision.ts';
import type { Project, ProjectChoice, ProjectFiles } from './model.ts';
import type { ProjectVersion } from './pair-projects.ts';

const DEPENDENCY_DIRECTORIES = ['node_modules', '.venv', 'venv'];
/** Inputs of a CDK app that Git often ignores. They are copied, because an app may write them. */
const LOCAL_FILES = ['.env', 'cdk.context.json'];

/**
 * @param root - An empty directory
 * @param config - That of the work tree. It applies if the revision has no valid one, or with `file`
 */
export function loadBaseProject(
  revision: Revision,
  root: string,
  config: ProjectConfig | undefined,
  { file, environment }: ConfigOptions,
): ProjectVersion & Pick<Project, 'choices'> {
  const submodules = exportRevision(revision, root);
  const directory = join(root, revision.prefix, '.');
  // The project may be new.
  mkdirSync(directory, { recursive: true });
  for (const path of submodules) linkDirectory(join(revision.root, path), join(root, path));
  const files = listProjectFiles(directory);
  const discovered = discoverProject(files, environment === undefined ? {} : { environment });
  const choices: ProjectChoice[] = [];
  // The change may be the one that repairs the configuration, or that adds the environment.
  const attempt = (read: () => ProjectConfig | undefined) => {
    try {
      const candidate = read();
      return candidate && applyProjectConfig(discovered, candidate, files);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      const subject = `the configuration for ${revision.name}`;
      choices.push({ kind: 'configuration', subject, chosen: null, reason: error.message });
      return undefined;
    }
  };
  const project =
    attempt(() =>
      file === undefined ? readProjectConfig(directory, { environment }) : undefined,
    ) ?? attempt(() => config && omitMissing(config, discovered, files));
  return { project: project ?? discovered, files, choices };
}

/** Keeps the settings that can apply to the base. Stacks that it lacks are left to the pairing. */
function omitMissing(
  config: ProjectConfig,
  found: Project,
  { directory }: ProjectFiles,
): ProjectConfig {
  const { scenario, images, apps, stacks, ...settings } = config.settings;
  const missing = listConfiguredPaths(config)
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
      ...(apps && fits('apps') && { apps }),
      ...(stacks && fits('stacks') && hasStacks && { stacks }),
    },
  };
}

/** Lets the CDK apps of the base run with what is installed in the work tree. */
export function shareInstallation(
  revision: Revision,
  root: string,
  { project, files }: ProjectVersion,
): void {
  const toRepository = (path: string) => posix.join(revision.prefix, path);
  const apps = project.apps.flatMap(({ directory }) => listAncestors(toRepository(directory)));
  const packages = files.paths
    .filter((path) => posix.basename(path) === 'package.json')
    .map((path) => posix.dirname(toRepository(path)));
  for (const directory of new Set([...apps, ...packages])) {
    for (const name of DEPENDENCY_DIRECTORIES) {
      linkDirectory(join(revision.root, directory, name), join(root, directory, name));
    }
  }
  for (const path of new Set(apps.flatMap((one) => LOCAL_FILES.map((name) => join(one, name))))) {
    const [source, copy] = [join(revision.root, path), join(root, path)];
    if (lstatSync(source, { throwIfNoEntry: false })?.isFile() && isFree(copy)) {
      copyFileSync(source, copy, constants.COPYFILE_EXCL);
    }
  }
}

function listAncestors(path: string): readonly string[] {
  if (path.startsWith('..')) return [];
  return path === '.' || path === './' ? ['.'] : [path, ...listAncestors(posix.dirname(path))];
}

function linkDirectory(source: string, link: string): void {
  if (existsSync(source) && isFree(link)) symlinkSync(source, link, 'junction');
}

function isFree(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) === undefined;
}
