import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createContainerConnection } from '../../../../src/app/backends/containers/connection.ts';
import { createForkContext, type RunContext } from '../../../../src/app/execution/run-world.ts';
import { settleServices } from '../../../../src/app/execution/settle-services.ts';
import { createWorldLoop } from '../../../../src/app/execution/world-loop.ts';
import { ensureEnvironment } from '../../../../src/app/workspace/environments.ts';
import { type EpochMs, SECOND_MS } from '../../../../src/base/index.ts';
import { createContainerWorld } from '../../../../src/world/index.ts';
import { createSession, deployText, ENV_KEY, REGISTRY } from '../../../support/world.ts';

/** At an engine that says nothing, with work under way at the first looks. */
function outfitOf(busyLooks: number, limitMs: number): RunContext {
  let looks = 0;
  const connection = createContainerConnection({
    backing: { sync: async () => undefined, removeUnneeded: async () => undefined },
    isBusy() {
      looks += 1;
      return looks <= busyLooks;
    },
    perform: () => assert.fail('nothing is asked for'),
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

const rows: readonly { what: string; busyLooks: number; limitMs: number }[] = [
  { what: 'ends without any news', busyLooks: 5, limitMs: 60 * SECOND_MS },
  { what: 'does not end', busyLooks: Number.POSITIVE_INFINITY, limitMs: 100 },
];

for (const { what, busyLooks, limitMs } of rows) {
  test(`an unchanged stack is not waited for any longer when work outside ${what}`, async () => {
    const { stack } = await deployText(
      createSession(),
      'Resources: { Topic: { Type: AWS::SNS::Topic } }',
    );
    const world = createContainerWorld('docker', 'home', Date.now() as EpochMs);
    ensureEnvironment(world, ENV_KEY);
    const { result } = await settleServices(
      createSession(world),
      outfitOf(busyLooks, limitMs),
      stack,
      createWorldLoop({}),
    );
    assert.equal(result.verdict, 'stable');
  });
}
