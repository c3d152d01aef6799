// Describes the user pools that run on this machine for a stack.

import type { Stack } from '../../cloudformation/engine/index.ts';
import type { SignInResult } from '../../output/result/index.ts';
import {
  findStackResource,
  isStackStopped,
  type LocalUserPool,
  type World,
} from '../../runtime/world/index.ts';

/** Lists the pools that the stack has or names, or that its tasks can call. */
function listPools(world: World, stack: Stack): readonly (LocalUserPool & { url: string })[] {
  const { signIn } =
    Object.values(world.emulators ?? {}).find(
      (one) => one.signIn && one.accountId === stack.place.accountId,
    ) ?? {};
  if (!signIn || stack.deletedAtMs !== null || isStackStopped(world, stack)) return [];
  const text = JSON.stringify(
    Object.values(stack.resources).map(({ physicalId, properties }) => [physicalId, properties]),
  );
  const provided = Object.values(world.docker)
    .flatMap(({ tasks }) => Object.values(tasks))
    .filter(({ owner }) => owner.stackName === stack.stackName)
    .flatMap(({ dependencies }) => dependencies?.provided ?? []);
  const named = signIn.pools.filter(({ id, clientIds }) =>
    [id, ...clientIds].some((name) => text.includes(name)),
  );
  const reached = signIn.pools.filter(({ issuer }) => provided.includes(new URL(issuer).hostname));
  const url = `http://127.0.0.1:${signIn.hostPort}`;
  return (named[0] ? named : reached).map((pool) => ({
    ...pool,
    url,
    omitted: [
      ...pool.omitted,
      ...(signIn.missingCalls ?? []).map((name) => `${name} (which was called)`),
    ],
  }));
}

function findLogicalId(world: World, id: string): string {
  return findStackResource(world, ({ physicalId }) => physicalId === id)?.resource.logicalId ?? id;
}

export function listSignIns(world: World, stack: Stack): readonly SignInResult[] {
  return listPools(world, stack)
    .filter(({ error }) => error === undefined)
    .map(({ id, url, hosts, username, password, groups, clientIds }) => ({
      logicalId: findLogicalId(world, id),
      userPoolId: id,
      url,
      domains: hosts,
      username,
      password,
      groups,
      clients: clientIds.map((clientId) => ({
        logicalId: findLogicalId(world, clientId),
        clientId,
      })),
    }));
}

export function listSignInAssumptions(world: World, stack: Stack): readonly string[] {
  return listPools(world, stack).flatMap(({ id, omitted, error }) => {
    const name = `User pool ${findLogicalId(world, id)}`;
    if (error !== undefined) return `${name} does not run locally: ${error}`;
    return omitted[0] ? `${name} runs locally without ${omitted.join(', ')}` : [];
  });
}
