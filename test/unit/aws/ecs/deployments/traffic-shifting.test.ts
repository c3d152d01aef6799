import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  parseTrafficShifting,
  planLifecycleSteps,
} from '../../../../../src/aws/ecs/deployments/traffic-shifting.ts';
import { assertDefined, type JsonObject, MINUTE_MS } from '../../../../../src/base/common/index.ts';

function parseShifting(given: JsonObject) {
  return assertDefined(parseTrafficShifting(given, null), 'a strategy other than ROLLING');
}

/** Formats the traffic steps: `10 for 6, 100` is 10 percent for six minutes, then 100 percent. */
function formatShifts(given: JsonObject): string {
  return planLifecycleSteps(parseShifting(given), { blue: true, reconciles: false })
    .flatMap(({ productionPercent, bakeMs = 0 }) =>
      productionPercent === undefined
        ? []
        : [`${productionPercent}${bakeMs === 0 ? '' : ` for ${bakeMs / MINUTE_MS}`}`],
    )
    .join(', ');
}

const shares: readonly [given: JsonObject, expected: string][] = [
  [{ strategy: 'BLUE_GREEN' }, '100'],
  [{ strategy: 'CANARY' }, '5 for 10, 100'],
  [{ strategy: 'CANARY', canaryConfiguration: { canaryPercent: 0.1 } }, '0.1 for 10, 100'],
  [{ strategy: 'CANARY', canaryConfiguration: { canaryPercent: 100 } }, '100'],
  [
    { strategy: 'CANARY', canaryConfiguration: { canaryPercent: 20, canaryBakeTimeInMinutes: 0 } },
    '20, 100',
  ],
  [
    { strategy: 'LINEAR', linearConfiguration: { stepPercent: 30, stepBakeTimeInMinutes: 2 } },
    '30 for 2, 60 for 2, 90 for 2, 100',
  ],
  [
    { strategy: 'LINEAR', linearConfiguration: { stepPercent: 33.3, stepBakeTimeInMinutes: 1 } },
    '33.3 for 1, 66.6 for 1, 99.9 for 1, 100',
  ],
  [{ strategy: 'LINEAR', linearConfiguration: { stepPercent: 50 } }, '50 for 6, 100'],
  [{ strategy: 'LINEAR', linearConfiguration: { stepPercent: 100 } }, '100'],
];
for (const [given, expected] of shares) {
  test(`4.45: ${JSON.stringify(given)} shifts ${expected}`, () =>
    assert.equal(formatShifts(given), expected));
}

test('4.45: LINEAR shifts 10 percent every 6 minutes by default', () => {
  const all = formatShifts({ strategy: 'LINEAR' }).split(', ');
  assert.equal(all.length, 10);
  assert.deepEqual([all[0], all[8], all[9]], ['10 for 6', '90 for 6', '100']);
});

test('4.46: the stages run in order, with RECONCILE_SERVICE only if there is a third revision', () => {
  const stages = (reconciles: boolean) =>
    planLifecycleSteps(parseShifting({ strategy: 'BLUE_GREEN' }), { blue: true, reconciles })
      .map(({ stage }) => stage)
      .join(' ');
  const standardStages =
    'PRE_SCALE_UP SCALE_UP POST_SCALE_UP TEST_TRAFFIC_SHIFT POST_TEST_TRAFFIC_SHIFT ' +
    'PRE_PRODUCTION_TRAFFIC_SHIFT PRODUCTION_TRAFFIC_SHIFT POST_PRODUCTION_TRAFFIC_SHIFT ' +
    'BAKE_TIME CLEAN_UP';
  assert.equal(stages(false), standardStages);
  assert.equal(stages(true), `RECONCILE_SERVICE ${standardStages}`);
});

test('4.46: a first deployment shifts traffic in one step and has no bake time', () => {
  const given = parseShifting({ strategy: 'LINEAR', bakeTimeInMinutes: 5 });
  const steps = planLifecycleSteps(given, { blue: false, reconciles: false });
  assert.equal(steps.filter(({ stage }) => stage === 'PRODUCTION_TRAFFIC_SHIFT').length, 1);
  assert(steps.length > 0);
  assert(steps.every(({ bakeMs = 0 }) => bakeMs === 0));
});

test('4.47: a hook defaults to AWS_LAMBDA, a 24-hour timeout and ROLLBACK', () => {
  const given = {
    strategy: 'BLUE_GREEN',
    lifecycleHooks: [
      { hookTargetArn: 'arn', lifecycleStages: ['POST_SCALE_UP'] },
      { targetType: 'PAUSE', lifecycleStages: ['PRE_SCALE_UP'] },
    ],
  };
  assert.deepEqual(parseShifting(given).hooks, [
    {
      targetType: 'AWS_LAMBDA',
      targetArn: 'arn',
      stages: ['POST_SCALE_UP'],
      timeoutMinutes: 1440,
      onTimeout: 'ROLLBACK',
    },
    {
      targetType: 'PAUSE',
      targetArn: '',
      stages: ['PRE_SCALE_UP'],
      timeoutMinutes: 1440,
      onTimeout: 'ROLLBACK',
    },
  ]);
});

test('4.44: an update keeps omitted settings, and ROLLING turns traffic shifting off', () => {
  const before = parseShifting({ strategy: 'CANARY', bakeTimeInMinutes: 7 });
  assert.deepEqual(parseTrafficShifting({ maximumPercent: 150 }, before), before);
  assert.equal(parseTrafficShifting({ bakeTimeInMinutes: 1 }, before)?.bakeMinutes, 1);
  assert.equal(parseTrafficShifting({ strategy: 'ROLLING' }, before), null);
  assert.equal(parseTrafficShifting({}, null), null);
});
