// Finds the base images that a project builds itself, and the build arguments that it cannot supply.

import { resolve } from '../../base/host/index.ts';
import { findTaggedBuild, readSmallFile } from '../../input/discovery/index.ts';
import {
  listEmptyArguments,
  listSourceImages,
  loadInstructionParser,
  traceArguments,
  UNKNOWN,
} from '../../input/images/index.ts';
import type { ProjectBuild, StackTarget } from '../targets/targets.ts';
import { toProjectBuild } from './apply-images.ts';
import type { LoadedProject } from './load-project.ts';

type Build = Omit<ProjectBuild, 'name' | 'directory'> & { readonly directory?: string };

export async function addBuildPrerequisites(
  stack: StackTarget,
  { files, project }: LoadedProject,
): Promise<StackTarget> {
  const { projectBuilds, imageAssets } = stack;
  if (Object.keys({ ...projectBuilds, ...imageAssets }).length === 0) return stack;
  const parse = await loadInstructionParser();
  const complete = <Own extends Build>(build: Own, users: readonly string[]): Own => {
    const { directory, dockerFile, buildArgs, unknownArgs = [] } = build;
    if (directory === undefined) return build;
    const file = resolve(directory, dockerFile);
    const instructions = parse(readSmallFile(file) ?? '');
    const values = {
      ...Object.fromEntries(unknownArgs.map((name) => [name, UNKNOWN])),
      ...buildArgs,
    };
    const chain = [...users, file];
    const bases = listSourceImages(instructions, values, UNKNOWN).flatMap(({ written, image }) => {
      const found = findTaggedBuild(files, image);
      // A Dockerfile can start from the public image whose name it is given.
      if (!found || chain.includes(resolve(project.directory, found.dockerfile))) return [];
      return { ...complete(toProjectBuild(found, project.directory), chain), written };
    });
    // A CDK asset states all arguments of its build.
    const empty = 'hash' in build ? [] : listEmptyArguments(instructions);
    const omittedArguments = traceArguments(
      instructions,
      [...unknownArgs, ...empty].filter((name) => !(name in buildArgs)),
    );
    return {
      ...build,
      ...(bases.length > 0 && { bases }),
      ...(Object.keys(omittedArguments).length > 0 && { omittedArguments }),
    };
  };
  const completeAll = <Own extends Build>(builds: { readonly [key: string]: Own }) =>
    Object.fromEntries(Object.entries(builds).map(([key, build]) => [key, complete(build, [])]));
  return {
    ...stack,
    ...(projectBuilds && { projectBuilds: completeAll(projectBuilds) }),
    ...(imageAssets && { imageAssets: completeAll(imageAssets) }),
  };
}
