import type { EcsContext } from '../../../aws/ecs/index.ts';
import type { ResourceStore } from '../../../aws/resources/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { createEcsContext } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';

export type Worlds = Pick<BackingContext, 'world' | 'worlds'>;

/**
 * Returns a read-only view that includes the resources of simulated stacks, because on AWS they are
 * in the same account. Generated placeholders stay plain values, as containers receive them.
 */
export function mergeAccounts({ world, worlds }: Worlds, env: EnvironmentKey): EcsContext {
  const context = createEcsContext(world, env);
  const resources: ResourceStore['resources'] = {};
  const accounts = [...worlds, world].flatMap(({ accounts }) => accounts[env] ?? []);
  for (const [type, models] of accounts.flatMap(({ other }) => Object.entries(other.resources)))
    resources[type] = { ...resources[type], ...models };
  const parameters = Object.assign({}, ...accounts.map(({ ssm }) => ssm.parameters));
  const { account } = context;
  const other = { ...account.other, resources, invented: [] };
  return { ...context, account: { ...account, other, ssm: { ...account.ssm, parameters } } };
}
