// With `NODE_DEBUG=overcast-cfn`, prints the work of a check by purpose.

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { debuglog } from 'node:util';
import { WORK_CHANNEL, type Work } from '../../base/common/index.ts';

const log = debuglog('overcast-cfn');

export async function countWork<Value>(check: () => Promise<Value>): Promise<Value> {
  if (!log.enabled) return check();
  const counts = new Map<string, { [kind: string]: number }>([['total', {}]]);
  let current = 'project';
  const count = (message: unknown): void => {
    const { kind, purpose = current } = message as Work;
    current = purpose;
    for (const name of ['total', purpose]) {
      const own = counts.get(name) ?? {};
      counts.set(name, { ...own, [kind]: (own[kind] ?? 0) + 1 });
    }
  };
  subscribe(WORK_CHANNEL, count);
  try {
    return await check();
  } finally {
    unsubscribe(WORK_CHANNEL, count);
    for (const [purpose, own] of counts) log('%s %j', purpose, own);
  }
}
