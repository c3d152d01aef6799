// Ends a suite with real components if it makes no progress, and names the tests that hang.

import { writeSync } from 'node:fs';
import { afterEach, beforeEach } from 'node:test';

const LIMIT_SECONDS = Number(process.env.OVERCAST_TEST_LIMIT_SECONDS ?? 900);

const running = new Set();
const timer = setTimeout(() => {
  const names = [...running].join('; ') || 'a hook or an open handle';
  writeSync(2, `No test started or ended for ${LIMIT_SECONDS} s. Still running: ${names}\n`);
  process.exit(1);
}, LIMIT_SECONDS * 1000).unref();

beforeEach(({ name }) => {
  running.add(name);
  timer.refresh();
});
afterEach(({ name }) => {
  running.delete(name);
  timer.refresh();
});
