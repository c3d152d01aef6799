// Records the times of the last `npm test` and `npm run test:full`, which balance the shards.
// `npm run refresh:test-times` runs both first. Use an idle machine.
import { writeFileSync } from 'node:fs';
import { RECORDED_TIMES, readTimes } from './test-shards.mjs';

const times = new Map(
  ['quick', 'full'].flatMap((part) => [...readTimes(`dist/test-times/${part}.tsv`)]),
);
const rows = [...times.keys()]
  .filter((file) => file.endsWith('.test.ts'))
  .sort()
  .map((file) => `${times.get(file).toFixed(1)}\t${file}\n`);
writeFileSync(RECORDED_TIMES, `seconds\tfile\n${rows.join('')}`);
