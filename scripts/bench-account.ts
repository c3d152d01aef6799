// Measures `check --from-aws` against an account in this process that takes 50 ms for each call.
//
//   npm run bench:account -- [runs, default 3]
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLimiter } from '../src/base/common/index.ts';
import { MAX_CONCURRENT_READS } from '../src/base/sdk/account-reader.ts';
import { createWorkload, listRepeatedCalls } from '../test/integration/account/workload.ts';
import { getMedian, report } from './bench-report.ts';

const LATENCY_MS = 50;
const UNRELATED_STACKS = 1_000;
const RUNS = Number(process.argv[2] ?? 3);

async function measure(stacks: number, unrelated = 0) {
  const directory = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
  try {
    const { account, check } = createWorkload(directory, stacks, unrelated);
    const reader = await account.open();
    const { read } = reader;
    // The SDK's reader has the same queues.
    const queues = new Map<string, ReturnType<typeof createLimiter>>();
    let readAt = 0;
    reader.read = async (service, operation, input) => {
      const limit = queues.get(service) ?? createLimiter(MAX_CONCURRENT_READS);
      queues.set(service, limit);
      await limit(() => sleep(LATENCY_MS));
      readAt = performance.now();
      return read(service, operation, input);
    };
    const startedAt = performance.now();
    assert.equal((await check()).verdict, 'stable');
    const ms = performance.now() - startedAt;
    return {
      ms,
      readMs: readAt - startedAt,
      calls: account.calls.length,
      repeated: listRepeatedCalls(account).length,
    };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

// This run also loads and warms up the code.
const crowded = await measure(10, UNRELATED_STACKS);
const rounds = [];
for (let run = 0; run < RUNS; run += 1)
  rounds.push({ one: await measure(1), ten: await measure(10) });
const oneMs = getMedian(rounds.map(({ one }) => one.ms));
const tenMs = getMedian(rounds.map(({ ten }) => ten.ms));
const calls = rounds[0]?.ten.calls;
report(
  `One stack: ${oneMs.toFixed(0)} ms. Ten stacks: ${tenMs.toFixed(0)} ms, ${(tenMs / oneMs).toFixed(1)} times as long`,
  tenMs <= 3 * oneMs,
);
const [oneReadMs, tenReadMs] = (['one', 'ten'] as const).map((size) =>
  getMedian(rounds.map((round) => round[size].readMs)).toFixed(0),
);
console.log(`Until the last response: ${oneReadMs} ms and ${tenReadMs} ms`);
report(`Repeated calls: ${crowded.repeated}`, crowded.repeated === 0);
report(
  `Calls for ten stacks: ${calls}, and ${crowded.calls} beside the resources of ${UNRELATED_STACKS} other stacks`,
  crowded.calls === calls,
);
