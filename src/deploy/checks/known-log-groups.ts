import { getLogGroupStatus } from '../../aws/logs/index.ts';
import { type Environment, toEnvironmentKey } from '../../base/common/index.ts';
import type { World } from '../../runtime/world/index.ts';

/** Returns a function that checks whether a log group is known either to exist or not to exist. */
export function createLogGroupLookup(
  { accounts }: World,
  env: Environment,
): (name: string) => boolean {
  const account = accounts[toEnvironmentKey(env)];
  return (name) =>
    account !== undefined && getLogGroupStatus(account.logs, account.other, name) !== 'assumed';
}
