// A stack remembers its `--dockerfile` and `--build` options, so that each deployment builds its edits.

import { dirname } from 'node:path';
import { relative, resolve, statSync } from '../../base/host/index.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import {
  addGivenImages,
  listKnownTemplates,
  toImageStack,
} from '../../deploy/targets/given-images.ts';
import { addImageProfiles, toDockerfilePath } from '../../deploy/targets/image-profiles.ts';
import type { DockerProject, ProjectInputs } from '../../deploy/targets/open-app.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import {
  findProjectDirectory,
  findRepository,
  listStackContainers,
} from '../../input/discovery/index.ts';
import { findProfileKey } from '../../input/images/index.ts';
import type { BuildSource } from '../../runtime/world/index.ts';

export interface SourcedTargets {
  readonly context: DeployContext;
  readonly targets: readonly StackTarget[];
}

/** Adds the saved options to the request, unless one of its own or a newer `images` entry selects the same container. */
export async function restoreBuildOptions(
  context: DeployContext,
  targets: readonly StackTarget[],
  saved: readonly BuildSource[],
): Promise<SourcedTargets> {
  const { request } = context;
  const folder = dirname(resolve(targets[0]?.template.file ?? '.'));
  const project = findRepository(folder)?.root ?? findProjectDirectory(folder);
  const entries = await listImageEntries(request, saved);
  const listed = entries.map(({ image, dockerfile }) => `${image}=${dockerfile}`);
  const isOutdated = ({ key, listed: older = listed }: BuildSource): boolean => {
    const newer = entries.filter((_, index) => !older.includes(listed[index] ?? ''));
    return createSupersessionTest(
      targets,
      newer.map(({ image }) => image),
    )(key);
  };
  const given = (['dockerfiles', 'builds'] as const).flatMap((option) =>
    Object.entries(request[option] ?? {}).map(([key, path]) => ({
      option,
      key,
      path: relative(project, resolve(path)) || '.',
      listed,
    })),
  );
  const newKeys = [...given.map(({ key }) => key), ...Object.keys(request.images)];
  const isSuperseded = createSupersessionTest(targets, newKeys);
  const kept = saved
    .filter(({ key }, index) => saved.findIndex((one) => one.key === key) === index)
    // Stacks that were deployed separately can disagree about a name.
    .filter(({ key, path }) => saved.every((one) => one.key !== key || one.path === path))
    .filter((one) => !isSuperseded(one.key) && !isOutdated(one))
    .map((one) => ({ ...one, listed }));
  const locate = ({ path }: BuildSource): string => relative('.', resolve(project, path)) || '.';
  const usable = kept.filter((one) =>
    statSync(toDockerfilePath(locate(one)), { throwIfNoEntry: false })?.isFile(),
  );
  const sources = {
    buildSources: [...kept, ...given],
    lostSources: kept.filter((one) => !usable.includes(one)).map(({ path }) => path),
  };
  const recorded = targets.map((target) => ({ ...target, ...sources }));
  if (usable.length === 0) return { context, targets: recorded };

  const select = (option: BuildSource['option']): Record<string, string> =>
    Object.fromEntries(
      usable.filter((one) => one.option === option).map((one) => [one.key, locate(one)]),
    );
  const restored = { dockerfiles: select('dockerfiles'), builds: select('builds') };
  for (const one of usable)
    request.note?.(
      `Using ${one.option === 'builds' ? '--build' : '--dockerfile'} ${one.key}=${locate(one)} from an earlier deployment`,
      'setting',
    );
  const merged = {
    ...request,
    dockerfiles: { ...restored.dockerfiles, ...request.dockerfiles },
    builds: { ...restored.builds, ...request.builds },
  };
  const named = await addGivenImages(recorded, { ...merged, parameterOverrides: {} });
  const profiled = await addImageProfiles(named, restored);
  return {
    context: { ...context, request: merged },
    targets: profiled.map((one, index) => ({
      ...one,
      profiles: { ...named[index]?.profiles, ...one.profiles },
    })),
  };
}

/** Only a deployment in Docker builds them. */
async function listImageEntries(
  { runtime, project }: DeployContext['request'] & { readonly project?: ProjectInputs },
  saved: readonly BuildSource[],
): Promise<DockerProject['listedImages']> {
  const mayBuild = runtime === 'docker' || (runtime === 'auto' && saved.length > 0);
  return (mayBuild && (await project?.openForDocker())?.listedImages) || [];
}

/** A container can be selected by its name, or by that of its image. */
function createSupersessionTest(
  targets: readonly StackTarget[],
  newKeys: readonly string[],
): (key: string) => boolean {
  const containers = (newKeys.length === 0 ? [] : targets).flatMap(
    (one) => listStackContainers(listKnownTemplates([one]), toImageStack(one)).containers,
  );
  const select = (key: string): typeof containers =>
    containers.filter(
      ({ name, image }) => name === key || findProfileKey([key], image.text) !== undefined,
    );
  const selected = newKeys.flatMap(select);
  return (key) => newKeys.includes(key) || select(key).some((one) => selected.includes(one));
}
