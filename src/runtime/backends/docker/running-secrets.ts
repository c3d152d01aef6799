// A container of an earlier command can print a secret that this command was not given.

import { type EnvironmentKey, memoizeWeakly } from '../../../base/common/index.ts';
import { toBackingName, toContainerName } from '../../containers/index.ts';
import { type ContainerScope, inspectContainer } from '../../docker/index.ts';
import type { World } from '../../world/index.ts';
import {
  concealContainerValues,
  concealValues,
  mayHaveSecrets,
} from '../containers/container-secrets.ts';

const getInspected = memoizeWeakly((_: World) => new Set<string>());

/**
 * Masks the secrets that the containers and the emulator of a world have. Call it before their output is read.
 *
 * @param worlds - All get the masks. The first one remembers which containers have been read
 */
export async function concealRunningSecrets(
  { daemon, home }: ContainerScope,
  world: World,
  worlds: readonly [World, ...World[]] = [world],
): Promise<void> {
  const inspected = getInspected(worlds[0]);
  const inspect = async (name: string) => {
    const found = inspected.has(name) ? undefined : await inspectContainer(daemon, name);
    if (found) inspected.add(name);
    return found;
  };
  const tasks = Object.values(world.docker).flatMap((state) => Object.values(state.tasks));
  const containers = tasks.flatMap((task) =>
    task.spec.containers.filter(mayHaveSecrets).map(async (definition) => {
      const found = await inspect(toContainerName(home, task.spec.task, definition.name));
      if (found)
        concealContainerValues(worlds, task, definition, {
          ...found,
          environment: found.variables,
        });
    }),
  );
  const emulators = Object.entries(world.emulators ?? {}).map(async ([key, state]) => {
    if (state.endpoint || !state.hasGivenValues) return;
    const { isRunning, ports = {} } = (await inspect(toBackingName(home, key))) ?? {};
    if (!isRunning) return;
    const { readStoredValues } = await import('../../backing/index.ts');
    const { listAssumedValues } = await import('../containers/assumed-values.ts');
    const invented = (Object.keys(world.accounts) as EnvironmentKey[]).flatMap((env) =>
      listAssumedValues(worlds, env).map(({ value }) => value),
    );
    concealValues(worlds, await readStoredValues(state, ports), true, JSON.stringify(invented));
  });
  await Promise.all([...containers, ...emulators]);
}
