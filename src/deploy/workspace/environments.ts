import { type Account, createAccount } from '../../aws/account/index.ts';
import type { EnvironmentKey } from '../../base/common/index.ts';
import { getTraits } from '../../runtime/backends/backends.ts';
import type { World } from '../../runtime/world/index.ts';

/** Returns the environment's account state, creating it and the runtime state if needed. */
export function ensureEnvironment(world: World, key: EnvironmentKey): Account {
  const account = world.accounts[key] ?? createAccount();
  world.accounts[key] = account;
  getTraits(world).initState(world, key);
  return account;
}
