import {
  createResourceStore,
  type ResourceStore,
  type UniquenessScope,
} from '../../src/aws/resources/index.ts';
import {
  type Environment,
  SIMULATION_START_MS,
  seedRandom,
  toEnvironmentKey,
} from '../../src/base/common/index.ts';
import type { GenericContext } from '../../src/cloudformation/resources/generic/provider.ts';

export const GENERIC_ENV: Environment = { accountId: '123456789012', region: 'us-east-1' };

/** Returns a factory for handler contexts. Each environment has a store and can see the others. */
export function createGenericContexts(seed = 'generic'): (env?: Environment) => GenericContext {
  const stores = new Map<string, ResourceStore>();
  const random = seedRandom(seed);
  return (env = GENERIC_ENV) => {
    const key = toEnvironmentKey(env);
    const store = stores.get(key) ?? createResourceStore();
    stores.set(key, store);
    const start = { region: key, account: `${env.accountId}/`, everywhere: '' };
    const storesWithin = (scope: UniquenessScope) =>
      [...stores].flatMap(([other, held]) => (other.startsWith(start[scope]) ? [held] : []));
    return { env, random, store, nowMs: SIMULATION_START_MS, storesWithin };
  };
}
