import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined, type ServiceArn } from '../../../../src/base/common/index.ts';
import type { World } from '../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcs,
  type Images,
  listServiceTasks,
  register,
} from '../../../support/ecs-world.ts';

const WAITS_FOR_DB = { dependsOn: [{ containerName: 'db', condition: 'START' }] };
const IGNORES_SIGTERM = { afterMs: 3_600_000, code: 0 };

interface Row {
  readonly rule: string;
  readonly app?: Images[string];
  readonly db?: Images[string];
  readonly settings?: object;
  /** Measured from the StopTask call. */
  readonly stoppedAfterMs: number;
  readonly exitCodes: string;
}

const rows: readonly Row[] = [
  {
    rule: '6.9 by default, containers exit immediately on SIGTERM',
    stoppedAfterMs: 0,
    exitCodes: 'app 143, db 143',
  },
  {
    rule: '6.9 a container can delay its exit and choose its exit code',
    app: { stops: { afterMs: 5_000, code: 0 } },
    stoppedAfterMs: 5_000,
    exitCodes: 'app 0, db 143',
  },
  {
    rule: '6.10 a container that ignores SIGTERM is killed after 30 s',
    app: { stops: IGNORES_SIGTERM },
    stoppedAfterMs: 30_000,
    exitCodes: 'app 137, db 143',
  },
  {
    rule: '6.10 stopTimeout sets when the container is killed',
    app: { stops: IGNORES_SIGTERM },
    settings: { stopTimeout: 90 },
    stoppedAfterMs: 90_000,
    exitCodes: 'app 137, db 143',
  },
  {
    rule: '6.9 a container that exits exactly at its stop timeout is not killed',
    app: { stops: { afterMs: 30_000, code: 0 } },
    stoppedAfterMs: 30_000,
    exitCodes: 'app 0, db 143',
  },
  {
    rule: '6.22 independent containers stop in parallel',
    app: { stops: { afterMs: 5_000, code: 0 } },
    db: { stops: { afterMs: 3_000, code: 2 } },
    stoppedAfterMs: 5_000,
    exitCodes: 'app 0, db 2',
  },
  {
    rule: '6.22 a dependency stops after its dependents',
    app: { stops: { afterMs: 5_000, code: 0 } },
    db: { stops: { afterMs: 3_000, code: 2 } },
    settings: WAITS_FOR_DB,
    stoppedAfterMs: 8_000,
    exitCodes: 'app 0, db 2',
  },
  {
    rule: '6.22 a dependency can exit on its own while its dependents stop',
    app: { stops: { afterMs: 5_000, code: 0 } },
    db: { exits: { afterMs: 12_000, code: 7 } },
    settings: WAITS_FOR_DB,
    stoppedAfterMs: 5_000,
    exitCodes: 'app 0, db 7',
  },
  {
    rule: '6.87 a container can run out of memory while it stops',
    app: { stops: { afterMs: 5_000, code: 0 }, memory: { mebibytes: 999, afterMs: 11_000 } },
    settings: { memory: 512 },
    stoppedAfterMs: 1_000,
    exitCodes: 'app 137 OutOfMemoryError, db 143',
  },
];

for (const { rule, app = {}, db = {}, settings, stoppedAfterMs, exitCodes } of rows) {
  test(`${rule}: ${exitCodes} after ${stoppedAfterMs} ms`, () => {
    const world = createEcsWorld({ 'app:1': app, 'db:1': db });
    register(world, 'app:1', {
      containerDefinitions: [
        { name: 'app', image: 'app:1', ...settings },
        { name: 'db', image: 'db:1' },
      ],
    });
    const service = createWeb(world, { taskDefinition: 'web' });
    advanceTime(world, 10_000);
    const [task] = listServiceTasks(world, service);
    getEcs(world).stopTask({ task: assertDefined(task, 'the service has its task').id });
    if (stoppedAfterMs > 0) {
      advanceTime(world, stoppedAfterMs - 1);
      assert.match(formatNewestTask(world, service), /^STOPPING/);
    }
    advanceTime(world, Math.min(stoppedAfterMs, 1));
    assert.equal(formatNewestTask(world, service), `STOPPED: ${exitCodes}`);
  });
}

function formatNewestTask(world: World, service: ServiceArn): string {
  const [task] = getEcs(world).describeService(service)?.tasks ?? [];
  const containers = (task?.containers ?? []).map(({ name, exitCode, reason }) =>
    [name, exitCode, ...(reason === null ? [] : [reason.split(':')[0]])].join(' '),
  );
  return `${task?.lastStatus}: ${containers.join(', ')}`;
}
