import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EpochMs, SECOND_MS } from '../../../../src/base/common/index.ts';
import { createForkContext, type RunContext } from '../../../../src/deploy/execution/run-world.ts';
import { settleServices } from '../../../../src/deploy/execution/settle-services.ts';
import { createWorldLoop } from '../../../../src/deploy/execution/world-loop.ts';
import { ensureEnvironment } from '../../../../src/deploy/workspace/environments.ts';
import { createContainerConnection } from '../../../../src/runtime/backends/containers/connection.ts';
import { createContainerWorld } from '../../../../src/runtime/world/index.ts';
import { createSession, deployText, ENV_KEY, REGISTRY } from '../../../support/world.ts';

/** A context whose driver emits no events and is busy for the first polls. */
function createContext(busyPolls: number, limitMs: number): RunContext {
  let polls = 0;
  const connection = createContainerConnection({
    backing: { sync: async () => undefined, removeUnneeded: async () => [] },
    isBusy() {
      polls += 1;
      return polls <= busyPolls;
    },
    perform: () => assert.fail('no effect is expected'),
    adopt: async () => undefined,
    removeUnknown: async () => undefined,
    close: () => undefined,
  });
  const stabilizing = {
    limitMs,
    isSet: false,
    giveUpOn: 'nothing',
    pollIntervalSeconds: 1,
  } as const;
  return { ...createForkContext({ registry: REGISTRY, stabilizing }), connection };
}

const rows: readonly { what: string; busyPolls: number; limitMs: number }[] = [
  { what: 'finishes without an event', busyPolls: 5, limitMs: 60 * SECOND_MS },
  { what: 'exceeds the timeout', busyPolls: Number.POSITIVE_INFINITY, limitMs: 100 },
];

for (const { what, busyPolls, limitMs } of rows) {
  test(`the wait for an unchanged stack ends when the driver's pending work ${what}`, async () => {
    const { stack } = await deployText(
      createSession(),
      'Resources: { Topic: { Type: AWS::SNS::Topic } }',
    );
    const world = createContainerWorld('docker', 'home', Date.now() as EpochMs);
    ensureEnvironment(world, ENV_KEY);
    const { result } = await settleServices(
      createSession(world),
      createContext(busyPolls, limitMs),
      stack,
      createWorldLoop({}),
    );
    assert.equal(result.verdict, 'stable');
  });
}
