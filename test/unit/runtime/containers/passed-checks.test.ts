import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isPassedCheck } from '../../../../src/runtime/containers/task-plan.ts';

const healthCheck = { command: ['curl -f http://localhost:8080/ready || exit 1'] };
const TASK = { checkedPaths: ['/', '/health'], spec: { containers: [{ healthCheck }] } };

for (const [line, expected] of [
  ['10.0.0.2 - - [04/Jan/2027] "GET / HTTP/1.1" 200 2 "-" "ELB-HealthChecker/2.0"', true],
  ['INFO: 10.0.0.2:4100 - "GET /health HTTP/1.1" 200 OK', true],
  ['127.0.0.1 - - [04/Jan/2027] "GET /ready HTTP/1.1" 200 2 "-" "curl/8"', true],
  ['10.0.0.2 - - [04/Jan/2027] "GET /health HTTP/1.1" 503 200', false],
  ['10.0.0.2 - - [04/Jan/2027] "GET / HTTP/1.1" 200 2', false],
  ['10.0.0.2 - - [04/Jan/2027] "GET /health HTTP/1.1" 200 2 "-" "curl/8"', false],
  ['10.0.0.2 - - [04/Jan/2027] "GET /ready HTTP/1.1" 200 2', false],
  ['GET /health 200 error: the cache is gone', false],
] as const)
  test(`${line} is ${expected ? 'a' : 'no'} health check that has passed`, () => {
    assert.equal(isPassedCheck(line, TASK), expected);
  });
