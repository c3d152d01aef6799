import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { createWaitLog } from '../../../src/cli/wait-log.ts';

test('a log has a wait at most every 30 s, and a line at least that often', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const steps = fc.array(fc.tuple(fc.integer({ min: 1, max: 70 }), fc.boolean()));
  const property = fc.property(steps, (history) => {
    let [now, lastLine, lastWait] = [0, 0, -30];
    const print = () => {
      assert.ok(now - lastWait >= 30);
      [lastLine, lastWait] = [now, now];
    };
    const log = createWaitLog(print, () => now * 1_000, true);
    for (const [seconds, isWait] of history) {
      for (const end = now + seconds; now < end; assert.ok(now - lastLine < 30)) {
        now += 1;
        t.mock.timers.tick(1_000);
      }
      if (isWait) log.wait(`Step ${now}`);
      else {
        lastLine = now;
        log.touch();
      }
    }
    log.end();
  });
  await fc.assert(property, { seed: 1 });
});
