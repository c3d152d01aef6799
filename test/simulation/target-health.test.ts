import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../src/base/common/index.ts';
import {
  createTargetGroupFixture,
  type ResponseSchedule,
  registerAndWatch,
} from '../support/load-balancing.ts';
import { forEachSeed, SEEDS } from '../support/seeds.ts';

const LONG_SECONDS = 3_000;

/** The simulator counts most checks without running them. The reference model runs every one. */
test('a new target needs one success, and later changes of health need the threshold', () => {
  let changes = 0;
  forEachSeed(SEEDS, (seed) => {
    const random = seedRandom(`target ${seed}`);
    const intervalSeconds = 5 + nextInt(random, 30);
    const [up, down] = [2 + nextInt(random, 9), 2 + nextInt(random, 9)];
    const responses: [number, ResponseSchedule[number][1]][] = [];
    for (let at = 0; at < LONG_SECONDS; at += 1 + nextInt(random, 400)) {
      responses.push([at, { type: nextInt(random, 2) === 0 ? 'answers' : 'refuses' }]);
    }
    const group = {
      HealthCheckIntervalSeconds: intervalSeconds,
      HealthyThresholdCount: up,
      UnhealthyThresholdCount: down,
    };
    const { turn } = createTargetGroupFixture(group, responses);
    const expected = checkEveryTime(responses, intervalSeconds, up, down);
    const transitions = registerAndWatch(turn, LONG_SECONDS).map((text) =>
      text.split(' ').slice(0, 2).join(' '),
    );
    assert.deepEqual(transitions, expected);
    changes += transitions.length;
  });
  if (process.env['SEED'] === undefined) assert(changes > SEEDS, `${changes} changes were seen`);
});

function checkEveryTime(responses: ResponseSchedule, interval: number, up: number, down: number) {
  const transitions: string[] = [];
  let [state, last, inARow] = ['initial', '', 0];
  for (let at = interval; at <= LONG_SECONDS; at += interval) {
    const now = responses.findLast(([from]) => from <= at)?.[1].type ?? '';
    inARow = now === last ? inARow + 1 : 1;
    last = now;
    const nextState = now === 'answers' ? 'HEALTHY' : 'UNHEALTHY';
    const successes = state === 'initial' ? 1 : up;
    if (inARow < (now === 'answers' ? successes : down) || state === nextState) continue;
    state = nextState;
    transitions.push(`${at} ${nextState}`);
  }
  return transitions;
}
