// Proposes a value for a build argument that the owner passes by hand.

import type { JsonObject } from '../../../base/common/index.ts';
import { join, relative } from '../../../base/host/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { findContainerKey } from '../../../input/images/index.ts';
import { namesEmptyVariable } from '../../../runtime/containers/index.ts';
import type { World } from '../../../runtime/world/index.ts';
import { type Obstacle, type SetupFacts, selectOutput } from './obstacle.ts';

/** @param world - The one with the containers */
export function listArgumentObstacles(
  world: World,
  targets: readonly StackTarget[],
  facts: SetupFacts,
): readonly Obstacle[] {
  const standIns = Object.values(world.docker).flatMap((state) =>
    Object.values(state.standIns ?? {}).flat(),
  );
  const needs = facts.containers.flatMap((one) => {
    const { name, image } = one.definition;
    const key = targets.flatMap(({ profiles }) => findContainerKey(profiles, name, image) ?? [])[0];
    const names = standIns.flatMap(({ container, dependency }) =>
      container === name && dependency && namesEmptyVariable(dependency, selectOutput(facts, one))
        ? (dependency.emptyVariables?.[0] ?? [])
        : [],
    );
    return key === undefined || names.length === 0 ? [] : { name, key, names: [...new Set(names)] };
  });
  // The entries replace all discovered Dockerfiles, so each build is listed.
  const locate = (path: string): string => relative(facts.project.directory, path) || '.';
  const builds = Object.entries(Object.assign({}, ...targets.map((one) => one.projectBuilds)));
  const value = (builds as [string, NonNullable<StackTarget['projectBuilds']>[string]][]).map(
    ([image, { directory, dockerFile, target, buildArgs }]): JsonObject => {
      const open = needs.flatMap(({ key, names }) => (key === image ? names : []));
      const all = { ...buildArgs, ...Object.fromEntries(open.map((one) => [one, '<test value>'])) };
      return {
        image,
        dockerfile: locate(join(directory, dockerFile)),
        context: locate(directory),
        ...(target && { target }),
        ...(Object.keys(all).length > 0 && { buildArgs: all }),
      };
    },
  );
  const isListed = facts.project.listedImages.length > 0;
  return needs.map(({ name, names }) => ({
    text: `The image of container ${name} was built without ${names.join(', ')}, which its error points to. Give it a test value${isListed ? ' under buildArgs of its entry in images' : ''}`,
    ...(!isListed && { entries: [{ path: ['images'], value, isOpen: true }] }),
  }));
}
