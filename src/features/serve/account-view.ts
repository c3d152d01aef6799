import type { Account } from '../../aws/account/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import { getAccount } from '../../runtime/world/index.ts';
import type { LiveAccount } from './live-account.ts';
import type { ApiRequest } from './protocol/index.ts';

/** Calls `view` with the state of the request's environment. */
export function readEnvironment<T>(
  live: LiveAccount,
  request: ApiRequest,
  view: (account: Account) => T,
): T {
  const key = toEnvironmentKey(live.getEnvironment(request));
  return live.read(({ world }) => view(getAccount(world, key)));
}
