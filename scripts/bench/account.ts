// Measures `check --from-aws` against an account in this process that takes 50 ms for each call.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLimiter } from '../../src/base/common/index.ts';
import { MAX_CONCURRENT_READS } from '../../src/base/sdk/account-reader.ts';
import { createWorkload, listRepeatedCalls } from '../../test/integration/account/workload.ts';
import { createDirectory, getCount, getRuns, measureInTurns, report } from './harness.ts';

const LATENCY_MS = 50;
const UNRELATED_STACKS = 1_000;
const PARAMETERS = 100;
/** Ten stacks keep getting faster for several rounds, while one stack mostly waits for its calls. */
const WARM_UPS = 5;
/** The rate to which this account throttles DescribeParameters. A call waits, as it does in the SDK's retries. */
const PARAMETER_CALLS_PER_SECOND = 3;

async function measure(stacks: number, unrelated = 0, parameters = 0) {
  const { account, check } = createWorkload(createDirectory(), stacks, unrelated, parameters);
  const throttle = createLimiter(1);
  const reader = await account.open();
  const { read } = reader;
  // The SDK's reader has the same queues.
  const queues = new Map<string, ReturnType<typeof createLimiter>>();
  let readAt = 0;
  reader.read = async (service, operation, input) => {
    const limit = queues.get(service) ?? createLimiter(MAX_CONCURRENT_READS);
    queues.set(service, limit);
    if (parameters > 0 && operation === 'DescribeParameters')
      await throttle(() => sleep(1000 / PARAMETER_CALLS_PER_SECOND));
    await limit(() => sleep(LATENCY_MS));
    readAt = performance.now();
    return read(service, operation, input);
  };
  const startedAt = performance.now();
  assert.equal((await check()).verdict, 'stable');
  const wallMs = performance.now() - startedAt;
  const [calls, repeated] = [account.calls.length, listRepeatedCalls(account).length];
  const described = account.calls.filter(
    ({ action }) => action === 'ssm:DescribeParameters',
  ).length;
  return { described, wallMs, readMs: readAt - startedAt, calls, repeated };
}

const crowded = await measure(10, UNRELATED_STACKS);
const cases = { '1 stack': () => measure(1), '10 stacks': () => measure(10) };
const { median, compare } = await measureInTurns(getRuns(getCount(5)), cases, WARM_UPS);
for (const title of Object.keys(cases))
  report(`${title}, until the last response`, median(title, 'readMs'), 'ms');
const calls = median('10 stacks', 'calls');
report('10 stacks', calls, 'calls');
compare('10 stacks', '1 stack', 'wallMs', 3);
report('repeated', crowded.repeated, 'calls', 0);
report(`difference beside ${UNRELATED_STACKS} stacks`, Math.abs(crowded.calls - calls), 'calls', 0);

const throttled = await measure(1, 0, PARAMETERS);
report(`${PARAMETERS} throttled parameters, until the last response`, throttled.readMs, 'ms');
report(`${PARAMETERS} throttled parameters, DescribeParameters`, throttled.described, 'calls', 5);
