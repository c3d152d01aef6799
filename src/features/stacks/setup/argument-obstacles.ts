// Proposes a value for a build argument that the owner passes by hand.

import { isDeepStrictEqual } from 'node:util';
import {
  createTestServer,
  findServerName,
  type JsonObject,
  type TestServer,
} from '../../../base/common/index.ts';
import { join, relative } from '../../../base/host/index.ts';
import type { DockerProject } from '../../../deploy/targets/open-app.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { findContainerKey } from '../../../input/images/index.ts';
import {
  chooseServer,
  formatServerValue,
  isAddressVariable,
  namesEmptyVariable,
  readServerVariable,
  readTestServer,
} from '../../../runtime/containers/index.ts';
import type { World } from '../../../runtime/world/index.ts';
import type { SetupContainer } from './containers.ts';
import { toServerEntry } from './database-obstacles.ts';
import { type Obstacle, type SetupFacts, selectOutput } from './obstacle.ts';

interface EmptyArgument {
  readonly container: SetupContainer;
  /** The key of the build. */
  readonly image: string;
  readonly name: string;
  /** Set if the argument is the address of a server that can run here. */
  readonly server?: { readonly engine: TestServer['engine']; readonly address: string };
}

/** @param world - The one with the containers */
export function listArgumentObstacles(
  world: World,
  targets: readonly StackTarget[],
  facts: SetupFacts & { readonly project: DockerProject },
): readonly Obstacle[] {
  const empty = listEmptyArguments(world, targets, facts);
  const builds: NonNullable<StackTarget['projectBuilds']> = Object.assign(
    {},
    ...targets.map((one) => one.projectBuilds),
  );
  // The entries replace all earlier ones and all discovered Dockerfiles, so each build is listed.
  const locate = (path: string): string => relative(facts.project.directory, path) || '.';
  const selected = facts.containers.flatMap(({ definition: { name, image } }) =>
    targets.flatMap(({ profiles }) => findContainerKey(profiles, name, image) ?? []),
  );
  // Discovery can know one build under several keys.
  const isRepeated = (image: string): boolean =>
    !selected.includes(image) &&
    selected.some((key) => isDeepStrictEqual(builds[key], builds[image]));
  const value = Object.entries(builds)
    .filter(([image]) => !isRepeated(image))
    .map(([image, { directory, dockerFile, target, buildArgs }]): JsonObject => {
      const added = empty
        .filter((one) => one.image === image)
        .map(({ name, server }) => [name, server?.address ?? '<test value>']);
      const all = { ...buildArgs, ...Object.fromEntries(added) };
      return {
        image,
        dockerfile: locate(join(directory, dockerFile)),
        context: locate(directory),
        ...(target && { target }),
        ...(Object.keys(all).length > 0 && { buildArgs: all }),
      };
    });
  const isWhole = facts.project.listedImages.every(({ image }) => Object.hasOwn(builds, image));
  const isOpen = empty.some(({ server }) => server === undefined);
  const images = { path: ['images'], value, ...(isOpen && { isOpen }) };
  return empty.map(({ container, name, server }) => {
    const lack = `The image of container ${container.definition.name} was built without ${name}, which its error points to`;
    const advice = server
      ? `It can be the address of an empty ${server.engine}`
      : 'Give it a test value';
    const place = `: ${server ? `put ${server.address}` : 'put it'} under buildArgs of its entry in images`;
    return {
      text: `${lack}. ${advice}${isWhole ? '' : place}`,
      isGuess: server !== undefined,
      entries: [
        ...(isWhole ? [images] : []),
        ...(server ? [toServerEntry(container, server.engine)] : []),
      ],
    };
  });
}

function listEmptyArguments(
  { docker }: World,
  targets: readonly StackTarget[],
  facts: SetupFacts & { readonly project: DockerProject },
): readonly EmptyArgument[] {
  const standIns = Object.values(docker).flatMap((state) =>
    Object.values(state.standIns ?? {}).flat(),
  );
  return facts.containers.flatMap((container) => {
    const { name: own, image: reference } = container.definition;
    const [image] = targets.flatMap(
      ({ profiles }) => findContainerKey(profiles, own, reference) ?? [],
    );
    if (image === undefined) return [];
    const output = selectOutput(facts, container);
    const names = standIns.flatMap(({ container: user, dependency }) =>
      user === own && dependency && namesEmptyVariable(dependency, output)
        ? (dependency.emptyVariables?.[0] ?? [])
        : [],
    );
    return [...new Set(names)].map((name) => {
      const variable = readServerVariable(name);
      if (!variable || !isAddressVariable(variable)) return { container, image, name };
      const engine = chooseServer(variable.kind, findServerName([name, ...output].join(' ')));
      const read = readTestServer(createTestServer(engine));
      const address = formatServerValue(variable, engine, read, facts.hints.findScheme(name));
      return { container, image, name, server: { engine, address } };
    });
  });
}
