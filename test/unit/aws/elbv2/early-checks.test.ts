import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type DelayedProbeResult,
  type ProbeResponse,
  registerTarget,
} from '../../../../src/aws/elbv2/index.ts';
import { addMs, type JsonObject, pushDue } from '../../../../src/base/common/index.ts';
import {
  createTargetGroupFixture,
  GROUP,
  passSeconds,
  type ResponseSchedule,
  TASK,
} from '../../../support/load-balancing.ts';

// Target health in real time, in seconds since registration.

const OK = { type: 'code', code: 200 } as const;
const MISSING = { type: 'code', code: 404 } as const;
const BUSY = { type: 'code', code: 503 } as const;
const REFUSED = { type: 'refuses' } as const;
const UNHEALTHY = 'UNHEALTHY Health checks failed';
const UNHEALTHY_404 = `${UNHEALTHY} with these codes: [404]`;

/** A target that is healthy early is reported again when the scheduled checks agree. */
function watch(group: JsonObject, graceSeconds: number, answers: ResponseSchedule) {
  const { turn: context } = createTargetGroupFixture({ Protocol: 'HTTP', ...group }, answers);
  const { send } = context.probe;
  const results: DelayedProbeResult[] = [];
  context.probe = {
    isRealTime: true,
    takeResults: () => results.splice(0),
    send(check) {
      const { task, targetGroup, early } = check;
      const answer: ProbeResponse = send(check)?.answer ?? REFUSED;
      const outcome = early && { early: true as const };
      results.push({ task, targetGroup, answer, askedAtMs: context.nowMs, ...outcome });
      pushDue(context.state.due, addMs(context.nowMs, 1), check); // Delivers the result.
      return undefined;
    },
  };
  const graceMs = graceSeconds * 1000;
  registerTarget(context, { task: TASK, targetGroup: GROUP, container: 'app', port: 80, graceMs });
  return passSeconds(context, 300).map((change) => change.replace(/\.\d+/, ''));
}

const startAt = (seconds: number, before: ProbeResponse): ResponseSchedule => [
  [0, before],
  [seconds, OK],
];

const rows: readonly [string, JsonObject, grace: number, ResponseSchedule, string[]][] = [
  [
    'a target is healthy 3 s after its first response',
    {},
    0,
    startAt(2, REFUSED),
    ['5 HEALTHY', '30 HEALTHY'],
  ],
  ['failed early checks do not count', {}, 0, startAt(59, REFUSED), ['60 HEALTHY']],
  ['a 503 is treated as a slow start', {}, 0, startAt(50, BUSY), ['53 HEALTHY', '60 HEALTHY']],
  [
    'a brief success does not count',
    {},
    0,
    [
      [0, OK],
      [2, REFUSED],
    ],
    [`60 ${UNHEALTHY}`],
  ],
  ['a persistent 404 gets as long as on AWS', {}, 60, [[0, MISSING]], [`60 ${UNHEALTHY_404}`]],
  [
    'a target that passes only at first turns unhealthy when it does on AWS',
    {},
    0,
    [
      [0, OK],
      [15, MISSING],
    ],
    ['3 HEALTHY', `60 ${UNHEALTHY_404}`],
  ],
  [
    'an expected 404 passes',
    { Matcher: { HttpCode: '404' } },
    0,
    [
      [0, REFUSED],
      [20, MISSING],
    ],
    ['23 HEALTHY', '30 HEALTHY'],
  ],
  [
    'a 404 can end within the grace period',
    {},
    60,
    startAt(40, MISSING),
    ['43 HEALTHY', '60 HEALTHY'],
  ],
  [
    'a recovery within the grace period is detected early',
    {},
    211,
    startAt(70, REFUSED),
    [`60 ${UNHEALTHY}`, '73 HEALTHY', '210 HEALTHY'],
  ],
  [
    'a recovery after the grace period needs the healthy threshold',
    {},
    200,
    startAt(70, REFUSED),
    [`60 ${UNHEALTHY}`, '210 HEALTHY'],
  ],
];

for (const [title, group, grace, answers, expected] of rows)
  test(`early checks: ${title}`, () => assert.deepEqual(watch(group, grace, answers), expected));
